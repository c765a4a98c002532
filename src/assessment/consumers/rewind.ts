import { isRecent } from '../../incident/outcome/lifecycle.js'
import type { GroupMove } from '../../incident/state/group-events.js'
import type { WatchedPartition } from '../../incident/state/record.js'
import { type FollowedGroup, isPending } from '../../incident/state/truncation.js'
import { hasLeader } from '../../kafka/cluster/partition-map.js'
import type { Assessment } from '../assessment.js'
import { withLastStep } from '../steps/advise.js'

/**
 * Whether a run has the step that moves groups back. A script gets it only on request, because it may perform every
 * step that it is given. A request overrides an earlier skip, and also holds for an old incident.
 */
export type RewindChoice = 'never' | 'offered' | { readonly requestedAt: Date }

/** Whether the run ends with that step, provided that a group needs it by then. */
export function allowsRewind({ incident: { progress }, reading }: Assessment, choice: RewindChoice): boolean {
  if (choice === 'never' || (choice === 'offered' && !isRecent(progress, reading.snapshot.readAt))) return false
  return !progress.timeline.some(
    ({ step, at }) =>
      step?.kind === 'rewind' && step.result === 'skipped' && (choice === 'offered' || at >= choice.requestedAt),
  )
}

/** Adds the step after all others. It is no rule of the recovery: an incident is finished with or without it. */
export function withRewindStep(assessment: Assessment, choice: RewindChoice): Assessment {
  const { progress } = assessment.incident
  const { snapshot } = assessment.reading
  if (!allowsRewind(assessment, choice)) return assessment
  // A commit with a leader epoch needs no move under Kafka's client, but some clients store an epoch and never check it.
  const isWanted = ({ outcome, isActive }: FollowedGroup): boolean =>
    outcome !== 'goesBack' || (choice !== 'offered' && !isActive)
  const due = progress.partitions
    .filter((watched) => watched.truncations !== undefined && hasLeader(watched, snapshot))
    .map((watched) => ({ watched, moves: movesOf(watched, isWanted) }))
    .filter(({ moves }) => moves.length > 0)
  if (due.length === 0) return assessment
  const action = { kind: 'rewind', moves: due.flatMap(({ moves }) => moves) } as const
  return withLastStep(assessment, { action, partitions: due.map(({ watched }) => watched) })
}

/** Each group goes to its lowest truncation. Below the log start, auto.offset.reset could send it to the end instead. */
function movesOf(
  { topic, partition, truncations = [] }: WatchedPartition,
  isWanted: (group: FollowedGroup) => boolean,
): GroupMove[] {
  const moves = new Map<string, GroupMove>()
  for (const { offset, logStartOffset: to = offset, groups } of truncations) {
    for (const from of groups) {
      if (to === null || !isPending(from) || !isWanted(from) || from.shareStart !== undefined) continue
      if (to < (moves.get(from.group)?.to ?? from.offset)) moves.set(from.group, { topic, partition, from, to })
    }
  }
  return [...moves.values()]
}
