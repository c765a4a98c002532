import { type PartitionsRead, type PendingMove, RequestFailedError } from '../../kafka/cluster/cluster.js'
import {
  type BrokerState,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { delayBeforeRetry, type RetryPolicy } from '../../lib/retry.js'
import { errorText } from '../../lib/text/error-text.js'
import type { OrdersOfCluster } from './ports.js'

/** The state of some partitions, read just now. */
export interface FreshStates {
  readonly states: ReadonlyMap<string, PartitionState>
  /** The partitions that were not found, by partitionName. One in neither map was not reported, and needs a retry. */
  readonly missing: ReadonlyMap<string, PartitionsRead['missing'][number]>
  /** Reassignments in progress, by partitionName. */
  readonly reassigning: ReadonlyMap<string, PendingMove>
  readonly brokers: ReadonlyMap<number, BrokerState>
}

/** The cluster did not answer despite retries, or its cluster id has changed. Nothing more may be written to it. */
export class ClusterLostError extends Error {
  override readonly name = 'ClusterLostError'
}

/**
 * Reads the partitions' states and then their reassignments, with retries. The reassignments come last, right before
 * the caller's write. The controller itself reports them, and they are the only sign that another client is moving
 * these replicas (KIP-455 has no compare-and-set).
 * @throws ClusterLostError
 */
export async function readStates(
  cluster: Pick<OrdersOfCluster, 'readPartitions' | 'pendingMoves'>,
  partitions: readonly TopicPartition[],
  clusterId: string,
  clock: Clock,
  policy: RetryPolicy,
): Promise<FreshStates> {
  const { read, reassigning } = await persistently(clock, policy, async () => ({
    read: await cluster.readPartitions(partitions),
    reassigning: await cluster.pendingMoves(partitions),
  }))
  refuseOtherCluster(read, clusterId)
  const states = new Map(read.found.map((state) => [partitionName(state), state]))
  const brokers = new Map<number, BrokerState>([...read.brokersUp].map((id) => [id, 'up']))
  for (const { replicas } of read.found) {
    for (const id of replicas) if (!brokers.has(id)) brokers.set(id, 'down')
  }
  return { states, missing: new Map(read.missing.map((one) => [partitionName(one), one])), reassigning, brokers }
}

/**
 * Reads only the states, to learn the leaders. Any broker can answer that, even if the controller is down right after
 * an election. No write may be based on the result, because reassignments are not read.
 * @throws ClusterLostError
 */
export async function readStatesAlone(
  cluster: Pick<OrdersOfCluster, 'readPartitions'>,
  partitions: readonly TopicPartition[],
  clusterId: string,
  clock: Clock,
  policy: RetryPolicy,
): Promise<FreshStates['states']> {
  const read = await persistently(clock, policy, () => cluster.readPartitions(partitions, { elr: false }))
  refuseOtherCluster(read, clusterId)
  return new Map(read.found.map((state) => [partitionName(state), state]))
}

/**
 * Whether `view` shows an earlier state of the partition than `seen`. Epochs of different topics cannot be compared,
 * nor can the epoch -1, which Kafka 2.4 reports for a partition without a leader.
 */
export function isOlder(view: PartitionState, seen: PartitionState | null): boolean {
  if (seen === null || view.leaderEpoch < 0 || !sameTopic(view, seen.topicId)) return false
  return view.leaderEpoch < seen.leaderEpoch
}

function refuseOtherCluster(read: PartitionsRead, clusterId: string): void {
  if (read.clusterId === clusterId) return
  throw new ClusterLostError(`connected to cluster ${read.clusterId} now, instead of ${clusterId}`)
}

/** Retries a read after any failure that is not clearly permanent, and finally throws ClusterLostError. */
export async function persistently<T>(clock: Clock, policy: RetryPolicy, read: () => Promise<T>): Promise<T> {
  for (let tries = 0; ;) {
    try {
      return await read()
    } catch (error) {
      const message = errorText(error)
      const final = error instanceof RequestFailedError && !error.retriable && error.reason !== 'connection'
      tries += 1
      if (final || tries > policy.retries) throw new ClusterLostError(message, { cause: error })
      await clock.sleep(delayBeforeRetry(policy, tries))
    }
  }
}
