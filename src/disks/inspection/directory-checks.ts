import { basename, join } from 'node:path'
import { partitionName, someNames } from '../../kafka/cluster/snapshot.js'
import { bytesText } from '../../lib/text/bytes.js'
import { count } from '../../lib/text/wording.js'
import { asideName } from '../log-dir/aside-folder.js'
import { isDamagedCheckpoint, LOG_START_CHECKPOINT } from '../log-dir/checkpoints.js'
import { isLogFolder } from '../log-dir/entries.js'
import { META_PROPERTIES } from '../log-dir/mounted-log-dir.js'
import { nearbyLogDirsText } from '../log-dir/nearby-log-dirs.js'
import { isDraft } from '../remedy/changes.js'
import { type BrokerFacts, isCurrentLogWithRecords, mayRevealDeletedRecords } from './broker-facts.js'
import {
  type FaultyPath,
  faultIf,
  MOVE_OUT_OF_LOG_DIR_TEXT,
  moveAsideChange,
  type Remedy,
  remedyAutomaticIfProven,
  replaceFileChanges,
  type StartCheck,
  sameReactionInAllKafkaVariants,
} from './check.js'
import type { UnusedDir } from './former-dirs.js'
import type { LogDirFacts, LogFacts } from './start-facts.js'

/** Maximum paths that a risk names. */
const PATHS_SHOWN = 3

const WRITE_LOG_STARTS_TEXT =
  'Write one without entries (two lines, each with a 0), so that each log starts at its first segment.'

/** With less free space, a disk counts as full, as Kafka must write checkpoints and the metadata log to start. */
const LEAST_FREE = { bytes: 10 * 1024 * 1024, inodes: 100 }

/** The checks of a log directory's file system, and of the files and folders that lie beside its logs. */
export const LOG_DIR_CHECKS = {
  readOnly: {
    reactions: sameReactionInAllKafkaVariants('offline'),
    is: 'is mounted read-only',
    byHand:
      'See the kernel log for errors of the disk, check the file system, and mount it writable. If the disk is failing, save its records first.',
    isMetFirst: true,
    find: ({ path, space }) => faultIf(space.isReadOnly, path, null),
  },
  full: {
    // The outcome is unknown: after a clean stop, Kafka may delete some of its own files, start in the space that this
    // frees, and fail later.
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is on a full disk',
    byHand: waysToMakeRoom,
    isMetFirst: true,
    find: ({ path, space }) => faultIf(space.freeBytes < LEAST_FREE.bytes && !space.isReadOnly, path, null),
  },
  noInodes: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is on a file system without free inodes',
    byHand: "Remove files that are not Kafka's, or grow the volume; df -i counts the inodes. Delete no segment.",
    isMetFirst: true,
    find: ({ path, space }) =>
      faultIf((space.freeInodes ?? LEAST_FREE.inodes) < LEAST_FREE.inodes && !space.isReadOnly, path, null),
  },
  denied: {
    reactions: sameReactionInAllKafkaVariants('offline'),
    is: "may not be used by the broker's user",
    remedy: "Give it to the broker's user.",
    risk: (_, { user }) =>
      `The files do not show which user the broker runs as. If it is not ${user.uid}, the broker cannot use them afterwards.`,
    isMetFirst: true,
    find({ path: dir, denied, isScanned }, { user: { uid, gid, isCertain } }) {
      // Kafka opens a log directory, its .lock file and the segments during the start, so only a missing permission on
      // one of those is certain to cause a failure. It opens other files when it needs them, and may never write to a
      // metadata-only directory.
      const isMetAtOnce = denied.some(
        ({ path, name }) => (path === dir && isScanned) || /^(\.lock|\d{20}\.log)$/.test(name),
      )
      return denied.flatMap(({ path, info, needs }) => {
        const before = { uid: info.uid, gid: info.gid, mode: info.mode }
        const owner = { uid, gid, mode: info.mode | (needs << 6) }
        const remedy = remedyAutomaticIfProven(isCertain, [{ kind: 'own', path, before, owner }])
        return faultIf(true, path, remedy, isMetAtOnce && isCertain ? undefined : 'unknown')
      })
    },
  },
  foreignFolder: {
    reactions: sameReactionInAllKafkaVariants('exits'),
    is: 'is not the folder of a partition',
    remedy: MOVE_OUT_OF_LOG_DIR_TEXT,
    risk: foreignFolderRisk,
    byHand: foreignFolderAdvice,
    find: (dir, facts) =>
      dir.foreign.flatMap((folder) =>
        // Kafka treats any folder whose name ends with a hyphen and a number as a log, so an exit is not certain.
        faultIf(true, folder.path, moveForeign(folder, dir, facts), isLogFolder(folder) ? 'unknown' : undefined),
      ),
  },
  logStartCheckpoint: {
    reactions: sameReactionInAllKafkaVariants('offline'),
    is: 'is damaged',
    remedy: ({ logs }) =>
      logs.some(beginsWithinSegment)
        ? `${MOVE_OUT_OF_LOG_DIR_TEXT} ${WRITE_LOG_STARTS_TEXT}`
        : MOVE_OUT_OF_LOG_DIR_TEXT,
    cost: reappearingRecordsText,
    find: (dir, facts) => checkpointHits(dir, true, (path) => damagedLogStartRemedy(path, dir, facts)),
  },
  noLogStart: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is missing or empty, and records that DeleteRecords had removed are still in a segment',
    remedy: WRITE_LOG_STARTS_TEXT,
    cost: reappearingRecordsText,
    find(dir, facts) {
      const isLost = dir.checkpoints.every(({ name, state }) => name !== LOG_START_CHECKPOINT || state === 'empty')
      const isFound = dir.isScanned && isLost && dir.logs.some(beginsWithinSegment)
      return faultIf(isFound, join(dir.path, LOG_START_CHECKPOINT), withoutLogStarts(dir, facts))
    },
  },
  checkpoint: {
    reactions: sameReactionInAllKafkaVariants('offline'),
    is: 'is damaged',
    remedy: MOVE_OUT_OF_LOG_DIR_TEXT,
    cost: 'Kafka rebuilds this file. The next start, or the first replication or compaction after it, may take longer.',
    find: (dir) => checkpointHits(dir, false, (path) => ({ changes: [moveAsideChange(path)] })),
  },
  cachedIndex: {
    reactions: sameReactionInAllKafkaVariants('unknown'),
    is: 'is not an intact index of a remote segment',
    remedy: 'Move it out: Kafka fetches the indexes from remote storage again.',
    find: ({ oddCachedIndexes }) =>
      oddCachedIndexes.map((path) => ({ path, remedy: { changes: [moveAsideChange(path)] } })),
  },
  leftover: {
    reactions: sameReactionInAllKafkaVariants('starts'),
    is: 'is left from an interrupted remedy',
    remedy: MOVE_OUT_OF_LOG_DIR_TEXT,
    find: ({ entries, logs }) =>
      [...entries, ...logs.flatMap(({ oddFiles }) => oddFiles.filter(({ segment }) => segment?.size !== null))]
        .filter(({ name }) => isDraft(name))
        .map(({ path }) => ({ path, remedy: { changes: [moveAsideChange(path)] } })),
  },
} as const satisfies Record<string, StartCheck>

/**
 * Builds the remedy that moves out a folder that is not named like a partition, or returns null if the operator has to
 * decide. The remedy is automatic only for an empty folder and for lost+found.
 */
function moveForeign(
  { path, name, names, info }: LogDirFacts['foreign'][number],
  dir: LogDirFacts,
  facts: BrokerFacts,
): Remedy | null {
  const mayBeLog = facts.missingLogs.length > 0 && names?.some((one) => one.endsWith('.log')) === true
  // The folder may be another volume, a log directory of its own, or a renamed log, so the operator has to decide.
  const holdsData = names?.includes(META_PROPERTIES) === true || unusedDirsIn(dir, [path]).length > 0
  if (info.device !== dir.device || holdsData || mayBeLog) return null
  const isProven = names?.length === 0 || name === 'lost+found'
  if (names !== null) return remedyAutomaticIfProven(isProven, [moveAsideChange(path)])
  // This user has no permission on the folder, as on root's lost+found. Linux then refuses a move into another parent,
  // but allows a new name in place. Kafka 2 would fail to load that folder, and the disks do not show the version.
  if (facts.kafkaKind === 'zookeeper' || facts.kafkaKind === null) return null
  const to = join(dir.path, asideName(path, new Set([basename(dir.aside), ...dir.entries.map((entry) => entry.name)])))
  return remedyAutomaticIfProven(isProven, [{ kind: 'rename', path, to }])
}

/** Lists the files that moving a foreign folder takes along, so that the operator can judge who needs them. */
function foreignFolderRisk({ foreign }: LogDirFacts, _: BrokerFacts, moved: readonly string[]): string {
  const paths = foreign
    .filter(({ path }) => moved.includes(path))
    .flatMap(({ name, names }) => names?.map((one) => join(name, one)) ?? `the unreadable contents of ${name}`)
    .sort()
  const more = paths.length > PATHS_SHOWN ? ` and ${count(paths.length - PATHS_SHOWN)} more` : ''
  return `The move includes ${paths.slice(0, PATHS_SHOWN).join(', ')}${more}. If the broker or another program needs these files, they are missing afterwards.`
}

function unusedDirsIn({ unusedDirs }: LogDirFacts, folders: readonly string[]): UnusedDir[] {
  return unusedDirs.filter(({ path }) => folders.some((folder) => `${path}/`.startsWith(`${folder}/`)))
}

function foreignFolderAdvice(
  dir: LogDirFacts,
  { missingLogs: [missing] }: BrokerFacts,
  paths: readonly string[],
): string {
  const { foreign } = dir
  const unused = unusedDirsIn(dir, paths)
  if (unused.length > 0)
    return `Kafka's data lies in ${nearbyLogDirsText(unused)}. If log.dirs or metadata.log.dir should name that, correct the setting. Otherwise move the folder out of the log directory, and keep it.`
  if (foreign.every(({ names }) => names === null))
    return 'This user may not read or move it. Remove it with rmdir, which succeeds only if it is empty, or run this again with a host prefix that leads to root.'
  return missing === undefined
    ? 'Move it out of the log directory, to a file system that lasts, and keep it. If it is a log or metadata directory of its own, change the setting that names it too.'
    : `No directory has the log of ${missing}. If this folder is that log, rename it back. Otherwise move it out of the log directory, and keep it.`
}

/**
 * Whether DeleteRecords has moved the log start into the middle of a segment. Kafka moves the first entry of
 * leader-epoch-checkpoint along with the log start. Example: if the first segment has base offset 100 and the first
 * epoch starts at 140, offsets 100 to 139 were deleted.
 */
function beginsWithinSegment(log: LogFacts): boolean {
  return (
    isCurrentLogWithRecords(log) &&
    log.offsets?.sizeBytes !== 0 &&
    (log.firstEpochStart ?? 0) > (log.offsets?.firstSegmentOffset ?? 0)
  )
}

/**
 * Writes a log start checkpoint without entries. The starts that the epoch histories suggest are not written, because
 * Kafka would delete what lies below them, and a history also begins late after its own file was lost.
 */
function withoutLogStarts({ path, checkpoints }: LogDirFacts, facts: BrokerFacts): Remedy {
  const exists = checkpoints.some(({ name }) => name === LOG_START_CHECKPOINT)
  return {
    changes: replaceFileChanges(join(path, LOG_START_CHECKPOINT), '0\n0\n', exists, facts),
    accept: 'deletedRecords',
  }
}

/** Moves a damaged log-start-offset-checkpoint out. If that would cause the fault `noLogStart`, it writes a new one. */
function damagedLogStartRemedy(path: string, dir: LogDirFacts, facts: BrokerFacts): Remedy {
  if (dir.logs.some(beginsWithinSegment)) return withoutLogStarts(dir, facts)
  const isAtRisk = dir.logs.some((log) => isCurrentLogWithRecords(log) && mayRevealDeletedRecords(log, facts))
  return { changes: [moveAsideChange(path)], ...(isAtRisk && { accept: 'deletedRecords' }) }
}

function reappearingRecordsText({ logs }: LogDirFacts): string | null {
  const starts = logs.filter(beginsWithinSegment).map((log) => `${partitionName(log)} below ${log.firstEpochStart}`)
  if (starts.length === 0) return null
  const named = `${starts.slice(0, PATHS_SHOWN).join(', ')}${starts.length > PATHS_SHOWN ? ' and more' : ''}`
  return `The leader epochs suggest a deletion of ${named}, but a lost epoch checkpoint looks the same. Only if you know of that deletion, repeat it after the start with kafka-delete-records.`
}

function checkpointHits(
  { checkpoints, logs }: LogDirFacts,
  isOfLogStart: boolean,
  remedyOf: (path: string) => Remedy,
): FaultyPath[] {
  return checkpoints
    .filter(({ name, state }) => (name === LOG_START_CHECKPOINT) === isOfLogStart && isDamagedCheckpoint(state))
    .flatMap(({ path, name, state }) => {
      // Kafka reads replication-offset-checkpoint only if the directory has a replica. In a directory without logs,
      // damage to that file is therefore not certain to cause a failure.
      const isReadAtOnce = !name.startsWith('replication') || logs.length > 0
      return faultIf(true, path, remedyOf(path), state === 'refused' && isReadAtOnce ? undefined : 'unknown')
    })
}

/** Lists the options for freeing disk space. None of them destroys the only copy of a record. */
function waysToMakeRoom({ logs, space }: LogDirFacts, { dirs, spare }: BrokerFacts): string {
  const bytesOf = (some: readonly LogFacts[]): string =>
    bytesText(some.reduce((sum, { offsets }) => sum + (offsets?.sizeBytes ?? 0), 0))
  const deleted = logs.filter(({ role }) => role === 'delete')
  const copies = logs.filter((log) => log.role === 'current' && spare.has(partitionName(log)))
  const roomy = dirs.find(
    (other) => other.isScanned && other.space.freeBytes > Math.max(space.freeBytes, 10 * LEAST_FREE.bytes),
  )
  const ways = [
    "grow the volume, or remove files that are not Kafka's",
    deleted.length > 0 &&
      `move the -delete folders, such as ${basename(deleted[0]?.path ?? '')}, to another disk (${bytesOf(deleted)})`,
    roomy !== undefined && `move whole partition folders to ${roomy.path} (${bytesText(roomy.space.freeBytes)} free)`,
    copies.length > 0 &&
      `move ${someNames(copies)} to another disk (${bytesOf(copies)}): a running leader holds all of it, but the broker copies it back, so reassign it to another broker first`,
  ]
  return `Make room: ${ways.filter(Boolean).join('; or ')}. Delete no segment: it may be the only copy. As a last resort, move the oldest segments of a topic that is neither compacted nor tiered, with their indexes, to another machine, and keep them. Consumers can then no longer read those records, and the other replicas may delete theirs.`
}
