import type { GroupMove } from '../../incident/state/group-events.js'
import type { WatchedPartition } from '../../incident/state/progress.js'
import { needsMove } from '../../incident/state/truncation.js'
import { hasLeader } from '../../kafka/cluster/partition-map.js'
import type { Assessment } from '../assessment.js'
import type { ProposedStep } from '../steps/step.js'

/**
 * The step that moves consumer groups back if their committed offsets are still above a truncation. Null if none is.
 */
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
 * Moves each group to the lowest of its truncations. The target is raised to the log start offset, because below that,
 * auto.offset.reset could send the group to the end of the log.
 */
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
