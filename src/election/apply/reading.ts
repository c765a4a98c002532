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
  /** Named and not found, by partitionName. One that is in neither map was simply not reported: ask again. */
  readonly missing: ReadonlyMap<string, PartitionsRead['missing'][number]>
  /** Reassignments in progress, by partitionName. */
  readonly reassigning: ReadonlyMap<string, PendingMove>
  readonly brokers: ReadonlyMap<number, BrokerState>
}

/** The cluster did not answer, tries and all; or it is another one now. Nothing more is to be written to it. */
export class ClusterLostError extends Error {
  override readonly name = 'ClusterLostError'
}

/**
 * Reads states, then reassignments, again, with retries. The reassignments come last, right before what the caller writes: the controller itself
 * answers for them, and nothing else can tell that someone is moving these replicas (KIP-455 has no compare-and-set). Throws ClusterLostError.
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
 * Reads just the states, to see who leads: any broker knows that, also when the controller is down right after an election. Reassignments are not read. Nothing may be written by it. Throws ClusterLostError.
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

/** Whether a view shows a partition as it was before `seen`. Epochs of two topics do not compare; -1: not reported (2.4 without a leader). */
export function isOlder(view: PartitionState, seen: PartitionState | null): boolean {
  if (seen === null || view.leaderEpoch < 0 || !sameTopic(view, seen.topicId)) return false
  return view.leaderEpoch < seen.leaderEpoch
}

function refuseOtherCluster(read: PartitionsRead, clusterId: string): void {
  if (read.clusterId === clusterId) return
  throw new ClusterLostError(`connected to cluster ${read.clusterId} now, instead of ${clusterId}`)
}

/** For reads: a failure of any kind but a plainly final one is tried again; then ClusterLostError. */
export async function persistently<T>(clock: Clock, policy: RetryPolicy, read: () => Promise<T>): Promise<T> {
  for (let tries = 0; ; ) {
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
