import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Files, nullIfUnreadable, unusable } from '../../hosts/files.js'
import { type PartitionState, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { hostPath, pathOnHost } from '../../lib/files/host-path.js'
import { parentStateOf } from '../log-dir/aside-folder.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { entriesIn, mapEntries } from '../log-dir/entries.js'
import { readTopicIdOfFolder } from '../log-dir/log-copies.js'
import { type Identity, metaIn } from '../log-dir/mounted-log-dir.js'
import { measureLogDir, type NearbyLogDir } from '../log-dir/nearby-log-dirs.js'
import type { Inspection } from './inspection.js'
import { loggedLogDirs } from './logged-dirs.js'
import { mayKnowTopics, readMetadataLog } from './metadata-log.js'

// Searches for the directories in which a node has left its data, as after a change of log.dirs or of a volume's mount.

/** A folder with more entries, such as /tmp, is not searched. */
const MAX_ENTRIES = 1000
/** How many levels below and above a log directory are searched. */
const LEVELS = 3

/** A directory with records or metadata that the node's settings do not name. */
export interface UnusedDir extends NearbyLogDir {
  readonly meta: Identity | null
  /** Whether it has a metadata log that may know a topic. */
  readonly knowsTopics: boolean
  /** Where it lies, as seen from the log directory whose search has found it. */
  readonly place: 'inside' | 'above' | 'apart'
}

/**
 * Searches these folders of a log directory, and the levels below them. Example: a new image uses the root of the
 * volume as its log directory, and the old image has written to kafka/data/. The ids in meta.properties are not
 * compared, because a new image often formats with other ones.
 * @param current the directories that the node uses
 */
export async function findUnusedDirsInside(
  files: Files,
  folders: readonly string[],
  current: readonly string[],
  levels = LEVELS,
): Promise<UnusedDir[]> {
  if (levels === 0) return []
  const found = await unusedDirsAmong(files, folders, current, 'inside')
  const others = folders.filter((folder) => !current.includes(folder) && !found.some(({ path }) => path === folder))
  const deeper = await mapEntries(others[0] ?? '', others, async (folder) => {
    if ((await childrenOf(files, folder)).length === 0) return []
    const below = (await entriesIn(files, folder)).flatMap(({ path, info }) => (info.kind === 'directory' ? path : []))
    return findUnusedDirsInside(files, below, current, levels - 1)
  })
  return [...found, ...deeper.flat()]
}

/**
 * Searches above these log directories, at `pathsLike` theirs, and where the server log says that the broker has run.
 * Several brokers can share a host, so a directory apart from them counts only if its meta.properties names this one.
 * @param current the directories that the node uses
 */
export async function findUnusedDirsAround(
  disks: Disks,
  dirs: readonly string[],
  current: readonly string[],
  { broker, hasServerLog }: { readonly broker: number; readonly hasServerLog: boolean },
): Promise<UnusedDir[]> {
  const logged = hasServerLog ? (await loggedLogDirs(disks, broker)).flat().map((path) => hostPath(broker, path)) : []
  const above = new Set(dirs.flatMap(ancestorsOf))
  const alike = (await Promise.all(dirs.map((dir) => pathsLike(disks, dir)))).flat()
  const isInside = (path: string): boolean => dirs.some((dir) => path.startsWith(`${dir}/`))
  const apart = [...new Set([...logged, ...alike])].filter((path) => !above.has(path) && !isInside(path))
  const found = await Promise.all([
    unusedDirsAmong(disks, [...above], current, 'above', (meta) => meta !== null),
    unusedDirsAmong(disks, apart, current, 'apart', (meta) => meta?.broker === broker),
  ])
  return found.flat()
}

/** A log directory that a broker's settings no longer name, with the partitions whose records it still has. */
export interface LeftOutLogDir {
  /** As the broker's host spells it. */
  readonly path: string
  readonly partitions: readonly PartitionState[]
}

/**
 * Searches a broker's host for the records of partitions whose logs are empty or missing in its log directories. Kafka
 * reports no error if a volume is taken out of log.dirs, and creates its logs again in the other directories.
 *
 * A directory counts only if its meta.properties names this broker, and a folder only if it has the topic's id.
 * @throws InputFileError
 */
export async function findLeftOutLogDirs(
  disks: Disks,
  { broker, clusterId }: Pick<Inspection, 'broker' | 'clusterId'>,
  lacking: readonly PartitionState[],
): Promise<LeftOutLogDir[]> {
  if (lacking.length === 0) return []
  const { logDirs } = await disks.layoutOf(broker)
  const dirs = (await findUnusedDirsAround(disks, logDirs, logDirs, { broker, hasServerLog: true })).filter(
    ({ meta }) => meta?.broker === broker && (clusterId === null || meta.clusterId === clusterId),
  )
  const states = new Map(lacking.map((state) => [partitionName(state), state]))
  const found = dirs.map(async ({ path, folders }) => {
    const held = await mapEntries(path, folders, async (folder) => {
      const state = states.get(folder)
      return state !== undefined && sameTopic(state, await readTopicIdOfFolder(disks, join(path, folder))) ? state : []
    })
    return { path: pathOnHost(path), partitions: held.flat() }
  })
  return (await Promise.all(found)).filter(({ partitions }) => partitions.length > 0)
}

/**
 * The places where another log directory of the same broker is likely: beside this one, and at a path that differs in
 * one number, as /data2/kafka does from /data1/kafka. Other volumes are left alone, since a dead one would hang the search.
 */
async function pathsLike(files: Files, dir: string): Promise<string[]> {
  const unnumbered = (path: string): string => basename(path).replaceAll(/\d/g, '')
  const found = (await parentStateOf(files, dir)) === 'otherMount' ? [] : await siblingsOf(files, dir)
  for (let part = dir; part.includes('/') && part !== dirname(part); part = dirname(part)) {
    if (unnumbered(part) === basename(part)) continue
    for (const sibling of await siblingsOf(files, part))
      if (unnumbered(sibling) === unnumbered(part)) found.push(sibling + dir.slice(part.length))
  }
  return found
}

function ancestorsOf(dir: string): string[] {
  const found: string[] = []
  for (let path = dirname(dir); found.length < LEVELS && /\/./.test(path); path = dirname(path)) found.push(path)
  return found
}

function siblingsOf(files: Files, path: string): Promise<string[]> {
  // The root of a host is "broker-1:/", and dirname drops that slash.
  return childrenOf(files, join(dirname(path), '/'))
}

async function childrenOf(files: Files, folder: string): Promise<string[]> {
  const names = (await files.list(folder).catch(unusable)) ?? []
  return names.length > MAX_ENTRIES ? [] : names.sort().map((name) => join(folder, name))
}

/** Measures those of `paths` that have records or know a topic, except `current` and any locked ones. */
async function unusedDirsAmong(
  files: Files,
  paths: readonly string[],
  current: readonly string[],
  place: UnusedDir['place'],
  isOwn: (meta: Identity | null) => boolean = () => true,
): Promise<UnusedDir[]> {
  if (paths.length === 0) return []
  const used = await Promise.all(current.map((dir) => files.realPath(dir).catch(unusable)))
  const examine = async (path: string): Promise<UnusedDir | null> => {
    const meta = await metaIn(files, path).catch(nullIfUnreadable)
    const real = isOwn(meta) ? await files.realPath(path).catch(unusable) : null
    if (real === null || used.includes(real) || (await isInUse(files, path))) return null
    const [measured, log] = await Promise.all([measureLogDir(files, path), readMetadataLog(files, path, 'recent')])
    const knowsTopics = mayKnowTopics(log)
    return measured.bytes > 0 || knowsTopics ? { ...measured, meta, knowsTopics, place } : null
  }
  const found = await mapEntries(paths[0] ?? '', paths, (path) => examine(path).catch(nullIfUnreadable))
  return found.filter((dir) => dir !== null)
}
