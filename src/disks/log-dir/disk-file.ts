import { bytesAt, errorCode, type Files, type OpenFile } from '../../hosts/files.js'

/** The default size of one read. */
export const WINDOW_BYTES = 1024 * 1024
/** A bad sector makes one page unreadable. */
export const PAGE_BYTES = 4096
/** The value that replaces unreadable bytes. It is not 0, which would look like preallocated space. */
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
   * Opens a file, passes it to `read`, and closes it.
   * @param windowBytes the size of one read, which should be small for random access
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

  /** Reads `length` bytes, or fewer at the end of the file. */
  async bytes(at: number, length: number): Promise<Buffer> {
    const end = Math.min(at + length, this.size)
    if (end <= at) return Buffer.alloc(0)
    if (at < this.windowAt || end > this.windowAt + this.window.length) {
      this.window = await this.load(at, end, Math.min(Math.max(end, at + this.windowBytes), this.size))
      this.windowAt = at
    }
    return this.window.subarray(at - this.windowAt, end - this.windowAt)
  }

  async *pieces(from: number, end: number): AsyncGenerator<Buffer, void, undefined> {
    for (let at = from; at < end; at += WINDOW_BYTES) yield await this.bytes(at, Math.min(WINDOW_BYTES, end - at))
  }

  /** Reads at least up to `needed`, and at most up to `end`. After an error, it reads page by page. */
  private async load(from: number, needed: number, end: number): Promise<Buffer> {
    // Known bad pages are not read again: each attempt can take seconds.
    const whole = errorWithin(this.errors, from, end) === undefined ? await this.read(from, needed, end) : null
    if (whole instanceof Buffer) return whole
    const buffer = Buffer.alloc(end - from, FILLER)
    for (let at = from; at < end;) {
      const pageEnd = Math.min(end, at - (at % PAGE_BYTES) + PAGE_BYTES)
      if (errorWithin(this.errors, at, pageEnd) === undefined) {
        const [page, last] = [await this.read(at, pageEnd, pageEnd), this.errors.at(-1)]
        if (typeof page !== 'string') page.copy(buffer, at - from)
        else if (last?.end === at) last.end = pageEnd
        else this.errors.push({ at, end: pageEnd, code: page })
      }
      at = pageEnd
    }
    return buffer
  }

  /** @returns the error code if it fails */
  private async read(at: number, needed: number, end: number): Promise<Buffer | string> {
    const bytes = await bytesAt(this.handle, at, end - at, needed - at).catch(errorCode)
    return typeof bytes === 'string' || bytes.length >= needed - at ? bytes : 'unexpected end of file'
  }
}

export function errorWithin(errors: readonly ReadError[], from: number, end: number): ReadError | undefined {
  return errors.find((error) => error.at < end && error.end > from)
}
