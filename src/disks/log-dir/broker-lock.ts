import { join } from 'node:path'
import type { Files } from '../../hosts/files.js'

/** A running broker holds a lock on this file; a stopped one leaves the file (kafka.utils.FileLock). */
export const LOCK = '.lock'

/** Who holds the lock of a log directory, as `process 4711 (java)`. It need not be a broker. */
export function lockHolderOf(files: Files, logDir: string): Promise<string | null> {
  return files.lockHolder(join(logDir, LOCK))
}

/** Whether a process holds the directory's lock. A broker in a container that the reader cannot see is not detected. */
export async function isInUse(files: Files, logDir: string): Promise<boolean> {
  return (await lockHolderOf(files, logDir)) !== null
}

export async function isAnyInUse(files: Files, logDirs: readonly string[]): Promise<boolean> {
  return (await Promise.all(logDirs.map((dir) => isInUse(files, dir)))).includes(true)
}
