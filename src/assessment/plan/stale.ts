import { isAway, type PartitionEvidence, type ReplicaLog, reportedLog } from '../../kafka/cluster/replica-log.js'
import { sameMembers } from '../../kafka/cluster/same-reads.js'
import { leaderText, partitionName } from '../../kafka/cluster/snapshot.js'
import { lossOf } from '../../kafka/replication/loss.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'
import { acceptableAsLeader, predictedWinner } from '../../kafka/replication/predicted-winner.js'
import { isEmptyLog, rankOrder, rankReplicas } from '../../kafka/replication/rank.js'
import { hasUnknownEpochs } from '../../kafka/replication/truncation.js'
import { brokerList, count } from '../../lib/text/wording.js'
import { unreadReplicas } from './needs-decision.js'
import { type PlannedPartition, rankedLogs } from './plan.js'
import { plannedDuringMove } from './warnings.js'

/**
 * Says in one line why a partition's plan is stale. Returns null if the chosen replica, the replica that Kafka would
 * elect (the winner) and the loss are still as planned. It is called right before each write and each retry, and `now`
 * needs no epoch history.
 *
 * KIP-1275 asks for best effort, so a change that cannot affect one of those three does not stop an election. For
 * example, one frozen broker must not stop 400 elections.
 *
 * The plan is stale if:
 * - The partition has a leader, another topic id, or other members in its assignment.
 * - A reassignment has begun. Someone else is then at work, and the preview did not show that.
 * - The leader epoch has changed. A leader came and went, and unread logs may have changed with it.
 * - The chosen replica cannot be elected now, or its log has another end offset or last epoch.
 * - Another replica newly ranks higher, or would win, as after a change of the ISR, the ELR or a broker's state.
 * - Another log has changed, unless it loses nothing both in the plan and now.
 * - A log that the plan had not read would lose records.
 * - A replica was unavailable and unread for the plan, and is back but still unread.
 *
 * The plan still holds if:
 * - Another log was read for the plan, and cannot be read now. No log grows without a leader.
 * - The assignment has another order and the winner is the same. This program may have reordered it itself.
 * - Log start offsets, high watermarks, sizes, directories or the topic's configuration have changed. Each replica's
 *   retention moves its own log start, which is no loss by the election.
 */
export function changedSince(
  planned: PlannedPartition,
  now: PartitionEvidence,
  context: Pick<PlanningContext, 'brokers' | 'strategy'> & { readonly reassigning: { has(name: string): boolean } },
): string | null {
  const before = planned.evidence.state
  const { state } = now
  if (state.leader !== null) return `${leaderText(state.leader)} leads it by now`
  if (before.topicId !== state.topicId) {
    return `the topic was deleted and created again: its id was ${before.topicId ?? 'unknown'}, and is ${state.topicId ?? 'unknown'}`
  }
  if (context.reassigning.has(partitionName(state)) && !plannedDuringMove(planned)) {
    return 'a reassignment of it began since the plan was made'
  }
  if (before.leaderEpoch !== state.leaderEpoch) {
    return `its leader epoch was ${before.leaderEpoch}, and is ${state.leaderEpoch}`
  }
  if (!sameMembers(new Set(before.replicas), new Set(state.replicas))) {
    return `its replicas were [${before.replicas.join(', ')}], now [${state.replicas.join(', ')}]`
  }
  return (
    changedLogs(planned, now, context) ?? changedWinner(planned, now, context) ?? unreadReturn(planned, now, context)
  )
}

function changedLogs(
  planned: PlannedPartition,
  now: PartitionEvidence,
  context: Pick<PlanningContext, 'brokers' | 'strategy'>,
): string | null {
  const chosen = planned.designatedLeader
  const ranking = rankReplicas(now, context)
  const log = ranking.eligible.find(({ broker }) => broker === chosen)
  if (log === undefined) {
    const reason = ranking.replicas.find(({ broker }) => broker === chosen)?.reason
    return `broker ${chosen} cannot be elected any more: ${reason ?? 'it is no replica'}`
  }
  const planLog = reportedIn(planned.evidence, chosen)
  if (planLog === null) return `the plan holds no log of broker ${chosen}`
  const changed = differenceOf(planLog, log)
  if (changed !== null) return changed
  // Measured against the plan, so that a choice by hand is not called stale for what was known when it was made.
  const order = rankOrder({ ...now, state: planned.evidence.state }, context.strategy)
  const outrankedThen = new Set(rankedLogs(planned).flatMap((other) => (order(other, planLog) < 0 ? other.broker : [])))
  const better = ranking.replicas
    .filter(outranks(ranking.replicas, chosen))
    .map(({ broker }) => broker)
    .filter((broker) => !outrankedThen.has(broker))
  if (better.length > 0) return `${brokerList(better)} now ${better.length === 1 ? 'ranks' : 'rank'} higher`
  return changedLoss(planned, planLog, now)
}

/** Describes a change in another replica's log that alters the planned loss. This also catches edited plan files. */
function changedLoss(planned: PlannedPartition, leader: ReplicaLog, now: PartitionEvidence): string | null {
  for (const log of now.replicas) {
    if (log.kind !== 'read' || log.broker === leader.broker) continue
    const planLog = reportedIn(planned.evidence, log.broker)
    if (planLog === null) {
      if (lossFor(leader, log) === 'something') return `broker ${log.broker} was unread, and would lose records`
      continue
    }
    const difference = differenceOf(planLog, log)
    if (difference === null) continue
    const lostThen = planned.loss.perReplica.find(({ broker }) => broker === log.broker)?.offsets
    if (lostThen !== 0 || lossFor(leader, log) !== 'nothing') return difference
  }
  return null
}

/**
 * Whether a follower loses records under this leader, judged only by its last epoch and its log end offset. A follower
 * asks the leader where that epoch ends, and truncates exactly if the answer is below its own log end offset.
 */
function lossFor(leader: ReplicaLog, log: ReplicaLog): 'nothing' | 'something' | 'unknown' {
  if (isEmptyLog(log)) return 'nothing'
  if (log.lastWrittenEpoch.kind !== 'epoch' || hasUnknownEpochs(leader)) return 'unknown'
  if (log.epochCoverage === 'partial' || leader.epochCoverage === 'partial') return 'unknown'
  const epochs = [{ epoch: log.lastWrittenEpoch.epoch, startOffset: log.logStartOffset }]
  return lossOf(leader, { ...log, epochs }).offsets === 0 ? 'nothing' : 'something'
}

function differenceOf(before: ReplicaLog, now: ReplicaLog): string | null {
  const { broker } = now
  if (now.logEndOffset !== before.logEndOffset) {
    return `the log of broker ${broker} ended at ${count(before.logEndOffset)}, and ends at ${count(now.logEndOffset)}`
  }
  if (now.epochCoverage !== before.epochCoverage) {
    return `the leader epochs of broker ${broker}'s log were known ${coverageText(before)}, and are now known ${coverageText(now)}`
  }
  if (epochText(now) !== epochText(before)) {
    return `the last epoch of broker ${broker} was ${epochText(before)}, and is ${epochText(now)}`
  }
  return null
}

function reportedIn({ replicas }: PartitionEvidence, id: number): ReplicaLog | null {
  return reportedLog(replicas.find(({ broker }) => broker === id)) ?? null
}

function coverageText({ epochCoverage }: ReplicaLog): string {
  return { whole: 'for all records', partial: 'only for the newest records', none: 'for no record' }[epochCoverage]
}

function outranks(
  ranking: readonly { readonly broker: number; readonly rank: number | null }[],
  chosen: number,
): (replica: { readonly rank: number | null }) => boolean {
  const limit = ranking.find(({ broker }) => broker === chosen)?.rank ?? Number.POSITIVE_INFINITY
  return ({ rank }) => rank !== null && rank < limit
}

function epochText({ lastWrittenEpoch }: ReplicaLog): string {
  return lastWrittenEpoch.kind === 'epoch' ? String(lastWrittenEpoch.epoch) : lastWrittenEpoch.kind
}

function changedWinner(
  planned: PlannedPartition,
  { state }: PartitionEvidence,
  { brokers }: Pick<PlanningContext, 'brokers'>,
): string | null {
  if (planned.method === 'designated') return null
  const order = planned.method === 'reorder' ? planned.electionOrder : state.replicas
  const winner = predictedWinner(state, order, acceptableAsLeader(state, brokers))
  if (winner.kind === 'broker' && winner.broker === planned.designatedLeader) return null
  const other =
    winner.kind === 'broker'
      ? `broker ${winner.broker}`
      : winner.kind === 'none'
        ? 'no replica'
        : `one of ${brokerList(winner.among)} (its ELR is unknown)`
  return `Kafka would now elect ${other} instead of broker ${planned.designatedLeader}`
}

/**
 * Describes a replica that was unavailable for the plan, and is back but still unread. It may hold more than the chosen
 * log, and the election would truncate it without asking the operator.
 */
function unreadReturn(
  { evidence }: PlannedPartition,
  now: PartitionEvidence,
  context: Pick<PlanningContext, 'brokers'>,
): string | null {
  for (const { broker, cause, reason } of unreadReplicas(now, context)) {
    const then = evidence.replicas.find((replica) => replica.broker === broker)
    if (then?.kind !== 'notRead' || !isAway(then.cause) || reportedLog(then) !== undefined) continue
    const was = then.cause === 'offlineLogDir' ? 'without this replica' : then.cause
    return `broker ${broker} was ${was} and is up now, and its log was not read${isAway(cause) ? '' : `: ${reason}`}`
  }
  return null
}
