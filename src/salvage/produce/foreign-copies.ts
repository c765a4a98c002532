import type { RecordBatch } from '../../kafka/records/batch.js'
import type { StoredRecord } from '../../kafka/records/stored-record.js'
import { addTo } from '../../lib/groups.js'
import { packSpans } from '../reading/packed-places.js'
import { byPlace, type Place, placeName, placeOf, type Span, toPlaces, toSpans } from '../reading/places.js'
import { Transactions } from '../reading/transactions.js'
import { advance, distanceFrom, type Label, labelOf, MAX_LABEL_LENGTH, positionOf } from './batch-label.js'
import { Copies, UNKNOWN_EPOCH } from './copies.js'
import { decodable, type HistoryBatch, holdersOf, type SavedSource, savedHistory } from './saved-history.js'
import type { ProducerId, SentBatch } from './sent-batch.js'

/** Reads the batch at a place again. Returns undefined if it is gone. */
type ReadBatch = (place: Place) => Promise<RecordBatch | undefined>

/** The saved records to look for. */
interface Saved {
  /** The saved partition, as partitionName() names it. */
  readonly partition: string
  readonly batches: AsyncIterable<HistoryBatch>
  readonly savedCopies: Copies
  readonly transactions: Transactions
  readonly includeUncommitted: boolean
}

/**
 * Works out which saved records were already replayed by a run whose journal is not at hand, as on another machine. A
 * replayed record is called a copy, and the leader epoch and offset of its original are its origin. The producer id of
 * a replayed batch (its label) encodes the range of those offsets. An id has too few bits for a partition, an
 * epoch and an offset, so it holds a `position`: a number that is derived from the three, and wraps around (batch-label.ts).
 *
 * A saved record counts as copied if a batch's label covers its offset, and the batch holds an equal record that is not
 * yet matched to another. Example: a label covers offsets 10-14, and the batch has four records, because 12 was a
 * marker. Saved offset 13 is looked for among those four. Offset 15 is not, even if it is equal to all of them.
 */
export class ForeignCopies {
  /** An index of the batches, by each stretch of MAX_LABEL_LENGTH positions that their labels overlap. */
  private readonly near = new Map<number, ForeignBatch[]>()
  private readonly batches: ForeignBatch[] = []

  get isEmpty(): boolean {
    return this.batches.length === 0
  }

  /** Ignores a batch without a label. */
  add(batch: RecordBatch): void {
    const label = labelOf(batch)
    if (label === null || batch.producer === null) return
    const foreign = new ForeignBatch(batch.producer, label, placeOf(batch), batch.lastOffset - batch.baseOffset + 1)
    this.batches.push(foreign)
    const ends = [label.start, advance(label.start, label.length - 1)]
    for (const stretch of new Set(ends.map(stretchOf))) addTo(this.near, stretch, foreign)
  }

  /** @returns each batch as a journal would have it, with UNKNOWN_EPOCH for the records that no folder holds */
  async explain(saved: Saved, read: ReadBatch): Promise<SentBatch[]> {
    let open = new Set<ForeignBatch>()
    for await (const held of saved.batches) {
      const { batch } = held
      if (batch.isControl || (saved.transactions.outcomeOf(batch) === 'aborted' && !saved.includeUncommitted)) continue
      const originOf = saved.savedCopies.originsIn(batch)
      const label = labelOf(batch)
      const candidates = new Set<ForeignBatch>()
      for (const record of decodable(batch)) {
        if (holdersOf(held, record.offset).length === 0) continue
        const origin = originOf(record.offset)
        const positions = [positionOf(saved.partition, origin)]
        // The saved record may itself be a copy, which a second election has truncated. Another machine has then labelled
        // its replay in one of three ways: with the original's offset if it knew that, with the copy's own offset, or
        // with what the copy's label says. So all three positions are tried.
        if (label !== null) {
          const own = positionOf(saved.partition, { epoch: batch.leaderEpoch, offset: record.offset })
          positions.push(own, advance(label.start, record.offset - batch.baseOffset))
        }
        for (const [index, position] of positions.entries()) {
          for (const foreign of this.near.get(stretchOf(position)) ?? []) {
            if (!foreign.covers(position) || byPlace(foreign.place, placeOf(batch)) <= 0) continue
            if (!foreign.isOpen) foreign.open(await read(foreign.place))
            candidates.add(foreign)
            foreign.match(record, origin, position, index === 0)
          }
        }
      }
      if (candidates.size === 0) continue
      for (const foreign of open) if (!candidates.has(foreign)) foreign.close()
      open = candidates
    }
    return this.batches.map((foreign) => foreign.asSent())
  }
}

function stretchOf(position: number): number {
  return Math.floor(position / MAX_LABEL_LENGTH)
}

/** One labelled batch. Its records are in memory only while the saved history passes its label. */
class ForeignBatch {
  private origins: Iterable<Span>
  private opened: {
    readonly origins: Place[]
    /** The indexes of the records without an origin, descending, by `nameOf`. */
    readonly free: Map<string, number[]>
    /** The origins by placeName. A folder can hold a record twice, as the original and as a copy. */
    readonly taken: Set<string>
    readonly hasTimestamps: boolean
  } | null = null

  constructor(
    private readonly producer: ProducerId,
    private readonly label: Label,
    readonly place: Place,
    /** The number of records that were sent. Compaction may have removed some since. */
    private readonly records: number,
  ) {
    this.origins = [{ epoch: UNKNOWN_EPOCH, from: 0, to: records - 1 }]
  }

  get isOpen(): boolean {
    return this.opened !== null
  }

  covers(position: number): boolean {
    return distanceFrom(this.label, position) < this.label.length
  }

  open(batch: RecordBatch | undefined): void {
    const origins = toPlaces(this.origins)
    const free = new Map<string, number[]>()
    const hasTimestamps = batch?.timestampType === 'create'
    for (const record of batch === undefined ? [] : decodable(batch).reverse()) {
      const index = record.offset - this.place.offset
      if (origins[index]?.epoch === UNKNOWN_EPOCH) addTo(free, this.nameOf(record, index, hasTimestamps), index)
    }
    this.opened = { origins, free, taken: new Set(origins.map(placeName)), hasTimestamps }
  }

  /**
   * Matches a saved record to an equal record of this batch that has no origin yet.
   * @param isOfOrigin whether `position` is that of `origin`, so that the label counts in the origin's offsets
   */
  match(record: StoredRecord, origin: Place, position: number, isOfOrigin: boolean): void {
    if (this.opened === null || this.opened.free.size === 0 || this.opened.taken.has(placeName(origin))) return
    const { origins, free, taken, hasTimestamps } = this.opened
    const index = free.get(this.nameOf(record, distanceFrom(this.label, position), hasTimestamps))?.pop()
    if (index === undefined) return
    origins[index] = origin
    taken.add(placeName(origin))
    if (!isOfOrigin || !this.isGapless) return
    // In a gapless batch, one match gives the origins of all records, even those not saved or since compacted.
    for (const other of origins.keys()) origins[other] = { epoch: origin.epoch, offset: origin.offset - index + other }
    free.clear()
  }

  close(): void {
    if (this.opened !== null) this.origins = packSpans(toSpans(this.opened.origins))
    this.opened = null
  }

  asSent(): SentBatch {
    this.close()
    const { producer, origins, place } = this
    return { producer, sequence: 0, origins, since: place, isStored: false, witness: null }
  }

  private get isGapless(): boolean {
    return this.records === this.label.length
  }

  /** A key that is equal for a record and its copy. It omits the timestamp in a topic with LogAppendTime. */
  private nameOf({ bytes, start, end, timestamp }: StoredRecord, index: number, hasTimestamps: boolean): string {
    return `${this.isGapless ? index : ''}/${hasTimestamps ? timestamp : ''}/${bytes.toString('latin1', start, end)}`
  }
}

/**
 * Adds the foreign copies that an election has truncated, and that the folders hold beside their originals. Otherwise
 * both would be replayed. Example: offsets 10-14 were saved, and a colleague has replayed them to 40-44. A second
 * election truncates those, so they are saved too. A copy whose original no folder holds counts as an original.
 */
export async function withSavedForeignCopies(
  known: Copies,
  sources: readonly SavedSource[],
  wanted: Pick<Saved, 'partition' | 'includeUncommitted'>,
): Promise<Copies> {
  const ranges = sources.flatMap(({ saved }) => saved.files.flatMap((file) => file.ranges))
  // A copy has a later leader epoch than its original.
  if (ranges.every(({ epoch }) => epoch !== null && epoch === ranges[0]?.epoch)) return known
  const foreign = new ForeignCopies()
  const transactions = new Transactions()
  transactions.cover(ranges)
  for await (const { batch } of savedHistory(sources)) {
    transactions.add(batch)
    if (!known.includes(batch)) foreign.add(batch)
  }
  if (foreign.isEmpty) return known

  let ahead = savedHistory(sources)
  let reached: Place | null = null
  const read: ReadBatch = async (place) => {
    if (reached !== null && byPlace(reached, place) >= 0) ahead = await ahead.return().then(() => savedHistory(sources))
    reached = place
    for (let next = await ahead.next(); next.done !== true; next = await ahead.next()) {
      if (byPlace(placeOf(next.value.batch), place) === 0) return next.value.batch
    }
    return undefined
  }
  const saved = { ...wanted, batches: savedHistory(sources), savedCopies: known, transactions }
  const explained = await foreign.explain(saved, read).finally(() => ahead.return())
  return new Copies([...known.batches, ...explained.map(withOwnPlaces)])
}

function withOwnPlaces(batch: SentBatch): SentBatch {
  const { epoch, offset } = batch.since
  const origins = [...batch.origins].map((span) =>
    span.epoch === UNKNOWN_EPOCH ? { epoch, from: offset + span.from, to: offset + span.to } : span,
  )
  return { ...batch, origins: packSpans(origins) }
}
