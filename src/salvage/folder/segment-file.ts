import { createHash } from 'node:crypto'
import { close, closeSync, existsSync, ftruncateSync, openSync, writeFile, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { makeAnyFolder, makeFolder } from '../../lib/files/make-folder.js'
import { codeOf } from '../../lib/text/error-text.js'

/**
 * Up to this many bytes, saved files are read and written synchronously. A salvage can have thousands of small files, and
 * a turn of the thread pool costs several times as much as the call itself.
 */
export const SMALL_PIECE_BYTES = 64 * 1024

/** A new file of record batches, being written. */
export class SegmentFile {
  private readonly hash = createHash('sha256')
  private size = 0
  private isClosed = false

  private constructor(private readonly descriptor: number) {}

  /** Null: the name is taken. @throws the system's error */
  static create(folder: string, path: string): SegmentFile | null {
    const own = dirname(join(folder, path))
    // The salvage's folder is known to lie in no log directory. Only what is in it already can be a link into one.
    if (existsSync(dirname(own))) makeFolder(own)
    else makeAnyFolder(own)
    try {
      return new SegmentFile(openSync(join(folder, path), 'wx', 0o600))
    } catch (error) {
      if (codeOf(error) === 'EEXIST') return null
      throw error
    }
  }

  /** Written so far. */
  get bytes(): number {
    return this.size
  }

  /** Of what was written so far, hex. */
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
      // A disk that fills up takes a part, and a replay refuses a file that is longer than the manifest says.
      ftruncateSync(this.descriptor, this.size)
      throw error
    }
    this.hash.update(bytes)
    this.size += bytes.length
  }

  /** It is synced with all others, once everything was saved (SalvageFolder.finish). */
  async close(): Promise<void> {
    // Even a failed close frees the descriptor, and a second one could close another file that has got its number.
    if (this.isClosed) return
    this.isClosed = true
    // A network file system writes the file out when it is closed.
    if (this.size > SMALL_PIECE_BYTES) await promisify(close)(this.descriptor)
    else closeSync(this.descriptor)
  }
}
