import type { Assessment } from '../../assessment/assessment.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { hasRole, type PartitionState, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { emptyLog } from '../../kafka/replication/return-effect.js'
import { groupBy } from '../../lib/groups.js'
import { count } from '../../lib/text/wording.js'
import {
  type InspectedDirectory,
  type InspectedLog,
  type Inspection,
  logDirsOf,
} from '../../salvage/inspection/inspection.js'
import { CHECK_AFTER_RENAME, foldersOf, withoutSuffix } from '../../salvage/log-dir/folder-names.js'
import { replicaLogOn, upTo } from '../../salvage/log-dir/stored-log.js'

/** An inspected folder, with its directory. */
type Folder = InspectedLog & { readonly directory: InspectedDirectory; readonly path: string }

/** The folders that an inspection has under a partition's name. */
export interface Replica {
  readonly state: PartitionState
  /** Those that Kafka loads. */
  readonly current: readonly Folder[]
  /** Current folders that Kafka does not load: they have another topic id, or none. */
  readonly rejected: readonly Folder[]
  /** Its -stray, -future and -delete folders. */
  readonly aside: readonly Folder[]
}

/** What a starting broker gets from the folders of one replica. */
export interface LoadedLog {
  readonly state: PartitionState
  /** Null: unknown. */
  readonly log: ReplicaLog | null
  /** What can be saved, where that is more. */
  readonly salvageable?: ReplicaLog
  readonly isDamaged?: true
  /** Kafka finds nothing to load, and creates an empty log. */
  readonly isRecreated?: true
  /** No directory that was read has any folder of this replica, not even one that Kafka ignores. */
  readonly isFolderMissing: boolean
  /** One clause each. With any, the replica may have held more than `log`. */
  readonly problems: readonly string[]
}

export function replicasIn({ directories }: Inspection, states: readonly PartitionState[]): Replica[] {
  const all = directories.flatMap((directory) =>
    directory.logs.map((log): Folder => ({ ...log, directory, path: `${directory.path}/${log.folder}` })),
  )
  const byFolder = groupBy(all, ({ folder }) => folder)
  const folders = groupBy(byFolder.keys(), withoutSuffix)
  return states.map((state) => {
    const logs = foldersOf(folders, state).flatMap((folder) => byFolder.get(folder) ?? [])
    // Brokers that note a directory id no longer give a topic id to a log without one.
    const lacksId = ({ topicId, directory, offsets }: Folder): boolean =>
      topicId === null && state.topicId !== null && directory.directoryId !== null && offsets !== null
    const named = logs.filter(({ role }) => role === 'current')
    const current = named.filter((log) => sameTopic(log, state.topicId) && !lacksId(log))
    const aside = logs.filter((log) => log.role !== 'current' && sameTopic(log, state.topicId))
    return { state, current, rejected: named.filter((log) => !current.includes(log)), aside }
  })
}

export function hasFolder({ current, rejected, aside }: Replica): boolean {
  return current.length + rejected.length + aside.length > 0
}

/** Judges the replicas of one inspection. */
export function loadedLogs(assessment: Assessment, inspection: Inspection, replicas: readonly Replica[]): LoadedLog[] {
  const { broker } = inspection
  const isSurelyAbsent = surelyAbsentTest(assessment, inspection)
  const isNewlyAssigned = newlyAssignedTest(assessment, inspection)
  return replicas.map((replica): LoadedLog => {
    const { state, current, rejected } = replica
    const [first] = current
    const isFolderMissing = !hasFolder(replica)
    // A broker does not start with two folders of one name, so a rejected one needs no other directory to be read.
    const loadsNothing = (needsNoTrace: boolean): boolean =>
      first === undefined && (rejected.length > 0 || isSurelyAbsent(replica, needsNoTrace))
    if (loadsNothing(state.leader !== null) && isNewlyAssigned(replica))
      return { state, log: emptyLog(broker), isFolderMissing, problems: [] }
    const isRecreated = state.replicas.includes(broker) && loadsNothing(false)
    const onDisk = first === undefined ? null : logIn(broker, first)
    const loaded = onDisk === null ? null : upTo(onDisk, first?.loaded?.endOffset ?? onDisk.logEndOffset)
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
    return {
      state,
      log,
      isFolderMissing,
      ...(held !== null && log !== null && held.logEndOffset > log.logEndOffset ? { salvageable: held } : {}),
      ...(holes.length > 0 || (source !== undefined && isUnsound(source)) ? { isDamaged: true as const } : {}),
      ...(isRecreated ? { isRecreated } : {}),
      problems: [...current.flatMap(damageOf), ...holes, ...ignoredFolderProblems(replica, isRecreated)],
    }
  })
}

/** Counts a current folder that only lacks its topic id, and a stray of this very topic. Others may be of a deleted topic. */
function longestIgnoredFolder({ rejected, aside }: Replica): Folder | undefined {
  return [
    ...rejected.filter(({ topicId }) => topicId === null),
    ...aside.filter(({ role, topicId }) => role === 'stray' && topicId !== null),
  ].toSorted((a, b) => (b.offsets?.logEndOffset ?? 0) - (a.offsets?.logEndOffset ?? 0))[0]
}

function logIn(broker: number, { path, offsets }: Folder): ReplicaLog | null {
  return offsets === null ? null : replicaLogOn(broker, path, offsets)
}

function damageOf({ damage, loaded, offsets }: Folder): string[] {
  if (damage.length === 0 || offsets === null) return damage
  const end =
    loaded === undefined
      ? 'an earlier release wrote this inspection, so the log may be shorter than it says: inspect again'
      : `the broker would start with a log that ends at ${count(loaded.endOffset)}`
  return [`${damage.join('; ')}; ${end}`]
}

function ignoredFolderProblems({ state, current, rejected, aside }: Replica, isRecreated: boolean): string[] {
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
 * Whether a replica without a current folder was assigned while its broker was down: its topic has grown, or was deleted
 * and created again. Kafka places new replicas on stopped brokers too, but gives them no role. Any sign that the disk
 * once had the log rules this out.
 */
function newlyAssignedTest({ incident }: Assessment, inspection: Inspection): (replica: Replica) => boolean {
  const [{ broker }, directories] = [inspection, logDirsOf(inspection)]
  const missing = new Set(directories.flatMap(({ missingLogs = [] }) => missingLogs))
  const isAnyBlank = directories.some(({ logs }) => logs.length === 0)
  return ({ state, rejected, aside }) => {
    if (!state.replicas.includes(broker) || hasRole(broker, state)) return false
    const watched = findPartition(incident.progress.partitions, state)
    if (watched?.logs.some(({ log }) => log.broker === broker && log.logEndOffset > 0)) return false
    // A folder with another topic id is left from the deleted topic. One without an id may be this very log.
    if (rejected.length > 0) return rejected.every(({ topicId }) => topicId !== null)
    // A blank directory, a checkpoint entry or a renamed folder suggests that the log existed and was lost.
    return !isAnyBlank && !missing.has(partitionName(state)) && aside.length === 0
  }
}

/**
 * Whether a replica without a current folder is in no directory that was left out, either. Taking it for empty in
 * error would have its records truncated. Only the controllers know a stopped broker's directories: without them, as
 * many must be read as any broker was seen with, and the disks have to show a trace of the loss.
 */
function surelyAbsentTest(
  { reading, incident }: Assessment,
  inspection: Inspection,
): (replica: Replica, needsNoTrace?: boolean) => boolean {
  const [{ broker }, directories] = [inspection, logDirsOf(inspection)]
  const { logDirs, controllers } = reading.snapshot
  const registered = controllers?.history?.brokers.get(broker)?.directories.length ?? 0
  const { partitions, failedDirs } = incident.progress
  const seen = [
    ...(logDirs ?? []),
    ...failedDirs,
    ...partitions.flatMap(({ logs }) =>
      logs.flatMap(({ log, source }) =>
        source === 'broker' && log.logDir !== null ? { broker: log.broker, path: log.logDir } : [],
      ),
    ),
  ]
  const counts = [...groupBy(seen, (dir) => dir.broker).values()].map(
    (dirs) => new Set(dirs.map(({ path }) => path)).size,
  )
  // An image of a directory may be read beside the directory.
  const read = new Set(directories.map(({ directoryId, path }) => directoryId ?? path)).size
  const isAllRead = read >= (registered > 0 ? registered : Math.max(0, ...counts))
  const missing = new Set(directories.flatMap(({ missingLogs = [] }) => missingLogs))
  const isAnyBlank = directories.some(({ logs }) => logs.length === 0)
  return ({ state, aside }, needsNoTrace = false) => {
    // Kafka may promote a future log whose current one is gone.
    if (!isAllRead || aside.some(({ role }) => role === 'future')) return false
    return needsNoTrace || registered > 0 || isAnyBlank || aside.length > 0 || missing.has(partitionName(state))
  }
}
