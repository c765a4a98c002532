import { countUp } from '../../lib/groups.js'
import type { ClusterSnapshot, PartitionState, TopicConfig } from '../cluster/snapshot.js'
import type { CopyingReplica } from '../cluster/throttles.js'

/** Fewer in-sync replicas than min.insync.replicas, as far as the topic's configuration was read. */
export function isUnderMinIsr(
  state: Pick<PartitionState, 'topic' | 'isr' | 'replicas'>,
  { topicConfigs }: Pick<ClusterSnapshot, 'topicConfigs'>,
): boolean {
  const needed = neededInSync(state, topicConfigs)
  return needed !== null && state.isr.length < needed
}

/** Fewer in-sync replicas than assigned ones. */
export function isUnderReplicated({ isr, replicas }: Pick<PartitionState, 'isr' | 'replicas'>): boolean {
  return isr.length < replicas.length
}

/** Each of these followers that is out of sync, with each in-sync replica, since any of those may come to lead. */
export function copyingReplicasOf(
  { topic, partition, isr }: PartitionState,
  followers: readonly number[],
): CopyingReplica[] {
  return followers.flatMap((follower) =>
    isr.includes(follower) ? [] : isr.map((leader) => ({ topic, partition, leader, follower })),
  )
}

/** The running followers whose partitions refuse writes until they have caught up. No throttle may slow them. */
export function replicasAwaitedByWrites(
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'topicConfigs'>,
): CopyingReplica[] {
  return snapshot.partitions
    .filter((state) => ledStanding(state, snapshot) === 'underMinIsr')
    .flatMap((state) =>
      copyingReplicasOf(
        state,
        state.replicas.filter((id) => !state.offlineReplicas.includes(id)),
      ),
    )
}

/** How a partition that has a leader is replicated. `underMinIsr`: its leader refuses writes with acks=all. */
export type LedStanding = 'underMinIsr' | 'outOfSync' | 'inSync'

/** Null: it has no leader. */
export function ledStanding(
  state: PartitionState,
  snapshot: Pick<ClusterSnapshot, 'topicConfigs'>,
): LedStanding | null {
  if (state.leader === null) return null
  if (isUnderMinIsr(state, snapshot)) return 'underMinIsr'
  return isUnderReplicated(state) ? 'outOfSync' : 'inSync'
}

/** How the partitions of a cluster are replicated, and who leads them. */
export interface ReplicationCounts {
  readonly partitions: number
  /** Partitions that have a leader. */
  readonly led: number
  /** Fewer replicas in sync than assigned. */
  readonly outOfSync: number
  readonly underMinIsr: number
  /** Of these, partitions that have a leader: they refuse writes with acks=all. */
  readonly ledUnderMinIsr: number
  /** Partitions by their leader. */
  readonly ledBy: ReadonlyMap<number, number>
}

/** Counted in one pass: a cluster may have 200,000 partitions. */
export function replicationCounts(snapshot: Pick<ClusterSnapshot, 'partitions' | 'topicConfigs'>): ReplicationCounts {
  const ledBy = new Map<number, number>()
  let led = 0
  let outOfSync = 0
  let underMinIsr = 0
  let ledUnderMinIsr = 0
  for (const state of snapshot.partitions) {
    if (typeof state.leader === 'number') countUp(ledBy, state.leader)
    if (state.leader !== null) led += 1
    if (isUnderReplicated(state)) outOfSync += 1
    if (!isUnderMinIsr(state, snapshot)) continue
    underMinIsr += 1
    if (state.leader !== null) ledUnderMinIsr += 1
  }
  return { partitions: snapshot.partitions.length, led, outOfSync, underMinIsr, ledUnderMinIsr, ledBy }
}

/**
 * How many replicas have to be in sync for writes with acks=all. Null: the topic's configuration was not read. Brokers count no more than there are
 * replicas, since 3.7 (Partition.effectiveMinIsr).
 */
export function neededInSync(
  { topic, replicas }: Pick<PartitionState, 'topic' | 'replicas'>,
  topicConfigs: ReadonlyMap<string, TopicConfig>,
): number | null {
  const configured = topicConfigs.get(topic)?.minInsyncReplicas ?? null
  return configured === null ? null : Math.min(configured, replicas.length)
}

/**
 * Builds a test of whether a partition's ISR names a broker that does not answer. The ISR then shows neither that the
 * partition takes writes nor that it is replicated: without a controller, a dead broker stays in it.
 */
export function silentIsrTest({ brokers }: Pick<ClusterSnapshot, 'brokers'>): (state: PartitionState) => boolean {
  const answering = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? id : [])))
  return ({ isr }) => isr.some((id) => !answering.has(id))
}
