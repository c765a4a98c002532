import { spawnSync } from 'node:child_process'
import fs from 'node:fs'
import { access, readFile, statfs } from 'node:fs/promises'
import { constants } from 'node:os'
import { promisify } from 'node:util'
import { realPathOf } from '../lib/files/log-directories.js'
import { errorCode, type Files, holderIn, mountIdIn, UnansweredError } from './files.js'

/** With this flag, Linux opens a file only as a handle, which needs no permission to read it. */
const O_PATH = 0o10000000

// An inspection makes about forty calls for each log. fs/promises is slower, and sends every call through the thread
// pool, even one that cannot wait for the disk.
const [open, readdir, stat] = [promisify(fs.open), promisify(fs.readdir), promisify(fs.stat)]

export const localFiles: Files = {
  async stat(path) {
    const found = await stat(path).catch(rethrowFileError(path))
    const { size, mode, uid, gid, dev, mtimeMs } = found
    const kind = found.isFile() ? 'file' : found.isDirectory() ? 'directory' : 'other'
    return { kind, size, mode: mode & 0o7777, uid, gid, device: dev, modifiedAt: Math.floor(mtimeMs / 1000) }
  },
  list: (path) => readdir(path).catch(rethrowFileError(path)),
  async open(path) {
    const descriptor = await open(path, 'r').catch(rethrowFileError(path))
    try {
      return {
        size: fs.fstatSync(descriptor).size,
        read: (at, length) => read(descriptor, at, length).catch(rethrowFileError(path)),
        close: async () => fs.closeSync(descriptor),
      }
    } catch (error) {
      fs.closeSync(descriptor)
      throw error
    }
  },
  realPath: async (path) => realPathOf(path),
  async space(path) {
    const { bavail, bsize, files, ffree } = await statfs(path)
    const refusal = await access(path, fs.constants.W_OK).catch(errorCode)
    return {
      freeBytes: bavail * bsize,
      freeInodes: files === 0 ? null : ffree,
      isReadOnly: refusal === 'EROFS',
      isDenied: refusal !== undefined,
      mountId: mountIdIn(await mountOf(path).catch(() => null)),
    }
  },
  async lockHolder(path) {
    const found = await stat(path, { bigint: true }).catch(() => null)
    if (found === null) return null
    const text = (file: string) => readFile(file, 'utf8').catch(() => null)
    const locks = await text('/proc/locks')
    if (locks !== null) return holderIn(locks, String(found.ino), () => mountOf(path), text)
    const { stdout } = spawnSync('lsof', ['-t', '--', path], { encoding: 'utf8', timeout: 10_000 })
    return stdout?.trim() ? `process ${Number.parseInt(stdout, 10)}` : null
  },
}

/** The errors that say nothing about a file: this machine lacks a resource, or has lost its connection to a disk. */
const TRANSIENT_ERRORS = [
  'EMFILE',
  'ENFILE',
  'ENOMEM',
  'EAGAIN',
  'EINTR',
  'EBUSY',
  'ETIMEDOUT',
  'ESTALE',
  'ENOTCONN',
  'ECONNRESET',
  'ECONNABORTED',
  'EHOSTUNREACH',
  'ENETDOWN',
  'ENETUNREACH',
  'ENOLINK',
  'ENODEV',
] as const

/**
 * Builds a `catch` handler that turns a transient error into UnansweredError. Errors are compared by number, because
 * Node.js has no `code` for some, such as ESTALE.
 */
function rethrowFileError(path: string): (error: NodeJS.ErrnoException) => never {
  return (error) => {
    const code = TRANSIENT_ERRORS.find((name) => -constants.errno[name] === error.errno)
    throw code === undefined ? error : new UnansweredError(`${path}: cannot be read at present (${code}). Try again.`)
  }
}

function read(descriptor: number, at: number, length: number): Promise<Buffer> {
  return new Promise((resolve, reject) =>
    fs.read(descriptor, Buffer.allocUnsafe(length), 0, length, at, (error, count, buffer) =>
      error === null ? resolve(buffer.subarray(0, count)) : reject(error),
    ),
  )
}

async function mountOf(path: string): Promise<string> {
  const descriptor = await open(path, O_PATH)
  const info = await readFile(`/proc/self/fdinfo/${descriptor}`, 'utf8').finally(() => fs.closeSync(descriptor))
  return info + (await readFile('/proc/self/mountinfo', 'utf8'))
}
