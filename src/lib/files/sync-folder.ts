import { closeSync, fsync, openSync } from 'node:fs'
import { promisify } from 'node:util'

/**
 * Syncs a file. It is opened synchronously, because a save of records syncs thousands of files, and a turn of the
 * thread pool costs more than the call.
 */
export async function syncFile(path: string, flags = 'r+'): Promise<void> {
  const descriptor = openSync(path, flags)
  await promisify(fsync)(descriptor).finally(() => closeSync(descriptor))
}

/** A file's name is on the disk only when its folder has been synced, too. @throws the system's error */
export async function syncFolder(folder: string): Promise<void> {
  try {
    await syncFile(folder, 'r')
  } catch (error) {
    // Some file systems (and Windows) cannot sync a folder; there is nothing more that one could do on them.
    const { code, syscall } = error as NodeJS.ErrnoException
    if (syscall !== 'fsync' || (code !== 'EINVAL' && code !== 'EPERM' && code !== 'ENOTSUP')) throw error
  }
}
