import type { PlannedPartition } from '../../assessment/plan/plan.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { knownLog } from '../../kafka/cluster/replica-log.js'
import {
  knownLeader,
  leaderText,
  type PartitionLeader,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { lossOf } from '../../kafka/replication/loss.js'
import type { Candidate } from './candidate.js'
import type { Run } from './run.js'

/** A planned partition, and a state in which a broker other than the designated one leads it. */
export interface OtherwiseLed {
  readonly planned: PlannedPartition
  readonly state: PartitionState
}

/** Why a leader that came before any request was sent is the wrong one. */
export function otherLeaderText(
  leader: Exclude<PartitionLeader, null>,
  { designatedLeader, byHand }: PlannedPartition,
): string {
  const why = byHand ? ' that was chosen by hand' : ', and may lack its records'
  return `${leaderText(leader)} leads it, not broker ${designatedLeader}${why}`
}

/**
 * Returns the names of the partitions whose leader holds all records of the designated one. The metadata looks the same
 * whether the best replica or an emptied one has returned, so only the log can tell. An unreadable log proves nothing.
 */
export async function ledWithoutLoss(
  cluster: Pick<Cluster, 'readReplicaLogs'>,
  partitions: readonly OtherwiseLed[],
  durationMs: number,
): Promise<ReadonlySet<string>> {
  const leaders = partitions.flatMap(({ state }) => {
    const leader = knownLeader(state.leader)
    return leader === null ? [] : [{ ...state, replicas: [leader] }]
  })
  const options = { durationMs, history: true, placements: false }
  const read = leaders.length === 0 ? [] : await cluster.readReplicaLogs(leaders, options).catch(() => [])
  const logs = new Map(read.map(({ state, replicas: [log] }) => [partitionName(state), log]))
  const harmless = partitions.filter(({ planned: { evidence, designatedLeader }, state }) => {
    const log = logs.get(partitionName(state))
    const designated = evidence.replicas.flatMap((one) => (one.broker === designatedLeader && knownLog(one)) || [])
    return log?.kind === 'read' && designated.some((wanted) => lossOf(log, wanted).offsets === 0)
  })
  return new Set(harmless.map(({ state }) => partitionName(state)))
}

/**
 * Clears the failure `otherLeader` if the unplanned leader has all records of the planned one. It never rejects. Only
 * two cases qualify:
 * - The leader appeared before this run sent any write, and the planned one was not chosen by hand.
 * - An election was sent while a reassignment was removing the planned replica. That replica may have been elected, and
 *   have handed the leadership over before any read showed it.
 */
export async function judgeOtherLeaders(run: Run, candidates: readonly Candidate[]): Promise<void> {
  const doubts = candidates.flatMap((candidate) => {
    const { verdict, planned, touched, attempts, target, lastState: state } = candidate
    if (verdict?.kind !== 'failed' || verdict.code !== 'otherLeader' || state === null) return []
    const isHandover = attempts > 0 && target !== null && !target.includes(planned.designatedLeader)
    return isHandover || !(touched || planned.byHand) ? [{ candidate, planned, state }] : []
  })
  const harmless = await ledWithoutLoss(run.cluster, doubts, run.options.recoveryDurationMs)
  for (const { candidate, planned, state } of doubts) {
    if (!harmless.has(candidate.name)) continue
    candidate.verdict = candidate.touched
      ? { kind: 'elected', leader: planned.designatedLeader }
      : { kind: 'alreadyHasLeader', leader: knownLeader(state.leader) }
  }
}
