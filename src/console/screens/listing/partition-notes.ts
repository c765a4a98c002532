import { codeWords } from '../../../assessment/plan/code-words.js'
import { isPlanned } from '../../../assessment/plan/plan.js'
import { wordedBy } from '../../../assessment/plan-of.js'
import {
  type ClusterSnapshot,
  leaderText,
  type PartitionState,
  partitionName,
} from '../../../kafka/cluster/snapshot.js'
import { isUnderMinIsr, neededInSync } from '../../../kafka/replication/in-sync.js'
import { ACCEPTABLE_CODES } from '../../../kafka/replication/planning-context.js'
import { capitalized, count } from '../../../lib/text/wording.js'
import type { OfflinePartition, OfflineSince } from '../../../recovery/watch/outage.js'
import { electionOf } from '../../../recovery/watch/selection-plan.js'
import { type Document, sentences } from '../../../views/document.js'
import { clockText } from '../../../views/layout/amounts.js'
import { replicasText } from '../../../views/partitions.js'
import type { ConsoleData } from '../../model/console-data.js'
import { codeExplanation, type ToldIn } from '../plan/draft/group-words.js'

/** "before 03:07": it was offline already when the console opened. */
export function sinceText({ kind, at }: OfflineSince): string {
  return kind === 'before' ? `before ${clockText(at)}` : clockText(at)
}

/** What is newer than the verdict: a choice in the draft, or a change of the partition. */
export function choiceNotes(partition: OfflinePartition, { draft }: ConsoleData): Document {
  const choice = draft?.entries.get(partitionName(partition))?.choice
  const outdated = sentences(
    [partition.outdated ? 'The partition has changed, and its logs are being read again.' : null],
    'warning',
  )
  if (choice === undefined) return outdated
  if (choice.kind === 'takenOut')
    return [...sentences(['This partition is taken out, and no plan includes it.'], 'marked'), ...outdated]
  const { designatedLeader, committedAtLeast } = choice.planned
  const loss = committedAtLeast === 0 ? '' : `, which truncates at least ${count(committedAtLeast)} committed offsets`
  const how = choice.kind === 'leader' ? 'Chosen by hand' : 'Accepted'
  return [...sentences([`${how}: broker ${designatedLeader}${loss}.`], 'marked'), ...outdated]
}

/** The warnings of its election; or why none is planned, with the keys that go on from `where`. */
export function electionNotes(partition: OfflinePartition, { draft, outage }: ConsoleData, where: ToldIn): string[] {
  if (outage?.assessment == null) return []
  const decided = electionOf(partition, draft?.entries.get(partitionName(partition))?.choice, outage)
  if (decided === null) return []
  if (isPlanned(decided)) {
    const { warnings } = wordedBy(outage.assessment)(decided)
    // Compare states the loss itself, for the replica under the cursor.
    const notes = warnings
      .filter(({ code }) => where !== 'compare' || (code !== 'loss' && code !== 'committedLoss'))
      .map(({ text }) => sentence(text))
    // The warnings are about an election, and must not read as the cost of another step.
    const isElected = partition.stepKind === null || partition.stepKind === 'elect'
    return notes.map((note, index) => (isElected || index > 0 ? note : `If you elected now: ${note}`))
  }
  // The step that stops the blocking broker has given this reason.
  if (decided.code === 'blocked' && partition.stepKind === 'stop') return []
  const code = capitalized(codeWords(decided.code))
  const acceptable = ACCEPTABLE_CODES.find((one) => one === decided.code)
  // A reason that no one can overrule names its own next step.
  if (acceptable === undefined) return [`${code}: ${decided.reason}.`]
  const { what, next } = codeExplanation(acceptable, where)
  return [`${code}: ${what}`, sentence(decided.reason), next]
}

function sentence(text: string): string {
  return capitalized(/[.!?]$/.test(text) ? text : `${text}.`)
}

export function ledNotes(state: PartitionState, snapshot: ClusterSnapshot): Document {
  const { leader, leaderEpoch, isr } = state
  if (leader === null) return sentences([`${partitionName(state)} has just lost its leader.`], 'warning')
  const needed = neededInSync(state, snapshot.topicConfigs)
  const under = `Writes with acks=all fail: they need ${needed} replicas in sync. The steps (!) bring the others back.`
  return [
    ...sentences(
      [`${partitionName(state)} has a leader: ${leaderText(leader)}, epoch ${leaderEpoch}. No election is needed.`],
      'ok',
    ),
    ...sentences([isUnderMinIsr(state, snapshot) ? under : null], 'warning'),
    ...sentences([`ISR ${isr.join(' ')}. Replicas: ${replicasText(state, snapshot)}.`]),
  ]
}
