import type { PartitionEvidence, ReplicaLog, ReplicaRead } from '../cluster/replica-log.js'
import { type BrokerState, isCountedOn, type PartitionState } from '../cluster/snapshot.js'
import { lossOf } from './loss.js'
import type { PlanningContext, Strategy } from './planning-context.js'
import { acceptableAsLeader } from './predicted-winner.js'
import { SharedParts } from './shared-parts.js'

/** The replicas of one partition, compared. */
export interface Ranking {
  /** Every member of the assignment, in its order. */
  readonly replicas: readonly RankedReplica[]
  /** The logs of the replicas that can be elected, best first. */
  readonly eligible: readonly ReplicaLog[]
}

export function isEmptyLog(log: ReplicaLog): boolean {
  return log.logEndOffset <= log.logStartOffset
}

/**
 * Ranks a partition's replicas as candidates for leader. A replica is eligible if its broker is alive and unfenced, it
 * is not offline, and its log was read in time and consistently. The size on disk plays no part.
 */
export function rankReplicas(evidence: PartitionEvidence, context: RankingContext): Ranking {
  const reasons = new Map<number, string>()
  const eligible = eligibleLogs(evidence, context, (broker, reason) => reasons.set(broker, reason))
  const replicas = evidence.state.replicas.map((broker) => {
    const reason = reasons.get(broker) ?? null
    const index = eligible.findIndex((log) => log.broker === broker)
    const rank = index === -1 ? null : index + 1
    return ranked.of(`${broker} ${rank ?? '-'} ${reason ?? ''}`, () => ({
      broker,
      eligible: rank !== null,
      reason,
      rank,
    }))
  })
  return { replicas: ranked.list(replicas), eligible }
}

/** Whether `other` loses nothing under `first`, and ranks after it only because of the assignment's order. */
export function isAsGood(first: ReplicaLog, other: ReplicaLog, facts: RankFacts, strategy: Strategy): boolean {
  if (first.logEndOffset !== other.logEndOffset || first.logStartOffset !== other.logStartOffset) return false
  return decisiveCriterion(first, other, facts, strategy) === 'order' && lossOf(first, other).offsets === 0
}

type RankingContext = Pick<PlanningContext, 'brokers' | 'strategy'>
const ranked = new SharedParts<RankedReplica>()

/** The logs among which a leader can be chosen, best first. */
export function eligibleLogs(
  evidence: PartitionEvidence,
  context: RankingContext,
  onOther?: (broker: number, reason: string) => void,
): ReplicaLog[] {
  const { state } = evidence
  const eligible: ReplicaLog[] = []
  for (const broker of state.replicas) {
    const replica = evidence.replicas.find((candidate) => candidate.broker === broker)
    const reason = whyNotEligible(broker, replica, state, context.brokers)
    if (reason !== null) onOther?.(broker, reason)
    else if (replica?.kind === 'read') eligible.push(replica)
  }
  return eligible.length < 2 ? eligible : eligible.sort(rankOrder(evidence, context.strategy))
}

function whyNotEligible(
  broker: number,
  replica: ReplicaRead | undefined,
  state: PartitionState,
  brokers: ReadonlyMap<number, BrokerState>,
): string | null {
  if (replica?.kind === 'notRead') return replica.reason
  const brokerState = brokers.get(broker) ?? 'down'
  // A log that was reported just before its broker was fenced or died is no basis for a choice.
  if (!isCountedOn(brokerState)) return `broker ${broker} is ${brokerState}`
  if (!acceptableAsLeader(state, brokers)(broker)) return `the replica on broker ${broker} is offline`
  return replica === undefined ? `broker ${broker} was not asked for its log` : null
}

/**
 * `standing` is what the incident shows beyond the logs, and feeds the criteria `harm` and `origin`. Without it, the
 * logs are ranked by the rule of KIP-1275.
 */
type RankFacts = Pick<PartitionEvidence, 'state' | 'standing'>

type Comparison = (a: ReplicaLog, b: ReplicaLog) => number

/**
 * The criteria that rank two logs, the most important first. The first one in which they differ decides.
 * - harm: its election endangers fewer records of other replicas.
 * - origin: it is the original log, and did not begin again at offset 0.
 * - class: it has records with epochs, rather than records without, or no records.
 * - epoch, end, start: it has the later last epoch, the higher log end, the lower log start.
 * - role: it is in the ISR, or else the ELR, or else the last known ELR.
 * - order: it comes earlier in the assignment.
 */
export type RankCriterion = 'harm' | 'origin' | 'class' | 'epoch' | 'end' | 'start' | 'role' | 'order'

/** Compares two logs of one partition for sorting: the better one first. */
export function rankOrder(facts: RankFacts, strategy: Strategy): Comparison {
  return (a, b) => {
    for (const { compare } of criteria(strategy)) {
      const decision = compare(a, b, facts)
      if (decision !== 0) return decision
    }
    return 0
  }
}

/** The criterion that decides between two logs, or null if they are equal in all. */
export function decisiveCriterion(
  a: ReplicaLog,
  b: ReplicaLog,
  facts: RankFacts,
  strategy: Strategy,
): RankCriterion | null {
  return criteria(strategy).find(({ compare }) => compare(a, b, facts) !== 0)?.name ?? null
}

interface Criterion {
  readonly name: RankCriterion
  readonly compare: (a: ReplicaLog, b: ReplicaLog, facts: RankFacts) => number
}

const BY_END: Criterion = { name: 'end', compare: (a, b) => b.logEndOffset - a.logEndOffset }
/** The rule of KIP-1275. */
const BY_LOGS: readonly Criterion[] = [
  { name: 'class', compare: (a, b) => logClass(a) - logClass(b) },
  { name: 'epoch', compare: (a, b) => writtenEpoch(b) - writtenEpoch(a) },
  BY_END,
  { name: 'start', compare: (a, b) => a.logStartOffset - b.logStartOffset },
  { name: 'role', compare: (a, b, { state }) => role(a.broker, state) - role(b.broker, state) },
  {
    name: 'order',
    compare: (a, b, { state: { replicas } }) => replicas.indexOf(a.broker) - replicas.indexOf(b.broker),
  },
]
const BY_RANK: readonly Criterion[] = [
  { name: 'harm', compare: (a, b, { standing }) => listedLast(standing?.leastHarmful, b, a) },
  // An emptied log with new records is still better than an empty one.
  {
    name: 'origin',
    compare: (a, b, { standing }) => (isEmptyLog(a) || isEmptyLog(b) ? 0 : listedLast(standing?.emptied, a, b)),
  },
  ...BY_LOGS,
]
const END_FIRST = [BY_END, ...BY_LOGS]

function listedLast(brokers: readonly number[] | undefined, a: ReplicaLog, b: ReplicaLog): number {
  return brokers === undefined ? 0 : Number(brokers.includes(a.broker)) - Number(brokers.includes(b.broker))
}

function criteria(strategy: Strategy): readonly Criterion[] {
  return strategy === 'rank' ? BY_RANK : END_FIRST
}

/** Ranks logs with epochs first, then those without epochs, then empty ones. */
function logClass(log: ReplicaLog): number {
  if (isEmptyLog(log)) return 2
  return log.lastWrittenEpoch.kind === 'epoch' ? 0 : 1
}

/** The 0 is harmless: only logs of one `logClass` are compared, and then all or none have an epoch. */
function writtenEpoch(log: ReplicaLog): number {
  return log.lastWrittenEpoch.kind === 'epoch' && !isEmptyLog(log) ? log.lastWrittenEpoch.epoch : 0
}

function role(broker: number, state: PartitionState): number {
  if (state.isr.includes(broker)) return 0
  if (state.elr?.includes(broker)) return 1
  return state.lastKnownElr?.includes(broker) ? 2 : 3
}

export interface RankedReplica {
  readonly broker: number
  readonly eligible: boolean
  /** Why it is not eligible; null when it is. */
  readonly reason: string | null
  /** The best replica has rank 1. Null if the replica is not eligible. */
  readonly rank: number | null
}
