import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type BrokerState,
  type ClusterSnapshot,
  hasRole,
  isCountedOn,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { lossOf, lossOnDisk } from '../../kafka/replication/loss.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { addTo, groupBy } from '../../lib/groups.js'
import { type SeenPartition, seenPartition } from './seen-partition.js'

/** `leaderEpoch`: right before the election. */
export interface UnreadPartition extends SeenPartition {
  /** The replica that was elected, or is to be. Missing in what earlier builds noted. */
  readonly electedLeader?: number
  /** Every log that was read was empty: perhaps nothing was ever written to it. */
  readonly unsure?: true
}

/**
 * Logs of a broker that were not read when other replicas were elected: they may hold records that no other log has. The broker deletes those once it
 * follows the new leaders, so they are saved from its disk before it starts.
 */
export interface UnreadDisk {
  readonly broker: number
  /** Path of the report of that election, by which the disk is compared. Null: the run has not finished, or was killed. */
  readonly report: string | null
  readonly partitions: readonly UnreadPartition[]
}

/** A partition's logs, and the replica that is elected from them. */
export interface Election {
  readonly evidence: PartitionEvidence
  readonly designatedLeader: number
}

/**
 * The disks that electing these leaves unread, by broker. Without replicas that cannot hold more: those that were seen empty, those that a fenced broker
 * reported and the elected log has whole, and those without a role where the elected replica is in ISR or ELR and has all that was committed.
 * A log that was read from its disk counts by what it holds.
 */
export function disksLeftUnread(
  partitions: readonly Election[],
  report: string | null,
  hasNothing: (broker: number, partition: TopicPartition) => boolean,
): UnreadDisk[] {
  const byBroker = new Map<number, UnreadPartition[]>()
  for (const { evidence, designatedLeader } of partitions) {
    const { state, replicas } = evidence
    const logs = replicas.flatMap((replica) => (replica.kind === 'read' ? replica : (replica.onDisk?.log ?? [])))
    const unsure = logs.every(isEmptyLog)
    const unread = { ...seenPartition(state), electedLeader: designatedLeader }
    for (const broker of mayHoldMore(evidence, designatedLeader)) {
      if (hasNothing(broker, state)) continue
      addTo(byBroker, broker, unsure ? { ...unread, unsure } : unread)
    }
  }
  return inOrder([...byBroker].map(([broker, some]) => ({ broker, report, partitions: some })))
}

function mayHoldMore({ state, replicas }: PartitionEvidence, leader: number): number[] {
  const elected = replicas.find(({ broker }) => broker === leader)
  const hasCommitted = state.isr.includes(leader) || state.elr?.includes(leader) === true
  return replicas.flatMap((replica) => {
    if (replica.kind === 'read' || replica.broker === leader) return []
    const { shown, onDisk } = replica
    const lostOnDisk = onDisk !== undefined && elected?.kind === 'read' ? lossOnDisk(elected, onDisk) : null
    if (lostOnDisk?.offsets === 0) return []
    if (lostOnDisk !== null && lostOnDisk.ranges.length > 0) return replica.broker
    if (hasCommitted && !hasRole(replica.broker, state)) return []
    const isCovered = shown !== undefined && elected?.kind === 'read' && lossOf(elected, shown).offsets === 0
    return isCovered ? [] : replica.broker
  })
}

/** With what a new election has left unread. Of the same log the newest election counts: its leader lacks what the one before lacked. */
export function withNewer(before: readonly UnreadDisk[], newer: readonly UnreadDisk[]): UnreadDisk[] {
  const names = new Map(newer.map(({ broker, partitions }) => [broker, new Set(partitions.map(partitionName))]))
  return inOrder([
    ...withoutPartitions(before, (broker, one) => names.get(broker)?.has(partitionName(one)) === true),
    ...newer,
  ])
}

/** Without those that `isOver` says. */
export function withoutPartitions(
  disks: readonly UnreadDisk[],
  isOver: (broker: number, partition: UnreadPartition, report: string | null) => boolean,
): UnreadDisk[] {
  return disks.flatMap((disk) => {
    const partitions = disk.partitions.filter((one) => !isOver(disk.broker, one, disk.report))
    return partitions.length === 0 ? [] : { ...disk, partitions }
  })
}

type Metadata = Pick<ClusterSnapshot, 'partitions' | 'brokers'>

/**
 * Those of which there may still be something to save. Over is it where the broker is in sync under a later leader, since it has cut its log then; where
 * the topic was deleted, or created again; and where the replica was moved away and the broker is up, which deletes it. Nor was there an election where
 * another of the unread ones leads next: that one came back by itself, before what was planned was done.
 */
export function stillUnread(disks: readonly UnreadDisk[], snapshot: Metadata): UnreadDisk[] {
  const unread = new Set(
    disks.flatMap(({ broker, report, partitions }) => partitions.map((one) => logKey(broker, report, one))),
  )
  return withoutOver(disks, snapshot, ({ broker, report, state: brokerState }, one, state) => {
    if (!sameTopic(one, state.topicId)) return true
    const cameBack = typeof state.leader === 'number' && unread.has(logKey(state.leader, report, one))
    if (cameBack && state.leaderEpoch === one.leaderEpoch + 1) return true
    if (!state.replicas.includes(broker)) return brokerState === 'up'
    return state.leader !== null && state.leaderEpoch > one.leaderEpoch && state.isr.includes(broker)
  })
}

function logKey(broker: number, report: string | null, { topic, partition, leaderEpoch }: UnreadPartition): string {
  return `${broker} ${topic} ${partition} ${leaderEpoch} ${report}`
}

/** Those that the next start of their broker would cut: it is down or fenced, or the log directory has failed; and another replica was elected. */
export function truncatedByStart(disks: readonly UnreadDisk[], snapshot: Metadata): UnreadDisk[] {
  return withoutOver(disks, snapshot, ({ broker, state: brokerState }, one, state) => {
    if (state.leaderEpoch <= one.leaderEpoch) return true
    return isCountedOn(brokerState) && !state.offlineReplicas.includes(broker)
  })
}

/** Without those that `isOver` says, given how the broker of the disk and the partition are now; nor those whose partition is gone. */
function withoutOver(
  disks: readonly UnreadDisk[],
  snapshot: Metadata,
  isOver: (
    disk: Pick<UnreadDisk, 'broker' | 'report'> & { readonly state: BrokerState | undefined },
    one: UnreadPartition,
    state: PartitionState,
  ) => boolean,
): UnreadDisk[] {
  if (disks.length === 0) return []
  const states = new PartitionMap<PartitionState | null>()
  for (const { partitions } of disks) for (const partition of partitions) states.set(partition, null)
  for (const state of snapshot.partitions) if (states.get(state) === null) states.set(state, state)
  const brokers = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  return withoutPartitions(disks, (broker, one, report) => {
    const state = states.get(one) ?? null
    return state === null || isOver({ broker, report, state: brokers.get(broker) }, one, state)
  })
}

/** By broker; one for each report. */
export function inOrder(disks: readonly UnreadDisk[]): UnreadDisk[] {
  return [...groupBy(disks, ({ broker, report }) => `${broker} ${report}`).values()]
    .flatMap((same) => {
      const [first] = same
      return first === undefined ? [] : { ...first, partitions: same.flatMap(({ partitions }) => partitions) }
    })
    .sort((a, b) => a.broker - b.broker)
}

/** Without what was noted for elections from the same leader epochs, as far as `isOver` says so of their report. */
export function withoutElections(
  disks: readonly UnreadDisk[],
  elections: readonly Election[],
  isOver: (report: string | null) => boolean,
): UnreadDisk[] {
  const epochs = new Map(elections.map(({ evidence: { state } }) => [partitionName(state), state.leaderEpoch]))
  return withoutPartitions(
    disks,
    (_, one, report) => isOver(report) && epochs.get(partitionName(one)) === one.leaderEpoch,
  )
}

/** A log that was saved whole from a mounted disk, as far as one election has cut it. */
export interface SavedLog extends TopicPartition {
  readonly leader: number
  readonly leaderLog: { readonly leaderEpoch?: number }
}

/**
 * Without the logs that were saved from a broker's disk, unless their partition was elected again: the later leader may lack more.
 * `path`: of the report that the disk was compared with. It identifies the election where the report has no leader epochs.
 */
export function withoutSaved(
  disks: readonly UnreadDisk[],
  { broker, path, saved }: { readonly broker: number; readonly path: string; readonly saved: readonly SavedLog[] },
): UnreadDisk[] {
  const logs = new Map(saved.map((one) => [partitionName(one), one]))
  return withoutPartitions(disks, (of, one, report) => {
    const log = logs.get(partitionName(one))
    if (of !== broker || log === undefined) return false
    const { leaderEpoch } = log.leaderLog
    if (leaderEpoch === undefined) return report === path
    // Several plans may have been made at one epoch, and only one of them was run.
    if (one.leaderEpoch === leaderEpoch) return one.electedLeader === undefined || one.electedLeader === log.leader
    return one.leaderEpoch < leaderEpoch
  })
}
