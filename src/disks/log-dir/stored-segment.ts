import pLimit, { type LimitFunction } from 'p-limit'
import { errorCode, type Files, unusable } from '../../hosts/files.js'
import { AT } from '../../kafka/records/layout.js'
import { BatchRuns, type Run, type RunRules } from './batch-runs.js'
import { DiskFile, errorWithin, type ReadError, WINDOW_BYTES } from './disk-file.js'
import {
  type Extent,
  headerAt,
  intactBatches,
  type OffsetBounds,
  type Reach,
  type Tail,
  tailFrom,
  WHOLE_FILE,
} from './intact-batches.js'
import { confirms, type EndEvidence, fromLastEntry, type IndexEntry, indexedEnds } from './segment-index.js'

export interface SegmentName extends OffsetBounds {
  readonly files: Files
  readonly path: string
  /** A `.log.swap` file: finished output of the log cleaner that Kafka had not yet renamed. */
  readonly isSwap: boolean
}

/** Gets each batch with a valid CRC. The scan waits for a returned promise. */
type OnBatch = (batch: Extent) => Promise<void> | undefined

/** Runs the scan of a whole segment on files of its own, and so has the very bytes that were verified. */
export type SegmentCopier = (
  name: SegmentName,
  scan: (files: Files, onBatch: OnBatch) => Promise<SegmentScan>,
) => Promise<SegmentScan>

/** whole: every batch is read, as it is for a copier. tail: only those from the last usable index entry on. */
export type Depth = 'whole' | 'tail' | SegmentCopier

/** Read at once of a tail, and the zeros that end it. Bytes. */
const TAIL_BYTES = 64 * 1024

/** Many logs are opened at once. Only so many of their large files are scanned, each with a window in memory. */
const LONG_SCANS = 4
const longScans = new WeakMap<Files, LimitFunction>()

function inTurn<T>(files: Files, { size }: DiskFile, scan: () => Promise<T>): Promise<T> {
  const limit = longScans.get(files) ?? pLimit(LONG_SCANS)
  longScans.set(files, limit)
  return size <= TAIL_BYTES ? scan() : limit(scan)
}

/** The result of reading a segment, or its tail, once. */
export interface SegmentScan {
  /** The byte at which the reading began. */
  readonly from: number
  readonly runs: readonly Run[]
  readonly tail: Tail
  readonly showsCompaction: boolean
  readonly indexed: readonly EndEvidence[]
  /** One line that names the file, and what is wrong with the bytes between two runs. */
  readonly damageText: (at: number, end?: number) => string
}

/** Damaged bytes that held at most offsets `from` to `to` (inclusive). */
export interface Damage {
  readonly from: number
  readonly to: number
  /** One line that names file and byte. */
  readonly text: string
}

/** One segment of a mounted log. It is scanned when first needed: most segments hold no wanted offset. */
export class StoredSegment {
  private scanned: Promise<SegmentScan> | null = null
  private tailScanned: Promise<SegmentScan> | null = null
  private nearScanned: Promise<SegmentScan | null> | null = null
  /** Where the last read ended, so that the next one need not search. */
  private resume = { offset: -1, at: 0 }

  constructor(
    readonly name: SegmentName,
    private readonly rules: Pick<RunRules, 'isCompacted' | 'epochs'>,
    private readonly depth: Depth = 'whole',
  ) {}

  /** Rejects only with HostError or a copier's error: a file that cannot be opened is damaged as a whole. */
  scan(): Promise<SegmentScan> {
    const scan = (files: Files, onBatch?: OnBatch): Promise<SegmentScan> =>
      DiskFile.use(files, this.name.path, (file) =>
        inTurn(files, file, () => this.scanFile(file, WHOLE_FILE, onBatch)),
      ).catch((error: unknown) => this.unreadable(error))
    this.scanned ??= typeof this.depth === 'function' ? this.depth(this.name, scan) : scan(this.name.files)
    return this.scanned
  }

  /** A scan that shows how the segment ends, as deep as was asked for. Rejects only with HostError. */
  ending(): Promise<SegmentScan> {
    if (this.depth !== 'tail') return this.scan()
    this.tailScanned ??= DiskFile.use(this.name.files, this.name.path, (file) => this.scanTail(file), TAIL_BYTES).catch(
      (error: unknown) => this.unreadable(error),
    )
    return this.tailScanned
  }

  /**
   * A scan that shows what the segment has at this offset. What is at risk lies at the end of a log, so at depth `tail`
   * it begins at an index entry before the offset. That is believed only if its batches follow each other without a
   * gap: anything else is judged from the whole segment. Rejects as `scan` does.
   */
  async scanAround(offset: number): Promise<SegmentScan> {
    if (this.depth !== 'tail' || this.scanned !== null) return this.scan()
    const { files, path, baseOffset } = this.name
    const ending = await this.ending()
    if (isUnbrokenAt(ending, offset)) return ending
    if (ending.from === 0 || offset >= (ending.runs[0]?.from ?? 0)) return this.scan()
    const isBefore = (entry: IndexEntry): boolean => baseOffset + entry.offset <= offset
    const read = (file: DiskFile) => inTurn(files, file, () => this.scanFromEntry(file, isBefore))
    this.nearScanned ??= DiskFile.use(files, path, read).catch(unusable)
    const near = await this.nearScanned
    return near !== null && isUnbrokenAt(near, offset) ? near : this.scan()
  }

  /** At least the runs that begin below this offset. Rejects only with HostError. */
  async runsBelow(offset: number): Promise<readonly Run[]> {
    if (this.depth !== 'tail' || offset >= this.name.endOffset) return (await this.scan()).runs
    const read = async (file: DiskFile): Promise<readonly Run[]> =>
      (await this.runsOf(file, WHOLE_FILE, offset)).finish()
    return DiskFile.use(this.name.files, this.name.path, read, TAIL_BYTES).catch(
      (error: unknown) => unusable(error) ?? [],
    )
  }

  /**
   * The batches of a run that hold offsets `from` to `to`, about `maxBytes` of them. Empty: compaction left none.
   * @returns one line instead if the disk has failed since the scan
   */
  read(run: Run, from: number, to: number, maxBytes: number): Promise<Buffer | string> {
    const read = async (file: DiskFile): Promise<Buffer | string> => {
      let start = this.resume.offset <= from ? Math.max(run.at, this.resume.at) : run.at
      let end = start
      while (end < run.end && end - start < maxBytes) {
        const header = await headerAt(file, end)
        if (header === null || header.end > run.end) {
          if (end > start) break
          return describeDamage(this.name.path, file.errors, null)(end)
        }
        if (header.from > to) break
        end = header.end
        if (header.to < from) start = end
        this.resume = { offset: header.to + 1, at: end }
      }
      const bytes = await file.bytes(start, end - start)
      const error = errorWithin(file.errors, start, end)
      if (error === undefined) return bytes
      const isFirstWhole = ((await headerAt(file, start))?.end ?? end) <= error.at
      return isFirstWhole
        ? bytes.subarray(0, error.at - start)
        : describeDamage(this.name.path, file.errors, null)(start)
    }
    const windowBytes = Math.min(WINDOW_BYTES, run.end - run.at)
    return DiskFile.use(this.name.files, this.name.path, read, windowBytes).catch((error: unknown) =>
      this.failureText(error),
    )
  }

  /** The damage that reading has resumed after. Does not start a scan. */
  async skippedDamage(): Promise<Damage[]> {
    const scanned = this.scanned ?? this.tailScanned
    if (scanned === null) return []
    const { from, runs, damageText } = await scanned
    return runs.flatMap((run, index) => {
      const { end, to } = runs[index - 1] ?? { end: from, to: this.name.baseOffset - 1 }
      return run.at === end ? [] : { from: to + 1, to: run.from - 1, text: damageText(end, run.at) }
    })
  }

  private async scanTail(file: DiskFile): Promise<SegmentScan> {
    const tail = file.size > TAIL_BYTES ? await this.scanFromEntry(file, () => true) : null
    return tail ?? this.scanFile(file, { from: 0, zeros: TAIL_BYTES })
  }

  /** From a late index entry that is wanted, and that the batches confirm. Null: none was found. */
  private scanFromEntry(file: DiskFile, isWanted: (entry: IndexEntry) => boolean): Promise<SegmentScan | null> {
    return fromLastEntry(this.name.files, this.name.path, file.size, async (entry) => {
      if (!isWanted(entry) || !(await confirms(file, entry, this.name.baseOffset))) return null
      const scan = await this.scanFile(file, { from: entry.position, zeros: TAIL_BYTES })
      return scan.runs[0]?.at === entry.position ? scan : null
    })
  }

  private async scanFile(file: DiskFile, reach: Reach, onBatch?: OnBatch): Promise<SegmentScan> {
    const oldFormat = reach.from === 0 ? oldFormatOf(await file.bytes(0, AT.records)) : null
    const found = await this.runsOf(file, reach, Number.POSITIVE_INFINITY, onBatch)
    const runs = found.finish()
    const intactEnd = runs.at(-1)?.end ?? reach.from
    return {
      from: reach.from,
      runs,
      tail: await tailFrom(file, intactEnd, reach),
      showsCompaction: found.showsCompaction,
      indexed: await this.indexed(intactEnd, file.size),
      damageText: describeDamage(this.name.path, file.errors, oldFormat),
    }
  }

  private async runsOf(file: DiskFile, reach: Reach, belowOffset: number, onBatch?: OnBatch): Promise<BatchRuns> {
    const found = new BatchRuns({ ...this.name, ...this.rules, fileBytes: file.size })
    for await (const batch of intactBatches(file, this.name, reach)) {
      found.add(batch)
      if (onBatch !== undefined) await onBatch(batch)
      if (batch.from >= belowOffset) break
    }
    return found
  }

  private async unreadable(error: unknown): Promise<SegmentScan> {
    return {
      from: 0,
      runs: [],
      tail: 'damaged',
      showsCompaction: false,
      indexed: await this.indexed(0, Number.POSITIVE_INFINITY),
      damageText: () => this.failureText(error),
    }
  }

  private async indexed(at: number, end: number): Promise<EndEvidence[]> {
    const { files, path, baseOffset, endOffset } = this.name
    return (await indexedEnds(files, path, baseOffset, { at, end })).filter(
      (evidence) => evidence.endOffset <= endOffset,
    )
  }

  private failureText(error: unknown): string {
    const code = errorCode(error)
    return `${this.name.path} ${code === 'ENOENT' ? 'is missing' : `cannot be read (${code})`}`
  }
}

/** Whether a scan has this offset, and skips neither a byte nor an offset. */
function isUnbrokenAt({ from, runs, tail }: SegmentScan, offset: number): boolean {
  const follows = (run: Run, index: number): boolean =>
    run.at === (runs[index - 1]?.end ?? from) && run.from === (runs[index - 1]?.to ?? run.from - 1) + 1
  return tail !== 'damaged' && runs.every(follows) && runs.some((run) => run.from <= offset && offset <= run.to)
}

/** Takes no DiskFile: the returned function outlives the scan, and would keep the file's read window in memory. */
function describeDamage(
  path: string,
  errors: readonly ReadError[],
  oldFormat: number | null,
): SegmentScan['damageText'] {
  return (at, end = Number.POSITIVE_INFINITY) => {
    const error = errorWithin(errors, at, end)
    if (error !== undefined) return `${path} cannot be read at byte ${error.at} (${error.code})`
    const damaged = `${path} is damaged at byte ${at}`
    if (at > 0 || oldFormat === null) return damaged
    return `${damaged}, or holds unsupported messages of format ${oldFormat} (before Kafka 0.11)`
  }
}

export function oldFormatOf(head: Buffer): number | null {
  const magic = head[AT.magic]
  return (magic === 0 || magic === 1) && head.readInt32BE(AT.length) > 0 ? magic : null
}
