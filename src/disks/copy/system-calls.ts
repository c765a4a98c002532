import { getSystemErrorName } from 'node:util'
import { loadKoffi } from '../../kafka/cluster/logins/load-koffi.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'

/** Linux system calls that Node.js lacks. */
export interface SystemCalls {
  /** Swaps two paths of one file system atomically. @throws the system's error */
  exchange(first: string, second: string): void
  /**
   * Locks a whole file until its descriptor is closed. Returns false if it is already locked.
   * @throws the system's error
   */
  tryLock(descriptor: number): boolean
  /** Drops a synced file from the page cache, so that the next read comes from the disk. */
  dropCache(descriptor: number): void
}

const AT_FDCWD = -100
const RENAME_EXCHANGE = 2
/**
 * This kind of lock conflicts with the JVM's fcntl lock. Unlike F_SETLK, it survives when this process closes another
 * descriptor of the file.
 */
const F_OFD_SETLK = 37
const F_WRLCK = 1
/** Size of struct flock on 64-bit Linux. With all other fields 0, it covers the whole file. */
const FLOCK_BYTES = 32
const POSIX_FADV_DONTNEED = 4

let calls: SystemCalls | null = null

/** Binds the system calls on first use. @throws RefusedError if this machine lacks them */
export function systemCalls(): SystemCalls {
  if (process.platform !== 'linux') throw new RefusedError('step', 'Logs can be copied on Linux only.')
  try {
    calls ??= bind()
    return calls
  } catch (error) {
    throw new RefusedError('step', `Logs cannot be exchanged safely on this machine: ${errorText(error)}`)
  }
}

/**
 * Drops a file from the page cache if possible. A machine without that call must still be able to keep the logs that a
 * copy to a host displaces.
 */
export function dropCache(descriptor: number): void {
  try {
    systemCalls().dropCache(descriptor)
  } catch {}
}

function bind(): SystemCalls {
  const koffi = loadKoffi()
  const libc = koffi.load(null)
  const renameat2 = libc.func('int renameat2(int, const char *, int, const char *, unsigned int)')
  const fcntl = libc.func('int fcntl(int, int, ...)')
  const fadvise = libc.func('int posix_fadvise(int, long, long, int)')
  const lastError = (call: string): NodeJS.ErrnoException => {
    const code = getSystemErrorName(-koffi.errno())
    return Object.assign(new Error(`${code}: ${call}`), { code })
  }
  return {
    exchange(first, second) {
      if (renameat2(AT_FDCWD, first, AT_FDCWD, second, RENAME_EXCHANGE) !== 0) throw lastError(`exchange '${first}'`)
    },
    tryLock(descriptor) {
      const lock = Buffer.alloc(FLOCK_BYTES)
      new Int16Array(lock.buffer, lock.byteOffset, 1)[0] = F_WRLCK
      if (fcntl(descriptor, F_OFD_SETLK, 'void *', lock) === 0) return true
      const error = lastError('lock')
      if (error.code === 'EAGAIN' || error.code === 'EACCES') return false
      throw error
    },
    dropCache: (descriptor) => void fadvise(descriptor, 0, 0, POSIX_FADV_DONTNEED),
  }
}
