import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Files, type Ownership, readEnd, type Space, unusable } from '../../hosts/files.js'
import type { Layout } from '../../hosts/layout.js'
import { asideFolderOf, parentStateOf } from '../log-dir/aside-folder.js'
import {
  type CheckpointState,
  checkpointState,
  EPOCH_ENTRY,
  LOG_START_CHECKPOINT,
  OFFSET_ENTRY,
  parseCheckpoint,
} from '../log-dir/checkpoints.js'
import { CHECKPOINT, type Entry, entriesIn, isLogFolder, mapEntries } from '../log-dir/entries.js'
import { isAsideName, METADATA_FOLDER, parseFolder, QUORUM_STATE_FILE } from '../log-dir/folder-names.js'
import { partitionMetadataText, TOPIC_ID_FILE } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { type Identity, META_PROPERTIES, metaIn } from '../log-dir/mounted-log-dir.js'
import { isSoundCachedIndex } from '../log-dir/segment-index.js'
import { isDraft } from '../remedy/changes.js'
import { findUnusedDirsAround, findUnusedDirsInside, type UnusedDir } from './former-dirs.js'
import type { InspectedDirectory, InspectedLog, Inspection } from './inspection.js'
import { isIntactMetadataSnapshot, type MetadataLog, mayKnowTopics, readMetadataLog } from './metadata-log.js'
import { type BrokerOsUser, detectBrokerOsUser } from './node.js'

export const BOOTSTRAP_CHECKPOINT_FILE = 'bootstrap.checkpoint'
/** The only folder in a log directory that Kafka does not treat as a log. */
const REMOTE_INDEX_CACHE = 'remote-log-index-cache'

/** Matches the files that Kafka writes into a log's folder, including their temporary names. */
const LOG_FILE =
  /^(\d{20}\.(log|index|timeindex|txnindex|snapshot)(\.(deleted|cleaned|swap))?|(leader-epoch-checkpoint|partition\.metadata)(\.tmp)?)$/
/** Matches the additional files that Kafka writes into the folder of the metadata log. */
const METADATA_FILE = /^(\d{20}-\d{10}(\.checkpoint(\.deleted)?|\d*\.checkpoint\.part)|quorum-state(\.tmp)?)$/

/** An entry of a log's folder that Kafka did not write. */
export interface UnexpectedLogFile extends Entry {
  /**
   * The segment whose base offset starts this file's name, or null if the folder has no `.log` file, index or remedy's
   * draft of such a segment. `size` is null if the segment's `.log` file is missing.
   */
  readonly segment: { readonly path: string; readonly size: number | null } | null
}

/** The facts about a log's folder that partition logs and the metadata log have in common. */
interface FolderFacts {
  readonly path: string
  /** The contents of partition.metadata: null if the file is missing, and undefined if it cannot be read. */
  readonly idText: string | null | undefined
  /** When partition.metadata was written, which Kafka does once. In ms since 1970, or null if the file is missing. */
  readonly createdAt: number | null
  readonly epochsFile: CheckpointState | 'missing'
  /**
   * The first offset in leader-epoch-checkpoint, which Kafka raises with the log start. Null if the file is not sound,
   * has no entry, or was not read again because `readFolder` trusted the inspection.
   */
  readonly firstEpochStart: number | null
  readonly hasSegment: boolean
  readonly oddFiles: readonly UnexpectedLogFile[]
}

export interface LogFacts extends InspectedLog, FolderFacts {}

export interface MetadataFacts extends MetadataLog, FolderFacts {
  /** The contents of the quorum-state file, or null if it is missing or cannot be read. */
  readonly quorumState: string | null
}

/** The facts about one log directory that decide whether Kafka can start on it. */
export interface LogDirFacts {
  readonly path: string
  /** The path with symbolic links resolved. */
  readonly realPath: string
  readonly entries: readonly Entry[]
  /** The ids in meta.properties, or null if the file is missing or has no broker id. */
  readonly meta: Identity | null
  /** The contents of meta.properties, or null if the file is missing. */
  readonly metaText: string | null
  /** Whether Kafka looks for partitions here. It does not in a directory that is only for the metadata log. */
  readonly isScanned: boolean
  readonly isCleanShutdown: boolean
  readonly logs: readonly LogFacts[]
  /** The names of the partitions that the directory's checkpoint lists, but that have no folder here. */
  readonly missingLogs: readonly string[]
  /** The folders that are not named like a partition. `names` lists their contents, or is null if that failed. */
  readonly foreign: readonly (Entry & { readonly names: readonly string[] | null })[]
  readonly checkpoints: readonly (Entry & { readonly state: CheckpointState })[]
  /** The entries that the broker's user may not use. `needs` holds the rwx bits that Kafka needs, such as 6 for rw. */
  readonly denied: readonly (Entry & { readonly needs: number })[]
  readonly metadata: MetadataFacts | null
  readonly isBootstrapDamaged: boolean
  /** The paths in remote-log-index-cache that Kafka may fail to load. */
  readonly oddCachedIndexes: readonly string[]
  readonly space: Space
  readonly device: number
  /** The folder that takes what a remedy moves. */
  readonly aside: string
  /** What this directory would hold if the node had ever used it, and does not. */
  readonly lacks: { readonly records: boolean; readonly topics: boolean }
  /** The unused directories inside this one. If it `lacks` anything, those around it are listed too. */
  readonly unusedDirs: readonly UnusedDir[]
}

export interface DiskFactsForStart {
  readonly dirs: readonly LogDirFacts[]
  readonly user: BrokerOsUser
}

interface ReadContext {
  readonly files: Disks
  readonly inspection: Inspection
  readonly layout: Layout | null
  readonly user: Ownership
  /** The entries of each log directory. */
  readonly tops: readonly (readonly Entry[])[]
  readonly stop: AbortSignal | undefined
}

/** Reads the facts that the start checks need in addition to an inspection. It writes nothing. */
export async function readDiskFactsForStart(
  files: Disks,
  inspection: Inspection,
  layout: Layout | null,
  stop?: AbortSignal,
): Promise<DiskFactsForStart> {
  const tops = await Promise.all(inspection.directories.map(({ path }) => entriesIn(files, path)))
  const user = await detectBrokerOsUser(files, tops, layout)
  const reading = { files, inspection, layout, user, tops, stop }
  const dirs = await Promise.all(inspection.directories.map((dir, index) => readDir(reading, dir, tops[index] ?? [])))
  return { dirs, user }
}

/**
 * Returns the permission bits that Kafka needs on an entry. Kafka writes segments, indexes and its lock file in place.
 * It replaces other files instead of writing to them, so those only need to be readable.
 */
function neededPermissions({ name, info }: Entry): number {
  if (info.kind === 'directory') return 7
  return /\.(log|index|timeindex|txnindex|lock)$/.test(name) ? 6 : 4
}

export function deniedTo(
  { uid, gid }: Pick<Ownership, 'uid' | 'gid'>,
  entries: readonly Entry[],
): LogDirFacts['denied'] {
  return entries.flatMap((entry) => {
    const { info } = entry
    // The user's supplementary groups are unknown, so the user is assumed to be in every group except root's.
    const isInGroup = info.gid === gid || info.gid !== 0
    const nonOwnerShift = isInGroup ? 3 : 0
    const shift = info.uid === uid ? 6 : nonOwnerShift
    const needs = neededPermissions(entry)
    return uid === 0 || ((info.mode >> shift) & needs) === needs ? [] : [{ ...entry, needs }]
  })
}

/** Reads a small file. Returns null if it is missing, and undefined if it cannot be read. */
async function textIn(files: Files, entries: readonly Entry[], name: string): Promise<string | null | undefined> {
  const entry = entries.find((one) => one.name === name)
  return entry === undefined ? null : (await readEnd(files, entry.path).catch(unusable))?.toString()
}

async function readDir(
  reading: ReadContext,
  directory: InspectedDirectory,
  entries: readonly Entry[],
): Promise<LogDirFacts> {
  const { files, layout, user, tops, stop } = reading
  const { path, logs } = directory
  const [info, realPath, space] = await Promise.all([files.stat(path), files.realPath(path), files.space(path)])
  const has = (name: string): boolean => entries.some((entry) => entry.name === name)
  const config = layout?.config
  const isScanned = directory.isMetadataOnly !== true
  const isUsed = (entry: Entry): boolean =>
    [METADATA_FOLDER, META_PROPERTIES, BOOTSTRAP_CHECKPOINT_FILE, '.lock'].includes(entry.name) ||
    (isScanned && (isLogFolder(entry) || CHECKPOINT.test(entry.name) || entry.name === REMOTE_INDEX_CACHE))
  const denied = [deniedTo(user, [{ path, name: '', info }, ...entries.filter(isUsed)])]
  const inside = async (folder: string): Promise<Entry[]> => {
    const found = await entriesIn(files, join(path, folder))
    denied.push(deniedTo(user, found))
    return found
  }
  const checkpoints = await Promise.all(
    entries
      .filter(({ name }) => isScanned && CHECKPOINT.test(name))
      .map(async (entry) => ({
        ...entry,
        state: checkpointState(await textIn(files, entries, entry.name), OFFSET_ENTRY),
      })),
  )
  const isLogStartLost = !checkpoints.some(({ name, state }) => name === LOG_START_CHECKPOINT && state === 'sound')
  const readLog = async (log: InspectedLog): Promise<LogFacts> => {
    // The inspection has already read partition.metadata and the epoch checkpoint. Its result is reused for a readable
    // log without a suffix or warnings, if log-start-offset-checkpoint is sound and remote storage is not known to be
    // enabled.
    const isPlain = log.role === 'current' && log.offsets !== null && log.warnings.length === 0
    const known = isPlain && !isLogStartLost && config?.hasRemoteStorage !== true ? log : null
    return { ...log, ...(await readFolder(files, join(path, log.folder), await inside(log.folder), known)) }
  }
  const foreign = entries.filter(
    ({ name, info }) =>
      isScanned &&
      info.kind === 'directory' &&
      name !== REMOTE_INDEX_CACHE &&
      !isAsideName(name) &&
      parseFolder(name) === null,
  )
  const readCache = async (): Promise<string[]> => {
    const cached = await inside(REMOTE_INDEX_CACHE)
    const areSound = await mapEntries(path, cached, (entry) => isSoundCachedIndex(files, entry.path), stop)
    return cached.filter((_, index) => !areSound[index]).map((entry) => entry.path)
  }
  // These reads run concurrently so that, on a remote host, they are batched into the same shell commands.
  const [parent, meta, metaText = null, logFacts, folders, metadata, isBootstrapWhole, oddCached] = await Promise.all([
    parentStateOf(files, realPath),
    metaIn(files, path),
    textIn(files, entries, META_PROPERTIES),
    mapEntries(path, logs, readLog, stop),
    mapEntries(path, foreign, async (entry) => ({ ...entry, names: await files.list(entry.path).catch(unusable) })),
    has(METADATA_FOLDER) ? inside(METADATA_FOLDER).then((found) => readMetadata(reading, path, found)) : null,
    !has(BOOTSTRAP_CHECKPOINT_FILE) || isIntactMetadataSnapshot(files, join(path, BOOTSTRAP_CHECKPOINT_FILE)),
    isScanned && has(REMOTE_INDEX_CACHE) ? readCache() : [],
  ])
  // Kafka 2 loads the folder of moved files as a log, so in ZooKeeper mode the broker's user must be able to use it.
  for (const aside of /^broker\.id/m.test(metaText ?? '') ? entries.filter(({ name }) => isAsideName(name)) : []) {
    const loaded = (await entriesIn(files, aside.path)).filter((entry) => entry.info.kind === 'file')
    denied.push(deniedTo(user, [aside, ...loaded]))
  }
  const namesElsewhere = new Set(tops.flatMap((top) => (top === entries ? [] : top.map(({ name }) => name))))
  return {
    path,
    realPath,
    entries,
    meta,
    metaText,
    isScanned,
    isCleanShutdown: directory.cleanShutdown !== null,
    logs: logFacts,
    missingLogs: directory.missingLogs ?? [],
    foreign: folders,
    checkpoints,
    metadata,
    isBootstrapDamaged: !isBootstrapWhole,
    oddCachedIndexes: oddCached,
    denied: denied.flat().sort((a, b) => (a.path < b.path ? -1 : 1)),
    space,
    device: info.device,
    aside: asideFolderOf(realPath, parent, namesElsewhere),
    ...(await readSurroundings(reading, { path, entries, isScanned, logs: logFacts, metadata })),
  }
}

async function readSurroundings(
  { files, inspection: { broker, directories }, layout }: ReadContext,
  {
    path,
    entries,
    isScanned,
    logs,
    metadata,
  }: Pick<LogDirFacts, 'path' | 'entries' | 'isScanned' | 'logs' | 'metadata'>,
): Promise<Pick<LogDirFacts, 'lacks' | 'unusedDirs'>> {
  const config = layout?.config
  const lacks = {
    records: isScanned && logs.every(({ offsets, hasSegment }) => offsets?.logEndOffset === 0 || !hasSegment),
    topics: config?.isController === true && config.metadataDir === path && !mayKnowTopics(metadata),
  }
  // A folder such as kafka-0 passes for a log, so only a log without unexpected entries is left out of the search.
  const plain = new Set(logs.flatMap(({ folder, oddFiles }) => (oddFiles.length === 0 ? folder : [])))
  const folders = entries
    .filter(({ name, info }) => info.kind === 'directory' && !plain.has(name) && !isAsideName(name))
    .filter(({ name }) => name !== METADATA_FOLDER && name !== REMOTE_INDEX_CACHE)
    .map((entry) => entry.path)
  const current = [...directories.map((dir) => dir.path), ...(layout?.logDirs ?? [])]
  // A directory without logs beside filled ones is only a new disk. A search may reach other volumes, and hang on a dead one.
  const isSpare = logs.length === 0 && directories.some((dir) => dir.logs.length > 0)
  const found = await Promise.all([
    findUnusedDirsInside(files, folders, current),
    (lacks.records && !isSpare) || lacks.topics
      ? findUnusedDirsAround(files, [path], current, { broker, hasServerLog: layout?.serverLog != null })
      : [],
  ])
  return { lacks, unusedDirs: found.flat() }
}

/**
 * Reads the facts about a log's folder. If the inspected log is given as `known`, partition.metadata is read again only
 * if its id is unknown or its size is unexpected, and the epoch checkpoint only if it is missing or empty.
 */
async function readFolder(
  files: Files,
  path: string,
  entries: readonly Entry[],
  known: InspectedLog | null,
): Promise<FolderFacts> {
  const sizes = new Map(entries.map(({ name, info }) => [name, info.size]))
  const sizeOf = (name: string): number | undefined => sizes.get(name)
  const idFile = entries.find(({ name }) => name === TOPIC_ID_FILE)
  const plainId = partitionMetadataText(known?.topicId ?? '')
  const isIdKnown = known?.topicId != null && sizeOf(TOPIC_ID_FILE) === plainId.length
  const areEpochsKnown = known !== null && (sizeOf(EPOCH_CHECKPOINT) ?? 0) > 0
  const epochs = areEpochsKnown ? undefined : await textIn(files, entries, EPOCH_CHECKPOINT)
  const epochsFile = epochs === null ? 'missing' : areEpochsKnown ? 'sound' : checkpointState(epochs, EPOCH_ENTRY)
  const firstStart = epochsFile === 'sound' ? parseCheckpoint(epochs ?? '', EPOCH_ENTRY)?.[0]?.[1] : undefined
  const isKafkas = ({ name, info }: Entry): boolean => {
    if (info.kind !== 'file' || isLostSegment(name)) return false
    return LOG_FILE.test(name) || (path.endsWith(METADATA_FOLDER) && METADATA_FILE.test(name))
  }
  // Whether this is a segment that something other than Kafka renamed to `.deleted` or `.cleaned`, so that Kafka would
  // delete it at its start. Kafka always renames a segment together with its indexes, so the sign is that the indexes
  // still have their normal names, while the segment has no `.log` or `.log.swap` file.
  const isLostSegment = (name: string): boolean => {
    const base = /^(\d{20})\.log\.(deleted|cleaned)$/.exec(name)?.[1]
    const has = (suffix: string): boolean => sizeOf(`${base}.${suffix}`) !== undefined
    return base !== undefined && !has('log') && !has('log.swap') && has('index') && has('timeindex')
  }
  const segmentOf = ({ name }: Entry): UnexpectedLogFile['segment'] => {
    const base = /^\d{20}/.exec(name)?.[0]
    // A remedy prepares a replacement segment under a temporary name (`isDraft`). Such a file shows that the segment
    // existed, even if its `.log` file and its indexes are all missing.
    const hasTrace =
      (isDraft(name) && name.startsWith(`${base}.log.`)) ||
      ['log', 'index', 'timeindex'].some((suffix) => sizeOf(`${base}.${suffix}`) !== undefined)
    return hasTrace ? { path: join(path, `${base}.log`), size: sizeOf(`${base}.log`) ?? null } : null
  }
  return {
    path,
    idText: isIdKnown ? plainId : await textIn(files, entries, TOPIC_ID_FILE),
    createdAt: idFile === undefined ? null : idFile.info.modifiedAt * 1000,
    epochsFile,
    firstEpochStart: firstStart === undefined ? null : Number(firstStart),
    hasSegment: entries.some(({ name }) => name.endsWith('.log')),
    oddFiles: entries.filter((entry) => !isKafkas(entry)).map((entry) => ({ ...entry, segment: segmentOf(entry) })),
  }
}

async function readMetadata(
  { files, layout }: ReadContext,
  dir: string,
  entries: readonly Entry[],
): Promise<MetadataFacts> {
  const config = layout?.config
  const isCopy = config?.mode != null && (!config.isController || (config.voters ?? 1) > 1)
  return {
    ...(await readMetadataLog(files, dir, isCopy ? 'copy' : 'whole')),
    ...(await readFolder(files, join(dir, METADATA_FOLDER), entries, null)),
    quorumState: (await textIn(files, entries, QUORUM_STATE_FILE)) ?? null,
  }
}
