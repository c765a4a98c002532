import { join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, type Files, nullIfUnreadable, readEnd, unreadable, unusable } from '../../hosts/files.js'
import { localDisks } from '../../hosts/hosts.js'
import { partitionName, someNames, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { readJavaProperties } from '../../kafka/config/java-properties.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { lockHolderOf } from './broker-lock.js'
import { readOffsetCheckpoint, type Warn } from './checkpoints.js'
import { mapEntries } from './entries.js'
import { METADATA_TOPIC, parseFolder, withoutSuffix } from './folder-names.js'
import { measureLogDir, nearbyLogDirsText } from './nearby-log-dirs.js'
import type { EndEvidence } from './segment-index.js'

/** A log directory of a broker that does not run. */
export interface MountedLogDir {
  readonly files: Disks
  readonly path: string
  /** Null if meta.properties has no cluster id, as with old versions of Kafka. */
  readonly clusterId: string | null
  readonly broker: number
  /** Null if meta.properties has no directory id, as with old versions of Kafka. */
  readonly directoryId: string | null
  /**
   * The clean-shutdown marker, or null if it is missing, so that Kafka recovers the logs. A marker may lack an epoch.
   */
  readonly cleanShutdown: { readonly brokerEpoch: number | null } | null
  /** The names of its folders, grouped by their name without a suffix. */
  readonly folders: ReadonlyMap<string, readonly string[]>
  readonly checkpointsOf: (partition: TopicPartition) => LogCheckpoints
  /** The names of the partitions that the high watermark checkpoint lists, and that have no folder here. */
  readonly missingLogs: readonly string[]
  /** One line for each checkpoint file that cannot be used. */
  readonly warnings: readonly string[]
  /** Whether a save has left out some of a partition's files or bytes, for another reason than damage. */
  readonly hasUnread?: (partition: TopicPartition) => boolean
}

/** What a log directory records about the current log of a partition. A missing entry is null. */
export interface LogCheckpoints {
  readonly logStart: number | null
  /** The log cleaner has compacted the offsets below this one. */
  readonly cleanedTo: number | null
  readonly recoveryPoint: number | null
  readonly highWatermark: number | null
  readonly ends: readonly EndEvidence[]
  readonly isCleanShutdown: boolean
}

export const NO_CHECKPOINTS: LogCheckpoints = {
  logStart: null,
  cleanedTo: null,
  recoveryPoint: null,
  highWatermark: null,
  ends: [],
  isCleanShutdown: false,
}

export interface OpenOptions {
  /** By default, only this machine's disks are reached. */
  readonly disks?: Disks
  /** The advice that the error gives if a broker uses one of the directories. */
  readonly ifRunning?: string
  /**
   * The broker to assume for a directory that has lost its meta.properties. Without it, such a directory is refused.
   */
  readonly broker?: number
}

/**
 * Opens each directory once.
 * @param lists paths, comma-separated lists of them as in log.dirs, or `broker-3:` for all on that broker's host
 * @throws InputFileError in one line
 */
export async function openLogDirs(lists: readonly string[], options: OpenOptions = {}): Promise<MountedLogDir[]> {
  const { disks = localDisks } = options
  const dirs = new Map<string, MountedLogDir>()
  for (const path of await pathsOf(disks, lists)) {
    dirs.set(await disks.realPath(path), await openLogDir(disks, path, options))
  }
  return [...dirs.values()]
}

/** Expands these lists into the paths of single directories. @throws InputFileError in one line */
export async function pathsOf(disks: Disks, lists: readonly string[]): Promise<string[]> {
  const paths: string[] = []
  for (const list of lists) {
    const remote = parseHostPath(list)
    const named = remote?.path === '' ? (await disks.layoutOf(remote.broker)).logDirs : await splitPathList(disks, list)
    if (named.length === 0) throw new InputFileError(`'${list}' names no log directory: give its path`)
    paths.push(...named)
  }
  return paths
}

/** Like `pathsOf`, but contacts no host: an entry that names one stays as it is. @throws InputFileError in one line */
export async function splitLocalLists(lists: readonly string[]): Promise<string[]> {
  const split = lists.map((list) => (parseHostPath(list) === null ? pathsOf(localDisks, [list]) : [list]))
  return (await Promise.all(split)).flat()
}

/** A log directory that cannot be listed, with the system's code. */
export interface UnusableDir {
  readonly path: string
  readonly code: string
}

/** Sorts out the directories that are missing or cannot be listed, so that the others are still read. */
export async function sortOutUnusable(
  files: Files,
  paths: readonly string[],
): Promise<{ readonly usable: readonly string[]; readonly unusable: readonly UnusableDir[] }> {
  const codes = await Promise.all(paths.map((path) => files.list(path).then(() => null, errorCode)))
  const usable = paths.filter((_, index) => codes[index] === null || codes[index] === 'EACCES')
  // With no other directory to show, opening the first one says what is wrong.
  if (usable.length === 0) return { usable: paths, unusable: [] }
  return {
    usable,
    unusable: paths.flatMap((path, index) => (usable.includes(path) ? [] : { path, code: codes[index] ?? '' })),
  }
}

/** A comma separates two paths, unless it is part of a path that exists. */
async function splitPathList(files: Files, list: string): Promise<string[]> {
  const exists = async (path: string) => (await files.stat(path).catch(unusable)) !== null
  if (await exists(list)) return [list]
  const parts = list.split(',')
  const paths: string[] = []
  while (parts.length > 0) {
    let length = parts.length
    while (length > 1 && !(await exists(parts.slice(0, length).join(',').trim()))) length -= 1
    paths.push(parts.splice(0, length).join(',').trim())
  }
  return paths.filter((path) => path !== '')
}

/** A process holds the lock of a log directory. `fact` names the directory and the process. */
export class InUseError extends InputFileError {
  constructor(
    readonly fact: string,
    ifRunning: string,
  ) {
    super(`${fact}; if that is the broker, ${ifRunning}`)
  }
}

/** @throws InputFileError in one line: it is no log directory, or in use */
async function openLogDir(files: Disks, path: string, options: OpenOptions): Promise<MountedLogDir> {
  const { ifRunning = 'its records are read over the network, with --plan', broker } = options
  const found = await files.stat(path).catch(errorCode)
  if (found === 'ENOENT') throw new InputFileError(`${path}: no such directory`)
  if (typeof found === 'string') throw unreadable(path, found)
  if (found.kind !== 'directory')
    throw new InputFileError(`${path}: is no directory, the log directory of a broker is expected`)
  const holder = await lockHolderOf(files, path)
  if (holder !== null) throw new InUseError(`${path}: ${holder} holds its .lock`, ifRunning)
  const identity = await identityOf(files, path, broker, () => isInSettings(files, path))
  const names = await files.list(path).catch((error: unknown) => Promise.reject(unreadable(path, errorCode(error))))
  const warnings: string[] = []
  const cleanShutdown = names.includes(CLEAN_SHUTDOWN) ? { brokerEpoch: await shutdownEpochIn(files, path) } : null
  const warn: Warn = (text) => warnings.push(text)
  const { checkpointsOf, listed } = await readCheckpoints(files, path, cleanShutdown !== null, warn)
  const present = new Set(names)
  return {
    files,
    path,
    ...identity,
    cleanShutdown,
    folders: Map.groupBy(names, withoutSuffix),
    checkpointsOf,
    missingLogs: listed.filter((name) => !present.has(name)),
    warnings,
  }
}

/** Whether a node's own settings name this path on its host. */
async function isInSettings(disks: Disks, path: string): Promise<boolean> {
  const remote = parseHostPath(path)
  const layout = remote && (await disks.layoutOf(remote.broker).catch(nullIfUnreadable))
  return layout?.isComplete === true && layout.logDirs.includes(path)
}

export const META_PROPERTIES = 'meta.properties'

export type Identity = Pick<MountedLogDir, 'broker' | 'clusterId' | 'directoryId'>

/**
 * Reads the ids in meta.properties. Returns null if the file is missing or names no broker.
 * @throws InputFileError if the file cannot be read
 */
export async function metaIn(files: Files, dir: string): Promise<Identity | null> {
  const meta = await propertiesIn(files, join(dir, META_PROPERTIES))
  const broker = Number(meta.get('node.id') ?? meta.get('broker.id') ?? Number.NaN)
  if (!Number.isSafeInteger(broker) || broker < 0) return null
  return { broker, clusterId: meta.get('cluster.id') ?? null, directoryId: meta.get('directory.id') ?? null }
}

/**
 * Identifies the broker and the cluster of a log directory, even while the broker runs.
 * @param broker the broker to assume if no file names one
 * @param isConfigured whether Kafka would use this very path, so that a log directory below it shows no slip of the operator
 * @throws InputFileError in one line
 */
export async function identityOf(
  files: Files,
  path: string,
  broker?: number,
  isConfigured?: () => Promise<boolean>,
): Promise<Identity> {
  const meta = await metaIn(files, path)
  if (meta !== null) return meta
  const names = (await files.list(path).catch(unusable)) ?? []
  const logs = names.toSorted().flatMap((name) => parseFolder(name) ?? [])
  // If the path is the parent of log directories, the error names them. A directory with a metadata log or with
  // `HELD_META` is the node's own, even if it has a log directory below it.
  const isMetadataDir = logs.some(({ topic }) => topic === METADATA_TOPIC) || names.includes(HELD_META)
  const below = await mapEntries(path, isMetadataDir ? [] : names.toSorted(), async (entry) =>
    (await files.stat(join(path, entry, META_PROPERTIES)).catch(unusable)) === null ? [] : [entry],
  )
  const [name, other] = below.flat().length > 0 && broker !== undefined && (await isConfigured?.()) ? [] : below.flat()
  if (other !== undefined) {
    const dirs = await mapEntries(path, below.flat(), (entry) => measureLogDir(files, join(path, entry)))
    throw new InputFileError(
      `${path}: is no log directory; name those below it that you mean: ${nearbyLogDirsText(dirs)}`,
    )
  }
  if (name !== undefined) {
    throw new InputFileError(`${path}: is no log directory, but ${join(path, name)} below it is one: name that`)
  }
  if (broker !== undefined) return { broker, clusterId: null, directoryId: null }
  throw new InputFileError(
    logs.length === 0
      ? `${path}: is no log directory of a Kafka broker: it has no meta.properties that names one`
      : `${path}: has logs of ${someNames(logs)}, but no meta.properties that names a broker, so Kafka exits; for the remedy, run inspect with --broker ID`,
  )
}

const MAX_ID_LENGTH = 255
const CLEAN_SHUTDOWN = '.kafka_cleanshutdown'

/**
 * Reads the broker epoch in the clean-shutdown marker. The file is empty before Kafka 3.7, and has epoch -1 if the
 * broker had not registered. Kafka ignores anything after the closing brace.
 */
async function shutdownEpochIn(files: Files, path: string): Promise<number | null> {
  const text = String(await readEnd(files, join(path, CLEAN_SHUTDOWN)).catch(unusable))
  const epoch = /^\s*\{(?:\s*"version"\s*:\s*\d+\s*,)?\s*"brokerEpoch"\s*:\s*(\d{1,15})\s*(?:,[^}]*)?\}/.exec(text)?.[1]
  return epoch === undefined ? null : Number(epoch)
}

async function readCheckpoints(
  files: Files,
  path: string,
  isCleanShutdown: boolean,
  warn: Warn,
): Promise<Pick<MountedLogDir, 'checkpointsOf'> & { readonly listed: readonly string[] }> {
  const read = async (kind: string) => {
    const file = join(path, `${kind}-offset-checkpoint`)
    return { file, offsets: await readOffsetCheckpoint(files, file, warn) }
  }
  const starts = await read('log-start')
  const cleaned = await read('cleaner')
  const flushed = await read('recovery-point')
  const highWatermarks = await read('replication')
  const checkpointsOf = (partition: TopicPartition): LogCheckpoints => {
    const name = partitionName(partition)
    return {
      logStart: starts.offsets.get(name) ?? null,
      cleanedTo: cleaned.offsets.get(name) ?? null,
      recoveryPoint: flushed.offsets.get(name) ?? null,
      highWatermark: highWatermarks.offsets.get(name) ?? null,
      ends: [flushed, highWatermarks].map(({ file, offsets }) => ({ file, endOffset: offsets.get(name) ?? 0 })),
      isCleanShutdown,
    }
  }
  return { checkpointsOf, listed: [...highWatermarks.offsets.keys()] }
}

/** Reads a properties file with Java's escapes, as in `cluster.id=abc\=\=`. The map is empty if the file is damaged. */
async function propertiesIn(files: Files, path: string): Promise<ReadonlyMap<string, string>> {
  const read = await readEnd(files, path).catch((error: unknown) => Promise.reject(unreadable(path, errorCode(error))))
  const text = read?.toString('latin1') ?? ''
  try {
    const entries = [...readJavaProperties(text, path).entries].map(([key, { value }]) => [key, value.trim()] as const)
    return new Map(entries.filter(([, value]) => value.length > 0 && value.length <= MAX_ID_LENGTH))
  } catch {
    return new Map()
  }
}

/**
 * The name of the broker's own meta.properties during a hold. A hold keeps a broker from starting while this program
 * changes its disks, by putting `HOLDING_META` in the place of that file.
 */
export const HELD_META = 'meta.properties.held'

/** The first line of the file that holds a broker. Every release recognises a hold by it. */
export const HOLDING_LINE = `# kafka-recovery holds this broker down; its own file is ${HELD_META}`

/**
 * The contents of meta.properties during a hold. No node has this id, so Kafka exits before it registers, and a start
 * script cannot format the directory either. A broker that generates its id would adopt this one, but exits on the
 * cluster id.
 */
export const HOLDING_META = `${HOLDING_LINE}\nversion=0\nbroker.id=-2\ncluster.id=held-by-kafka-recovery\n`

/**
 * What a directory shows of a hold. A directory that had no meta.properties is held without a `HELD_META`, and one on a
 * full disk without the holding file. A hold is `overwritten` if something else, such as a start script, has written a
 * meta.properties since. The broker can then start, and hold.sh refuses to choose between the two files.
 * @param metaText the contents of meta.properties, or null if it is missing
 */
export function holdStateOf(metaText: string | null, hasHeldMeta: boolean): 'none' | 'held' | 'overwritten' {
  if (metaText?.startsWith(HOLDING_LINE)) return 'held'
  if (!hasHeldMeta) return 'none'
  return metaText === null ? 'held' : 'overwritten'
}

/** The contents of a meta.properties with this identity. */
export function metaPropertiesText({ broker, clusterId, directoryId }: Identity, isKraft: boolean): string {
  const node = isKraft ? [`node.id=${broker}`, 'version=1'] : [`broker.id=${broker}`, 'version=0']
  const lines = [`cluster.id=${clusterId}`, ...node, ...(directoryId === null ? [] : [`directory.id=${directoryId}`])]
  return `${lines.join('\n')}\n`
}

/** Whether these entries include neither a partition's log nor a metadata log, so that a format loses nothing. */
export function isBlankDir(names: readonly string[]): boolean {
  return names.every((name) => parseFolder(name) === null)
}
