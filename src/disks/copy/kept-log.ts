import { createHash } from 'node:crypto'
import { dirname, join, resolve } from 'node:path'
import type { Disks } from '../../hosts/disks.js'
import { bytesAt, unusable } from '../../hosts/files.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { parentStateOf } from '../log-dir/aside-folder.js'
import { mapEntries } from '../log-dir/entries.js'
import { StoredSegment } from '../log-dir/stored-segment.js'
import type { JournalledFile } from './journal.js'
import { copyFile, machineOf, sha256Of, type WriteOptions } from './owned-files.js'

// A copy keeps each log that it replaces (the displaced log), so that an undo can restore it. These functions choose
// where it is kept, store it there, and later check it against the hashes in the copy's journal.

/** Bytes that are hashed at each end of a file. They hold offsets, epochs and CRCs, which identify a segment. */
const END_BYTES = 64 * 1024

/**
 * Identifies the file system of a path that may not exist yet. `id` is unique across machines, and `existing` is the
 * path or its nearest existing parent.
 */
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
 * Chooses a folder for displaced logs beside a log directory. Returns null if the copy's folder is on the same file
 * system anyway, or if the directory's parent is on another mount or cannot be written.
 */
export async function displacedFolderBeside(
  disks: Disks,
  dir: string,
  folder: string,
  id: string,
): Promise<string | null> {
  const beside = join(dirname(dir), `kafka-recovery-displaced-${id}`)
  if (await shareFileSystem(disks, dir, folder)) return null
  return (await parentStateOf(disks, dir)) === 'usable' ? beside : null
}

/**
 * Preserves a log's folder at `path`, with hard links if possible and otherwise as a copy. A rename would not be safe:
 * a kill could leave the log only in the staging folder, which Kafka deletes.
 */
export async function preserveLog(writing: WriteOptions, log: string, path: string): Promise<JournalledFile[]> {
  const { disks } = writing
  const [machine, names] = [machineOf(disks, path), (await disks.list(log)).sort()]
  const empty = () => machine.remove(path).then(() => machine.makeDir(path, null))
  await empty()
  const isLinked =
    (await shareFileSystem(disks, log, path)) && (await machine.link(log, names, path).catch(unusable)) !== null
  if (!isLinked) await empty()
  const files = isLinked ? await fingerprintFiles(disks, path) : []
  for (const name of isLinked ? [] : names) {
    const sha256 = await copyFile(writing, join(log, name), join(path, name))
    files.push({ name, bytes: (await disks.stat(join(path, name))).size, sha256 })
  }
  for (const up of ['.', '..', '../..', '../../..']) await machine.sync(join(path, up))
  return files
}

/** Describes a folder's files for the journal, and hashes only the ends of each. */
export async function fingerprintFiles(disks: Disks, folder: string): Promise<JournalledFile[]> {
  return mapEntries(folder, (await disks.list(folder)).sort(), async (name) => {
    const { size, modifiedAt } = await disks.stat(join(folder, name))
    return { name, bytes: size, sha256: await sha256OfEnds(disks, join(folder, name)), ends: { modifiedAt } }
  })
}

/** Hashes a file in the same way as its journal entry did: whole, or only at its ends. */
export function hashAsJournalled(disks: Disks, path: string, { ends }: JournalledFile): Promise<string> {
  return ends === undefined ? sha256Of(disks, path) : sha256OfEnds(disks, path)
}

/**
 * Whether the copy of a kept file matches the journal. If only the file's ends were hashed, an unchanged modification
 * time vouches for the rest. If that time has changed, as after a move of the folder, every batch is verified.
 */
export async function matchesJournal(
  disks: Disks,
  path: string,
  sha256: string,
  file: JournalledFile,
): Promise<boolean> {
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
