import { memoize } from 'es-toolkit/function'
import { type PartitionEvidence, type ReplicaLog, reportedLog } from '../cluster/replica-log.js'
import type { PartitionState } from '../cluster/snapshot.js'
import { lastLeader } from '../cluster/snapshot.js'
import { lossOf } from './loss.js'
import type { PlanningContext } from './planning-context.js'
import {
  acceptableAsLeader,
  type ElectionCause,
  type PredictedWinner,
  predictedWinner,
  type WinsBy,
} from './predicted-winner.js'
import { eligibleLogs, isEmptyLog, rankOrder } from './rank.js'

// Predicts which replica Kafka itself makes the leader of an offline partition, now or when a broker returns, and
// whether that truncates the records of other replicas.

/**
 * How a broker stopped. `unclean` is a kill, a crash or a power loss. It is seldom known, so both cases are predicted.
 */
export type StopKind = 'clean' | 'unclean'
/**
 * The disk with which a broker returns. It is `emptied` if its log directory was replaced, or removed from log.dirs.
 * The clean shutdown marker goes with it, so the controller usually sees an unclean stop. Both cases are still
 * predicted.
 */
type DiskKind = 'old' | 'emptied'

export interface BrokerReturn {
  readonly broker: number
  readonly stop: StopKind
  readonly disk: DiskKind
}

/**
 * How the log of the predicted leader compares with the others.
 * - nothing: it never had a record, or it was emptied.
 * - less: another replica that was read ranks higher, and some replica would lose records.
 * - best: no replica that was read is better.
 * - ledLast: it was not read, but this replica was the last leader.
 * - unknown: it was not read, and another replica may hold more.
 */
type Holding = 'nothing' | 'less' | 'best' | 'ledLast' | 'unknown'

/** The predicted outcome for a partition. `mayLose` lists the replicas that would be truncated, among those read. */
export type LeaderEffect =
  /** A valid leader stays. */
  | { readonly kind: 'hasLeader' }
  | { readonly kind: 'staysOffline' }
  | { readonly kind: 'unknown'; readonly among: readonly number[] }
  | {
      readonly kind: 'leads'
      readonly broker: number
      readonly by: WinsBy
      readonly holds: Holding
      readonly mayLose: readonly number[]
    }

/** The state of each broker, and each topic's unclean.leader.election.enable. */
type EffectContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/**
 * A partition's state after a broker has returned. After an unclean stop the controller no longer trusts the broker's
 * log, and removes it from the ELR. The last known ELR does not change, nor does the ISR of a cluster without ELR
 * (measured on 4.4.0, "ELR over an outage").
 */
export function stateAfterReturn(
  state: PartitionState,
  returning: Pick<BrokerReturn, 'broker' | 'stop'>,
): PartitionState {
  return {
    ...state,
    elr: elrAfterReturn(state, returning),
    offlineReplicas: state.offlineReplicas.filter((id) => id !== returning.broker),
  }
}

function elrAfterReturn(
  { elr }: PartitionState,
  { broker, stop }: Pick<BrokerReturn, 'broker' | 'stop'>,
): PartitionState['elr'] {
  return stop === 'clean' || elr === null || !elr.includes(broker) ? elr : elr.filter((id) => id !== broker)
}

/** Predicts what any trigger of an election would do now, such as a timer, a reordering or a returning broker. */
export function effectOfElectionTrigger(evidence: PartitionEvidence, context: EffectContext): LeaderEffect {
  if (evidence.state.leader !== null) return { kind: 'hasLeader' }
  const { state } = evidence
  const acceptable = acceptableAsLeader(state, context.brokers)
  return effectOf(predictedWinner(state, state.replicas, acceptable, causeOf(state, context)), evidence, context, null)
}

/** What the return of a missing broker would do to a leaderless partition. */
export function effectOfReturn(
  evidence: PartitionEvidence,
  returning: BrokerReturn,
  context: EffectContext,
): LeaderEffect {
  if (evidence.state.leader !== null) return { kind: 'hasLeader' }
  const { state } = evidence
  const winner = winnerOfReturn(state, returning, acceptableAsLeader(state, context.brokers), causeOf(state, context))
  return effectOf(winner, { ...evidence, state: stateAfterReturn(state, returning) }, context, returning)
}

/**
 * Which replica leads an offline partition once a broker has returned. `acceptable` applies to the time before that.
 */
export function winnerOfReturn(
  state: PartitionState,
  returning: Pick<BrokerReturn, 'broker' | 'stop'>,
  acceptable: (broker: number) => boolean,
  cause: ElectionCause,
): PredictedWinner {
  const after = { isr: state.isr, elr: elrAfterReturn(state, returning), lastKnownElr: state.lastKnownElr }
  // The broker registers before it is unfenced. After an unclean stop it leaves the ELR at that point, which alone may
  // elect another replica.
  const atRegistration = electsAtRegistration(state, returning)
    ? predictedWinner(after, state.replicas, acceptable, cause)
    : NO_WINNER
  if (atRegistration.kind !== 'none') return atRegistration
  return predictedWinner(after, state.replicas, (broker) => broker === returning.broker || acceptable(broker), cause)
}

const NO_WINNER: PredictedWinner = { kind: 'none' }

/**
 * Whether a broker's registration triggers an election. It does if the broker is in the ISR, and after an unclean stop
 * also if it is in the ELR (ReplicationControlManager.handleBrokerShutdown). An ELR that was not reported may include
 * it. Measured on 4.4.0 and 4.0.2 (test/real-brokers/twin/unclean-topics.test.ts, without-elr.test.ts).
 */
function electsAtRegistration(
  { isr, elr }: PartitionState,
  { broker, stop }: Pick<BrokerReturn, 'broker' | 'stop'>,
): boolean {
  if (isr.includes(broker)) return true
  return stop === 'unclean' && (elr === null ? isr.length === 0 : elr.includes(broker))
}

/**
 * The unread replicas whose records an unclean election may lose: those in the ISR, ELR or last known ELR, or all if
 * these lists are empty. A leader that wins by its role has every acknowledged record, so it passes over none. The
 * evidence must be from before the election.
 */
export function passedOver(effect: LeaderEffect, { state, replicas }: PartitionEvidence): number[] {
  if (effect.kind !== 'leads' || effect.by !== 'order') return []
  const roles = new Set([...state.isr, ...(state.elr ?? []), ...(state.lastKnownElr ?? [])])
  return replicas
    .filter(
      ({ kind, broker }) => kind !== 'read' && broker !== effect.broker && (roles.size === 0 || roles.has(broker)),
    )
    .map(({ broker }) => broker)
}

function causeOf({ topic }: PartitionState, { topicConfigs }: EffectContext): ElectionCause {
  return topicConfigs.get(topic)?.uncleanLeaderElection ? 'unclean' : 'touch'
}

function effectOf(
  winner: PredictedWinner,
  evidence: PartitionEvidence,
  context: EffectContext,
  returning: BrokerReturn | null,
): LeaderEffect {
  if (winner.kind === 'none') return { kind: 'staysOffline' }
  if (winner.kind === 'unknown') return winner
  const { broker, by } = winner
  const log = leaderLog(broker, evidence, context, returning)
  if (log === null) {
    const holds = lastLeader(evidence.state) === broker ? 'ledLast' : 'unknown'
    return { kind: 'leads', broker, by, holds, mayLose: [] }
  }
  const others = eligibleLogs(evidence, { brokers: context.brokers, strategy: 'rank' }).filter(
    (log) => log.broker !== broker,
  )
  const mayLose = others.filter((other) => mayLoseRecords(other, log)).map((other) => other.broker)
  // Even the best log may truncate a diverged replica. It still counts as best, since the ranking would choose it.
  const best = [log, ...others].sort(rankOrder(evidence, 'rank'))[0]
  const holds = log.logEndOffset === 0 ? 'nothing' : best !== log && mayLose.length > 0 ? 'less' : 'best'
  return { kind: 'leads', broker, by, holds, mayLose }
}

/** Whether the follower may lose records under that leader. Those below the leader's log start count as deleted. */
function mayLoseRecords(follower: ReplicaLog, leader: ReplicaLog): boolean {
  const { offsets, ranges } = lossOf(leader, follower)
  return offsets === null || ranges.some(({ to }) => to >= leader.logStartOffset)
}

/** The log with which the broker would lead, or null if it is unknown. */
function leaderLog(
  broker: number,
  evidence: PartitionEvidence,
  context: EffectContext,
  returning: BrokerReturn | null,
): ReplicaLog | null {
  if (broker === returning?.broker && returning.disk === 'emptied') return emptyLog(broker)
  const replica = evidence.replicas.find((candidate) => candidate.broker === broker)
  if (replica?.kind === 'read') return context.brokers.get(broker) === 'up' || returning ? replica : null
  return replica?.shown ?? null
}

/** A log that was just created. All partitions of a lost disk share one object. */
export const emptyLog = memoize(
  (broker: number): ReplicaLog => ({
    kind: 'read',
    broker,
    logStartOffset: 0,
    logEndOffset: 0,
    lastWrittenEpoch: { kind: 'none' },
    epochs: [],
    epochCoverage: 'whole',
    highWatermark: 0,
    sizeBytes: null,
    logDir: null,
  }),
)

/**
 * Whether the predicted election destroys data: the leader holds less than others, or it is empty while some other
 * replica is not known to be. If the leader's log is unknown the result is false, which does not mean that it is safe.
 */
export function isHarmful(effect: LeaderEffect, { replicas }: PartitionEvidence): boolean {
  if (effect.kind !== 'leads') return false
  if (effect.holds === 'less') return true
  if (effect.holds !== 'nothing') return false
  return replicas.some(
    (replica) => replica.broker !== effect.broker && (replica.kind !== 'read' || !isEmptyLog(replica)),
  )
}

/**
 * The predicted leader's log, if neither it nor any other reported log ever had a record, so that the partition may
 * never have been written to. Null if some replica has records, or the leader's log was not read.
 */
export function unwrittenLog(effect: LeaderEffect, { replicas }: PartitionEvidence): ReplicaLog | null {
  if (effect.kind !== 'leads' || effect.holds !== 'nothing') return null
  if (replicas.some((replica) => (reportedLog(replica)?.logEndOffset ?? 0) > 0)) return null
  return reportedLog(replicas.find(({ broker }) => broker === effect.broker)) ?? null
}
