import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { copyFile, lstat, readdir, rename, stat, truncate, unlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { folderFault } from '../../lib/files/folder-fault.js'
import { lockFolder } from '../../lib/files/folder-lock.js'
import { freeName } from '../../lib/files/free-name.js'
import { makeFolder } from '../../lib/files/make-folder.js'
import { packageVersion } from '../../lib/files/package-version.js'
import type { ProcessTable } from '../../lib/files/process-table.js'
import { syncFile, syncFolder } from '../../lib/files/sync-folder.js'
import { chunks } from '../../lib/groups.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { bytesText } from '../../lib/text/bytes.js'
import { errorText } from '../../lib/text/error-text.js'
import type { MissingRecords, SalvagedFile, SalvageManifest } from '../manifest.js'
import { MANIFEST_NAME, readManifest, writeManifest } from '../manifest-file.js'
import { cannotBegin, SalvageFolderError } from './folder-error.js'
import { roomForSave } from './room.js'
import { writeBack } from './write-back.js'

export interface FolderPorts {
  readonly processes: ProcessTable
  /** The wall clock. */
  readonly now: () => Date
}

/** The cluster, plan and partitions whose records are to be saved in a folder. */
interface Purpose extends Pick<SalvageManifest, 'clusterId' | 'planId'> {
  readonly partitions: readonly (TopicPartition & { readonly topicId: string | null })[]
}

const SYNCED_AT_ONCE = 64

const NOTHING_SAVED = 'this run has saved nothing'

/**
 * A folder of saved records (a salvage), locked so that only this process saves into it. One run that saves is a take.
 * A take may resume an interrupted one of the same plan, and keeps only the files whose checksums the manifest
 * confirms.
 */
export class SalvageFolder {
  private constructor(
    readonly path: string,
    private readonly head: Omit<SalvageManifest, 'files' | 'missing'>,
    /** The verified files of an earlier take, and the records that it was missing. */
    readonly earlier: Pick<SalvageManifest, 'files' | 'missing'>,
    /** The paths of the `*.old` files, by partition name. */
    private readonly old: ReadonlyMap<string, readonly string[]>,
    private readonly release: () => Promise<void>,
  ) {}

  /**
   * Creates and locks the folder, or resumes an interrupted take in it.
   * @throws InputFileError if the folder holds something else, RefusedError if another process is saving into it
   */
  static async open(path: string, purpose: Purpose, { processes, now }: FolderPorts): Promise<SalvageFolder> {
    if (path === '') throw new InputFileError('the name of the folder for the salvage is empty')
    try {
      makeFolder(path)
    } catch (error) {
      if (folderFault(error)?.isKnown === true) throw cannotBegin(path, error, NOTHING_SAVED)
      throw new InputFileError(`${path}: no folder can be made here (${errorText(error)}): name another folder`)
    }
    // Check the contents before anything, even the lock, is written to the folder.
    await earlierTake(path, purpose)
    const release = await lockFolder(path, processes).catch((error: unknown) => {
      throw cannotBegin(path, error, NOTHING_SAVED)
    })
    try {
      // Read the manifest again, because another take may have finished before the lock was acquired.
      const earlier = await earlierTake(path, purpose)
      const kept = await keptFiles(path, earlier)
      const old = await oldFiles(path)
      const { clusterId, planId } = purpose
      const head = { format: 1, clusterId, planId, takenAt: now(), version: packageVersion() } as const
      return new SalvageFolder(path, head, kept, old, release)
    } catch (error) {
      await release()
      throw cannotBegin(path, error, NOTHING_SAVED)
    }
  }

  /** Whether the partition has `*.old` files. They may be the only copy of records that are listed as missing. */
  hasOldFiles(partition: TopicPartition): boolean {
    return this.old.has(partitionName(partition))
  }

  /** Syncs all files, and writes the final manifest. @throws SalvageFolderError */
  async finish(files: readonly SalvagedFile[], missing: readonly MissingRecords[]): Promise<void> {
    const folders = new Set(files.flatMap(({ path }) => [dirname(path), dirname(dirname(path))]))
    if (files.length > SYNCED_AT_ONCE) await writeBack(this.path)
    try {
      // Concurrent syncs after the last write let the file system flush many files at once. Syncing them one by one
      // would take most of a save's time.
      for (const some of chunks(files, SYNCED_AT_ONCE)) {
        await Promise.all(some.map(({ path }) => syncFile(join(this.path, path))))
      }
      for (const some of chunks([...folders], SYNCED_AT_ONCE)) {
        await Promise.all(some.map((folder) => syncFolder(join(this.path, folder))))
      }
    } catch (error) {
      throw this.failure(error)
    }
    await this.write(files, missing)
    // The `*.old` files are not needed once everything has been saved again.
    if (missing.length === 0) for (const path of [...this.old.values()].flat()) await unlink(join(this.path, path))
  }

  /** Replaces the manifest. @throws SalvageFolderError */
  async write(files: readonly SalvagedFile[], missing: readonly MissingRecords[]): Promise<void> {
    try {
      await writeManifest(this.path, { ...this.head, files, missing })
      await syncFolder(this.path)
    } catch (error) {
      throw this.failure(error)
    }
  }

  /**
   * @param needed the bytes still to be written, or 0 if that is unknown
   * @param written the bytes that this save has written
   * @throws SalvageFolderError if there is not enough free space
   */
  async checkRoom(needed: number, written: number): Promise<void> {
    const { freeBytes, usableBytes } = await roomForSave(this.path, written)
    if (Math.max(1, needed) <= usableBytes) return
    const wanted = needed === 0 ? '' : `about ${bytesText(needed)} are needed, and `
    throw new SalvageFolderError(
      `${this.path}: no room: ${wanted}${bytesText(freeBytes - usableBytes)} have to stay free for the journal and for a broker on this disk; ${bytesText(freeBytes)} are free: free space and save the same plan again (it goes on where it stopped), or name another folder`,
    )
  }

  /** Converts a file system error in this folder into a message for the operator. */
  failure(error: unknown): SalvageFolderError {
    const { cause, remedy } = folderFault(error) ?? {
      cause: `cannot be written to (${errorText(error)})`,
      remedy: 'fix that',
    }
    return new SalvageFolderError(
      `${this.path}: ${cause}; what was saved stays: ${remedy} and save the same plan again (it goes on where it stopped), or name another folder`,
      { cause: error },
    )
  }

  close(): Promise<void> {
    return this.release()
  }
}

/** Returns the folder's manifest, or null if it is empty. @throws InputFileError if it holds something else */
async function earlierTake(path: string, purpose: Purpose): Promise<SalvageManifest | null> {
  const { clusterId, planId } = purpose
  const names = await readdir(path).catch((error: unknown) => {
    throw new InputFileError(`${path}: cannot be read (${errorText(error)})`)
  })
  const isThere = await lstat(join(path, MANIFEST_NAME)).then(
    () => true,
    () => false,
  )
  if (!isThere) {
    if (names.every((name) => name.startsWith('.'))) return null
    throw new InputFileError(`${path}: the folder is not empty, and holds no salvage: name a new folder`)
  }
  const earlier = await readManifest(path)
  if (earlier.clusterId !== clusterId) {
    throw new InputFileError(
      `${path}: holds a salvage of cluster ${earlier.clusterId}, this is ${clusterId}: name a new folder`,
    )
  }
  if (earlier.planId !== planId && !canResume(earlier, purpose)) {
    const held = earlier.planId === null ? 'what a mounted disk held' : `the salvage of plan ${earlier.planId}`
    throw new InputFileError(`${path}: holds ${held}, this is ${planId ?? 'a mounted disk'}: name a new folder`)
  }
  refuseOtherTopics(path, earlier, purpose)
  return earlier
}

/**
 * Refuses a folder that has one of the partitions under another topic id. A recreated topic repeats the offsets and
 * epochs of the old one, so the old files would pass for its records. An unknown id does not prove that the topic is
 * the same, so it matches only another unknown id.
 */
function refuseOtherTopics(path: string, { files, missing }: SalvageManifest, { partitions }: Purpose): void {
  const topicIds = new Map(partitions.map((one) => [partitionName(one), one.topicId]))
  for (const held of [...files, ...missing]) {
    const topicId = topicIds.get(partitionName(held))
    if (topicId === undefined || topicId === held.topicId) continue
    throw new InputFileError(
      `${path}: holds ${partitionName(held)} with topic id ${held.topicId ?? 'unknown'}, and this save has topic id ${topicId ?? 'unknown'}: name a new folder`,
    )
  }
}

/**
 * Whether a take may resume the unfinished take of another plan. Without a plan file, each run makes a plan with a new
 * id.
 */
function canResume({ planId, missing }: SalvageManifest, purpose: Purpose): boolean {
  return planId !== null && purpose.planId !== null && missing.length > 0
}

/** Matches the paths that salvagedPath() makes. */
const SEGMENT = /^[^/]+-\d+\/broker-\d+\/\d{20}\.log$/
/** Matches the paths that oldPath() makes. */
const OLD = /^[^/]+-\d+\/broker-\d+\/\d{20}\.log(-\d+)?\.old$/

/** A free name for data that the manifest does not confirm. Each killed take may leave other records in the same file. */
function oldPath(segment: string): string {
  return freeName(segment, '.old')
}

/**
 * Verifies the files of an earlier take, and returns those that can be kept. A file that was being written when the
 * take stopped is truncated to its size in the manifest. Data that is damaged, beyond that size or not in the manifest
 * is read again. Until everything is saved, it stays as `*.old`, because its replica may have been truncated meanwhile.
 *
 * Damaged files are added to `missing`, since this take may cover another disk or other partitions.
 */
async function keptFiles(
  folder: string,
  earlier: SalvageManifest | null,
): Promise<Pick<SalvageManifest, 'files' | 'missing'>> {
  const kept: SalvagedFile[] = []
  const missing = [...(earlier?.missing ?? [])]
  for (const file of earlier?.files ?? []) {
    const { topic, topicId, partition, broker, ranges, path } = file
    if (await isKept(folder, file)) kept.push(file)
    else
      missing.push({
        topic,
        topicId,
        partition,
        broker,
        ranges,
        reason: `${path} was damaged or deleted: save it again`,
      })
  }
  const known = new Set(kept.map(({ path }) => path))
  for (const path of await filesBelow(folder)) {
    if (SEGMENT.test(path) && !known.has(path)) await rename(join(folder, path), oldPath(join(folder, path)))
  }
  return { files: kept, missing }
}

async function oldFiles(folder: string): Promise<Map<string, string[]>> {
  const paths = (await filesBelow(folder)).filter((path) => OLD.test(path))
  return Map.groupBy(paths, (path) => dirname(dirname(path)))
}

async function filesBelow(folder: string): Promise<string[]> {
  const paths: string[] = []
  for (const partition of await readdir(folder, { withFileTypes: true })) {
    if (!partition.isDirectory()) continue
    const names = await readdir(join(folder, partition.name), { recursive: true })
    paths.push(...names.map((name) => `${partition.name}/${name}`))
  }
  return paths
}

async function isKept(folder: string, { path, bytes, sha256 }: SalvagedFile): Promise<boolean> {
  const whole = join(folder, path)
  const size = await stat(whole).then(
    (found) => (found.isFile() ? found.size : -1),
    () => -1,
  )
  if (size < bytes) return false
  if ((await sha256Of(whole, bytes)) !== sha256) return false
  if (size > bytes) {
    await copyFile(whole, oldPath(whole))
    await truncate(whole, bytes)
  }
  return true
}

/** Hashes the first `bytes` bytes of a file. */
async function sha256Of(path: string, bytes: number): Promise<string> {
  const hash = createHash('sha256')
  if (bytes > 0) for await (const piece of createReadStream(path, { end: bytes - 1 })) hash.update(piece as Buffer)
  return hash.digest('hex')
}
