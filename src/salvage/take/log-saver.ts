import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { within } from '../../kafka/replication/ranges.js'
import { SegmentFile } from '../folder/segment-file.js'
import type { SalvagedFile } from '../manifest.js'
import { salvagedPath } from '../manifest-file.js'
import { type CountedRecords, countedIn, NO_RECORDS, sumOf } from './counted-batches.js'
import type { WantedLog } from './wanted-logs.js'

/** Kafka's default segment.bytes. */
const SEGMENT_BYTES = 1024 * 1024 * 1024
/** A segment's indexes keep offsets relative to its first one, as int32. */
const SEGMENT_OFFSETS = 2_147_483_647

/** What one file holds. Whether anything is missing is known once every replica was read. */
export type SavedRecords = Omit<SalvagedFile, 'complete' | 'reason'>

export interface PartitionToSave extends TopicPartition {
  readonly topicId: string | null
}

/** A file that is being written, and what was written of it so far. */
interface OpenSegment {
  readonly file: SegmentFile
  readonly baseOffset: number
  readonly saved: SavedRecords
}

/**
 * Saves batches of one replica unchanged, in new segment files. The manifest lists the offset `ranges` that each file
 * accounts for, including the gaps of compaction. Example: offsets 0-99 were read, and compaction has left only 40-59.
 * The file's ranges are 0-99, so that the rest does not count as missing.
 */
export class LogSaver {
  private readonly finished: SavedRecords[] = []
  private open: OpenSegment | null = null

  constructor(
    private readonly folder: string,
    private readonly partition: PartitionToSave,
    private readonly wanted: WantedLog,
    private readonly segmentBytes: number = SEGMENT_BYTES,
  ) {}

  /** Each file, as far as it is written. */
  get files(): readonly SavedRecords[] {
    return this.open === null || this.open.saved.batches === 0 ? this.finished : [...this.finished, this.open.saved]
  }

  /**
   * Appends batches in ascending order. One call at a time.
   * @param read the offsets that were read so far. A file accounts for those in its batches, and in the gaps before
   * them.
   * @throws the system's error
   */
  async write(batches: readonly RecordBatch[], read: readonly OffsetRange[]): Promise<void> {
    let pending: RecordBatch[] = []
    let bytes = this.open?.file.bytes ?? 0
    for (const batch of batches) {
      const base = this.open?.baseOffset
      const isFull =
        base === undefined ||
        bytes + batch.bytes.length > this.segmentBytes ||
        batch.lastOffset - base > SEGMENT_OFFSETS
      // A single batch may be larger than a segment.
      if (isFull && (base === undefined || bytes > 0)) {
        await this.append(pending, read)
        await this.finish()
        this.open = this.segment(batch.baseOffset)
        pending = []
        bytes = 0
      }
      pending.push(batch)
      bytes += batch.bytes.length
    }
    await this.append(pending, read)
  }

  /**
   * Closes the last file.
   * @param read all offsets that were read. The last file also accounts for those after its last batch, and is empty if
   * compaction has left no batch.
   */
  async finish(read: readonly OffsetRange[] = []): Promise<void> {
    const ranges = within(read, this.namedEnd, Number.POSITIVE_INFINITY)
    const [first] = ranges
    if (first !== undefined) this.open ??= this.segment(first.from)
    if (this.open === null) return
    const { file, saved } = this.open
    await file.close()
    this.finished.push(first === undefined ? saved : { ...saved, ranges, sha256: file.sha256 })
    this.open = null
  }

  /** Closes the file after a failure. */
  async abandon(): Promise<void> {
    await this.open?.file.close().catch(() => {})
  }

  /** The offset after those that the finished files account for. */
  private get namedEnd(): number {
    return (this.finished.at(-1)?.ranges.at(-1)?.to ?? -1) + 1
  }

  private segment(baseOffset: number): OpenSegment {
    const { broker, alsoOn } = this.wanted
    const { topic, topicId, partition } = this.partition
    const { path, file } = this.createFile(baseOffset)
    const saved = { topic, topicId, partition, broker, alsoOn, path, ranges: [], batches: 0, bytes: 0, sha256: '' }
    return { file, baseOffset, saved: { ...saved, ...NO_RECORDS } }
  }

  /**
   * Another file may start with the same offset, as when one batch spans the truncation points of two elections. The
   * nearest free lower name is then used if there is one, because Kafka's tools expect no batch below a segment's name.
   */
  private createFile(baseOffset: number): { readonly path: string; readonly file: SegmentFile } {
    const replica = { ...this.partition, broker: this.wanted.broker }
    for (let taken = 0; ; taken += 1) {
      const path = salvagedPath(replica, taken <= baseOffset ? baseOffset - taken : taken)
      const file = SegmentFile.create(this.folder, path)
      if (file !== null) return { path, file }
    }
  }

  private async append(batches: readonly RecordBatch[], read: readonly OffsetRange[]): Promise<void> {
    const last = batches.at(-1)
    if (this.open === null || last === undefined) return
    const { file, baseOffset, saved } = this.open
    await file.append(batches.map((batch) => batch.bytes))
    const ranges = within(read, this.namedEnd, last.lastOffset + 1)
    const counted = batches.reduce((sum: CountedRecords, batch) => sumOf(sum, countedIn(batch, ranges)), saved)
    this.open = {
      file,
      baseOffset,
      // All figures change together, after the write, so that a manifest never lists more than the file holds.
      saved: {
        ...saved,
        ...counted,
        ranges,
        batches: saved.batches + batches.length,
        bytes: file.bytes,
        sha256: file.sha256,
      },
    }
  }
}
