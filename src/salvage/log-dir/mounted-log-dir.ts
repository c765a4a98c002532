import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { readJavaProperties } from '../../kafka/config/java-properties.js'
import { readIfThere } from '../../lib/files/cluster-file.js'
import { realPathOf } from '../../lib/files/log-directories.js'
import { groupBy } from '../../lib/groups.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { isInUse } from './broker-lock.js'
import { readOffsetCheckpoint, type Warn } from './checkpoints.js'
import { errorCode } from './disk-file.js'
import { withoutSuffix } from './folder-names.js'
import type { EndEvidence } from './segment-index.js'

/** A log directory of a broker that does not run. */
export interface MountedLogDir {
  readonly path: string
  /** Null: it was written by a version that notes none. */
  readonly clusterId: string | null
  readonly broker: number
  /** Null: it was written by a version that notes none. */
  readonly directoryId: string | null
  /** Null: the broker did not shut down cleanly. `brokerEpoch` null: this version notes none. */
  readonly cleanShutdown: { readonly brokerEpoch: number | null } | null
  /** The names of its folders, grouped by their name without a suffix. */
  readonly folders: ReadonlyMap<string, readonly string[]>
  readonly checkpointsOf: (partition: TopicPartition) => LogCheckpoints
  /** partitionName of the logs that the high watermark checkpoint lists, and that have no folder here. */
  readonly missingLogs: readonly string[]
  /** One line for each checkpoint file that cannot be used. */
  readonly warnings: readonly string[]
}

/** What a log directory records about the current log of a partition. Null: it has no such entry. */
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

/**
 * Opens each directory once.
 * @param lists paths, or comma-separated lists of them as in log.dirs
 * @param ifRunning what the operator can do instead, if a broker uses one
 * @throws InputFileError in one line
 */
export async function openLogDirs(
  lists: readonly string[],
  ifRunning = 'its records are read over the network, with --plan',
): Promise<MountedLogDir[]> {
  const dirs = new Map<string, MountedLogDir>()
  for (const list of lists) {
    const paths = await pathsIn(list)
    if (paths.length === 0) throw new InputFileError(`'${list}' names no log directory: give its path`)
    for (const path of paths) dirs.set(realPathOf(path), await openLogDir(path, ifRunning))
  }
  return [...dirs.values()]
}

/** A comma separates two paths, unless it is part of a path that exists. */
async function pathsIn(list: string): Promise<string[]> {
  const exists = async (path: string) => (await stat(path).catch(() => null)) !== null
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

/** @throws InputFileError in one line: it is no log directory, or in use */
async function openLogDir(path: string, ifRunning: string): Promise<MountedLogDir> {
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => {
    throw new InputFileError(
      `${path}: ${error.code === 'ENOENT' ? 'no such directory' : `cannot be read (${error.code})`}`,
    )
  })
  if (!found.isDirectory())
    throw new InputFileError(`${path}: is no directory, the log directory of a broker is expected`)
  if (await isInUse(path)) {
    throw new InputFileError(`${path}: a running broker uses it: ${ifRunning}`)
  }
  const identity = await identityOf(path)
  const names = await readdir(path).catch((error: unknown) => {
    throw new InputFileError(`${path}: cannot be read (${errorCode(error)})`)
  })
  const warnings: string[] = []
  const cleanShutdown = names.includes(CLEAN_SHUTDOWN) ? { brokerEpoch: await shutdownEpochIn(path) } : null
  const { checkpointsOf, listed } = await readCheckpoints(path, cleanShutdown !== null, (text) => warnings.push(text))
  const present = new Set(names)
  return {
    path,
    ...identity,
    cleanShutdown,
    folders: groupBy(names, withoutSuffix),
    checkpointsOf,
    missingLogs: listed.filter((name) => !present.has(name)),
    warnings,
  }
}

/** Whose log directory this is, also while its broker runs. @throws InputFileError in one line */
export async function identityOf(path: string): Promise<Pick<MountedLogDir, 'broker' | 'clusterId' | 'directoryId'>> {
  const meta = await propertiesIn(join(path, 'meta.properties'))
  const broker = Number(meta.get('node.id') ?? meta.get('broker.id') ?? Number.NaN)
  if (!Number.isSafeInteger(broker) || broker < 0) {
    throw new InputFileError(`${path}: is no log directory of a Kafka broker: it has no meta.properties that names one`)
  }
  return { broker, clusterId: meta.get('cluster.id') ?? null, directoryId: meta.get('directory.id') ?? null }
}

const MAX_ID_LENGTH = 255
const CLEAN_SHUTDOWN = '.kafka_cleanshutdown'

/** The file is empty before Kafka 3.7, and has epoch -1 if the broker had not registered. */
async function shutdownEpochIn(path: string): Promise<number | null> {
  const text = await textOf(join(path, CLEAN_SHUTDOWN)).catch(() => '')
  const epoch = /"brokerEpoch"\s*:\s*(\d{1,15})\b/.exec(text)?.[1]
  return epoch === undefined ? null : Number(epoch)
}

async function readCheckpoints(
  path: string,
  isCleanShutdown: boolean,
  warn: Warn,
): Promise<Pick<MountedLogDir, 'checkpointsOf'> & { readonly listed: readonly string[] }> {
  const read = async (kind: string) => {
    const file = join(path, `${kind}-offset-checkpoint`)
    return { file, offsets: await readOffsetCheckpoint(file, warn) }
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

async function textOf(path: string): Promise<string> {
  try {
    return String((await readIfThere(path)) ?? '')
  } catch (error) {
    throw new InputFileError(`${path}: cannot be read (${errorCode(error)})`)
  }
}

/** Empty if the file is damaged. Kafka writes it with Java's escapes, as in `cluster.id=abc\=\=`. */
async function propertiesIn(path: string): Promise<ReadonlyMap<string, string>> {
  const bytes = Buffer.from(await textOf(path))
  try {
    const entries = [...readJavaProperties(bytes, path).entries].map(([key, { value }]) => [key, value.trim()] as const)
    return new Map(entries.filter(([, value]) => value.length > 0 && value.length <= MAX_ID_LENGTH))
  } catch {
    return new Map()
  }
}
