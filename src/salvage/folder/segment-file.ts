import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { type FileHandle, open } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { makeAnyFolder, makeFolder } from '../../lib/files/make-folder.js'
import { codeOf } from '../../lib/text/error-text.js'

/** A new file of record batches, being written. */
export class SegmentFile {
  private readonly hash = createHash('sha256')
  private size = 0

  private constructor(private readonly handle: FileHandle) {}

  /** Null: the name is taken. @throws the system's error */
  static async create(folder: string, path: string): Promise<SegmentFile | null> {
    const own = dirname(join(folder, path))
    // The salvage's folder is known to lie in no log directory. Only what is in it already can be a link into one.
    if (existsSync(dirname(own))) makeFolder(own)
    else makeAnyFolder(own)
    try {
      return new SegmentFile(await open(join(folder, path), 'wx', 0o600))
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
    const bytes = parts.reduce((sum, part) => sum + part.length, 0)
    try {
      const { bytesWritten } = await this.handle.writev(parts)
      // A disk that fills up takes a part, and refuses only the next write.
      if (bytesWritten < bytes) await this.handle.appendFile(Buffer.concat(parts).subarray(bytesWritten))
    } catch (error) {
      // A replay refuses a file that is longer than the manifest says.
      await this.handle.truncate(this.size)
      throw error
    }
    for (const part of parts) this.hash.update(part)
    this.size += bytes
  }

  /** It is synced with all others, once everything was saved (SalvageFolder.finish). */
  close(): Promise<void> {
    return this.handle.close()
  }
}
