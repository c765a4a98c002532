import type { Fate } from '../../incident/disks.js'
import { missingFrom, rangesOf } from '../../incident/observe-partitions.js'
import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { sameEpochs } from '../../kafka/cluster/same-reads.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { byEpoch } from '../../kafka/replication/loss.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import { isEmptyLog, rankOrder } from '../../kafka/replication/rank.js'
import type { StopKind } from '../../kafka/replication/return-effect.js'
import { NONE } from '../../lib/shared-lists.js'
import type { Choice } from './choices.js'

/** One replica of a partition, with all that the cluster and the record know of it. */
export interface Replica {
  readonly broker: number
  /** silent: the controller counts on it, and it did not report its log. away: down, fenced or in a failed directory. */
  readonly access: 'live' | 'silent' | 'away'
  /** Whether it is there, or its broker can start. */
  readonly returns: boolean
  readonly fate: Fate
  /** The log with which it would lead. Null: unknown. */
  readonly log: ReplicaLog | null
  /** The records that it was last seen with, if it may still hold them. */
  readonly held: ReplicaLog | null
  /** `held` was read from its disk, and met no damage. */
  readonly isExact: boolean
  /** Where its records can be read now. Null: nowhere. */
  readonly source: 'broker' | 'disk' | null
  /** Its log began again from nothing, or may have. */
  readonly isRefilled: boolean
  /** It is refilled or has shrunk: a role no longer proves that it has the committed records. */
  readonly isSuspect: boolean
  /** It followed the partition's leader until a step stopped its broker, so it holds nothing of its own. */
  readonly hasFollowed: boolean
  /** It may hold records that no one has read and that the leader lacks. */
  readonly isOwed: boolean
  /** `log` was read while the partition took writes, and its broker has stopped since. */
  readonly mayHaveGrown: boolean
  /** How its broker stopped. Null: unknown. */
  readonly stop: StopKind | null
  /** Its broker is known to have lost no record when it stopped. */
  readonly isFlushed: boolean
  /** It returns only after work on a failed directory of its broker. */
  readonly awaitsRepair: boolean
}

/** A partition that some step may be about. */
export interface Partition {
  readonly state: PartitionState
  readonly replicas: readonly Replica[]
  /** Offsets that are saved, or given up. */
  readonly secured: readonly LostRange[]
  /** The number of salvages taken under its present leader. */
  readonly saves: number
  /** Its logs as they were read. Null: they were not, or the state is a forecast. */
  readonly evidence: PartitionEvidence | null
  /** The record keeps its logs. */
  readonly isWatched: boolean
  /** Its leader's log, or that of the replica that would lead, may have been emptied. */
  readonly isDoubtful: boolean
  readonly isInternal: boolean
  readonly choice: Choice | null
  readonly peers: PartitionClass
  /** The cache of `findingsOf`. */
  findings: Findings | null
}

/**
 * The partitions with one `classKey`. They have the same findings, apart from the offsets that are unsaved, and a step
 * changes them alike. A large outage has few classes, so the rules work on each class once.
 */
export interface PartitionClass {
  /** The cache of `findingsOf`. */
  findings: ClassFindings | null
}

/** A copy without the cached findings. Spreading gives each generation of a forecast its own hidden class, which is slow. */
export function changed(before: Partition, change: Partial<Partition>): Partition {
  const { state = before.state, replicas = before.replicas } = change
  return {
    state,
    replicas,
    secured: change.secured ?? before.secured,
    saves: change.saves ?? before.saves,
    evidence: state === before.state ? before.evidence : null,
    choice: state.leader === null ? before.choice : null,
    peers: change.peers ?? before.peers,
    findings: null,
    isWatched: before.isWatched,
    isInternal: before.isInternal,
    isDoubtful: change.isDoubtful ?? before.isDoubtful,
  }
}

/** Small numbers for the values that a replica's fields can have. */
const codes = new Map<unknown, number>([
  [false, 0],
  [true, 1],
])

function codeOf(value: unknown): number {
  if (typeof value === 'boolean') return Number(value)
  const code = codes.get(value) ?? codes.size
  if (code === codes.size) codes.set(value, code)
  return code
}

/** The roles, and every field of the replicas. Of a log it tells only whether it is known. */
export function rolesOf({ state, replicas }: Pick<Partition, 'state' | 'replicas'>): number[] {
  const key = [codeOf(state.leader), codeOf(state.elr === null), codeOf(state.lastKnownElr === null), replicas.length]
  for (const brokers of [state.replicas, state.isr, state.elr ?? NONE, state.lastKnownElr ?? NONE]) {
    key.push(brokers.length)
    for (const broker of brokers) key.push(codeOf(broker))
  }
  for (const replica of replicas) {
    key.push(codeOf(replica.held === replica.log))
    for (const value of Object.values(replica)) key.push(codeOf(typeof value === 'object' ? value === null : value))
  }
  return key
}

/** With more offsets in a partition's epoch histories, its key costs more than its findings. */
const MOST_OFFSETS = 100

/** Findings only compare offsets and epochs, so the key has their order instead of their values. Null: it has none. */
export function classKey(partition: Pick<Partition, 'state' | 'replicas' | 'isWatched'>): string | null {
  const key = rolesOf(partition)
  const offsets = [0]
  const epochs = [partition.state.leaderEpoch]
  const add = (log: ReplicaLog): void => {
    key.push(log.epochs.length, codeOf(log.lastWrittenEpoch.kind))
    offsets.push(log.logStartOffset, log.logEndOffset, log.highWatermark ?? -1)
    if (log.lastWrittenEpoch.kind === 'epoch') epochs.push(log.lastWrittenEpoch.epoch)
    for (const { epoch, startOffset } of log.epochs) {
      epochs.push(epoch)
      offsets.push(startOffset)
    }
  }
  for (const { log, held } of partition.replicas) {
    if (log !== null) add(log)
    if (held !== null && held !== log) add(held)
  }
  if (offsets.length > MOST_OFFSETS) return null
  for (const values of [offsets, epochs]) for (const value of values) key.push(countBelow(values, value))
  return String.fromCharCode(codeOf(partition.isWatched), ...key)
}

function countBelow(values: readonly number[], limit: number): number {
  let count = 0
  for (const value of values) if (value < limit) count += 1
  return count
}

/**
 * Why a start has to wait, as far as one partition shows it.
 * emptiedLeader: it follows `holder`, whose log was emptied.
 * silent: the log on `holder` is unknown although its broker runs, and it would lead or follow a suspect leader.
 * unsaved: records on `holder` can be read and are not saved yet. unreadDisk: those on `holder` cannot be read.
 * replaces: it makes a leader of an emptied log, which would have to be stopped again while `holder` is unavailable.
 */
export interface Risk {
  readonly code: 'emptiedLeader' | 'silent' | 'unsaved' | 'unreadDisk' | 'replaces'
  readonly holder: number
}

/** What the start of one broker does to one partition. */
export interface StartEffect {
  readonly broker: number
  readonly risks: readonly Risk[]
  /** The replicas of which one may lead then. */
  readonly leaders: readonly number[]
}

/** Offsets of one replica that no salvage holds yet. */
export interface Unsaved {
  readonly replica: Replica
  /** Another log shows that they have diverged. */
  readonly diverged: readonly LostRange[]
  /** A leader that was not read may lack them. */
  readonly doubtful: readonly LostRange[]
}

/** A replica without its logs: it is the same in every partition of a class. */
type Traits = Omit<Replica, 'log' | 'held'>

/** A running broker that has to be stopped, and the replicas that it endangers. */
interface Danger {
  readonly broker: number
  readonly holders: readonly Traits[]
}

/** What follows from one partition alone. */
export interface Findings {
  /** The broker of the best live replica. Null: there is none, or the partition has a leader. */
  readonly live: number | null
  /** The running replica that Kafka elects as soon as anything touches the partition. */
  readonly touched: Traits | null
  readonly dangers: readonly Danger[]
  readonly unsaved: readonly Unsaved[]
  /** The brokers of the best live log and its equals. An unread replica may lead, so the newest records of one are saved. */
  readonly exposed: readonly number[]
  readonly starts: readonly StartEffect[]
}

/** Which offsets of a broker's replica are to be saved. */
export interface Exposure {
  readonly broker: number
  /** Those that one of these brokers lacks. 'all': no other replica holds any. */
  readonly leaders: readonly number[] | 'all'
  /** And these, which a leader that was not read may lack. */
  readonly tail: 'none' | 'uncommitted' | 'all'
}

/** The findings of a class as if nothing were saved. */
export interface ClassFindings {
  /** Null: they depend on what is saved, so each partition has its own. */
  readonly common: Findings | null
  /** `common` has nothing as unsaved: each partition works that out from these. */
  readonly exposures: readonly Exposure[]
}

/** Whether the replica may hold records that come back with it. */
export function mayHold({ returns, fate, log }: Replica): boolean {
  return returns && (fate === 'kept' || fate === 'unsure') && (log === null || !isEmptyLog(log))
}

/**
 * Whether no replica was seen with a record, and one that kept its disk is empty. Nothing then shows that the partition
 * was ever written, although an emptied leader may have taken records alone.
 */
export function seemsUnwritten({ replicas }: Pick<Partition, 'replicas'>): boolean {
  const isBlank = ({ held }: Replica): boolean => held?.logEndOffset === 0
  return (
    replicas.every((replica) => replica.held === null || isBlank(replica)) &&
    replicas.some((replica) => isBlank(replica) && (!replica.isSuspect || replica.fate === 'readable'))
  )
}

/** Logs without epochs can be compared by their ends alone. */
function isComparable(log: ReplicaLog, other: ReplicaLog): boolean {
  return log.epochs.length > 0 && other.epochs.length > 0
}

/** The offsets of `other` that `leader` has not got. */
export function lackedBy(leader: ReplicaLog, other: ReplicaLog): readonly LostRange[] {
  return isComparable(leader, other)
    ? missingFrom(leader, rangesOf(other))
    : byEpoch(other, leader.logEndOffset, other.logEndOffset)
}

/** Whether `other` would lead with records that `log` has not got. */
export function lacks(log: ReplicaLog, other: Replica): boolean {
  if (other.log === null) return false
  if (other.log.logEndOffset <= log.logEndOffset && sameEpochs(log.epochs, other.log.epochs)) return false
  return isComparable(log, other.log) ? lackedBy(log, other.log).length > 0 : other.log.logEndOffset > log.logEndOffset
}

type Known = Replica & { readonly log: ReplicaLog }

/** Replicas whose logs are known, the best first. A refilled log has the newest epoch, and the fewest records. */
export function ranked(state: PartitionState, replicas: readonly Replica[]): Replica[] {
  const known = replicas.filter((replica): replica is Known => replica.log !== null && replica.returns)
  // Of two histories that share nothing, the later one counts only if it has as many committed records.
  const beganAgain = (log: ReplicaLog): boolean =>
    log.logStartOffset === 0 &&
    known.some(({ log: other }) => {
      const [first, last] = [log.epochs[0]?.epoch, other.epochs.at(-1)?.epoch]
      const isUnrelated = first !== undefined && last !== undefined && last < first
      return isUnrelated && other.logEndOffset > (log.highWatermark ?? log.logEndOffset)
    })
  const tier = ({ isRefilled, log }: Known): number => (isEmptyLog(log) ? 2 : isRefilled || beganAgain(log) ? 1 : 0)
  const order = rankOrder(state, 'rank')
  return known.toSorted((a, b) => tier(a) - tier(b) || order(a.log, b.log))
}

/** `ranked`, as if the readable disks that are counted came back with their brokers. */
export function rankedWithDisks(
  { state, replicas }: Pick<Partition, 'state' | 'replicas'>,
  counts: (disk: Replica) => boolean,
): Replica[] {
  const returned = (disk: Replica): Replica => ({ ...disk, log: disk.held, returns: true, isRefilled: false })
  return ranked(
    state,
    replicas.map((replica) => (replica.fate === 'readable' && counts(replica) ? returned(replica) : replica)),
  )
}

export function replicaOn(replicas: readonly Replica[], broker: number | null): Replica | null {
  return replicas.find((replica) => replica.broker === broker) ?? null
}
