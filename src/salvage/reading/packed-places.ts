import { RecordReader, varintSize, writeVarint } from '../../kafka/records/varint.js'
import type { Place, Span } from './places.js'

/**
 * Compact encodings of the places (leader epoch and offset) of all records in a replay. They are needed because in a
 * compacted log each record can be a range of consecutive offsets (a span) of its own.
 */

/** Packing saves no memory for this many spans or fewer. */
const UNPACKED_SPANS = 4

/** The same spans in the same order, at about three bytes each. */
export function packSpans(spans: readonly Span[]): Iterable<Span> {
  const [first] = spans
  return first === undefined || spans.length <= UNPACKED_SPANS ? spans : new PackedSpans(first.from, spans)
}

class PackedSpans implements Iterable<Span> {
  private readonly bytes: Buffer

  constructor(
    private readonly start: number,
    spans: readonly Span[],
  ) {
    const numbers: number[] = []
    let last = start
    for (const { epoch, from, to } of spans) {
      numbers.push(epoch, from - last, to - from)
      last = to
    }
    this.bytes = Buffer.alloc(numbers.reduce((sum, value) => sum + varintSize(value), 0))
    let at = 0
    for (const value of numbers) at = writeVarint(this.bytes, at, value)
  }

  *[Symbol.iterator](): Iterator<Span> {
    const reader = new RecordReader(this.bytes)
    for (let to = this.start; reader.remaining > 0;) {
      const epoch = reader.varint()
      const from = to + reader.varint()
      to = from + reader.varint()
      yield { epoch, from, to }
    }
  }
}

const PAGE_OFFSETS = 8192

/** A set of places at one bit for each offset, in pages that exist only where it has a member. */
export class PlaceBits {
  private readonly epochs = new Map<number, Map<number, Uint8Array>>()

  get isEmpty(): boolean {
    return this.epochs.size === 0
  }

  add({ epoch, offset }: Place): void {
    const number = Math.floor(offset / PAGE_OFFSETS)
    const page = this.epochs.get(epoch)?.get(number) ?? this.newPage(epoch, number)
    const bit = offset - number * PAGE_OFFSETS
    page[bit >> 3] = (page[bit >> 3] ?? 0) | (1 << (bit & 7))
  }

  has({ epoch, offset }: Place): boolean {
    const number = Math.floor(offset / PAGE_OFFSETS)
    const bit = offset - number * PAGE_OFFSETS
    return isSet(this.epochs.get(epoch)?.get(number), bit)
  }

  /** The number of members that pass a test. */
  count(passes: (place: Place) => boolean): number {
    let count = 0
    for (const [epoch, pages] of this.epochs) {
      for (const [number, page] of pages) {
        // Most bytes of a small partition's page are zero, and are skipped whole.
        for (let bit = 0; bit < PAGE_OFFSETS; bit += page[bit >> 3] === 0 ? 8 : 1)
          if (isSet(page, bit) && passes({ epoch, offset: number * PAGE_OFFSETS + bit })) count += 1
      }
    }
    return count
  }

  private newPage(epoch: number, number: number): Uint8Array {
    const page = new Uint8Array(PAGE_OFFSETS / 8)
    this.epochs.set(epoch, (this.epochs.get(epoch) ?? new Map<number, Uint8Array>()).set(number, page))
    return page
  }
}

function isSet(page: Uint8Array | undefined, bit: number): boolean {
  return ((page?.[bit >> 3] ?? 0) & (1 << (bit & 7))) !== 0
}
