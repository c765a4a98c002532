import { salvageFoldersIn } from '../../incident/ledger/ledger.js'
import { unservedPartitionsOf } from '../../incident/outcome/outcome.js'
import { hasLeader } from '../../kafka/cluster/partition-map.js'
import { type ClusterSnapshot, offlineCount, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { count, counted } from '../../lib/text/wording.js'
import { type Document, sentences } from '../../views/document.js'
import { clockText } from '../../views/layout/amounts.js'
import { shownOutcomeLines } from '../../views/outcome.js'
import { heldSentences } from '../../views/supervised-nodes.js'
import { type ConsoleData, commandOn } from './console-data.js'

/** The text that is printed when the console closes: the state of the cluster, and how to go on. */
export function farewellOf({ place, watched, steps: { assessment } }: ConsoleData): Document {
  const newest = assessment?.reading.snapshot
  const snapshot = newest && watched.snapshot && newest.readAt > watched.snapshot.readAt ? newest : watched.snapshot
  if (snapshot === null) return sentences([`${place.name}: closed before the cluster was read`])
  const { simulated, clusterId, readAt } = snapshot
  const outage = outageText(snapshot, assessment === null ? [] : unservedPartitionsOf(assessment.reading))
  const age = watched.failure === null ? '' : ` at ${clockText(readAt)}; the connection was lost after that`
  const state = `${simulated ? 'SIMULATED ' : ''}${place.name} (${clusterId}): ${outage}${age}`
  if (assessment === null || !place.filesKept) return sentences([state])
  const chosen = [...assessment.choices.entries.values()].filter((one) => !hasLeader(one, snapshot)).length
  const [next] = assessment.steps
  return [
    ...sentences([state, ...shownOutcomeLines(assessment), ...heldSentences(assessment)]),
    ...sentences([
      salvageFoldersIn(assessment.incident.progress).length > 0 ? '"incident show" lists the saved records.' : null,
      chosen > 0 ? `Your choices for ${counted(chosen, 'partition')} are kept, and recover follows them.` : null,
    ]),
    ...(next === undefined ? [] : [{ sentence: `Next step: ${next.title}` }, { command: commandOn(place, 'recover') }]),
  ]
}

/** Such as "2 of 7 partitions offline, and 1 not served". `unserved` may be from an older reading than the snapshot. */
function outageText(snapshot: ClusterSnapshot, unserved: readonly TopicPartition[]): string {
  const offline = offlineCount(snapshot)
  const notServed = new Set(unserved.filter((one) => hasLeader(one, snapshot)).map(partitionName)).size
  const ofAll = `of ${counted(snapshot.partitions.length, 'partition')}`
  if (offline === 0 && notServed > 0) return `${count(notServed)} ${ofAll} not served`
  return `${count(offline)} ${ofAll} offline${notServed === 0 ? '' : `, and ${count(notServed)} not served`}`
}
