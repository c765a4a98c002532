import { errorCode, type Files, type OpenFile } from '../files/files.js'

/** Bytes read at once. */
export const WINDOW_BYTES = 1024 * 1024
/** A bad sector makes one page unreadable. */
export const PAGE_BYTES = 4096
/** Stands in for unreadable bytes. It is not 0, which would pass for preallocated space. */
const FILLER = 0xff

/** Bytes that could not be read; `end` is exclusive. */
export interface ReadError {
  readonly at: number
  end: number
  readonly code: string
}

/** A file on a failing disk: a read error costs only the pages that it affects. */
export class DiskFile {
  readonly errors: ReadError[] = []
  private window: Buffer = Buffer.alloc(0)
  private windowAt = 0

  private constructor(
    private readonly handle: OpenFile,
    readonly size: number,
    private readonly windowBytes: number,
  ) {}

  /**
   * @param windowBytes read at once; small for a reader that jumps
   * @throws the system's error if the file cannot be opened
   */
  static async use<T>(
    files: Files,
    path: string,
    read: (file: DiskFile) => Promise<T>,
    windowBytes = WINDOW_BYTES,
  ): Promise<T> {
    const handle = await files.open(path)
    try {
      return await read(new DiskFile(handle, handle.size, windowBytes))
    } finally {
      await handle.close()
    }
  }

  /** Fewer than `length` bytes only at the end of the file. */
  async bytes(at: number, length: number): Promise<Buffer> {
    const end = Math.min(at + length, this.size)
    if (end <= at) return Buffer.alloc(0)
    if (at < this.windowAt || end > this.windowAt + this.window.length) {
      this.window = await this.load(at, Math.min(Math.max(end, at + this.windowBytes), this.size))
      this.windowAt = at
    }
    return this.window.subarray(at - this.windowAt, end - this.windowAt)
  }

  async *pieces(from: number, end: number): AsyncGenerator<Buffer, void, undefined> {
    for (let at = from; at < end; at += WINDOW_BYTES) yield await this.bytes(at, Math.min(WINDOW_BYTES, end - at))
  }

  private async load(from: number, end: number): Promise<Buffer> {
    const buffer = Buffer.allocUnsafe(end - from)
    // Known bad pages are not read again: each attempt can take seconds.
    if (errorWithin(this.errors, from, end) === undefined && (await this.fill(buffer, from)) === null) return buffer
    for (let at = from; at < end; ) {
      const pageEnd = Math.min(end, at - (at % PAGE_BYTES) + PAGE_BYTES)
      await this.loadPage(buffer.subarray(at - from, pageEnd - from), at)
      at = pageEnd
    }
    return buffer
  }

  private async loadPage(page: Buffer, at: number): Promise<void> {
    const end = at + page.length
    if (errorWithin(this.errors, at, end) === undefined) {
      const code = await this.fill(page, at)
      if (code === null) return
      const last = this.errors.at(-1)
      if (last?.end === at) last.end = end
      else this.errors.push({ at, end, code })
    }
    page.fill(FILLER)
  }

  /** @returns the error code, or null once the buffer is full */
  private async fill(buffer: Buffer, at: number): Promise<string | null> {
    try {
      // A read that reaches a bad sector returns the bytes before it. Only the next read fails.
      for (let done = 0; done < buffer.length; ) {
        const bytesRead = await this.handle.read(buffer.subarray(done), at + done)
        if (bytesRead === 0) return 'unexpected end of file'
        done += bytesRead
      }
      return null
    } catch (error) {
      return errorCode(error)
    }
  }
}

export function errorWithin(errors: readonly ReadError[], from: number, end: number): ReadError | undefined {
  return errors.find((error) => error.at < end && error.end > from)
}
