import { constants, existsSync } from 'node:fs'
import { access, statfs } from 'node:fs/promises'
import { dirname } from 'node:path'
import { refuseInLogDir } from '../../lib/files/log-directories.js'

/** A save leaves this many bytes free, because the journal of the election that follows may share the disk. */
export const RESERVED_BYTES = 16 * 1024 * 1024

/** The free bytes of the file system on which `folder` is or would be. Rejects if no salvage can be written there. */
export async function freeBytesFor(folder: string): Promise<number> {
  refuseInLogDir(folder)
  let existing = folder
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing)
  // The trailing slash makes the check fail for a file.
  await access(`${existing}/`, constants.W_OK | constants.X_OK)
  const { bavail, bsize } = await statfs(existing)
  return bavail * bsize
}
