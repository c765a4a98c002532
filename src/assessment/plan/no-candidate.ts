import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { isCountedOn } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'
import { sharedText } from '../../kafka/replication/shared-parts.js'
import { brokerList } from '../../lib/text/wording.js'
import type { SkippedPartition } from './plan.js'

/** Why no replica can be elected: who is down or fenced in one clause, whatever else by its own reason. */
export function whyNoCandidate(
  ranking: readonly RankedReplica[],
  { brokers }: Pick<PlanningContext, 'brokers'>,
): string {
  const stateOf = (broker: number) => brokers.get(broker) ?? 'down'
  const away = (['down', 'fenced'] as const).flatMap((state) => {
    // By id: one reason for all partitions that wait for the same brokers.
    const of = ranking.flatMap(({ broker }) => (stateOf(broker) === state ? [broker] : [])).sort((a, b) => a - b)
    return of.length === 0 ? [] : `${brokerList(of)} ${of.length === 1 ? 'is' : 'are'} ${state}`
  })
  const others = ranking.flatMap(({ broker, reason }) =>
    isCountedOn(stateOf(broker)) && reason !== null ? [reason] : [],
  )
  return [...away, ...others].join('; ')
}

/** Where to go on from a partition without a candidate. Which broker may start is for the steps alone to say. */
export function nextWithoutCandidate({ replicas }: PartitionEvidence): string {
  const isLate = replicas.some((replica) => replica.kind === 'notRead' && replica.cause === 'late')
  return isLate ? 'read again with a longer --recovery-duration-ms' : 'follow the steps of kafka-recovery status'
}

/** A saved partition without a candidate, with the reason that holds now; any other as it is. Older files advise starts. */
export function withPresentCause(
  skipped: SkippedPartition,
  context: Pick<PlanningContext, 'brokers'>,
): SkippedPartition {
  const { code, evidence, ranking } = skipped
  if (code !== 'noCandidate' || evidence === null || ranking.some(({ eligible }) => eligible)) return skipped
  const reason = sharedText(
    `no replica can be elected: ${whyNoCandidate(ranking, context)}. Next: ${nextWithoutCandidate(evidence)}`,
  )
  return { ...skipped, reason }
}
