import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { LogStart } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  isCountedOn,
  type LogDir,
  type PartitionState,
  partitionName,
} from '../../kafka/cluster/snapshot.js'
import type { RecordsOnDisk } from './emptied-or-unwritten.js'
import { type SeenEmpty, seenEmptyNames } from './seen-empty.js'

/**
 * An emptied log becomes leader of a partition that lost its leader and got one again: that is two epochs after the first. Below it,
 * a log is empty because nothing was written.
 */
export const LEAST_EPOCH = 2

export type BrokerStates = ReadonlyMap<number, BrokerState>

/** Replicas out of sync that cannot follow now: down, fenced, or in a failed directory. */
export function unavailable(state: PartitionState, brokers: BrokerStates): number[] {
  return state.replicas.filter((id) => isUnavailable(id, state, brokers))
}

function isUnavailable(id: number, { isr, offlineReplicas }: PartitionState, brokers: BrokerStates): boolean {
  return !isr.includes(id) && (!isCountedOn(brokers.get(id)) || offlineReplicas.includes(id))
}

/** Has a leader, and unavailable replicas that hold the only records if the leader's log was emptied. Asked of all partitions at each look. */
export function mayBeLedByEmptied(state: PartitionState, brokers: BrokerStates): boolean {
  const { leader, leaderEpoch, replicas } = state
  return leader !== null && leaderEpoch >= LEAST_EPOCH && replicas.some((id) => isUnavailable(id, state, brokers))
}

/** Of these the log starts of the leaders tell whether more has to be read. */
export function leadersToAsk(
  { partitions, controllers }: Pick<ClusterSnapshot, 'partitions' | 'controllers'>,
  brokers: BrokerStates,
): PartitionState[] {
  return partitions.filter(
    (state) => mayBeLedByEmptied(state, brokers) && !hasUnbrokenLead(state, brokers, controllers),
  )
}

/**
 * Whether the controllers show that leadership has stayed within the ISR since each unavailable replica left it. No
 * emptied log can have led since, so an empty one was never written.
 */
export function hasUnbrokenLead(
  state: PartitionState,
  brokers: BrokerStates,
  controllers: ClusterSnapshot['controllers'],
): boolean {
  const history = controllers?.history?.partitions.get(partitionName(state))
  if (history?.lastLeader?.leaderEpoch !== state.leaderEpoch) return false
  const succeeded = history.replicas.flatMap(({ broker, isSucceeded }) => (isSucceeded ? broker : []))
  return unavailable(state, brokers).every((broker) => succeeded.includes(broker))
}

/** Partitions with a leader that are remembered with an empty log, on whichever broker. */
export function rememberedAndLed(
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  seen: readonly SeenEmpty[],
): PartitionState[] {
  const remembered = seenEmptyNames(seen)
  if (remembered.size === 0) return []
  return partitions.filter((state) => state.leader !== null && remembered.has(partitionName(state)))
}

/**
 * older: the leader's log has records from well before its present leadership, or had some (it starts above 0). begins: it begins with that leadership,
 * whether or not anything was written since. late: it begins with one of the last leaderships before, so that an emptied leader of this outage
 * may have written it. unread: its start was not reported.
 */
export type LeaderStart = 'older' | 'begins' | 'late' | 'unread'

/** So many leaderships before the present one are of the same outage, most probably. */
const LATE_EPOCHS = 2

export function leaderStart({ leaderEpoch }: PartitionState, start: LogStart | undefined): LeaderStart {
  if (start === undefined) return 'unread'
  if (start.offset > 0) return 'older'
  return start.epoch === null ? 'begins' : beginning(start.epoch, leaderEpoch)
}

/** Of a log that starts at offset 0 with that epoch. */
export function beginning(firstEpoch: number, leaderEpoch: number): 'older' | 'begins' | 'late' {
  if (firstEpoch >= leaderEpoch) return 'begins'
  return firstEpoch >= LEAST_EPOCH && firstEpoch >= leaderEpoch - LATE_EPOCHS ? 'late' : 'older'
}

/** Whether all of its logs have to be read: the leader may have been emptied. One of several in sync that was not read is asked again later. */
export function isSuspect(state: PartitionState, start: LeaderStart): boolean {
  return start === 'begins' || start === 'late' || (start === 'unread' && state.isr.length === 1)
}

/** Where one replica lies. */
export interface Placed {
  readonly logDir: string
  readonly sizeBytes: number
}

/** The directories of one broker. */
export interface Disks {
  readonly broker: number
  /** Null: not reported. */
  readonly logDirs: readonly Pick<LogDir, 'path' | 'replicas'>[] | null
}

/** Where these brokers have records of partitions that are in no doubt; `inDoubt`: partitionName of the others. */
export function recordsOnDisks(
  disks: readonly Disks[],
  snapshot: Pick<ClusterSnapshot, 'partitions'>,
  inDoubt: ReadonlyMap<string, unknown>,
): RecordsOnDisk[] {
  return disks.flatMap(({ broker, logDirs }): RecordsOnDisk[] => {
    if (logDirs === null) return inSyncElsewhere(broker, snapshot, inDoubt) ? [{ broker, logDir: null }] : []
    const withRecords = logDirs.filter(({ replicas }) =>
      replicas?.some((one) => one.sizeBytes > 0 && !one.isFuture && !inDoubt.has(partitionName(one))),
    )
    return withRecords.map(({ path }) => ({ broker, logDir: path }))
  })
}

/** Whether it is in sync with the leader of another partition, of which it has all records then. */
export function inSyncElsewhere(
  broker: number,
  { partitions }: Pick<ClusterSnapshot, 'partitions'>,
  except: ReadonlyMap<string, unknown>,
): boolean {
  return partitions.some(
    (state) => state.leader !== null && state.isr.includes(broker) && !except.has(partitionName(state)),
  )
}

/** Which directory each replica of one broker is in, as far as the broker reported it. */
export function placementIndex(logDirs: readonly Pick<LogDir, 'path' | 'replicas'>[]): PartitionMap<Placed> {
  const index = new PartitionMap<Placed>()
  for (const { path, replicas } of logDirs) {
    for (const replica of replicas ?? []) {
      if (!replica.isFuture) index.set(replica, { logDir: path, sizeBytes: replica.sizeBytes })
    }
  }
  return index
}
