import type { Assessment } from '../../../assessment/assessment.js'
import {
  type InspectedDirectory,
  type InspectedLog,
  type Inspection,
  inspectedLogDirsOf,
} from '../../../disks/inspection/inspection.js'
import { CHECK_AFTER_RENAME, foldersOf, withoutSuffix } from '../../../disks/log-dir/folder-names.js'
import type { DiskLog } from '../../../incident/state/event.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { logTruncatedTo, type ReplicaLog, replicaLogOf } from '../../../kafka/cluster/replica-log.js'
import { hasRole, type PartitionState, partitionName, sameTopic } from '../../../kafka/cluster/snapshot.js'
import { emptyLog } from '../../../kafka/replication/return-effect.js'
import { isUnderFirstLeader } from '../../../kafka/replication/truncation.js'
import { count } from '../../../lib/text/wording.js'
import type { DirectoryCoverage } from './directory-coverage.js'

/** A partition's folder from an inspection, with the log directory that holds it. */
type Folder = InspectedLog & { readonly directory: InspectedDirectory; readonly path: string }

/** All folders that an inspection found under one partition's name, grouped by what Kafka does with them at a start. */
export interface ReplicaFolders {
  readonly state: PartitionState
  /** The folders that Kafka loads as the replica's log. There is normally one, and otherwise the newest is first. */
  readonly current: readonly Folder[]
  /** Folders with the right name that Kafka does not load, because their topic id is different or missing. */
  readonly rejected: readonly Folder[]
  /** The partition's -stray, -future and -delete folders, without those that a finished move has left. */
  readonly aside: readonly Folder[]
}

/**
 * The log that a broker will have of one replica after its next start. `formerEnd` and `isEndIntact` are absent if the
 * replica has other problems than damage to its segments.
 */
export interface LogLoadedAtStart extends Omit<DiskLog, 'matters' | 'ofUnknownBranch'> {
  /** No directory that was read has any folder of this replica, not even one that Kafka ignores. */
  readonly isFolderMissing: boolean
  /** Descriptions of damage and of ignored folders. If there are any, the replica may have held more than `log`. */
  readonly problems: readonly string[]
}

export function replicaFoldersIn(
  { broker, directories }: Inspection,
  states: readonly PartitionState[],
): ReplicaFolders[] {
  const all = directories.flatMap((directory) =>
    directory.logs.map((log): Folder => ({ ...log, directory, path: `${directory.path}/${log.folder}` })),
  )
  const byFolder = Map.groupBy(all, ({ folder }) => folder)
  const folders = Map.groupBy(byFolder.keys(), withoutSuffix)
  return states.map((state) => {
    const logs = foldersOf(folders, state).flatMap((folder) => byFolder.get(folder) ?? [])
    // A Kafka version that writes directory ids no longer assigns a topic id to a log that lacks one, and does not load it.
    const lacksId = (log: Folder): boolean =>
      log.topicId === null && state.topicId !== null && log.directory.directoryId !== null && mayHaveHeldRecords(log)
    const named = logs.filter(({ role }) => role === 'current')
    const current = named.filter((log) => sameTopic(log, state.topicId) && !lacksId(log)).sort(newestFirst)
    // A move to another directory or broker leaves a -delete folder for a minute, once the new replica has all its records.
    const hasMoved = state.replicas.includes(broker)
      ? current.some(mayHaveHeldRecords)
      : state.replicas.some((id) => hasRole(id, state))
    const aside = logs.filter(
      (log) => log.role !== 'current' && sameTopic(log, state.topicId) && !(log.role === 'delete' && hasMoved),
    )
    return { state, current, rejected: named.filter((log) => !current.includes(log)), aside }
  })
}

function newestFirst({ offsets: a }: Folder, { offsets: b }: Folder): number {
  return (b?.latestEpoch ?? -1) - (a?.latestEpoch ?? -1) || (b?.logEndOffset ?? -1) - (a?.logEndOffset ?? -1)
}

/** A kill just after a log's creation leaves an empty folder without a topic id. Kafka replaces it with an equal one. */
function mayHaveHeldRecords({ offsets, damage }: Folder): boolean {
  return offsets !== null && (offsets.logEndOffset > 0 || damage.length > 0)
}

export function hasAnyFolder({ current, rejected, aside }: ReplicaFolders): boolean {
  return current.length + rejected.length + aside.length > 0
}

/**
 * Predicts the log that the broker will have of each replica after its start, which can be less than the disk holds.
 * Kafka truncates a log at its first bad batch, ignores a stray or a folder with the wrong topic id, and creates an empty log
 * where it finds nothing to load. For example, if the only folder of orders-0 is a stray with offsets 0 to 99, then `log` is
 * empty, `isRecreated` is set, and `salvageable` has the 100 offsets.
 */
export function logsLoadedAtStart(
  assessment: Assessment,
  inspection: Inspection,
  replicas: readonly ReplicaFolders[],
  coverage: DirectoryCoverage,
): LogLoadedAtStart[] {
  const { broker } = inspection
  const isSurelyAbsent = surelyAbsentTest(inspection, coverage)
  const isNewlyAssigned = newlyAssignedTest(assessment, inspection)
  return replicas.flatMap((replica): LogLoadedAtStart | [] => {
    const { state, current, rejected } = replica
    const [first] = current
    const isFolderMissing = !hasAnyFolder(replica)
    // Kafka refuses to start if two log directories each have a folder of the same name. So if a folder that Kafka
    // rejects was found, assume that no unread directory holds a loadable folder for this replica.
    const loadsNothing = first === undefined && (rejected.length > 0 || isSurelyAbsent(replica))
    if (loadsNothing && isNewlyAssigned(replica)) return { state, log: emptyLog(broker), isFolderMissing, problems: [] }
    // A partition that looks new is no sign of a directory that was left out. If it is in one, a start truncates nothing.
    if (isFolderMissing && isUnderFirstLeader(state) && isNewlyAssigned(replica)) return []
    const isRecreated = state.replicas.includes(broker) && loadsNothing
    const onDisk = first === undefined ? null : logIn(broker, first)
    const loaded = onDisk === null ? null : logTruncatedTo(onDisk, first?.loaded?.endOffset ?? onDisk.logEndOffset)
    const log = isRecreated ? emptyLog(broker) : loaded
    // If the broker would start empty, records may still be saved from a folder that Kafka ignores.
    const source = log?.logEndOffset === 0 && !onDisk?.logEndOffset ? longestIgnoredFolder(replica) : first
    const held = source === undefined ? null : logIn(broker, source)
    const isTiered = assessment.reading.snapshot.topicConfigs.get(state.topic)?.remoteStorage === true
    const holes = [
      ...current.flatMap(({ offsets }) =>
        offsets === null || isTiered || offsets.firstSegmentOffset <= offsets.logStartOffset
          ? []
          : [`it has no segment below offset ${count(offsets.firstSegmentOffset)}`],
      ),
      ...(current.length > 1 ? [`${current.length} directories hold it`] : []),
    ]
    const isUnsound = ({ role, damage, loaded }: Folder): boolean =>
      role === 'stray' || (damage.length > 0 && loaded?.isIntact !== true)
    const others = [...holes, ...ignoredFolderProblems(replica, isRecreated)]
    const formerEnd = others.length === 0 ? first?.formerEndOffset : undefined
    return {
      state,
      log,
      ...(formerEnd === undefined ? {} : { formerEnd, ...(first?.isEndIntact && { isEndIntact: true }) }),
      isFolderMissing,
      ...(held !== null && log !== null && held.logEndOffset > log.logEndOffset ? { salvageable: held } : {}),
      ...(holes.length > 0 || (source !== undefined && isUnsound(source)) ? { isDamaged: true as const } : {}),
      ...(first !== undefined && isPartlyChecked(first) && { isPartlyChecked: true }),
      ...(isRecreated ? { isRecreated } : {}),
      problems: [...current.flatMap(damageOf), ...others],
    }
  })
}

function isPartlyChecked({ directory, unreadBytes = 0, isRecoveryChecked }: Folder): boolean {
  return directory.cleanShutdown === null && unreadBytes > 0 && isRecoveryChecked !== true
}

/**
 * The longest folder that Kafka ignores and that can be attributed to this topic: a current folder without a topic id,
 * or a stray with this topic's id. Other ignored folders may belong to a deleted topic.
 */
function longestIgnoredFolder({ rejected, aside }: ReplicaFolders): Folder | undefined {
  return [
    ...rejected.filter(({ topicId }) => topicId === null),
    ...aside.filter(({ role, topicId }) => role === 'stray' && topicId !== null),
  ].toSorted((a, b) => (b.offsets?.logEndOffset ?? 0) - (a.offsets?.logEndOffset ?? 0))[0]
}

function logIn(broker: number, { path, offsets }: Folder): ReplicaLog | null {
  return offsets === null ? null : replicaLogOf(broker, path, offsets)
}

function damageOf({ damage, loaded, offsets }: Folder): string[] {
  if (damage.length === 0 || offsets === null) return damage
  const end =
    loaded === undefined
      ? 'an earlier release wrote this inspection, so the log may be shorter than it says: inspect again'
      : `the broker can start with a log that ends at ${count(loaded.endOffset)}`
  return [`${damage.join('; ')}; ${end}`]
}

function ignoredFolderProblems({ state, current, rejected, aside }: ReplicaFolders, isRecreated: boolean): string[] {
  const repair = `to use it, put topic id ${state.topicId} into its partition.metadata`
  const size = ({ offsets }: Folder): string => (offsets === null ? '' : ` (to offset ${count(offsets.logEndOffset)})`)
  return [
    ...(current.length > 0 ? [] : rejected).map((log) =>
      log.topicId === null
        ? `Kafka does not load ${log.path}${size(log)}, which has no topic id; ${repair}`
        : `its folder holds another topic of that name: Kafka does not load ${log.path}${size(log)}. If it is not of a deleted topic, its records are still there; ${repair}`,
    ),
    ...aside.map((log) =>
      isRecreated && log.role === 'stray'
        ? `Kafka does not load a stray. Its records are still in ${log.path}${size(log)}; to use it, rename it to ${partitionName(state)}. ${CHECK_AFTER_RENAME}`
        : `it has a -${log.role} folder, ${log.path}: save that with salvage take --log-dir`,
    ),
    ...(isRecreated && rejected.length + aside.length === 0 ? ['no log directory has its folder'] : []),
  ]
}

/**
 * Returns a test for whether a replica without a loadable folder was assigned while its broker was down, and so has lost
 * nothing. Kafka places new replicas on stopped brokers too, but not in the ISR or ELR. For example, a topic grows from 3 to 6
 * partitions, or is deleted and created again, during the outage. Any sign that the disk once had the log rules this out.
 */
function newlyAssignedTest({ incident }: Assessment, inspection: Inspection): (replica: ReplicaFolders) => boolean {
  const [{ broker }, directories] = [inspection, inspectedLogDirsOf(inspection)]
  const missing = new Set(directories.flatMap(({ missingLogs = [] }) => missingLogs))
  const isAnyBlank = directories.some(({ logs }) => logs.length === 0)
  return ({ state, rejected, aside }) => {
    if (!state.replicas.includes(broker) || hasRole(broker, state)) return false
    const watched = findPartition(incident.progress.partitions, state)
    if (watched?.logs.some(({ log }) => log.broker === broker && log.logEndOffset > 0)) return false
    // A folder with another topic id is left from the deleted topic. One without an id may be this very log, unless the
    // broker was killed while it created the folder, which then has no bytes, and no checkpoint above 0.
    const isUnused = ({ topicId, offsets }: Folder): boolean =>
      topicId !== null || (offsets?.logEndOffset === 0 && offsets.sizeBytes === 0)
    if (rejected.length > 0) return rejected.every(isUnused)
    // A blank directory, a checkpoint entry or a renamed folder suggests that the log existed and was lost.
    return !isAnyBlank && !missing.has(partitionName(state)) && aside.length === 0
  }
}

/**
 * Returns a test for whether a replica without a loadable folder is really absent, and not in a directory that was left
 * out. For example, only /data/a of two directories is read, and orders-0 is in /data/b. Treating that replica as empty
 * would let its records be truncated unsaved.
 *
 * If the controllers do not list the directories, the test needs a trace of this replica, which is a renamed folder or a
 * checkpoint entry, or the broker's own settings. For an offline partition, the settings count only beside a blank
 * directory, because the last copy may be on a volume that was taken out of log.dirs.
 */
function surelyAbsentTest(inspection: Inspection, coverage: DirectoryCoverage): (replica: ReplicaFolders) => boolean {
  const directories = inspectedLogDirsOf(inspection)
  const missing = new Set(directories.flatMap(({ missingLogs = [] }) => missingLogs))
  const isAnyBlank = directories.some(({ logs }) => logs.length === 0)
  return ({ state, aside }) => {
    // If the current log is gone, Kafka may promote a -future folder in its place, so the replica may not start empty.
    if (coverage === 'partial' || aside.some(({ role }) => role === 'future')) return false
    if (coverage === 'registered' || aside.length > 0 || missing.has(partitionName(state))) return true
    return coverage === 'configured' && (state.leader !== null || isAnyBlank)
  }
}
