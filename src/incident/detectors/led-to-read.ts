import type { LogStart } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isCountedOn,
  type LogDir,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import { type BrokerSeenEmpty, seenEmptyPartitionNames } from './seen-empty.js'

// Selects the online partitions whose logs must be read, because their leader may have been emptied: its log began
// again at offset 0 on a new disk. Reading every log would take too long. So the metadata narrows the partitions down
// first, and then the epoch of each leader's first record does.

/**
 * The lowest leader epoch in which an emptied log can lead. The partition must lose its first leader and get one again,
 * and each change raises the epoch. In epochs 0 and 1, an empty log has simply never been written to.
 */
export const MIN_EPOCH_OF_EMPTIED_LEADER = 2

/** Whether an emptied log can have begun in this leader epoch. */
export function isLateEnoughToBeEmptied(leaderEpoch: number): boolean {
  return leaderEpoch >= MIN_EPOCH_OF_EMPTIED_LEADER
}

export type BrokerStates = ReadonlyMap<number, BrokerState>

/** The replicas outside the ISR that cannot follow now, because they are down, fenced or in a failed directory. */
export function unavailableReplicasOf(state: PartitionState, brokers: BrokerStates): number[] {
  return state.replicas.filter((id) => isUnavailable(id, state, brokers))
}

function isUnavailable(id: number, { isr, offlineReplicas }: PartitionState, brokers: BrokerStates): boolean {
  return !isr.includes(id) && (!isCountedOn(brokers.get(id)) || offlineReplicas.includes(id))
}

/**
 * Whether the partition could have an emptied leader, and has an unavailable replica that would then hold the only
 * records. This test must stay cheap, because every reading runs it on all partitions.
 */
export function mayHaveEmptiedLeaderAndUnavailableReplica(state: PartitionState, brokers: BrokerStates): boolean {
  const { leader, leaderEpoch, replicas } = state
  return (
    leader !== null && isLateEnoughToBeEmptied(leaderEpoch) && replicas.some((id) => isUnavailable(id, state, brokers))
  )
}

/**
 * Selects the partitions whose leaders are asked for their log start. The answer decides whether the logs of all
 * replicas must be read.
 */
export function partitionsToCheckForEmptiedLeader(
  { partitions, controllers }: Pick<ClusterSnapshot, 'partitions' | 'controllers'>,
  brokers: BrokerStates,
): PartitionState[] {
  return partitions.filter(
    (state) =>
      mayHaveEmptiedLeaderAndUnavailableReplica(state, brokers) &&
      !hasLeadershipStayedInIsr(state, brokers, controllers),
  )
}

/**
 * Whether the controllers show that every leader came from the ISR ever since the unavailable replicas left the ISR. If
 * so, no emptied log can have led in that time, and an empty log on the leader has never been written to.
 */
export function hasLeadershipStayedInIsr(
  state: PartitionState,
  brokers: BrokerStates,
  controllers: ClusterSnapshot['controllers'],
): boolean {
  const history = controllers?.history?.partitions.get(partitionName(state))
  if (history?.lastLeader?.leaderEpoch !== state.leaderEpoch) return false
  const succeeded = history.replicas.flatMap(({ broker, isSucceeded }) => (isSucceeded ? broker : []))
  return unavailableReplicasOf(state, brokers).every((broker) => succeeded.includes(broker))
}

/** The online partitions of which any replica is remembered with an empty log. */
export function seenEmptyPartitionsWithLeader(
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  seen: readonly BrokerSeenEmpty[],
): PartitionState[] {
  const remembered = seenEmptyPartitionNames(seen)
  if (remembered.size === 0) return []
  return partitions.filter((state) => state.leader !== null && remembered.has(partitionName(state)))
}

/**
 * How far back a leader's log goes. A leader that was emptied has no old records. The examples are for leader epoch 9.
 * - older: the first record is of epoch 6 or earlier, or the log starts above offset 0 and so once had records.
 * - late: the first record is of epoch 7 or 8, so an emptied leader may have written it during this outage.
 * - begins: the first record is of epoch 9, or the log has no record.
 * - unread: the leader did not report its log start.
 */
export type FirstRecordEpochKind = 'older' | 'begins' | 'late' | 'unread'

/** How many epochs before the current one are assumed to belong to the same outage. */
const LATE_EPOCHS = 2

export function firstRecordEpochKindOfLeader(
  { leaderEpoch }: PartitionState,
  start: LogStart | undefined,
): FirstRecordEpochKind {
  if (start === undefined) return 'unread'
  if (start.offset > 0) return 'older'
  return start.epoch === null ? 'begins' : firstRecordEpochKind(start.epoch, leaderEpoch)
}

/** Classifies a log that starts at offset 0 (see `FirstRecordEpochKind`). A first epoch of 0 or 1 is never `late`. */
export function firstRecordEpochKind(firstEpoch: number, leaderEpoch: number): 'older' | 'begins' | 'late' {
  if (firstEpoch >= leaderEpoch) return 'begins'
  return isLateEnoughToBeEmptied(firstEpoch) && firstEpoch >= leaderEpoch - LATE_EPOCHS ? 'late' : 'older'
}

/**
 * Whether all replica logs of the partition must be read, because its leader may have been emptied. If the leader's log
 * start is unknown and it has in-sync followers, a later reading asks for the log start again instead.
 */
export function needsAllLogsRead(state: PartitionState, start: FirstRecordEpochKind): boolean {
  return start === 'begins' || start === 'late' || (start === 'unread' && state.isr.length === 1)
}

export interface LogDirsOfBroker {
  readonly broker: number
  /** Null if the broker did not report its directories. */
  readonly logDirs: readonly Pick<LogDir, 'path' | 'replicas'>[] | null
}

/** A log directory that holds records of partitions which are not suspected of having been emptied. */
export interface DirectoryWithRecords {
  readonly broker: number
  /** Null if any directory of the broker may have records. */
  readonly logDir: string | null
}

/**
 * Finds the directories that hold records. Records of the suspect partitions, whose names are the keys of `inDoubt`, do
 * not count.
 */
export function directoriesWithRecords(
  disks: readonly LogDirsOfBroker[],
  snapshot: Pick<ClusterSnapshot, 'partitions'>,
  inDoubt: ReadonlyMap<string, unknown>,
): DirectoryWithRecords[] {
  return disks.flatMap(({ broker, logDirs }): DirectoryWithRecords[] => {
    if (logDirs === null) return isInSyncForOtherPartition(broker, snapshot, inDoubt) ? [{ broker, logDir: null }] : []
    const withRecords = logDirs.filter(({ replicas }) =>
      replicas?.some((one) => one.sizeBytes > 0 && !one.isFuture && !inDoubt.has(partitionName(one))),
    )
    return withRecords.map(({ path }) => ({ broker, logDir: path }))
  })
}

/** Whether the broker is in the ISR of an online partition outside `except`, and so has that partition's records. */
export function isInSyncForOtherPartition(
  broker: number,
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  except: ReadonlyMap<string, unknown>,
): boolean {
  return partitions.some(
    (state) => state.leader !== null && state.isr.includes(broker) && !except.has(partitionName(state)),
  )
}
