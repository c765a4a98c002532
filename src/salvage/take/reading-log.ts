import type { Gap } from '../../disks/log-dir/stored-log.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../../kafka/records/read-batches.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { within } from '../../kafka/replication/ranges.js'
import { count } from '../../lib/text/wording.js'
import type { LogSaver, PartitionToSave, SavedRecords } from './log-saver.js'
import type { LogAnswer, LogRequest, Unread } from './log-source.js'
import type { WantedLog } from './wanted-logs.js'

/** A log is given up after this many consecutive responses without progress. */
const MAX_TRIES = 4
/** Maximum damaged places of one log that are described. The manifest lists the offsets of all of them. */
const NAMED_DAMAGE = 10

/** A log's current start offset, and its end offset, which is exclusive. */
export interface LogBounds {
  readonly logStartOffset: number
  readonly logEndOffset: number
}

/**
 * The batches that a response held for one log. If `search` is set, the log has nothing at the requested offset, and
 * the caller must pass the log's current bounds to `found`.
 */
export interface Taken {
  readonly batches: readonly RecordBatch[]
  readonly search: boolean
}

const UNEXPLAINED_GAP = 'the log skips offsets, and no broker answered whether the topic is compacted'

const NOTHING: Taken = { batches: [], search: false }

/** The state of one replica's log during a save. It interprets responses, and leaves the fetching to its caller. */
export class ReadingLog {
  /**
   * Wanted offsets that the replica holds in a form that cannot be saved. Whatever else is missing was merely not read,
   * so a new kind of failure can never pass for damage.
   */
  readonly damaged: OffsetRange[] = []
  /** Wanted offsets that the log start has passed since the plan was made, through retention or DeleteRecords. */
  readonly deleted: OffsetRange[] = []
  private readonly cursor: LogCursor
  private tries = 0
  private failure: string | null = null
  private readonly damage: string[] = []
  private unnamedDamage = 0
  private isGivenUp = false
  private contradiction = false
  private finished = false

  constructor(
    readonly partition: PartitionToSave,
    readonly wanted: WantedLog,
    private readonly saver: LogSaver,
    /**
     * True if the topic is known not to be compacted, so that every offset belongs to a batch. Null if the request for
     * the topic's configuration failed.
     */
    private readonly isGapless: boolean | null = false,
  ) {
    this.cursor = new LogCursor(wanted.ranges)
  }

  /** The next fetch, or null once the log has been read to its end or given up. */
  get request(): LogRequest | null {
    const { topic, partition } = this.partition
    const { next: offset, range } = this.cursor
    return offset === null || range === null || this.isGivenUp ? null : { topic, partition, offset, range }
  }

  /** The wanted ranges that need no further reading. Until the log is finished, only those in its files count. */
  get saved(): readonly OffsetRange[] {
    return this.finished ? this.cursor.read : this.saver.files.flatMap(({ ranges }) => ranges)
  }

  get files(): readonly SavedRecords[] {
    return this.saver.files
  }

  /** Why some records are missing, in one line. Null if none are so far. */
  get fault(): string | null {
    const more = this.unnamedDamage === 0 ? [] : [`and ${count(this.unnamedDamage)} more, listed in manifest.json`]
    const faults = [...this.damage, ...more, ...(this.failure === null ? [] : [this.failure])]
    return faults.length === 0 ? null : faults.join('; ')
  }

  /** Whether the replica was given up. One that is only damaged in places can still supply other offsets. */
  get hasFailed(): boolean {
    return this.isGivenUp
  }

  /** Whether the replica holds other records than planned. If so, no replica of the partition can be relied on. */
  get contradicts(): boolean {
    return this.contradiction
  }

  giveUp(reason: string): void {
    this.failure ??= reason
    this.isGivenUp = true
  }

  /**
   * Processes the broker's answer for this log, which is undefined if the response omitted the log.
   * @param wasFirst whether the log was first in the request, which guarantees room for at least one batch
   */
  take(answer: LogAnswer | undefined, wasFirst: boolean): Taken {
    switch (answer?.kind) {
      case undefined:
        return wasFirst ? this.retry('left it out of its answer') : NOTHING
      case 'throttled':
        return NOTHING
      case 'gap':
      case 'unread':
        return this.takeGap(answer)
      case 'outOfRange':
        return { batches: [], search: true }
      case 'remote':
        return this.skipRemote(answer.localStartOffset)
      case 'error':
        if (answer.retriable) return this.retry(`answered ${answer.text}`)
        this.giveUp(`${this.broker} answered ${answer.text}`)
        return NOTHING
      case 'records':
        if (answer.bytes.length === 0) return { batches: [], search: wasFirst }
        return this.takeBytes(answer.bytes, wasFirst)
    }
  }

  /**
   * Explains an empty fetch by the log's current bounds (null if unknown), and decides how to continue.
   *
   * Say that offsets 100 to 199 are wanted, and the fetch of 100 was empty. If the log now ends at 150, it was
   * truncated, and is given up. If it starts at 120, retention has deleted 100 to 119, and reading continues at 120.
   * Otherwise the rest of the range is a gap: normal after compaction, but damage in a topic that is not compacted.
   */
  found(bounds: LogBounds | null): void {
    const { next, rangeEnd } = this.cursor
    if (next === null || rangeEnd === null) return
    if (bounds === null) this.retry('has nothing at this offset, and does not report where its log begins')
    else if (bounds.logEndOffset <= rangeEnd) {
      this.giveUp(
        `the log of ${this.broker} ends at ${count(bounds.logEndOffset)}, and went beyond ${count(rangeEnd)} when the plan was made`,
      )
    } else if (bounds.logStartOffset > next) {
      this.deleted.push(...within(this.wanted.ranges, next, bounds.logStartOffset))
      this.skipTo(
        bounds.logStartOffset,
        `${this.broker} has deleted its records up to offset ${count(bounds.logStartOffset)} since the plan was made`,
      )
    } else if (this.isGapless) this.skipDamaged(rangeEnd + 1, `${this.broker} ${gapText(next, rangeEnd + 1)}`)
    else if (this.isGapless === null) this.giveUp(UNEXPLAINED_GAP)
    else this.cursor.passRange()
  }

  /**
   * Saves the batches that `take` returned. Calls must keep their order, and not overlap. @throws the system's error
   */
  save(batches: readonly RecordBatch[]): Promise<void> {
    return this.saver.write(batches, this.cursor.read)
  }

  /** Completes the log's files, after it was read to its end or given up. */
  async finish(): Promise<void> {
    await this.saver.finish(this.cursor.read)
    this.finished = true
  }

  /** Closes the open file after a failure. */
  abandon(): Promise<void> {
    return this.saver.abandon()
  }

  private get broker(): string {
    return `broker ${this.wanted.broker}`
  }

  private takeGap(gap: Gap | Unread): Taken {
    const [{ end }, damage] = [gap, gap.kind === 'gap' ? gap.damage : gap.reason]
    const { next } = this.cursor
    if (next === null) return NOTHING
    if (damage === null) this.cursor.readTo(end)
    else {
      const offsets = end - next === 1 ? `offset ${count(next)}` : `offsets ${count(next)} to ${count(end - 1)}`
      if (this.damage.length < NAMED_DAMAGE) this.damage.push(`${offsets} (${damage})`)
      else this.unnamedDamage += 1
      if (gap.kind === 'gap') this.damaged.push(...within(this.wanted.ranges, next, end))
      this.cursor.skipTo(end)
    }
    return NOTHING
  }

  private takeBytes(bytes: Buffer, wasFirst: boolean): Taken {
    const batches: RecordBatch[] = []
    const before = this.cursor.next
    let fault = 'sent only a part of a batch'
    try {
      for (const batch of batchesIn(bytes)) {
        const { next } = this.cursor
        if (next === null) break
        if (batch.lastOffset < next) continue
        if (this.isGapless === null && batch.baseOffset > next) {
          this.giveUp(UNEXPLAINED_GAP)
          break
        }
        const lacking = this.lackingBefore(batch, next)
        if (lacking !== null) {
          fault = lacking.text
          // On the last attempt, skip the damage, so that the records after it can still be saved.
          if (next === before && this.tries === MAX_TRIES - 1) this.skipDamaged(lacking.end, `${this.broker} ${fault}`)
          break
        }
        if (this.cursor.accept(batch)) batches.push(batch)
      }
    } catch (error) {
      if (error instanceof ContradictionError) {
        this.contradiction = true
        this.giveUp(`${this.broker} holds other records than planned: ${error.message}; make a new plan`)
      } else if (!(error instanceof MalformedBatchError)) throw error
      else if (error.kind === 'oldFormat')
        this.skipDamaged(
          (this.cursor.rangeEnd ?? 0) + 1,
          `${this.broker} holds ${error.message}, which are not supported`,
        )
      else fault = `sent no record batch: ${error.message}`
    }
    if (this.cursor.next !== before) this.tries = 0
    else if (wasFirst) this.retry(fault)
    return { batches, search: false }
  }

  /** Describes a gap or a damaged batch at `next`, with its exclusive `end`. Null if the batch continues the log. */
  private lackingBefore(batch: RecordBatch, next: number): { readonly text: string; readonly end: number } | null {
    const { baseOffset, lastOffset } = batch
    if (this.isGapless && baseOffset > next) return { text: gapText(next, baseOffset), end: baseOffset }
    if (isIntact(batch)) return null
    const offsets = `offsets ${count(baseOffset)} to ${count(lastOffset)}`
    return { text: `holds a damaged batch (${offsets}, its checksum is wrong)`, end: lastOffset + 1 }
  }

  private skipDamaged(end: number, reason: string): void {
    this.damaged.push(...within(this.wanted.ranges, this.cursor.next ?? end, end))
    this.skipTo(end, reason)
  }

  private skipTo(offset: number, reason: string): void {
    this.failure ??= reason
    this.cursor.skipTo(offset)
  }

  /** Tiered storage is tried several times. After that, the local records can still be saved. */
  private skipRemote(localStartOffset: number): Taken {
    this.tries += 1
    if (this.tries < MAX_TRIES) return NOTHING
    this.tries = 0
    this.skipTo(
      localStartOffset,
      `${this.broker} cannot read the offsets below ${count(localStartOffset)} from tiered storage`,
    )
    return NOTHING
  }

  private retry(what: string): Taken {
    this.tries += 1
    if (this.tries >= MAX_TRIES) this.giveUp(`${this.broker} ${what}`)
    return NOTHING
  }
}

function gapText(from: number, end: number): string {
  return `has no records at offsets ${count(from)} to ${count(end - 1)}, although the topic is not compacted`
}

/** A replica holds other records than the plan's evidence shows, so the plan's conclusions are wrong. */
class ContradictionError extends Error {
  override readonly name = 'ContradictionError'
}

/** The reading position in the wanted ranges of one replica. Its getters return null once all ranges are passed. */
class LogCursor {
  private index = 0
  private position: number
  private readonly covered: OffsetRange[] = []

  /** @param ranges ascending, at least one */
  constructor(private readonly ranges: readonly OffsetRange[]) {
    this.position = ranges[0]?.from ?? 0
  }

  /** The offset to read next. */
  get next(): number | null {
    return this.index < this.ranges.length ? this.position : null
  }

  /** The range that is being read. */
  get range(): OffsetRange | null {
    return this.ranges[this.index] ?? null
  }

  /** The last offset of the range that is being read. */
  get rangeEnd(): number | null {
    return this.range?.to ?? null
  }

  /** The ranges that were read, including offsets that compaction has removed. */
  get read(): readonly OffsetRange[] {
    return this.covered
  }

  /**
   * Advances past a batch. A gap before the batch counts as read, because compaction removed those records.
   * @returns whether the batch holds wanted offsets
   * @throws ContradictionError if they have another leader epoch than planned; the cursor does not move
   */
  accept({ baseOffset, lastOffset, leaderEpoch }: RecordBatch): boolean {
    if (this.next === null || lastOffset < this.position) return false
    const wanted = within(this.ranges, Math.max(baseOffset, this.position), lastOffset + 1)
    const other = wanted.find(({ epoch }) => epoch !== null && leaderEpoch >= 0 && epoch !== leaderEpoch)
    if (other !== undefined) {
      throw new ContradictionError(
        `offset ${other.from} has leader epoch ${leaderEpoch}, and had ${other.epoch} when the plan was made`,
      )
    }
    this.readTo(lastOffset + 1)
    return wanted.length > 0
  }

  /** Counts the rest of the current range as read, because the log holds nothing more in it. */
  passRange(): void {
    this.readTo((this.rangeEnd ?? this.position) + 1)
  }

  /** Advances to `offset` without counting the offsets before it as read. */
  skipTo(offset: number): void {
    while ((this.rangeEnd ?? offset) < offset) this.index += 1
    this.position = Math.max(offset, this.ranges[this.index]?.from ?? offset)
  }

  /** Counts the offsets before `offset` as read. */
  readTo(offset: number): void {
    for (const range of within(this.ranges.slice(this.index), this.position, offset)) {
      const last = this.covered.at(-1)
      // Merge adjacent pieces, so that a range has one entry however many batches it has.
      if (last !== undefined && last.epoch === range.epoch && last.to + 1 === range.from) {
        this.covered[this.covered.length - 1] = { ...last, to: range.to }
      } else this.covered.push(range)
    }
    this.skipTo(offset)
  }
}
