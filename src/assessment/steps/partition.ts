import type { ReplicaDataFate } from '../../incident/disks/disks.js'
import { emptiedAmong } from '../../incident/origin/log-origin.js'
import type { ReplicaOrigin } from '../../incident/origin/replica-origin.js'
import type { PartitionEvidence, ReplicaLog, ReplicaStanding } from '../../kafka/cluster/replica-log.js'
import { sameEpochs } from '../../kafka/cluster/same-reads.js'
import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import { rangesLackedBy } from '../../kafka/replication/log-ranges.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { isEmptyLog, rankOrder } from '../../kafka/replication/rank.js'
import type { StopKind } from '../../kafka/replication/return-effect.js'
import { NONE } from '../../lib/shared-lists.js'
import type { PartitionChoice } from './choices.js'

/**
 * One replica of a partition, with everything that the reading and the incident state show about it. It is refilled if
 * its log began again at offset 0 on a new disk, and suspect if it is refilled or has shrunk. It has a role if it is in
 * the ISR, ELR or last known ELR.
 */
export interface Replica extends ReplicaOrigin {
  readonly broker: number
  /**
   * live: its broker runs and serves it. silent: the controller could elect it, but its broker did not report the log.
   * away: its broker is down or fenced, its directory has failed, or it is no longer assigned.
   */
  readonly access: 'live' | 'silent' | 'away'
  /** Whether the replica is available now, or its broker is able to start again. */
  readonly returns: boolean
  /**
   * Whether its records return with the broker ('kept'), are 'lost', are only 'readable' on an old disk, or 'unsure'.
   */
  readonly fate: ReplicaDataFate
  /** The log that this replica would serve if it became leader. Null if that is unknown. */
  readonly log: ReplicaLog | null
  /** The log that the replica was last seen with. Null if it was never read, or if the records of that log are lost. */
  readonly held: ReplicaLog | null
  /** Whether `held` was read from the disk without any damage, and so is exactly what the disk holds. */
  readonly isExact: boolean
  /** Null unless its disk shows that the log has lost records. That is 'harmless' if a whole in-sync replica has them. */
  readonly tear: 'harmless' | 'unknownLoss' | null
  /**
   * The offsets of `held` that the leader lacked before its retention passed them, or null if there are none. The logs
   * no longer show that, and they are still to be saved. Example: broker 2 was elected without 13-14, and now starts at 20.
   */
  readonly passedByRetention: readonly OffsetRange[] | null
  /** The offsets on its disk that the leader has either deleted or never had. Null if there are none that can be saved. */
  readonly leftBehind: readonly OffsetRange[] | null
  /** Where the replica's records can be read now in order to save them. Null if they are out of reach. */
  readonly source: 'broker' | 'disk' | null
  /**
   * Whether the replica is unread, but was online until a step stopped its broker. Example: broker 3 was following
   * leader 1 when it was stopped. Followers truncate to their leader, so it holds nothing that broker 1 lacked.
   */
  readonly hasFollowed: boolean
  /**
   * Whether the replica may hold records that no one has read and that its start would truncate. Example: broker 2 was
   * elected with offsets 0-12 while the last leader, broker 1, was down and unread. Broker 1 may hold 13 and more.
   */
  readonly isOwed: boolean
  /**
   * Whether the replica may hold more than it was last seen with. Example: broker 1 reported offsets 0-99 in leader
   * epoch 4, and then stopped. The epoch is 5 now and broker 1 has a role, so it may have taken writes after 99.
   */
  readonly mayHaveGrown: boolean
  /**
   * Whether the replica was last seen two or more leader epochs ago, so that it may have run, and followed or led since.
   * `held` then shows only some of what it may lose.
   */
  readonly isOutdated: boolean
  /** Whether the controller will count the broker's last stop as clean. Null if that is unknown, or the replica is online. */
  readonly stop: StopKind | null
  /** Whether its broker is known to have flushed every record when it stopped. */
  readonly isFlushed: boolean
  /**
   * Whether `log` is from a killed broker's disk, of which only a part was checked for damage. Example: the log ends at
   * 900, and a power loss has zeroed a page at offset 700 that was not read. The broker then starts with 0-699.
   */
  readonly isPartlyChecked: boolean
  /** Whether the replica is unavailable and its broker has a failed log directory, which has to be repaired first. */
  readonly awaitsRepair: boolean
}

interface ReplacedLog extends Pick<Replica, 'broker' | 'passedByRetention' | 'leftBehind' | 'source'> {
  readonly held: ReplicaLog
}

/** A partition that may need a step, with what the rules know about each of its replicas. */
export interface Partition {
  readonly state: PartitionState
  readonly replicas: readonly Replica[]
  /** The old logs in failed directories, whose brokers have created new ones. They can only be saved. */
  readonly replacedLogs: readonly ReplacedLog[]
  /** The offsets that need no further saving, because they are saved or the operator has given them up. */
  readonly secured: readonly OffsetRange[]
  /** Of `secured`, the offsets that the operator has given up. */
  readonly givenUp: readonly OffsetRange[]
  /** How many times its records have been saved in the current leader epoch. */
  readonly saves: number
  /** The logs as the brokers reported them. Null if they were not read, or the forecast has changed the state since. */
  readonly evidence: PartitionEvidence | null
  /** Whether the log of the partition's leader, or of the replica that would lead, may have been emptied. */
  readonly isDoubtful: boolean
  readonly isInternal: boolean
  readonly choice: PartitionChoice | null
  readonly peers: PartitionClass
  /** Caches the result of `risksOfPartition` for this partition. Null until the first call. */
  findings: PartitionRisks | null
}

/**
 * Stands for all partitions with the same `partitionClassKey`. They have the same findings, apart from their unsaved
 * offsets, and a step changes them alike. A large outage has few classes, so the rules assess each class once.
 */
export interface PartitionClass {
  /** Caches the findings that the partitions of this class share. Null until `risksOfPartition` first needs them. */
  findings: PartitionClassRisks | null
}

/**
 * Copies a partition with some fields changed, and drops its cached findings. The fields are listed one by one because
 * a spread would give each generation of the forecast its own hidden class in V8, which is slow.
 */
export function partitionWith(before: Partition, change: Partial<Partition>): Partition {
  const { state = before.state, replicas = before.replicas } = change
  return {
    state,
    replicas,
    replacedLogs: before.replacedLogs,
    secured: change.secured ?? before.secured,
    givenUp: before.givenUp,
    saves: change.saves ?? before.saves,
    evidence: state === before.state ? before.evidence : null,
    choice: state.leader === null ? before.choice : null,
    peers: change.peers ?? before.peers,
    findings: null,
    isInternal: before.isInternal,
    isDoubtful: change.isDoubtful ?? before.isDoubtful,
  }
}

/** Assigns a small number to each value that a replica's field can have, so that keys stay short. */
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

/** Encodes the leader, ISR, ELR and all fields of the replicas as numbers. A log is encoded only as known or unknown. */
export function replicaStateKey({ state, replicas }: Pick<Partition, 'state' | 'replicas'>): number[] {
  const key = [codeOf(state.leader), codeOf(state.elr === null), codeOf(state.lastKnownElr === null), replicas.length]
  for (const brokers of [state.replicas, state.isr, state.elr ?? NONE, state.lastKnownElr ?? NONE]) {
    key.push(brokers.length)
    for (const broker of brokers) key.push(codeOf(broker))
  }
  for (const replica of replicas) {
    key.push(codeOf(replica.held === replica.log))
    for (const field in replica) {
      const value = replica[field as keyof Replica]
      key.push(codeOf(typeof value === 'object' ? value === null : value))
    }
  }
  return key
}

/** The maximum number of offsets in a class key. A longer key would take more time to compute than the findings. */
const MAX_KEY_OFFSETS = 100

/**
 * A key that is equal for partitions with equal findings. Findings only compare offsets and epochs, so the key holds
 * their order instead of their values: logs that end at 15, 13 and 10 can share a key with logs that end at 900, 40 and
 * 7. Returns null if the epoch histories are too long for a key to pay off.
 */
export function partitionClassKey(partition: Pick<Partition, 'state' | 'replicas'>): string | null {
  const key = replicaStateKey(partition)
  const offsets = [0]
  const epochs = [partition.state.leaderEpoch]
  const add = (log: ReplicaLog): void => {
    key.push(log.epochs.length, codeOf(log.lastWrittenEpoch.kind), codeOf(log.historyStart === undefined))
    key.push(codeOf(log.hasMissingSegments === true))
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
  if (offsets.length > MAX_KEY_OFFSETS) return null
  for (const values of [offsets, epochs]) for (const value of values) key.push(countBelow(values, value))
  return String.fromCharCode(...key)
}

function countBelow(values: readonly number[], limit: number): number {
  let count = 0
  for (const value of values) if (value < limit) count += 1
  return count
}

/**
 * A reason, found in one partition, why a broker must not start yet.
 * - emptiedLeader: the broker would follow `holder`, whose log was emptied.
 * - silent: `holder` runs but did not report its log, and it would lead or would follow a suspect leader.
 * - unsaved: records on `holder` would be truncated. They can be read, but are not saved yet.
 * - unreadDisk: records on `holder` may be truncated, and its disk cannot be read from here.
 * - replaces: an emptied or shortened log would lead while `holder`, which may have more records, is unavailable.
 */
export interface StartRisk {
  readonly code: 'emptiedLeader' | 'silent' | 'unsaved' | 'unreadDisk' | 'replaces'
  readonly holder: number
}

/** What the start of one broker does to one partition. */
export interface StartEffect {
  readonly broker: number
  readonly risks: readonly StartRisk[]
  /** The brokers that Kafka may elect at this start. There can be two if the kind of the last stop is unknown. */
  readonly leaders: readonly number[]
}

/** The offsets of one replica that may be truncated and are not saved yet. */
export interface UnsavedOffsets {
  readonly replica: Replica
  /** The offsets that a possible leader is known to lack. */
  readonly diverged: readonly OffsetRange[]
  /** The offsets that a possible leader may lack, because its log was not read or starts above them. */
  readonly doubtful: readonly OffsetRange[]
}

/** The fields of a replica that are the same in every partition of a class. */
type ReplicaWithoutLogs = Omit<Replica, 'log' | 'held'>

/** A running broker that has to be stopped, and the replicas that it endangers. */
interface Danger {
  readonly broker: number
  readonly holders: readonly ReplicaWithoutLogs[]
}

/** The findings of a partition: what the rules can conclude from it without looking at any other partition. */
export interface PartitionRisks {
  /** The broker of the best live replica. Null if no replica is live, or the partition has a leader. */
  readonly live: number | null
  /** The running replica that Kafka elects by itself as soon as anything triggers an election. Null if there is none. */
  readonly touched: ReplicaWithoutLogs | null
  readonly dangers: readonly Danger[]
  readonly unsaved: readonly UnsavedOffsets[]
  /**
   * The brokers with the best live log, from one of which the precautionary save reads the newest records. Empty unless
   * the partition is offline, that log has records, and a replica with an unread or partly checked log may lead.
   */
  readonly exposed: readonly number[]
  readonly starts: readonly StartEffect[]
}

/** Describes which offsets of one broker's replica have to be saved, in a form that fits every partition of a class. */
export interface OffsetsToSaveRule {
  readonly broker: number
  /** Save the offsets that any of these possible leaders lacks. 'all' saves the whole log, since it is the only copy. */
  readonly leaders: readonly number[] | 'all'
  /** What to save in addition, because an unread replica may lead. 'uncommitted' starts at the high watermark. */
  readonly tail: 'none' | 'uncommitted' | 'all'
}

/** The findings that all partitions of a class share. They are computed as if no record had been saved. */
export interface PartitionClassRisks {
  /** Null if the findings depend on what is saved, in which case each partition computes its own. */
  readonly common: PartitionRisks | null
  /** The rules from which each partition computes its own unsaved offsets, since `common` lists none. */
  readonly exposures: readonly OffsetsToSaveRule[]
}

/** Whether the replica's broker can run, may still have this log's disk, and the log is not known to be empty. */
export function mayReturnWithRecords({ returns, fate, log }: Replica): boolean {
  return returns && (fate === 'kept' || fate === 'unsure') && (log === null || !isEmptyLog(log))
}

/** Whether the log of `other` has records that `log` lacks. False if the log of `other` is unknown. */
export function lacksRecordsOf(log: ReplicaLog, other: Replica): boolean {
  if (other.log === null) return false
  if (other.log.logEndOffset <= log.logEndOffset && sameEpochs(log.epochs, other.log.epochs)) return false
  // A log whose records were all deleted has none to lose, but a shorter leader would hand out its offsets again.
  return isEmptyLog(other.log) ? other.log.logEndOffset > log.logEndOffset : rangesLackedBy(log, other.log).length > 0
}

/** Whether an unavailable replica may hold records that `leader` lacks. Only a comparison of both logs rules that out. */
export function mayHoldMoreThan({ log }: Replica, replica: Replica): boolean {
  if (log === null) return true
  if (replica.fate === 'lost') return false
  // The broker will not use a readable old disk again, so the records on that disk are in `held`, not in `log`.
  if (replica.fate === 'readable') return !replica.isExact || lacksRecordsOf(log, { ...replica, log: replica.held })
  return replica.log === null || replica.mayHaveGrown || lacksRecordsOf(log, replica)
}

type ReplicaWithLog = Replica & { readonly log: ReplicaLog }

/**
 * Sorts the replicas that have a known log and can run, the best leader first.
 *
 * The usual ranking prefers the newest epoch, but a refilled log has the newest epoch and none of the old records. So
 * refilled logs come after all original ones, and empty logs come last. Example: broker 2 with offsets 0-12 from epoch
 * 0 ranks above the emptied broker 1 with offsets 0-3 from epoch 5.
 */
export function replicasBestFirst(state: PartitionState, replicas: readonly Replica[]): Replica[] {
  const known = replicas.filter(canLead)
  if (known.length < 2) return known
  const order = rankOrder({ state, standing: standingOf(known) }, 'rank')
  return known.sort((a, b) => order(a.log, b.log))
}

export function canLead(replica: Replica): replica is ReplicaWithLog {
  return replica.log !== null && replica.returns
}

/** What ranks these replicas beside their logs, before any cost is compared. */
export function standingOf(replicas: readonly Pick<ReplicaWithLog, 'log' | 'isRefilled'>[]): ReplicaStanding {
  return { emptied: emptiedAmong(replicas), leastHarmful: NONE }
}

/**
 * Like `replicasBestFirst`, but if a replica's old disk is readable and `counts` accepts the replica, it is ranked by
 * the log on that disk, as if its broker could return with that log.
 */
export function replicasAndOldDisksBestFirst(
  { state, replicas }: Pick<Partition, 'state' | 'replicas'>,
  counts: (disk: Replica) => boolean,
): Replica[] {
  const returned = (disk: Replica): Replica => ({ ...disk, log: disk.held, returns: true, isRefilled: false })
  return replicasBestFirst(
    state,
    replicas.map((replica) => (replica.fate === 'readable' && counts(replica) ? returned(replica) : replica)),
  )
}

export function replicaOnBroker(replicas: readonly Replica[], broker: number | null): Replica | null {
  return replicas.find((replica) => replica.broker === broker) ?? null
}
