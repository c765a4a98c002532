import type { GroupMove } from '../../incident/state/group-events.js'
import type { WatchedPartition } from '../../incident/state/record.js'
import { type FollowedGroup, isPending } from '../../incident/state/truncation.js'
import { hasLeader } from '../../kafka/cluster/partition-map.js'
import type { Assessment } from '../assessment.js'
import type { ProposedStep } from '../steps/step.js'

/** Moves the groups back that are still beyond a truncation. */
export function moveGroupsBack({ incident, reading }: Assessment): ProposedStep | null {
  const due = incident.progress.partitions
    .filter((watched) => watched.truncations !== undefined && hasLeader(watched, reading.snapshot))
    .map((watched) => ({ watched, moves: movesOf(watched) }))
    .filter(({ moves }) => moves.length > 0)
  if (due.length === 0) return null
  const action = { kind: 'rewind', moves: due.flatMap(({ moves }) => moves) } as const
  return { action, partitions: due.map(({ watched }) => watched) }
}

/**
 * Kafka's client goes back by itself if its commit has a leader epoch, but some clients store an epoch and never check
 * it. Such a group is moved while it is stopped, to where Kafka's client would go. No one has to stop it for that.
 */
function needsMove(group: FollowedGroup): boolean {
  return isPending(group) && group.shareStart === undefined && !(group.outcome === 'goesBack' && group.isActive)
}

/** Each group goes to its lowest truncation. Below the log start, auto.offset.reset could send it to the end instead. */
function movesOf({ topic, partition, truncations = [] }: WatchedPartition): GroupMove[] {
  const moves = new Map<string, GroupMove>()
  for (const { offset, logStartOffset: to = offset, groups } of truncations) {
    for (const from of groups) {
      if (to === null || !needsMove(from)) continue
      if (to < (moves.get(from.group)?.to ?? from.offset)) moves.set(from.group, { topic, partition, from, to })
    }
  }
  return [...moves.values()]
}
