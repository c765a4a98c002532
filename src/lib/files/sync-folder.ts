import { open } from 'node:fs/promises'

/** A file's name is on the disk only when its folder has been synced, too. @throws the system's error */
export async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder, 'r')
  try {
    await handle.sync()
  } catch (error) {
    // Some file systems (and Windows) cannot sync a folder; there is nothing more that one could do on them.
    const code = error instanceof Error && 'code' in error ? error.code : null
    if (code !== 'EINVAL' && code !== 'EPERM' && code !== 'ENOTSUP') throw error
  } finally {
    await handle.close()
  }
}
