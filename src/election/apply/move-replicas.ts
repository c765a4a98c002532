import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { acceptableAsLeader } from '../../kafka/replication/predicted-winner.js'
import { brokerList } from '../../lib/text/wording.js'
import {
  type ClusterToMove,
  type MoveOptions,
  type MoveResult,
  type MoveView,
  type NextWrite,
  type ReplicaMove,
  runMoves,
} from './move-loop.js'

export type { ReplicaMove } from './move-loop.js'

/**
 * Reassigns partitions that have a leader, and verifies that the controller took each target. It does not wait for the
 * copy. A pending reassignment is replaced. Never rejects; the caller journals it first, and may run it again.
 */
export function moveReplicas(
  cluster: ClusterToMove,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
): Promise<readonly MoveResult[]> {
  return runMoves(cluster, moves, options, async () => nextForLed)
}

/** The target of each pending reassignment, by partitionName. */
export async function readMoveTargets(
  cluster: Pick<Cluster, 'pendingMoves'>,
  partitions: readonly TopicPartition[],
): Promise<ReadonlyMap<string, readonly number[]>> {
  return new Map([...(await cluster.pendingMoves(partitions))].map(([name, { target }]) => [name, target]))
}

/** The next write for a partition that has a leader. docs/contributing/kafka.md has the measurements behind each line. */
export function nextForLed(view: MoveView): NextWrite {
  const { move, state, pending, taken, accepted } = view
  if (taken && pending === undefined) return { problem: null }
  if (state.leader === null) return { problem: 'it has no leader: elect one first' }
  const problem = unusableTarget(view)
  if (problem !== null) return { problem }
  if (!taken || pending === undefined) return 'reassignment'
  // A target without a new broker keeps the earlier list of added replicas, and Kafka waits for all of them forever.
  const awaited = pending.adding.filter((id) => !move.to.includes(id))
  if (awaited.length > 0) {
    if (state.isr.some((id) => !pending.adding.includes(id))) return 'cancellation'
    return {
      problem: `an earlier reassignment still waits for ${brokerList(awaited)}, and cancelling it would drop every in-sync replica: add a live broker that is not a replica yet to the target`,
    }
  }
  // Kafka does not complete a reassignment in the election that makes it complete. The same request again does.
  return accepted === 'reassignment' ? { problem: null } : 'reassignment'
}

/** Kafka accepts a target with a broker that is down, and then never completes it. Null: all can take a replica. */
export function unusableTarget({ move, state, brokers }: MoveView): string | null {
  const usable = acceptableAsLeader(state, brokers)
  const unusable = move.to.filter((id) => !usable(id))
  return unusable.length === 0 ? null : `the target names ${brokerList(unusable)}, down or with this replica offline`
}
