import { open, readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { loadKoffi } from '../../kafka/cluster/logins/load-koffi.js'

/**
 * With more dirty data than this on the machine, such as a running broker's, flushing could cost more than it saves.
 */
const MAX_DIRTY_KB = 128 * 1024

/**
 * Has Linux write all pending data of the folder's file system in one pass, instead of one small write for each later sync.
 * This only makes those syncs fast. It does not replace them, because syncfs reports no errors before Linux 5.8.
 */
export async function writeBack(folder: string): Promise<void> {
  try {
    const dirtyKb = /^Dirty: +(\d+)/m.exec(await readFile('/proc/meminfo', 'utf8'))?.[1]
    if (dirtyKb === undefined || Number(dirtyKb) > MAX_DIRTY_KB) return
    const syncfs = loadKoffi().load(null).func('int syncfs(int)')
    const handle = await open(folder)
    await promisify(syncfs.async)(handle.fd).finally(() => handle.close())
  } catch {
    // The system is not Linux, or the native module is missing.
  }
}
