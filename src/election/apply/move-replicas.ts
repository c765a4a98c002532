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

/**
 * Reassigns partitions that have a leader, and verifies that the controller accepted each target. It does not wait for
 * the replicas to catch up. A pending reassignment is replaced. It never rejects. The caller journals it first, and may
 * run it again.
 */
export function moveReplicas(
  cluster: ClusterToMove,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
): Promise<readonly MoveResult[]> {
  return runMoves(cluster, moves, options, async () => nextForLed)
}

/** Makes the first replica of each new order the leader. Kafka's preferred election requires it to be in sync. */
export function moveLeaders(
  cluster: ClusterToMove,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
): Promise<readonly MoveResult[]> {
  return runMoves(
    cluster,
    moves,
    options,
    async () =>
      ({
        move: {
          to: [successor = -1],
        },
        state,
        pending,
        taken,
      }) => {
        if (taken && state.leader === successor) return { problem: null }
        if (!state.isr.includes(successor)) return { problem: `broker ${successor} is no longer in sync` }
        if (taken) return 'preferred election'
        return pending === undefined
          ? 'reassignment'
          : { problem: 'a reassignment is pending: cancel it with kafka-reassign-partitions.sh' }
      },
  )
}

/** Cancels pending reassignments, if exactly the replicas of `to` stay and one of them leads. */
export function cancelPendingMoves(
  cluster: ClusterToMove,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
): Promise<readonly MoveResult[]> {
  return runMoves(cluster, moves, options, async () => ({ move, state, pending }) => {
    if (pending === undefined) return { problem: null }
    const isAsShown = state.replicas.every((id) => move.to.includes(id) !== pending.adding.includes(id))
    return isAsShown && move.to.some((id) => id === state.leader)
      ? 'cancellation'
      : { problem: 'its leader or its reassignment has changed' }
  })
}

/** The next write for a partition that has a leader. docs/contributing/kafka.md has the measurements behind it. */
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
  // Kafka does not complete a reassignment in the election that satisfies it. Repeating the request completes it.
  return accepted === 'reassignment' ? { problem: null } : 'reassignment'
}

/** Kafka accepts a target with a broker that is down, and then never completes it. Null if all brokers are usable. */
export function unusableTarget({ move, state, brokers }: MoveView): string | null {
  const usable = acceptableAsLeader(state, brokers)
  const unusable = move.to.filter((id) => !usable(id))
  return unusable.length === 0 ? null : `the target names ${brokerList(unusable)}, down or with this replica offline`
}
