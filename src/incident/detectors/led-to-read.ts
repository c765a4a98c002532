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

/** How many epochs before the current one are assumed to belong to the same outage. */
const LATE_EPOCHS = 2

/**
 * Whether a log that starts at offset 0 in `firstEpoch` may have been written wholly during this outage. In leader
 * epoch 9, that holds from epoch 7 on. This guess can make a log count as emptied, and never clears one.
 */
export function beginsInThisOutage(firstEpoch: number, leaderEpoch: number): boolean {
  return firstEpoch >= leaderEpoch || (isLateEnoughToBeEmptied(firstEpoch) && firstEpoch >= leaderEpoch - LATE_EPOCHS)
}

/**
 * Whether all replica logs of the partition must be read, because its leader may have been emptied. If the leader's log
 * start is unknown and it has in-sync followers, a later reading asks for the log start again instead.
 *
 * The age of the log does not count. Example: broker 1 returns emptied, and leads from epoch 5. Broker 2 copies its log,
 * and restarts raise the epoch to 30. Broker 3 has been down all along, and still truncates its records when it starts.
 */
export function needsAllLogsRead(state: PartitionState, start: LogStart | undefined): boolean {
  if (start === undefined) return state.isr.length === 1
  return start.offset === 0 && (start.epoch === null || isLateEnoughToBeEmptied(start.epoch))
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
