import { constants } from 'node:fs'
import { basename, join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { readEpochCheckpoint } from '../log-dir/checkpoints.js'
import { foldersOf } from '../log-dir/folder-names.js'
import { readTopicIdOfFolder } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import type { MountedLogDir } from '../log-dir/mounted-log-dir.js'
import type { JournalledLog } from './journal.js'
import { hashAsJournalled } from './kept-log.js'
import { BLOCK_BYTES } from './machine.js'
import { machineOf } from './owned-files.js'
import { PartitionRefusal } from './request.js'

/** The folder of a partition's current log. */
export interface ReplicaFolder {
  readonly dir: MountedLogDir
  readonly path: string
  /** The topic id in the folder's partition.metadata, or else the expected id. */
  readonly topicId: string | null
}

/** The folder of the log that a copy replaces, with a list of its files. */
export interface TargetFolder extends ReplicaFolder {
  readonly files: readonly { readonly name: string; readonly bytes: number }[]
  /** The size of the files without the holes in their indexes, since a copy preserves holes. */
  readonly bytes: number
  /** The last entry of its epoch checkpoint, which Kafka adds as soon as the replica leads. */
  readonly lastEpoch: number | null
}

type Wanted = TopicPartition & { readonly topicId: string | null }

/** @throws PartitionRefusal unless exactly one directory has a current log of this topic */
export async function findReplicaFolder(dirs: readonly MountedLogDir[], wanted: Wanted): Promise<ReplicaFolder> {
  const name = partitionName(wanted)
  const [dir, second] = dirs.filter(({ folders }) => foldersOf(folders, wanted).includes(name))
  if (dir === undefined) {
    const paths = dirs.map(({ path }) => path).join(', ')
    throw new PartitionRefusal(`broker ${dirs[0]?.broker} has no replica of it: there is no folder ${name} in ${paths}`)
  }
  if (second !== undefined) throw new PartitionRefusal(`both ${dir.path} and ${second.path} have a folder ${name}`)
  const path = join(dir.path, name)
  const topicId = (await readTopicIdOfFolder(dir.files, path)) ?? wanted.topicId
  if (wanted.topicId !== null && topicId !== wanted.topicId) {
    throw new PartitionRefusal(`${path} holds another topic of that name (id ${topicId}, not ${wanted.topicId})`)
  }
  return { dir, path, topicId }
}

/** Finds the folder like `findReplicaFolder`. @throws PartitionRefusal also if it cannot be replaced or preserved */
export async function findTargetFolder(dirs: readonly MountedLogDir[], wanted: Wanted): Promise<TargetFolder> {
  for (const { path, folders } of dirs) {
    // Kafka would go on filling the future log from the new one, and then promote the mixture.
    const future = foldersOf(folders, wanted).find((name) => name.endsWith('-future'))
    if (future !== undefined) {
      throw new PartitionRefusal(`the replica is moving to ${join(path, future)}: finish or cancel that move first`)
    }
  }
  const folder = await findReplicaFolder(dirs, wanted)
  const { files: disks, path: dir } = folder.dir
  const [machine, names] = [machineOf(disks, dir), (await disks.list(folder.path)).sort()]
  const [own] = await machine.entries(dir, [basename(folder.path)])
  if (((own?.mode ?? 0) & constants.S_IFMT) !== constants.S_IFDIR) {
    throw new PartitionRefusal(`${folder.path} is a link or a file`)
  }
  // A mount point cannot be renamed, and on a host `mv` would copy it instead.
  if ((await disks.stat(folder.path)).device !== (await disks.stat(dir)).device) {
    throw new PartitionRefusal(`${folder.path} is a file system of its own`)
  }
  let bytes = 0
  const files = (await machine.entries(folder.path, names)).map(({ mode, size, blocks }, index) => {
    const name = names[index] ?? ''
    if ((mode & constants.S_IFMT) !== constants.S_IFREG) {
      throw new PartitionRefusal(`${join(folder.path, name)} is not a regular file: move it out of the log directory`)
    }
    bytes += name.endsWith('index') ? Math.min(size, blocks * BLOCK_BYTES) : size
    return { name, bytes: size }
  })
  const epochs = await readEpochCheckpoint(folder.dir.files, join(folder.path, EPOCH_CHECKPOINT), () => {})
  return { ...folder, files, bytes, lastEpoch: epochs.at(-1)?.epoch ?? null }
}

/**
 * Whether the folder still has the journalled segments, and no newer epoch. A start of the broker alone changes only
 * indexes, snapshots and empty segments.
 * @param depth with `sizes`, no segment is read
 */
export async function holdsJournalledLog(
  folder: TargetFolder,
  log: JournalledLog,
  depth: 'sizes' | 'contents',
): Promise<boolean> {
  if (hasLedOrFollowedSince(folder, log)) return false
  const isSegment = ({ name, bytes }: { name: string; bytes: number }): boolean => name.endsWith('.log') && bytes > 0
  const sizes = new Map(folder.files.filter(isSegment).map(({ name, bytes }) => [name, bytes]))
  const segments = log.files.filter(isSegment)
  if (sizes.size !== segments.length || segments.some(({ name, bytes }) => sizes.get(name) !== bytes)) return false
  if (depth === 'sizes') return true
  for (const file of segments) {
    if ((await hashAsJournalled(folder.dir.files, join(folder.path, file.name), file)) !== file.sha256) return false
  }
  return true
}

/**
 * Whether the folder has a newer leader epoch than the journalled log, so that the replica has led or followed since.
 */
export function hasLedOrFollowedSince(folder: TargetFolder, log: JournalledLog): boolean {
  return (folder.lastEpoch ?? -1) > (log.lastEpoch ?? -1)
}
