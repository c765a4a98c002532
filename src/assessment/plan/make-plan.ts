import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, partitionName } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { NO_PLACEMENT, type Spread, spreadLeaders } from './equal-logs.js'
import type { Plan, PlannedPartition, SkippedPartition } from './plan.js'
import { isPlanned } from './plan.js'
import { type LeaderChoice, planPartition } from './plan-partition.js'

export interface PlanInput {
  readonly clusterId: string
  readonly evidences: readonly PartitionEvidence[]
  /** Decided before anything was read: unknownTopic, unknownPartition, ... */
  readonly skippedAlready: readonly SkippedPartition[]
  readonly context: PlanningContext
  readonly now: Date
  readonly planId: string
  /** Leaders chosen by hand, by partitionName. */
  readonly choices?: ReadonlyMap<string, LeaderChoice>
  /** Left out: among equal logs the first in the assignment leads. */
  readonly spread?: Spread
}

/** The plan for these partitions; planned and skipped ones ordered by topic, then partition. Pure: the dry run is this. */
export function makePlan(input: PlanInput): Plan {
  const partitions: PlannedPartition[] = []
  const skipped: SkippedPartition[] = [...input.skippedAlready]
  for (const evidence of input.evidences) {
    const decided = planPartition(evidence, input.context, input.choices?.get(partitionName(evidence.state)))
    if (isPlanned(decided)) partitions.push(decided)
    else skipped.push(decided)
  }
  partitions.sort(byTopicPartition)
  const { spread, context } = input
  return {
    planId: input.planId,
    clusterId: input.clusterId,
    createdAt: input.now,
    method: input.context.elections === 'designated' ? 'designated' : 'reorder',
    strategy: input.context.strategy,
    ...(spread === undefined || spread.placement === NO_PLACEMENT ? {} : { placement: spread.placement }),
    partitions: spread === undefined ? partitions : spreadLeaders(partitions, context, spread),
    skipped: skipped.sort(byTopicPartition),
  }
}
