import { basename, dirname, join } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { type Files, nullIfUnreadable, unusable } from '../../hosts/files.js'
import type { Layout } from '../../hosts/layout.js'
import { type PartitionState, partitionName, sameTopic } from '../../kafka/cluster/snapshot.js'
import { hostPath, pathOnHost } from '../../lib/files/host-path.js'
import { parentStateOf } from '../log-dir/aside-folder.js'
import { isInUse } from '../log-dir/broker-lock.js'
import { mapEntries } from '../log-dir/entries.js'
import { readTopicIdOfFolder } from '../log-dir/log-copies.js'
import { metaIn } from '../log-dir/mounted-log-dir.js'
import { measureLogDir, type NearbyLogDir } from '../log-dir/nearby-log-dirs.js'
import type { InspectedDirectory, Inspection } from './inspection.js'
import { loggedLogDirs } from './logged-dirs.js'

/** A parent with more entries, such as /tmp, is not searched. */
const MAX_SIBLINGS = 1000

type Owner = Pick<Inspection, 'broker' | 'clusterId'>

/**
 * Finds the directories beside an empty log directory in which the same broker has left records, as after a change of
 * log.dirs. Without the broker's settings, a sibling may be another of its current directories. It then counts only if
 * it has records of a partition that is empty here, because a broker keeps each partition in one directory.
 */
export async function findFormerLogDirs(
  files: Files,
  { path, logs }: InspectedDirectory,
  inspection: Inspection,
  layout: Layout | null,
): Promise<NearbyLogDir[]> {
  const { directories } = inspection
  const isBlank = layout?.isComplete === true && directories.every((dir) => dir.logs.length === 0)
  if ((logs.length === 0 && !isBlank) || logs.some(({ offsets }) => offsets?.logEndOffset !== 0)) return []
  const current = [...directories.map((dir) => dir.path), ...(layout?.logDirs ?? [])]
  const found = await unusedDirsAmong(files, await siblingsOf(files, path), inspection, current)
  const empty = new Set(logs.map(({ folder }) => folder))
  return found.filter(({ folders }) => folders.some((folder) => isBlank || empty.has(folder)))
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
  owner: Owner,
  lacking: readonly PartitionState[],
): Promise<LeftOutLogDir[]> {
  if (lacking.length === 0) return []
  const { logDirs } = await disks.layoutOf(owner.broker)
  const logged = (await loggedLogDirs(disks, owner.broker)).flat().map((path) => hostPath(owner.broker, path))
  const alike = await Promise.all(logDirs.map((dir) => pathsLike(disks, dir)))
  const dirs = await unusedDirsAmong(disks, [...new Set([...logged, ...alike.flat()])], owner, logDirs)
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

async function siblingsOf(files: Files, path: string): Promise<string[]> {
  // The root of a host is "broker-1:/", and dirname drops that slash.
  const parent = join(dirname(path), '/')
  const names = (await files.list(parent).catch(unusable)) ?? []
  return names.length > MAX_SIBLINGS ? [] : names.sort().map((name) => join(parent, name))
}

/** Measures those of `paths` that are this broker's log directories, except `current` and any locked ones. */
async function unusedDirsAmong(
  files: Files,
  paths: readonly string[],
  { broker, clusterId }: Owner,
  current: readonly string[],
): Promise<NearbyLogDir[]> {
  const used = await Promise.all(current.map((dir) => files.realPath(dir).catch(unusable)))
  const examine = async (path: string): Promise<NearbyLogDir | null> => {
    const meta = await metaIn(files, path)
    if (meta?.broker !== broker || (clusterId !== null && meta.clusterId !== clusterId)) return null
    if (used.includes(await files.realPath(path)) || (await isInUse(files, path))) return null
    return measureLogDir(files, path)
  }
  const found = await mapEntries(paths[0] ?? '', paths, (path) => examine(path).catch(nullIfUnreadable))
  return found.filter((dir) => dir !== null)
}
