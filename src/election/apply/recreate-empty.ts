import type { Cluster } from '../../kafka/cluster/cluster.js'
import { leaderText, partitionName } from '../../kafka/cluster/snapshot.js'
import { acceptableAsLeader } from '../../kafka/replication/predicted-winner.js'
import { systemClock } from '../../lib/clock.js'
import { STEP_RETRIES } from '../../lib/retry.js'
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
import { nextForLed, unusableTarget } from './move-replicas.js'
import { readStates } from './reading.js'

type ClusterToRecreate = ClusterToMove & Pick<Cluster, 'readReplicaLogs'>

/**
 * Brings back partitions whose replicas are all lost, without their records. It reassigns each to live brokers, and
 * runs an unclean election. Kafka does not complete a reassignment in that election, so a pending one is submitted
 * again. Offsets restart at 0, and an old broker that returns later deletes its replica. Never rejects; the caller
 * journals it first, and may run it again.
 */
export function recreateEmpty(
  cluster: ClusterToRecreate,
  moves: readonly ReplicaMove[],
  options: MoveOptions,
): Promise<readonly MoveResult[]> {
  return runMoves(cluster, moves, options, async (batch) => {
    const empty = await emptyNewReplicas(cluster, batch, options)
    return (view) => nextWrite(view, empty.get(partitionName(view.move)) ?? [])
  })
}

/**
 * Finds the empty replicas that an interrupted run may have added, by partitionName. Their logs must be read, because a
 * replica that another reassignment was adding looks the same in the metadata, and may hold the only records left.
 */
async function emptyNewReplicas(
  cluster: ClusterToRecreate,
  moves: readonly ReplicaMove[],
  { clusterId, timeoutMs }: MoveOptions,
): Promise<ReadonlyMap<string, readonly number[]>> {
  const { states, reassigning } = await readStates(cluster, moves, clusterId, systemClock, STEP_RETRIES)
  const begun = [...states.values()].filter((state) => state.leader === null && reassigning.has(partitionName(state)))
  if (begun.length === 0) return new Map()
  const evidences = await cluster.readReplicaLogs(begun, { durationMs: timeoutMs, history: false })
  return new Map(
    evidences.map(({ state, replicas }) => [
      partitionName(state),
      replicas.filter((log) => log.kind === 'read' && log.logEndOffset === 0).map(({ broker }) => broker),
    ]),
  )
}

function nextWrite(view: MoveView, empty: readonly number[]): NextWrite {
  const { move, state, brokers, taken } = view
  const { leader } = state
  if (leader !== null) {
    if (taken && move.to.some((id) => id === leader)) return nextForLed(view)
    // The reassignment is complete, and this broker's view has not caught up yet. Returning the write that was accepted
    // last makes `runMoves` wait for it to show, without sending it again.
    if (view.accepted !== null && move.to.some((id) => id === leader)) return view.accepted
    return { problem: `${leaderText(leader)} leads it by now, so it was not recreated` }
  }
  const alive = state.replicas.filter(acceptableAsLeader(state, brokers))
  // A live replica may hold records, unless it was read as empty, or this move has added it. `move.from` includes the
  // replicas that an earlier reassignment was adding, so only those in `to` alone are this move's own.
  const old = alive.filter((id) => !empty.includes(id) && (move.from.includes(id) || !move.to.includes(id)))
  if (old.length > 0) {
    return { problem: `it has a live replica that may hold records, on ${brokerList(old)}: elect a leader instead` }
  }
  const problem = unusableTarget(view)
  if (problem !== null) return { problem }
  return taken || view.accepted === 'election' ? 'election' : 'reassignment'
}
