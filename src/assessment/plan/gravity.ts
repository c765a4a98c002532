import { byTopicPartition } from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import type { PlannedPartition, WarningCode } from './plan.js'

/** What an operator has to see first of a plan, one rule for both front ends. */

/** The designated leader's log has no record: whatever the others hold is lost, also where no number says so. */
export function leadsEmpty({ designatedLeader, evidence }: PlannedPartition): boolean {
  const log = evidence.replicas.find(({ broker }) => broker === designatedLeader)
  return log?.kind === 'read' && isEmptyLog(log)
}

/** Warnings that are named before all others, the worst first. */
export const GRAVEST_WARNINGS: readonly WarningCode[] = [
  'alarmedLeader',
  'otherRanking',
  'committedLoss',
  'accepted',
  'betterMissing',
]

/** How grave electing it is: lower is worse. Committed loss, an empty leader, a missing replica that may hold more, any other loss. */
function gravityOf(planned: PlannedPartition): number {
  if (planned.committedAtLeast > 0) return 0
  if (leadsEmpty(planned)) return 1
  if (planned.warnings.some(({ code }) => code === 'betterMissing')) return 2
  return planned.loss.atLeast > 0 ? 3 : 4
}

/** The worst first: by gravity, then by what is lost, then by topic and partition. A new list. */
export function worstFirst(partitions: readonly PlannedPartition[]): PlannedPartition[] {
  return partitions
    .map((planned) => ({ planned, gravity: gravityOf(planned) }))
    .sort(
      (a, b) =>
        a.gravity - b.gravity ||
        b.planned.committedAtLeast - a.planned.committedAtLeast ||
        b.planned.loss.atLeast - a.planned.loss.atLeast ||
        byTopicPartition(a.planned, b.planned),
    )
    .map(({ planned }) => planned)
}
