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

/** How a broker stopped. unclean: killed, crashed, power lost. Seldom known from outside: both are worked out. */
export type StopKind = 'clean' | 'unclean'
/**
 * emptied: its log directory was replaced, or taken out of log.dirs. The mark of a clean stop goes with it, so the controller
 * mostly takes such a stop for an unclean one; both are worked out anyway.
 */
type DiskKind = 'old' | 'emptied'

export interface BrokerReturn {
  readonly broker: number
  readonly stop: StopKind
  readonly disk: DiskKind
}

/**
 * How much a leader-to-be has. nothing: a log in which there was never a record, or which was emptied. less: a replica that was read ranks higher, and one would lose
 * records. best: compared, and none that was read is better. ledLast: not read, but it led last. unknown: not read, and another may hold more.
 */
type Holding = 'nothing' | 'less' | 'best' | 'ledLast' | 'unknown'

/** What becomes of a partition. `mayLose`: who would be truncated, as far as was read. */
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

/** Who is alive, and the topic's own unclean switch. */
type EffectContext = Pick<PlanningContext, 'brokers' | 'topicConfigs'>

/**
 * A partition's state after a broker has come back. After an unclean stop the controller no longer trusts its log: it leaves
 * the ELR. The ISR of a cluster without ELR, and the last known ELR, stay (measured on 4.4.0, "ELR over an outage").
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

/** What anything that touches the partition right now would do: a timer, a re-ordering, a broker that comes back. */
export function effectOfTouch(evidence: PartitionEvidence, context: EffectContext): LeaderEffect {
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

/** Which replica leads an offline partition once a broker has returned. `acceptable`: the replicas that are alive before. */
export function winnerOfReturn(
  state: PartitionState,
  returning: Pick<BrokerReturn, 'broker' | 'stop'>,
  acceptable: (broker: number) => boolean,
  cause: ElectionCause,
): PredictedWinner {
  const after = { isr: state.isr, elr: elrAfterReturn(state, returning), lastKnownElr: state.lastKnownElr }
  // It registers, and leaves the ELR where its stop was unclean, before it is unfenced: that alone may elect another.
  const atRegistration = isTouchedAtRegistration(state, returning)
    ? predictedWinner(after, state.replicas, acceptable, cause)
    : NOBODY
  if (atRegistration.kind !== 'none') return atRegistration
  return predictedWinner(after, state.replicas, (broker) => broker === returning.broker || acceptable(broker), cause)
}

const NOBODY: PredictedWinner = { kind: 'none' }

/**
 * Registering touches the partitions of which the broker is in the ISR; after an unclean stop also those of which it is in the ELR
 * (ReplicationControlManager.handleBrokerShutdown). Measured on 4.4.0 and 4.0.2 (test/real-brokers/twin/unclean-topics.test.ts, without-elr.test.ts). An ELR
 * that was not reported may name it.
 */
function isTouchedAtRegistration(
  { isr, elr }: PartitionState,
  { broker, stop }: Pick<BrokerReturn, 'broker' | 'stop'>,
): boolean {
  if (isr.includes(broker)) return true
  return stop === 'unclean' && (elr === null ? isr.length === 0 : elr.includes(broker))
}

/**
 * Replicas whose records an unclean election may lose without anyone having read them: those with a role; where no replica has one, all that were not
 * read. Empty for a leader by role: it has what was acknowledged. `evidence`: as it was before.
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
  const mayLose = others.filter((other) => isCut(other, log)).map((other) => other.broker)
  // The best log may well end a divergence: that costs something, but is what ranking would choose.
  const best = [log, ...others].sort(rankOrder(evidence, 'rank'))[0]
  const holds = log.logEndOffset === 0 ? 'nothing' : best !== log && mayLose.length > 0 ? 'less' : 'best'
  return { kind: 'leads', broker, by, holds, mayLose }
}

/** Whether it may lose records under that leader. Those from below the leader's log start are none: retention has deleted them there. */
function isCut(follower: ReplicaLog, leader: ReplicaLog): boolean {
  const { offsets, ranges } = lossOf(leader, follower)
  return offsets === null || ranges.some(({ to }) => to >= leader.logStartOffset)
}

/** The log with which it would lead; null: not known. */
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

export function emptyLog(broker: number): ReplicaLog {
  return {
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
  }
}

/**
 * A leader-to-be with less than others hold, or with an empty log although not every other replica is known to be empty: that
 * wipes data. What was not compared is no alarm here, and no comfort either.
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
 * The log with which a broker that is up would lead, where neither it nor any other that was reported has a record: perhaps nothing was ever written
 * there. Null: some replica has records, or that log was not read.
 */
export function unwrittenLog(effect: LeaderEffect, { replicas }: PartitionEvidence): ReplicaLog | null {
  if (effect.kind !== 'leads' || effect.holds !== 'nothing') return null
  if (replicas.some((replica) => (reportedLog(replica)?.logEndOffset ?? 0) > 0)) return null
  return reportedLog(replicas.find(({ broker }) => broker === effect.broker)) ?? null
}
