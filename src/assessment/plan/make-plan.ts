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
  /** Left out: among equal logs the first in the assignment leads. */
  readonly spread?: Spread
}

/** The plan for these partitions; planned and skipped ones ordered by topic, then partition. Pure. */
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
