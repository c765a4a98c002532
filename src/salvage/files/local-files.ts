import { spawnSync } from 'node:child_process'
import { open, readdir, readFile, stat, statfs } from 'node:fs/promises'
import { realPathOf } from '../../lib/files/log-directories.js'
import { type Files, isListedAsLocked } from './files.js'

/** Linux opens a file with this flag without reading it, and without the permission to. */
const O_PATH = 0o10000000

export const localFiles: Files = {
  async stat(path) {
    const found = await stat(path)
    const { size, mode, uid, gid, dev, mtimeMs } = found
    const kind = found.isFile() ? 'file' : found.isDirectory() ? 'directory' : 'other'
    return { kind, size, mode: mode & 0o7777, uid, gid, device: dev, modifiedAt: Math.floor(mtimeMs / 1000) }
  },
  list: (path) => readdir(path),
  async open(path) {
    const handle = await open(path, 'r')
    try {
      return {
        size: (await handle.stat()).size,
        read: async (buffer, at) => (await handle.read(buffer, 0, buffer.length, at)).bytesRead,
        close: () => handle.close(),
      }
    } catch (error) {
      await handle.close()
      throw error
    }
  },
  realPath: async (path) => realPathOf(path),
  async space(path) {
    const { bavail, bsize, files, ffree } = await statfs(path)
    return { freeBytes: bavail * bsize, freeInodes: files === 0 ? null : ffree }
  },
  async isLocked(path) {
    const found = await stat(path, { bigint: true }).catch(() => null)
    if (found === null) return false
    const locks = await readFile('/proc/locks', 'utf8').catch(() => null)
    if (locks !== null) return isListedAsLocked(locks, String(found.ino), () => mountOf(path))
    const { stdout } = spawnSync('lsof', ['-t', '--', path], { encoding: 'utf8', timeout: 10_000 })
    return (stdout ?? '').trim() !== ''
  },
}

async function mountOf(path: string): Promise<string> {
  const handle = await open(path, O_PATH)
  const info = await readFile(`/proc/self/fdinfo/${handle.fd}`, 'utf8').finally(() => handle.close())
  return info + (await readFile('/proc/self/mountinfo', 'utf8'))
}
