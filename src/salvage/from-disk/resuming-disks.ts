import { dirname, resolve } from 'node:path'
import pLimit from 'p-limit'
import { PAGE_BYTES } from '../../disks/log-dir/disk-file.js'
import type { Disks } from '../../hosts/disks.js'
import { errorCode, type Files, HostError, type OpenFile, UnansweredError } from '../../hosts/files.js'
import type { Shell } from '../../hosts/shell.js'
import { readPart, shellFiles } from '../../hosts/shell-files.js'
import type { Clock } from '../../lib/clock.js'
import { DeadlineError, withDeadline } from '../../lib/deadline.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { addTo } from '../../lib/groups.js'
import { delayBeforeRetry, SAVE_RETRIES } from '../../lib/retry.js'

export interface ResumingOptions {
  readonly clock: Clock
  readonly stop: AbortSignal
  /** How long a read may deliver nothing before it is skipped. */
  readonly patienceMs: number
  /** If the page after a skipped span also hangs, the next skipped span is this many times as long. */
  readonly skipGrowth: number
  readonly notice: (line: string) => void
}

/** A skipped range of bytes in a file. `end` is exclusive. */
interface Span {
  readonly at: number
  readonly end: number
}

/** A disk that has answered no read for this long is not read again in this pass. */
const SILENT_DISK_MS = 300_000

/** A local read that hangs keeps one of the four threads of Node.js, and writing the salvage needs one too. */
const localReads = pLimit(3)
let hangingLocalReads = 0

/**
 * Wraps the disks for one pass of a save. After a lost connection, it reconnects and repeats the call.
 *
 * A read that hangs is skipped like a bad sector, so that the records after it are still saved. Such a read cannot be
 * cancelled, and blocks everything that shares its shell. From then on, its file is therefore read through a spare
 * shell, one read at a time. Skipped bytes are not known to be damaged: `hasUnread` reports the folders in which a gap
 * proves nothing.
 */
export class ResumingDisks {
  readonly files: Disks
  /** Whether something was skipped that another pass may be able to read. */
  hasSkipped = false
  readonly #unreadFolders = new Set<string>()
  /** The skipped spans by path. Every file in which a read got no answer has an entry, which may be empty. */
  readonly #skipped = new Map<string, Span[]>()
  readonly #shellFiles = new WeakMap<Shell, Files>()
  readonly #unreachable = new Map<number | null, HostError>()
  readonly #spareReads = pLimit(1)
  readonly #noticed = new WeakSet<HostError>()
  /** The number of finished calls. Failures count towards the retry limit only while this does not change. */
  #progress = 0
  #silentMs = 0

  constructor(
    private readonly disks: Disks,
    private readonly options: ResumingOptions,
  ) {
    const call = <T>(path: string, folder: string, use: (files: Files, path: string) => Promise<T>): Promise<T> =>
      this.#reconnecting(path, () => use(...this.#route(path))).catch((error: unknown) => this.#failed(folder, error))
    this.files = {
      ...disks,
      stat: (path) => call(path, dirname(path), (files, own) => files.stat(own)),
      list: (path) => call(path, path, (files, own) => files.list(own)),
      open: (path) => call(path, dirname(path), async (files, own) => this.#opened(path, files, await files.open(own))),
    }
  }

  /** Whether something in this folder was not read, for another reason than damage. */
  hasUnread(folder: string): boolean {
    return this.#unreadFolders.has(folder)
  }

  #route(path: string): [Files, string] {
    const remote = parseHostPath(path)
    if (remote === null) return [this.disks, path]
    const shell = this.disks.liveShellOf(remote.broker, 'main')
    const files = this.#shellFiles.get(shell) ?? shellFiles(shell, { silenceMs: this.options.patienceMs })
    this.#shellFiles.set(shell, files)
    return [files, remote.path]
  }

  #opened(path: string, openedOn: Files, first: OpenFile): OpenFile {
    let current = { files: openedOn, file: first }
    const readShared = async (at: number, length: number): Promise<Buffer | null> => {
      const [files, own] = this.#route(path)
      if (files === this.disks) return readLocally(() => first.read(at, length), this.options.patienceMs)
      if (files !== current.files) current = { files, file: await files.open(own) }
      return current.file.read(at, length)
    }
    const read = async (at: number, length: number): Promise<Buffer> => {
      if (!this.#skipped.has(path)) {
        const bytes = await this.#reconnecting(path, () => readShared(at, length)).catch(nullIfUnanswered)
        if (bytes !== null) return bytes
        if (!this.#skipped.has(path)) this.#skipped.set(path, [])
      }
      return this.#spareReads(() => this.#readAlone(path, at, length))
    }
    return {
      ...first,
      read: (at, length) => read(at, length).catch((error: unknown) => this.#failed(dirname(path), error)),
    }
  }

  async #readAlone(path: string, at: number, length: number): Promise<Buffer> {
    const { clock, patienceMs, skipGrowth, notice } = this.options
    const spans = this.#skipped.get(path) ?? []
    if (spans.some((span) => span.at < at + length && span.end > at)) throw new UnansweredError(path)
    if (this.#silentMs >= SILENT_DISK_MS) {
      throw new HostError(`${path}: its disk has answered no read for ${SILENT_DISK_MS / 1000} s. Try again.`)
    }
    const [remote, begunMs] = [parseHostPath(path), clock.monotonicMs()]
    const read = (): Promise<Buffer> =>
      readPart(this.disks.liveShellOf(remote?.broker ?? null, 'spare'), remote?.path ?? resolve(path), at, length, {
        silenceMs: patienceMs,
      })
    const bytes = await this.#reconnecting(path, read).catch(nullIfUnanswered)
    this.#silentMs = bytes === null ? this.#silentMs + clock.monotonicMs() - begunMs : 0
    if (bytes !== null) return bytes
    // Only a read within one page skips a span. The caller repeats a longer read page by page to find the bad page.
    if ((at % PAGE_BYTES) + length <= PAGE_BYTES) {
      const page = at - (at % PAGE_BYTES)
      const before = spans.find(({ end }) => end === page)
      const size = before === undefined ? PAGE_BYTES : (before.end - before.at) * skipGrowth
      addTo(this.#skipped, path, { at: page, end: page + size })
      if (before === undefined) notice(`${path} does not answer at byte ${page}. The save continues behind that place.`)
    }
    throw new UnansweredError(path)
  }

  async #reconnecting<T>(path: string, call: () => Promise<T>): Promise<T> {
    const { clock, stop, notice } = this.options
    const host = parseHostPath(path)?.broker ?? null
    for (let failures = 0, seen = this.#progress; ; seen = this.#progress) {
      if (failures > 0) await clock.sleep(delayBeforeRetry(SAVE_RETRIES, failures))
      // After a stop, abandoned reads must not continue for gigabytes.
      const ended = stop.aborted ? new HostError('stopped') : this.#unreachable.get(host)
      if (ended !== undefined) throw ended
      try {
        const result = await call()
        this.#progress += 1
        return result
      } catch (error) {
        if (!(error instanceof HostError) || error instanceof UnansweredError) {
          this.#progress += 1
          throw error
        }
        failures = seen === this.#progress ? failures + 1 : 1
        if (failures > SAVE_RETRIES.retries) {
          this.#unreachable.set(host, error)
          throw error
        }
        if (host !== null && !this.#noticed.has(error)) notice(`Connecting to the host of broker ${host} again.`)
        this.#noticed.add(error)
      }
    }
  }

  /** Rethrows an error. An unanswered call gets an error code, so that the log's reader continues after that place. */
  #failed(folder: string, error: unknown): never {
    const isUnanswered = error instanceof UnansweredError
    if (isUnanswered || ['EACCES', 'EPERM'].includes(errorCode(error))) this.#unreadFolders.add(folder)
    this.hasSkipped ||= isUnanswered
    throw isUnanswered ? Object.assign(new Error(error.message), { code: 'no answer' }) : error
  }
}

function nullIfUnanswered(error: unknown): null {
  if (error instanceof UnansweredError) return null
  throw error
}

/** Reads from a local disk. Returns null if this read hangs, or an earlier one still does. */
function readLocally(read: () => Promise<Buffer>, patienceMs: number): Promise<Buffer | null> {
  return localReads(async () => {
    if (hangingLocalReads > 0) return null
    const reading = read()
    try {
      return await withDeadline(patienceMs, String, () => reading)
    } catch (error) {
      if (!(error instanceof DeadlineError)) throw error
      hangingLocalReads += 1
      void Promise.allSettled([reading]).then(() => {
        hangingLocalReads -= 1
      })
      return null
    }
  })
}
