import { createHash } from 'node:crypto'
import { close, closeSync, existsSync, ftruncateSync, openSync, writeFile, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { makeAnyFolder, makeFolder } from '../../lib/files/make-folder.js'
import { codeOf } from '../../lib/text/error-text.js'

/**
 * Up to this many bytes, saved files are read and written synchronously. A save can have thousands of small files, and
 * a turn of the thread pool costs several times as much as the call itself.
 */
export const SMALL_PIECE_BYTES = 64 * 1024

/** A new file of record batches, being written. */
export class SegmentFile {
  private readonly hash = createHash('sha256')
  private size = 0
  private isClosed = false

  private constructor(private readonly descriptor: number) {}

  /** Returns null if the file exists already. @throws the system's error */
  static create(folder: string, path: string): SegmentFile | null {
    const own = dirname(join(folder, path))
    // Nothing may be saved inside a Kafka log directory. `folder` was checked for that, but an existing subfolder could
    // be a symbolic link into one, so `makeFolder` checks again.
    if (existsSync(dirname(own))) makeFolder(own)
    else makeAnyFolder(own)
    try {
      return new SegmentFile(openSync(join(folder, path), 'wx', 0o600))
    } catch (error) {
      if (codeOf(error) === 'EEXIST') return null
      throw error
    }
  }

  /** The number of bytes written so far. */
  get bytes(): number {
    return this.size
  }

  /** The SHA-256 of the bytes written so far, in hexadecimal. */
  get sha256(): string {
    return this.hash.copy().digest('hex')
  }

  /** After a failure only `close` may follow. @throws the system's error */
  async append(parts: readonly Buffer[]): Promise<void> {
    const bytes = Buffer.concat(parts)
    try {
      if (bytes.length > SMALL_PIECE_BYTES) await promisify(writeFile)(this.descriptor, bytes)
      else writeFileSync(this.descriptor, bytes)
    } catch (error) {
      // Remove what a full disk has accepted of this write, because a replay refuses a file that is longer than the
      // manifest says.
      ftruncateSync(this.descriptor, this.size)
      throw error
    }
    this.hash.update(bytes)
    this.size += bytes.length
  }

  /** Closes the file without syncing it. `SalvageFolder.finish` syncs all files together. */
  async close(): Promise<void> {
    // Even a failed close frees the descriptor, and a second one could close another file that has got its number.
    if (this.isClosed) return
    this.isClosed = true
    // A network file system writes the file out when it is closed.
    if (this.size > SMALL_PIECE_BYTES) await promisify(close)(this.descriptor)
    else closeSync(this.descriptor)
  }
}
