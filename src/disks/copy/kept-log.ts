import { createHash } from 'node:crypto'
import { dirname, join, resolve } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { bytesAt, unusable } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { parentStateOf } from '../log-dir/aside-folder.js'
import { forEachIn } from '../log-dir/entries.js'
import { StoredSegment } from '../log-dir/stored-segment.js'
import type { JournalledFile } from './journal.js'
import { copyFile, machineOf, sha256Of, type Writing } from './owned-files.js'

/** A segment's ends have its offsets, epochs and CRCs, so they tell one log from another. */
const END_BYTES = 64 * 1024

/** The file system that has a path, or will have it. `id` tells it from those of all machines. */
export async function fileSystemOf(disks: Disks, path: string): Promise<{ id: string; existing: string }> {
  const remote = parseHostPath(path)
  const isThere = (await disks.stat(path).catch(unusable)) !== null
  if (!isThere && remote?.path !== '') return fileSystemOf(disks, dirname(remote === null ? resolve(path) : path))
  const existing = isThere ? path : `${path}/`
  return { id: `${remote?.broker}:${(await disks.stat(existing)).device}`, existing }
}

export async function shareFileSystem(disks: Disks, first: string, second: string): Promise<boolean> {
  return (await fileSystemOf(disks, first)).id === (await fileSystemOf(disks, second)).id
}

/**
 * A folder beside a log directory, where the copy's folder is on another file system. Null: there is none on the log
 * directory's own mount.
 */
export async function folderBeside(disks: Disks, dir: string, folder: string, id: string): Promise<string | null> {
  const beside = join(dirname(dir), `kafka-recovery-displaced-${id}`)
  if (await shareFileSystem(disks, dir, folder)) return null
  return (await parentStateOf(disks, dir)) === 'usable' ? beside : null
}

/**
 * Keeps a log's folder whole at `path`. Within a file system its files get a second name there, and lose the first
 * after the exchange. Unlike a rename, that never leaves the log in the staging folder alone, which Kafka would delete.
 */
export async function keep(writing: Writing, log: string, path: string): Promise<JournalledFile[]> {
  const { disks } = writing
  const [machine, names] = [machineOf(disks, path), (await disks.list(log)).sort()]
  const empty = () => machine.remove(path).then(() => machine.makeDir(path, null))
  await empty()
  const isLinked =
    (await shareFileSystem(disks, log, path)) && (await machine.link(log, names, path).catch(unusable)) !== null
  if (!isLinked) await empty()
  const files = isLinked ? await byTheirEnds(disks, path) : []
  for (const name of isLinked ? [] : names) {
    const sha256 = await copyFile(writing, join(log, name), join(path, name))
    files.push({ name, bytes: (await disks.stat(join(path, name))).size, sha256 })
  }
  for (const up of ['.', '..', '../..', '../../..']) await machine.sync(join(path, up))
  return files
}

/** The files of a folder for the journal, without reading them whole. */
export async function byTheirEnds(disks: Disks, folder: string): Promise<JournalledFile[]> {
  return forEachIn(folder, (await disks.list(folder)).sort(), async (name) => {
    const { size, modifiedAt } = await disks.stat(join(folder, name))
    return { name, bytes: size, sha256: await sha256OfEnds(disks, join(folder, name)), ends: { modifiedAt } }
  })
}

/** What the journal has as the `sha256` of a file. */
export function proofOf(disks: Disks, path: string, { ends }: JournalledFile): Promise<string> {
  return ends === undefined ? sha256Of(disks, path) : sha256OfEnds(disks, path)
}

/**
 * Whether the copy of a kept file is what the journal describes. A file that is known by its ends, and still has its
 * time, was not written to. One that has another, as after a move of the folder, must have no damaged batch.
 */
export async function isWhole(disks: Disks, path: string, sha256: string, file: JournalledFile): Promise<boolean> {
  if (file.ends === undefined) return sha256 === file.sha256
  const { size, modifiedAt } = await disks.stat(path)
  if (size !== file.bytes || (await sha256OfEnds(disks, path)) !== file.sha256) return false
  if (modifiedAt === file.ends.modifiedAt || size <= 2 * END_BYTES || !file.name.endsWith('.log')) return true
  const name = { files: disks, path, baseOffset: 0, endOffset: Number.POSITIVE_INFINITY, isSwap: false }
  const segment = new StoredSegment(name, { isCompacted: true, epochs: [] })
  return (await segment.scan()).tail !== 'damaged' && (await segment.skippedDamage()).length === 0
}

async function sha256OfEnds(disks: Disks, path: string): Promise<string> {
  const file = await disks.open(path)
  try {
    const head = await bytesAt(file, 0, END_BYTES)
    const tail = await bytesAt(file, Math.max(END_BYTES, file.size - END_BYTES), END_BYTES)
    return createHash('sha256').update(head).update(tail).digest('hex')
  } finally {
    await file.close()
  }
}
