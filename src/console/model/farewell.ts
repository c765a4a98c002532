import { salvageFoldersIn } from '../../incident/ledger/ledger.js'
import { hasLeader } from '../../kafka/cluster/partition-map.js'
import { offlineCount } from '../../kafka/cluster/snapshot.js'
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
  const { simulated, clusterId, partitions, readAt } = snapshot
  const offline = offlineCount(snapshot)
  const age = watched.failure === null ? '' : ` at ${clockText(readAt)}; the connection was lost after that`
  const state = `${simulated ? 'SIMULATED ' : ''}${place.name} (${clusterId}): ${count(offline)} of ${counted(partitions.length, 'partition')} offline${age}`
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
