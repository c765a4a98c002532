import { constants, existsSync } from 'node:fs'
import { access, statfs } from 'node:fs/promises'
import { dirname } from 'node:path'
import { refuseInLogDir } from '../../lib/files/log-directories.js'

const RESERVED_SHARE = 0.1
const MAX_RESERVED_BYTES = 50 * 2 ** 30
/** Stays free on every disk, for the journal of the election that follows a save. */
const JOURNAL_BYTES = 16 * 2 ** 20
/** The share of the free space that a save may take where the reserve leaves it less. */
const SMALL_SAVE_SHARE = 0.05

export interface Room {
  readonly freeBytes: number
  /** How many of the free bytes a save may still write. */
  readonly usableBytes: number
}

/**
 * How much a save may write to the file system on which `folder` is or would be. Rejects if nothing can be written
 * there.
 *
 * A broker may share the disk, and it fails its log directory when the disk is full. That cannot be seen from here (a
 * container's volume has another path), so every disk keeps a reserve: a tenth of its size, up to 50 GiB. An incident
 * often begins with a disk that is already fuller, and a small save must not fail for that. So a save may always take a
 * twentieth of what is free. On a disk of 100 GiB, it may write 30 GiB if 40 GiB are free, and 0.4 GiB if 8 GiB are.
 *
 * @param writtenBytes what this save has already written there
 */
export async function roomForSave(folder: string, writtenBytes = 0): Promise<Room> {
  let existing = folder
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing)
  // A save calls this after each write. Its folder cannot change meanwhile, so only the first call checks it.
  if (writtenBytes === 0) {
    refuseInLogDir(folder)
    // The trailing slash makes the check fail for a file.
    await access(`${existing}/`, constants.W_OK | constants.X_OK)
  }
  const { bavail, blocks, bsize } = await statfs(existing)
  const freeBytes = bavail * bsize
  const reserved = Math.min(blocks * bsize * RESERVED_SHARE, MAX_RESERVED_BYTES)
  const spare = freeBytes - JOURNAL_BYTES
  const ofSmallSave = (spare + writtenBytes) * SMALL_SAVE_SHARE - writtenBytes
  return { freeBytes, usableBytes: Math.floor(Math.max(0, spare - reserved, ofSmallSave)) }
}
