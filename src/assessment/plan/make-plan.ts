import { byTopicPartition } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { NO_PLACEMENT, type Spread, spreadLeaders } from './equal-logs.js'
import { type DecidedPartition, isPlanned, type Plan } from './plan.js'

export interface PlanInput {
  readonly clusterId: string
  readonly decided: readonly DecidedPartition[]
  readonly context: PlanningContext
  readonly now: Date
  readonly planId: string
  /** Without this, the first replica in the assignment leads among equal logs. */
  readonly spread?: Spread
}

/** Builds the plan. Its planned and skipped partitions are sorted by topic and partition. */
export function makePlan(input: PlanInput): Plan {
  const partitions = input.decided.filter(isPlanned).sort(byTopicPartition)
  const { spread, context } = input
  return {
    planId: input.planId,
    clusterId: input.clusterId,
    createdAt: input.now,
    method: input.context.elections === 'designated' ? 'designated' : 'reorder',
    strategy: input.context.strategy,
    ...(spread === undefined || spread.placement === NO_PLACEMENT ? {} : { placement: spread.placement }),
    partitions: spread === undefined ? partitions : spreadLeaders(partitions, context, spread),
    skipped: input.decided.flatMap((one) => (isPlanned(one) ? [] : one)).sort(byTopicPartition),
  }
}
