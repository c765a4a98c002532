import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { Loss } from '../../kafka/replication/loss.js'
import { ACCEPTABLE_CODES, type AcceptableCode, type Strategy } from '../../kafka/replication/planning-context.js'
import type { RankedReplica } from '../../kafka/replication/rank.js'

/** What of a partition's state and evidence a plan depends on, and what the plan says of it. Pure data: it goes into a file. */

export type ElectionMethod = 'designated' | 'reorder' | 'unclean'

/** Planned, and withheld from an election: refused, or not acknowledged (election-policy.ts). */
const WITHHELD_CODES = [
  'alarmedLeader',
  'betterMissing',
  'internalTopic',
  'committedLoss',
  'salvageIncomplete',
] as const
type WithheldCode = (typeof WITHHELD_CODES)[number]

/** `reassigning` is that of runbooks, and of plan files of releases that did not elect during a reassignment. */
export const SKIP_CODES = [
  'hasLeader',
  'noCandidate',
  'blocked',
  ...ACCEPTABLE_CODES,
  'reassigning',
  'unknownTopic',
  'unknownPartition',
  ...WITHHELD_CODES,
] as const
export type SkipCode = (typeof SKIP_CODES)[number]

/** What wants its own acknowledgement before it is elected, the worst first: in this order it is named and asked (election-policy.ts). */
export type AcknowledgedCode = AcceptableCode | Exclude<WithheldCode, 'alarmedLeader'>
export const ACKNOWLEDGED_CODES: readonly AcknowledgedCode[] = [
  'committedLoss',
  ...ACCEPTABLE_CODES,
  'betterMissing',
  'internalTopic',
  'salvageIncomplete',
]

export const WARNING_CODES = [
  'betterMissing',
  'seenEmpty',
  'notFirst',
  'loss',
  'committedLoss',
  'internalTopic',
  'applicationState',
  'late',
  'longestNotFirst',
  'otherRanking',
  'divergence',
  'tiered',
  'compacted',
  'uncleanEnabled',
  'reassigning',
  'accepted',
  'alarmedLeader',
  'salvageIncomplete',
] as const
export type WarningCode = (typeof WARNING_CODES)[number]

export interface Warning {
  readonly code: WarningCode
  /** One line. */
  readonly text: string
  /** For `accepted`: which code was overruled. */
  readonly overruled?: AcceptableCode
  /** For `accepted`: overruled by a choice by hand, and not accepted by its code. */
  readonly byHand?: true
}

export interface PlannedPartition {
  readonly topic: string
  readonly topicId: string | null
  readonly partition: number
  readonly designatedLeader: number
  readonly method: ElectionMethod
  /** The order to put the assignment into before the election; same members. Equal to the present one for `unclean`. */
  readonly electionOrder: readonly number[]
  /** Which broker an ordinary unclean election would take in the present order; null: no one. */
  readonly kafkaWouldElect: number | null
  readonly loss: Loss
  /** Committed records lost, always a lower bound (offsets). */
  readonly committedAtLeast: number
  readonly warnings: readonly Warning[]
  readonly ranking: readonly RankedReplica[]
  readonly evidence: PartitionEvidence
  /** Chosen by a person or a plan file rather than by rank. */
  readonly byHand: boolean
  /** Several logs are equally good; absent: the chosen one is better, or was chosen by hand. */
  readonly equalLogs?: EqualLogs
  /** What the recovery steps do with it. Absent: it was not assessed. */
  readonly verdict?: VerdictKind
}

export interface EqualLogs {
  /** The designated leader among them, by rank. */
  readonly brokers: readonly number[]
  /** What decided: an option, the first place in the assignment, or the number of partitions that each leads. */
  readonly reason: 'preferBroker' | 'avoidBroker' | 'preferRack' | 'preferredReplica' | 'fewestLeaders'
}

/** Which leaders suit best among equal logs. */
export interface Placement {
  readonly preferBrokers: readonly number[]
  readonly avoidBrokers: readonly number[]
  readonly preferRacks: readonly string[]
}

export interface SkippedPartition {
  readonly topic: string
  readonly partition: number
  readonly code: SkipCode
  /** One line: why. */
  readonly reason: string
  /** What to do about it with the command line, one clause; absent: the reason says it. */
  readonly next?: string
  readonly blockedBy: number | null
  readonly kafkaWouldElect: number | null
  /** Its leader, for hasLeader. */
  readonly leader: number | null
  /** The leader that a person or a plan file named; absent: none. */
  readonly chosenByHand?: number
  /** For hasLeader: the planned leader, if the present one is not known to hold its records. */
  readonly insteadOf?: number
  /** Null where nothing was read (unknownTopic, ...). */
  readonly evidence: PartitionEvidence | null
  readonly ranking: readonly RankedReplica[]
  /** What the recovery steps do with it. Absent: it is not offline, or was not assessed. */
  readonly verdict?: VerdictKind
}

/** Why it is skipped, with what to do about it on the command line. */
export function reasonWithNextStep({ reason, next }: Pick<SkippedPartition, 'reason' | 'next'>): string {
  return next === undefined ? reason : `${reason}: ${next}`
}

export interface Plan {
  readonly planId: string
  readonly clusterId: string
  readonly createdAt: Date
  /** How the cluster's elections are made: designated (KIP-1275), or on stock brokers reorder (with unclean where it does). */
  readonly method: 'designated' | 'reorder'
  readonly strategy: Strategy
  /** Absent: nothing was preferred. */
  readonly placement?: Placement
  readonly partitions: readonly PlannedPartition[]
  readonly skipped: readonly SkippedPartition[]
}

/** It has a leader, and that one is wanted: nothing is left to do. A leader chosen by hand is wanted for itself. */
export function isLedAsWanted({ code, leader, chosenByHand, insteadOf }: SkippedPartition): boolean {
  return code === 'hasLeader' && (chosenByHand ?? insteadOf ?? leader) === leader
}

export type DecidedPartition = PlannedPartition | SkippedPartition

/** A skipped partition has a code, a planned one a leader. */
export function isPlanned(partition: PlannedPartition | SkippedPartition): partition is PlannedPartition {
  return 'designatedLeader' in partition
}

/** The logs that could be chosen, best first, as a plan has them. */
export function rankedLogs({ ranking, evidence }: Pick<PlannedPartition, 'ranking' | 'evidence'>): ReplicaLog[] {
  const ranks = new Map(ranking.map(({ broker, rank }) => [broker, rank]))
  return evidence.replicas
    .flatMap((one) => (one.kind === 'read' && ranks.get(one.broker) != null ? [one] : []))
    .sort((a, b) => (ranks.get(a.broker) ?? 0) - (ranks.get(b.broker) ?? 0))
}

/**
 * ready: a step elects it, and no broker has to start first.
 * waiting: it gets its leader, or a replica to elect, from the start of a broker.
 * undecided: the operator has to overrule a doubt about its logs, answer a question about them, or give it up.
 * held: a protective stop or a copy comes first, it was taken out by hand, or no step can give it a leader.
 */
export type VerdictKind = 'ready' | 'waiting' | 'undecided' | 'held'
