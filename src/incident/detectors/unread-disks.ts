import { z } from 'zod'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  hasRole,
  isCountedOn,
  mayHideTopics,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { lossOf, lossOnDisk } from '../../kafka/replication/loss.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { hasAllCommitted } from '../../kafka/replication/role-trust.js'
import { addTo } from '../../lib/groups.js'
import type { ReadonlyData } from '../../lib/readonly-data.js'
import { partitionAtEpoch, partitionAtEpochSchema } from './seen-partition.js'

/** A partition with a log that an election left unread. `leaderEpoch` is the epoch just before the election. */
const partitionWithUnreadLog = partitionAtEpochSchema.extend({
  /** The replica that was elected, or is about to be. Older releases did not store it. */
  electedLeader: z.number().exactOptional(),
  /** Every log that was read was empty, so the partition may never have been written to. */
  unsure: z.literal(true).exactOptional(),
})
export type PartitionWithUnreadLog = ReadonlyData<z.output<typeof partitionWithUnreadLog>>

/**
 * The logs of a broker that were not read when other replicas were elected. They may hold records that no other log
 * has. The broker truncates those once it follows the new leaders, so they must be saved from its disk before it
 * starts.
 */
export const unreadDiskSchema = z.object({
  broker: z.number(),
  /**
   * The path of the election's report, with which the disk is later compared. It is null if the election has not
   * finished, or if the program was killed during it.
   */
  report: z.string().nullable(),
  partitions: z.array(partitionWithUnreadLog).default([]),
})
export type UnreadDisk = ReadonlyData<z.output<typeof unreadDiskSchema>>

/** A partition's logs, and the replica that is elected from them. */
export interface ElectionWithEvidence {
  readonly evidence: PartitionEvidence
  readonly designatedLeader: number
}

/**
 * Lists, for each broker, the unread logs that may hold more than the replicas which these elections choose. Example:
 * broker 2 is elected with 13 records while the last leader, broker 1, is down. Broker 1 may have 15, and would
 * truncate two of them when it starts. Replicas that were seen empty (`hasNothing`) are left out.
 */
export function disksLeftUnread(
  partitions: readonly ElectionWithEvidence[],
  report: string | null,
  hasNothing: (broker: number, partition: TopicPartition) => boolean,
): UnreadDisk[] {
  const byBroker = new Map<number, PartitionWithUnreadLog[]>()
  for (const { evidence, designatedLeader } of partitions) {
    const { state, replicas } = evidence
    const logs = replicas.flatMap((replica) => (replica.kind === 'read' ? replica : (replica.onDisk?.log ?? [])))
    const unsure = logs.every(isEmptyLog)
    const unread = { ...partitionAtEpoch(state), electedLeader: designatedLeader }
    const isLeaderEmptied = hasNothing(designatedLeader, state)
    for (const broker of unreadReplicasThatMayHoldMore(evidence, designatedLeader, isLeaderEmptied)) {
      if (hasNothing(broker, state)) continue
      addTo(byBroker, broker, unsure ? { ...unread, unsure } : unread)
    }
  }
  return mergeUnreadLogsByBrokerAndElection(
    [...byBroker].map(([broker, some]) => ({ broker, report, partitions: some })),
  )
}

function unreadReplicasThatMayHoldMore(
  { state, replicas }: PartitionEvidence,
  leader: number,
  isSuspect: boolean,
): number[] {
  const elected = replicas.find(({ broker }) => broker === leader)
  const hasCommitted = hasAllCommitted({ broker: leader, isSuspect }, state, true)
  return replicas.flatMap((replica) => {
    if (replica.kind === 'read' || replica.broker === leader) return []
    const { shown, onDisk } = replica
    const lostOnDisk = onDisk !== undefined && elected?.kind === 'read' ? lossOnDisk(elected, onDisk) : null
    // If the log was read from its disk, the comparison with the elected log decides, unless it is inconclusive.
    if (lostOnDisk?.offsets === 0) return []
    if (lostOnDisk !== null && lostOnDisk.ranges.length > 0) return replica.broker
    // A leader from the ISR or ELR has every committed record, so replicas that had fallen behind do not count.
    if (hasCommitted && !hasRole(replica.broker, state)) return []
    // A fenced broker may still have reported its log, which the elected log may contain entirely.
    const isCovered = shown !== undefined && elected?.kind === 'read' && lossOf(elected, shown).offsets === 0
    return isCovered ? [] : replica.broker
  })
}

/** Adds the unread logs in `newer`. Each replaces any entry in `before` for the same broker and partition. */
export function withNewerUnreadDisks(before: readonly UnreadDisk[], newer: readonly UnreadDisk[]): UnreadDisk[] {
  const names = new Map(newer.map(({ broker, partitions }) => [broker, new Set(partitions.map(partitionName))]))
  return mergeUnreadLogsByBrokerAndElection([
    ...withoutUnreadLogsWhere(before, (broker, one) => names.get(broker)?.has(partitionName(one)) === true),
    ...newer,
  ])
}

/** Removes the logs that match the predicate, and any disk that has no log left. */
export function withoutUnreadLogsWhere(
  disks: readonly UnreadDisk[],
  shouldRemove: (broker: number, partition: PartitionWithUnreadLog, report: string | null) => boolean,
): UnreadDisk[] {
  return disks.flatMap((disk) => {
    const partitions = disk.partitions.filter((one) => !shouldRemove(disk.broker, one, disk.report))
    return partitions.length === 0 ? [] : { ...disk, partitions }
  })
}

type Metadata = Pick<ClusterSnapshot, 'partitions' | 'brokers'>

/** Drops the unread logs that no longer have anything to save. */
export function disksStillUnread(
  disks: readonly UnreadDisk[],
  snapshot: Metadata & Pick<ClusterSnapshot, 'problems'>,
): UnreadDisk[] {
  const unread = new Set(
    disks.flatMap(({ broker, report, partitions }) => partitions.map((one) => logKey(broker, report, one))),
  )
  return withoutLogsWhere(disks, snapshot, ({ broker, report, state: brokerState }, one, state) => {
    if (state === null) return !mayHideTopics(snapshot)
    // The topic was deleted and created again.
    if (!sameTopic(one, state.topicId)) return true
    // If the leader of the very next epoch is an unread replica, that replica returned before the planned election. The
    // election did not take place, so all logs that were noted for it are dropped.
    const cameBack = typeof state.leader === 'number' && unread.has(logKey(state.leader, report, one))
    if (cameBack && state.leaderEpoch === one.leaderEpoch + 1) return true
    // A running broker deletes a replica that was reassigned away from it.
    if (!state.replicas.includes(broker)) return brokerState === 'up'
    // A broker that is in sync under a later leader has already truncated its log.
    return state.leader !== null && state.leaderEpoch > one.leaderEpoch && state.isr.includes(broker)
  })
}

function logKey(
  broker: number,
  report: string | null,
  { topic, partition, leaderEpoch }: PartitionWithUnreadLog,
): string {
  return `${broker} ${topic} ${partition} ${leaderEpoch} ${report}`
}

/**
 * Returns the unread logs that their broker's start would truncate: the partition's leader epoch is higher than the
 * stored one, and the replica is still unavailable.
 */
export function unreadLogsTruncatedByStart(disks: readonly UnreadDisk[], snapshot: Metadata): UnreadDisk[] {
  return withoutLogsWhere(disks, snapshot, ({ broker, state: brokerState }, one, state) => {
    if (state === null || state.leaderEpoch <= one.leaderEpoch) return true
    return isCountedOn(brokerState) && !state.offlineReplicas.includes(broker)
  })
}

/** Removes the logs that match the predicate. It gets the partition's current state, or null if that is not listed. */
function withoutLogsWhere(
  disks: readonly UnreadDisk[],
  snapshot: Metadata,
  shouldRemove: (
    disk: Pick<UnreadDisk, 'broker' | 'report'> & { readonly state: BrokerState | undefined },
    one: PartitionWithUnreadLog,
    state: PartitionState | null,
  ) => boolean,
): UnreadDisk[] {
  if (disks.length === 0) return []
  const states = new PartitionMap<PartitionState | null>()
  for (const { partitions } of disks) for (const partition of partitions) states.set(partition, null)
  for (const state of snapshot.partitions) if (states.get(state) === null) states.set(state, state)
  const brokers = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  return withoutUnreadLogsWhere(disks, (broker, one, report) => {
    const state = states.get(one) ?? null
    return shouldRemove({ broker, report, state: brokers.get(broker) }, one, state)
  })
}

/** Merges the entries that have the same broker and report, and sorts them by broker. */
export function mergeUnreadLogsByBrokerAndElection(disks: readonly UnreadDisk[]): UnreadDisk[] {
  return [...Map.groupBy(disks, ({ broker, report }) => `${broker} ${report}`).values()]
    .flatMap((same) => {
      const [first] = same
      return first === undefined ? [] : { ...first, partitions: same.flatMap(({ partitions }) => partitions) }
    })
    .sort((a, b) => a.broker - b.broker)
}

/** Removes the logs noted for these elections (same partition and epoch) by a run that has left no report. */
export function withoutUnreadLogsOfElections(
  disks: readonly UnreadDisk[],
  elections: readonly ElectionWithEvidence[],
): UnreadDisk[] {
  const epochs = new Map(elections.map(({ evidence: { state } }) => [partitionName(state), state.leaderEpoch]))
  return withoutUnreadLogsWhere(
    disks,
    (_, one, report) => report === null && epochs.get(partitionName(one)) === one.leaderEpoch,
  )
}

/** A log on a mounted disk, of which the records that the election of `leader` would truncate have been saved. */
export interface SavedLog extends TopicPartition {
  readonly leader: number
  readonly leaderLog: { readonly leaderEpoch?: number }
}

/**
 * Removes the logs that were saved from a broker's disk. A log stays if its partition has had another election since,
 * because the later leader may lack more records. `path` is the path of the report that the disk was compared with. If
 * that report has no leader epochs, the path identifies the election.
 */
export function withoutSavedLogs(
  disks: readonly UnreadDisk[],
  { broker, path, saved }: { readonly broker: number; readonly path: string; readonly saved: readonly SavedLog[] },
): UnreadDisk[] {
  const logs = new Map(saved.map((one) => [partitionName(one), one]))
  return withoutUnreadLogsWhere(disks, (of, one, report) => {
    const log = logs.get(partitionName(one))
    if (of !== broker || log === undefined) return false
    const { leaderEpoch } = log.leaderLog
    if (leaderEpoch === undefined) return report === path
    // Several plans may have been made at one epoch, and only one of them was run. The save therefore counts only if
    // the disk was compared with the leader that was really elected, or if that leader was not stored.
    if (one.leaderEpoch === leaderEpoch) return one.electedLeader === undefined || one.electedLeader === log.leader
    return one.leaderEpoch < leaderEpoch
  })
}
