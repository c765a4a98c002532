import { PartitionMap } from '../../cluster/partition-map.js'
import type { LogOnDisk, PartitionEvidence, ReplicaNotRead, ReplicaRead } from '../../cluster/replica-log.js'
import { type ClusterSnapshot, hasRole, lastLeader, type PartitionState, sameTopic } from '../../cluster/snapshot.js'
import { type BrokerDisks, disksIn } from '../incident/disks.js'
import type { HandledDisk, Incident, Progress, SeenLog, WatchedPartition } from '../incident/record.js'
import { isPending } from '../missing-brokers/declarations.js'

/** Gives the unavailable replicas of freshly read evidence the logs from their disks. The same object if none has one. */
export type DiskLogs = (evidence: PartitionEvidence) => PartitionEvidence

export const NO_DISK_LOGS: DiskLogs = (evidence) => evidence

/** The logs that the incident record holds of stopped brokers' disks, as far as they still describe those disks. */
export function diskLogsIn(incident: Incident, snapshot: Pick<ClusterSnapshot, 'controllers'>): DiskLogs {
  const { progress } = incident
  if (progress.disks.length === 0) return NO_DISK_LOGS
  const disks = disksIn(incident)
  // The record drops a broker's entry as soon as it sees that broker up.
  const brokers = new Set(
    progress.disks.filter((disk) => isAsRead(disk, disks(disk.broker), incident, snapshot)).map(({ broker }) => broker),
  )
  const watched = new PartitionMap<WatchedPartition>()
  const withRecords = new Set<number>()
  for (const partition of progress.partitions) {
    for (const { log, source } of partition.logs) {
      if (source !== 'disk' || !brokers.has(log.broker)) continue
      watched.set(partition, partition)
      if (log.logEndOffset > 0) withRecords.add(log.broker)
    }
  }
  const logOf = (broker: number, state: PartitionState, known: WatchedPartition): LogOnDisk | undefined => {
    const seen = known.logs.find(({ log, source }) => log.broker === broker && source === 'disk')
    if (seen === undefined || !brokers.has(broker) || mayHaveRun(seen, state)) return undefined
    if (disks(broker).fateOf(state, seen) === 'lost') return undefined
    // A disk without any record may be the replacement of the one that earned the role.
    const mayBeNew = hasRole(broker, state) && !withRecords.has(broker)
    return { log: seen.log, isWhole: seen.isDamaged !== true && !mayBeNew && !known.unknownOn.includes(broker) }
  }
  return (evidence) => {
    const { state } = evidence
    const known = watched.get(state)
    if (known?.state == null || !sameTopic(known.state, state.topicId)) return evidence
    const replicas = evidence.replicas.map((replica): ReplicaRead => {
      if (!isStopped(replica)) return replica
      const onDisk = logOf(replica.broker, state, known)
      return onDisk === undefined ? replica : { ...replica, onDisk }
    })
    return replicas.every((replica, index) => replica === evidence.replicas[index])
      ? evidence
      : { ...evidence, replicas }
  }
}

/** No process writes to its log. A fenced broker runs, so it does not count. */
function isStopped(replica: ReplicaRead): replica is ReplicaNotRead {
  return replica.kind === 'notRead' && (replica.cause === 'down' || replica.cause === 'offlineLogDir')
}

/** Whether the broker has not run since its disk was read, and no later declaration is about another disk. */
function isAsRead(
  { broker, inspectedAt, brokerEpoch }: HandledDisk,
  { pending, unreadMounts }: BrokerDisks,
  { remembered, progress }: Incident,
  { controllers }: Pick<ClusterSnapshot, 'controllers'>,
): boolean {
  const readAt = lastReadAt(progress, broker) ?? inspectedAt ?? null
  const isLater = (at: Date | null | undefined): boolean => at != null && readAt !== null && at > readAt
  // Mounts are read under a declaration, which expires once the broker has run. An inspection needs none.
  const hasExpired =
    inspectedAt === undefined &&
    pending.length === 0 &&
    (remembered.declarations ?? []).some((fact) => fact.broker === broker && !isPending(fact))
  const isLostSince = pending.some(({ disks, at }) => (disks === 'emptied' || disks === 'gone') && isLater(at))
  const now = controllers?.history?.brokers.get(broker)
  const hasStarted =
    now !== undefined && (brokerEpoch === undefined ? isLater(now.registeredAt) : now.epoch !== brokerEpoch)
  return unreadMounts.length === 0 && !hasExpired && !isLostSince && !hasStarted
}

function lastReadAt({ timeline }: Progress, broker: number): Date | null {
  return (
    timeline.findLast(({ step }) => step?.kind === 'inspect' && step.broker === broker && step.result === 'done')?.at ??
    null
  )
}

/**
 * Whether the partition's state leaves room for a run of the broker that no one saw: it may have earned its role under
 * a later leader. The last leader's own stop raises the epoch once.
 */
function mayHaveRun({ log: { broker }, leaderEpoch }: SeenLog, state: PartitionState): boolean {
  return hasRole(broker, state) && state.leaderEpoch > leaderEpoch + (lastLeader(state) === broker ? 1 : 0)
}
