import { accessSync, constants, mkdtempSync, rmSync, statfsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const IN_MEMORY = '/dev/shm'
const NEEDED_BYTES = 2 ** 30

/**
 * The environment that puts temporary folders into memory, where the thousands of fsync calls of journals and salvages
 * cost nothing. Empty if TMPDIR is set, or if /dev/shm is missing, small or mounted noexec.
 */
export function scratchInMemory(): Record<string, string> {
  if (process.env.TMPDIR !== undefined) return {}
  let folder: string | null = null
  try {
    const { bavail, bsize } = statfsSync(IN_MEMORY)
    folder = mkdtempSync(join(IN_MEMORY, 'probe-'))
    writeFileSync(join(folder, 'script'), '', { mode: 0o700 })
    accessSync(join(folder, 'script'), constants.X_OK)
    return bavail * bsize < NEEDED_BYTES ? {} : { TMPDIR: IN_MEMORY }
  } catch {
    return {}
  } finally {
    if (folder !== null) rmSync(folder, { recursive: true })
  }
}
