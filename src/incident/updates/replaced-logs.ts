import { posix } from 'node:path'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { type PartitionState, partitionName } from '../../kafka/cluster/snapshot.js'
import { allRangesOf, rangesOf } from '../../kafka/replication/loss.js'
import { mergeRanges, type OffsetRange } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { logReadFromBroker } from '../detectors/held-logs.js'
import { withLeftBehind } from '../ledger/ledger.js'
import type { Knowledge } from '../origin/disk-knowledge.js'
import { changed } from '../state/change-watched.js'
import type { IncidentEvent } from '../state/event.js'
import { logsSeenIn, type Progress, type WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { withUnknownLossOn } from '../state/unknown-loss-list.js'

// A replaced log is an old log in a failed directory, whose broker has created a new one in another directory. Its
// offsets count as held, so the next reading finds those that the leader lacks.

/**
 * Whether a running broker has a log of the partition. The metadata may still list a log that the broker has created
 * again as offline, so its own answer counts too.
 */
export function servesLog({ planning, logs }: Reading, state: PartitionState, broker: number): boolean {
  if (planning.brokers.get(broker) !== 'up') return false
  return !state.offlineReplicas.includes(broker) || logReadFromBroker(broker, logs.get(partitionName(state))) !== null
}

/**
 * Records the replaced logs that a read of a broker's disks has found, unless their leaders have all of their records.
 * They take the place of those that an earlier read has found in the same directories.
 */
export function withReplacedLogs(
  before: Progress,
  { broker, mounts, replacedLogs = NONE }: IncidentEvent & { readonly type: 'diskRead' },
): Progress {
  const isReadAgain = (log: ReplicaLog): boolean =>
    log.broker === broker && mounts.includes(posix.dirname(log.logDir ?? ''))
  const progress = {
    ...before,
    partitions: before.partitions.map((watched) => withoutReplacedLogs(watched, isReadAgain)),
  }
  const kept = replacedLogs.flatMap((read) => (read.matters ? { ...read.state, read } : []))
  if (kept.length === 0) return progress
  const partitions = changed(progress, kept, (watched, { read }): WatchedPartition => {
    const { state, log, salvageable = log, ofUnknownBranch } = read
    if (salvageable === null) return withUnknownLossOn(watched, [broker], 'damaged')
    return { ...withLeftBehind(withReplacedLog(watched, salvageable), ofUnknownBranch), state: watched.state ?? state }
  })
  return { ...progress, partitions }
}

/** Turns the logs that were read in a failed directory into replaced ones, once their broker serves new ones. */
export function withDiskLogsReplaced(
  watched: WatchedPartition,
  servesNewLog: (broker: number) => boolean,
): WatchedPartition {
  const old = watched.logs.filter(({ source, log }) => source === 'disk' && servesNewLog(log.broker))
  if (old.length === 0) return watched
  const logs = watched.logs.filter((seen) => !old.includes(seen))
  return logsSeenIn({ logs: old }).reduce(withReplacedLog, { ...watched, logs })
}

function withReplacedLog(watched: WatchedPartition, log: ReplicaLog): WatchedPartition {
  const others = (watched.replacedLogs ?? NONE).filter(({ broker }) => broker !== log.broker)
  return { ...watched, replacedLogs: [...others, log], held: mergeRanges(watched.held.concat(rangesOf(log))) }
}

/** Forgets the replaced logs of the brokers that run without a failed directory, since Kafka does not start with them. */
export function withoutRemovedReplacedLogs(
  watched: WatchedPartition,
  { planning }: Reading,
  { disks }: Knowledge,
): WatchedPartition {
  return withoutReplacedLogs(
    watched,
    ({ broker }) => planning.brokers.get(broker) === 'up' && disks(broker).failedDirs.length === 0,
  )
}

function withoutReplacedLogs(watched: WatchedPartition, isGone: (log: ReplicaLog) => boolean): WatchedPartition {
  if (watched.replacedLogs?.some(isGone) !== true) return watched
  const { replacedLogs, ...rest } = watched
  const left = replacedLogs.filter((log) => !isGone(log))
  return left.length === 0 ? rest : { ...rest, replacedLogs: left }
}

/** The offsets of the replaced logs that the operator has given up, or whose directory is declared lost. */
export function rangesOfAbandonedReplacedLogs(
  { replacedLogs = NONE }: WatchedPartition,
  state: PartitionState,
  { disks }: Knowledge,
): readonly OffsetRange[] {
  return replacedLogs.flatMap((log) => {
    const { mounts, pending, isGivenUp } = disks(log.broker)
    const isLost = pending.some((fact) => fact.disks === 'emptied' || fact.disks === 'gone')
    return mounts.length === 0 && (isLost || isGivenUp(state)) ? allRangesOf(log) : []
  })
}
