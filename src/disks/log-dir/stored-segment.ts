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
  type ScanRange,
  type Tail,
  tailFrom,
  WHOLE_FILE,
} from './intact-batches.js'
import {
  batchesMatchIndexEntry,
  type EndEvidence,
  type IndexEntry,
  indexedEnds,
  searchIndexBackwards,
} from './segment-index.js'

export interface SegmentName extends OffsetBounds {
  readonly files: Files
  readonly path: string
  /** A `.log.swap` file: finished output of the log cleaner that Kafka had not yet renamed. */
  readonly isSwap: boolean
}

/** Gets each batch with a valid CRC. The scan waits for a returned promise. */
type OnBatch = (batch: Extent) => Promise<void> | undefined

/**
 * Runs the scan of a whole segment through its own `Files`, so that it can copy exactly the bytes that were verified.
 */
export type SegmentCopier = (
  name: SegmentName,
  scan: (files: Files, onBatch: OnBatch) => Promise<SegmentScan>,
) => Promise<SegmentScan>

/**
 * How much of a segment is read. `whole` and a copier read every batch. `tail` starts at the last usable index entry.
 */
export type Depth = 'whole' | 'tail' | SegmentCopier

/** The size of one read in a segment's tail, and the number of zeros that end the scan of a tail. */
export const TAIL_BYTES = 64 * 1024

/** Maximum concurrent scans of large files. Many logs are opened at once, and each scan keeps a window in memory. */
const MAX_LARGE_SCANS = 4
const largeScanLimits = new WeakMap<Files, LimitFunction>()

function withScanLimit<T>(files: Files, { size }: DiskFile, scan: () => Promise<T>): Promise<T> {
  const limit = largeScanLimits.get(files) ?? pLimit(MAX_LARGE_SCANS)
  largeScanLimits.set(files, limit)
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

  /**
   * Scans the whole segment once. A file that cannot be opened counts as damaged, so this rejects only with HostError
   * or a copier's error.
   */
  scan(): Promise<SegmentScan> {
    const scan = (files: Files, onBatch?: OnBatch): Promise<SegmentScan> =>
      DiskFile.use(files, this.name.path, (file) =>
        withScanLimit(files, file, () => this.scanFile(file, WHOLE_FILE, onBatch)),
      ).catch((error: unknown) => this.unreadable(error))
    this.scanned ??= typeof this.depth === 'function' ? this.depth(this.name, scan) : scan(this.name.files)
    return this.scanned
  }

  /** Scans the segment's tail, or all of it if `depth` asks for that. Rejects only with HostError. */
  ending(): Promise<SegmentScan> {
    if (this.depth !== 'tail') return this.scan()
    this.tailScanned ??= DiskFile.use(this.name.files, this.name.path, (file) => this.scanTail(file), TAIL_BYTES).catch(
      (error: unknown) => this.unreadable(error),
    )
    return this.tailScanned
  }

  /**
   * Returns a scan that shows what the segment holds at this offset. The records at risk lie at the end of a log, so at
   * depth `tail` the scan begins at an index entry before the offset. Such a partial scan is trusted only if its
   * batches have no gap. Otherwise the whole segment is scanned. Rejects as `scan` does.
   */
  async scanAround(offset: number): Promise<SegmentScan> {
    if (this.depth !== 'tail' || this.scanned !== null) return this.scan()
    const { files, path, baseOffset } = this.name
    const ending = await this.ending()
    if (isUnbrokenAt(ending, offset)) return ending
    if (ending.from === 0 || offset >= (ending.runs[0]?.from ?? 0)) return this.scan()
    const isBefore = (entry: IndexEntry): boolean => baseOffset + entry.offset <= offset
    const read = (file: DiskFile) => withScanLimit(files, file, () => this.scanFromEntry(file, isBefore))
    this.nearScanned ??= DiskFile.use(files, path, read).catch(unusable)
    const near = await this.nearScanned
    return near !== null && isUnbrokenAt(near, offset) ? near : this.scan()
  }

  /** Returns the runs that begin below this offset, and possibly more. Rejects only with HostError. */
  async runsBelow(offset: number): Promise<readonly Run[]> {
    if (this.depth !== 'tail' || offset >= this.name.endOffset) return (await this.scan()).runs
    const read = async (file: DiskFile): Promise<readonly Run[]> =>
      (await this.runsOf(file, WHOLE_FILE, offset)).finish()
    return DiskFile.use(this.name.files, this.name.path, read, TAIL_BYTES).catch(
      (error: unknown) => unusable(error) ?? [],
    )
  }

  /**
   * Reads about `maxBytes` of the run's batches that hold offsets `from` to `to`. The buffer is empty if compaction
   * left none. If the disk has failed since the scan, this returns a line about the failure instead.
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

  /** Lists the damage that an earlier scan has skipped. It does not start a scan. */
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

  /** Scans from a late index entry that passes `isWanted` and matches the batches. Returns null if none is found. */
  private scanFromEntry(file: DiskFile, isWanted: (entry: IndexEntry) => boolean): Promise<SegmentScan | null> {
    return searchIndexBackwards(this.name.files, this.name.path, file.size, async (entry) => {
      if (!isWanted(entry) || !(await batchesMatchIndexEntry(file, entry, this.name.baseOffset))) return null
      const scan = await this.scanFile(file, { from: entry.position, zeros: TAIL_BYTES })
      return scan.runs[0]?.at === entry.position ? scan : null
    })
  }

  private async scanFile(file: DiskFile, range: ScanRange, onBatch?: OnBatch): Promise<SegmentScan> {
    const oldFormat = range.from === 0 ? oldFormatOf(await file.bytes(0, AT.records)) : null
    const found = await this.runsOf(file, range, Number.POSITIVE_INFINITY, onBatch)
    const runs = found.finish()
    const intactEnd = runs.at(-1)?.end ?? range.from
    return {
      from: range.from,
      runs,
      tail: await tailFrom(file, intactEnd, range),
      showsCompaction: found.showsCompaction,
      indexed: await this.indexed(intactEnd, file.size),
      damageText: describeDamage(this.name.path, file.errors, oldFormat),
    }
  }

  private async runsOf(file: DiskFile, range: ScanRange, belowOffset: number, onBatch?: OnBatch): Promise<BatchRuns> {
    const found = new BatchRuns({ ...this.name, ...this.rules, fileBytes: file.size })
    for await (const batch of intactBatches(file, this.name, range)) {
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

/**
 * Builds a scan's `damageText`. It takes no DiskFile, because the returned function outlives the scan, and would keep
 * the file's read window in memory.
 */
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
