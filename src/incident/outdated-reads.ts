import { findPartition } from '../kafka/cluster/partition-map.js'
import {
  type ClusterSnapshot,
  hasRole,
  isCountedOn,
  lastLeader,
  type PartitionState,
} from '../kafka/cluster/snapshot.js'
import type { BrokerDisks } from './disks.js'
import { EPOCHS_OF_A_LEADERSHIP } from './observe-brokers.js'
import type { Reading } from './reading.js'
import {
  type HandledDisk,
  type Incident,
  type Progress,
  type SeenLog,
  type WatchedPartition,
  wasRead,
} from './record.js'

/**
 * Notes the brokers that have run again. What was read on their disks is then only a log that was once seen, and their
 * disks are unread again. `after`: the record once the view's brokers are observed.
 */
export function withoutOutdatedReads(before: Incident, after: Incident, reading: Reading, at: Date): Incident {
  const { progress } = after
  const { snapshot, planning } = reading
  const read = before.progress.disks.filter(wasRead)
  // A broker registers, loads its logs and answers before it is unfenced. Until then it follows no leader, and the
  // start that a step has asked for must stay the next step.
  const starting = progress.asked?.step.kind === 'start' ? progress.asked.step.broker : null
  const isRunning = (id: number): boolean =>
    isCountedOn(planning.brokers.get(id)) || (planning.brokers.get(id) === 'fenced' && id !== starting)
  const returned = before.progress.brokers
    .filter(({ id, state }) => state === 'down' && isRunning(id))
    .map(({ id }) => id)
  if (read.length + returned.length === 0) return after
  const isBack = ({ broker }: HandledDisk): boolean =>
    returned.includes(broker) || !progress.disks.some((disk) => disk.broker === broker)
  const unseen = read.filter(
    (disk) => !isBack(disk) && hasRunUnseen(disk, before, after, reading, disk.broker === starting),
  )
  const outdated = [...read.filter(isBack), ...unseen]
  const ran = new Set(outdated.map(({ broker }) => broker))
  const partitions = progress.partitions.map((watched) => {
    if (!watched.logs.some(({ source }) => source === 'disk')) return watched
    const state = findPartition(snapshot.partitions, watched)
    // A broker has no replica to change where it has left the assignment.
    return withoutExact(
      watched,
      (id) =>
        state?.replicas.includes(id) === true &&
        (ran.has(id) || (isCountedOn(planning.brokers.get(id)) && !state.offlineReplicas.includes(id))),
    )
  })
  const runs = [
    ...[...returned, ...read.filter(isBack).map(({ broker }) => broker)].map((broker) => ({ broker, at })),
    // The inspecting host's clock may be ahead, and the time of an unseen run is unknown.
    ...outdated.flatMap(({ broker, inspectedAt }) => (inspectedAt === undefined ? [] : [{ broker, at: inspectedAt }])),
  ]
  return {
    ...after,
    progress: {
      ...progress,
      partitions,
      disks: progress.disks
        .filter(({ broker, isGivenUp }) => isGivenUp || !ran.has(broker))
        .map((disk) => (ran.has(disk.broker) ? { broker: disk.broker, read: [], isGivenUp: true } : disk)),
      unreadBrokers: [...new Set([...progress.unreadBrokers, ...unseen.map(({ broker }) => broker)])].sort(
        (a, b) => a - b,
      ),
      ...(runs.length === 0 ? {} : { ranAfter: latestRuns([...(progress.ranAfter ?? []), ...runs]) }),
    },
  }
}

/** The latest of each broker, ascending. */
export function latestRuns(runs: NonNullable<Progress['ranAfter']>): NonNullable<Progress['ranAfter']> {
  const ordered = [...runs].sort((a, b) => a.broker - b.broker || a.at.getTime() - b.at.getTime())
  return [...new Map(ordered.map((run) => [run.broker, run])).values()]
}

function hasRunUnseen(
  { broker, brokerEpoch }: HandledDisk,
  before: Incident,
  after: Incident,
  reading: Reading,
  isStarting: boolean,
): boolean {
  const { snapshot, isLive } = reading
  // This run is seen: its host shows the start that a step has asked for.
  if (isStarting && snapshot.nodes?.some(({ id, process }) => id === broker && process === 'starting') === true)
    return false
  const epoch = snapshot.controllers?.history?.brokers.get(broker)?.epoch
  if (epoch !== undefined && brokerEpoch !== undefined && !isStarting) return epoch > brokerEpoch
  const hasExpired = (before.remembered.declarations ?? []).some(
    (fact, index) =>
      fact.broker === broker && fact.phase === 'down' && after.remembered.declarations?.[index]?.phase === 'past',
  )
  const showsRun = ({ state }: WatchedPartition): boolean => {
    const now = state?.offlineReplicas.includes(broker) === true ? findPartition(snapshot.partitions, state) : undefined
    return state !== null && now !== undefined && hasTakenPart(broker, state, now)
  }
  return hasExpired || (isLive && before.progress.partitions.some(showsRun))
}

/** Whether a broker whose replica was offline has led the partition, or has come into its ISR, between two states. */
function hasTakenPart(broker: number, before: PartitionState, now: PartitionState): boolean {
  if (now.isr.includes(broker) && !before.isr.includes(broker)) return true
  if (now.leader !== null || lastLeader(now) !== broker) return false
  const wasLast = before.leader === null && lastLeader(before) === broker
  return now.leaderEpoch >= before.leaderEpoch + (wasLast ? EPOCHS_OF_A_LEADERSHIP : 1)
}

/** The path of a log on a disk is not its directory on the broker, so it is dropped. */
function withoutExact(watched: WatchedPartition, hasRun: (broker: number) => boolean): WatchedPartition {
  const isOutdated = ({ source, log }: SeenLog): boolean => source === 'disk' && hasRun(log.broker)
  if (!watched.logs.some(isOutdated)) return watched
  // The log cannot have grown before its broker ran, whatever has raised the epoch of the offline partition since.
  const offlineEpoch = watched.state?.leader === null ? watched.state.leaderEpoch : 0
  const logs = watched.logs.map((seen): SeenLog => {
    if (!isOutdated(seen)) return seen
    const leaderEpoch = Math.max(seen.leaderEpoch, offlineEpoch)
    return { ...seen, source: 'broker', leaderEpoch, log: { ...seen.log, logDir: null } }
  })
  return { ...watched, logs }
}

/**
 * Whether the broker has not run since its disk was read, and no later declaration is about another disk. This is
 * stricter than `withoutOutdatedReads`, which keeps the read of a starting broker, and whose result an import can undo.
 */
export function isAsRead(
  { broker, readAt, inspectedAt, brokerEpoch }: HandledDisk,
  { pending, unreadMounts }: BrokerDisks,
  { ranAfter = [] }: Progress,
  { controllers }: Pick<ClusterSnapshot, 'controllers'>,
): boolean {
  const isLater = (at: Date | null): boolean => at !== null && readAt !== undefined && at > readAt
  const isLostSince = pending.some(({ disks, at }) => (disks === 'emptied' || disks === 'gone') && isLater(at))
  const now = controllers?.history?.brokers.get(broker)
  const hasStarted =
    now !== undefined && (brokerEpoch === undefined ? isLater(now.registeredAt) : now.epoch > brokerEpoch)
  const hasRun = ranAfter.some(
    (run) => run.broker === broker && (inspectedAt === undefined ? isLater(run.at) : run.at >= inspectedAt),
  )
  return unreadMounts.length === 0 && !isLostSince && !hasStarted && !hasRun
}

/**
 * Whether the partition's state leaves room for a run of the broker that no one saw: it may have earned its role under
 * a later leader. The last leader's own stop raises the epoch once.
 */
export function mayHaveRun({ log: { broker }, leaderEpoch }: SeenLog, state: PartitionState): boolean {
  return hasRole(broker, state) && state.leaderEpoch > leaderEpoch + (lastLeader(state) === broker ? 1 : 0)
}
