import { MalformedBatchError } from './malformed-batch-error.js'

/** Reads the zigzag varints of records, and the fields whose lengths they give. Every read checks its bounds. */
export class RecordReader {
  readonly bytes: Buffer
  #at = 0
  #end: number

  constructor(bytes: Buffer) {
    this.bytes = bytes
    this.#end = bytes.length
  }

  get position(): number {
    return this.#at
  }

  get remaining(): number {
    return this.#end - this.#at
  }

  /** Confines the reads to the next bytes, until `leave`. */
  enter(length: number): void {
    this.#end = this.#endOf(length)
  }

  leave(): void {
    this.#at = this.#end
    this.#end = this.bytes.length
  }

  varint(): number {
    const first = this.#byte()
    if (first < 0x80) return (first >>> 1) ^ -(first & 1)
    const second = this.#byte()
    let value = (first & 0x7f) | ((second & 0x7f) << 7)
    if (second < 0x80) return (value >>> 1) ^ -(value & 1)
    let factor = 128 * 128
    for (let byte = second; (byte & 0x80) !== 0; factor *= 128) {
      byte = this.#byte()
      value += (byte & 0x7f) * factor
      if (value > Number.MAX_SAFE_INTEGER) throw new MalformedBatchError('broken', 'a record holds a number above 2^53')
    }
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2
  }

  /** A view on the next bytes. */
  view(length: number): Buffer {
    const at = this.#at
    this.skip(length)
    return this.bytes.subarray(at, at + length)
  }

  skip(length: number): void {
    this.#at = this.#endOf(length)
  }

  #endOf(length: number): number {
    if (length >= 0 && length <= this.remaining) return this.#at + length
    throw new MalformedBatchError('broken', `a record claims ${length} bytes where ${this.remaining} are left`)
  }

  #byte(): number {
    const byte = this.#at < this.#end ? this.bytes[this.#at] : undefined
    if (byte === undefined) throw new MalformedBatchError('broken', 'the records end in the middle of one')
    this.#at += 1
    return byte
  }
}

/** The number of bytes in the varint of `value`. */
export function varintSize(value: number): number {
  let size = 1
  for (let rest = zigzag(value); rest >= 128; rest = Math.floor(rest / 128)) size += 1
  return size
}

/** @returns the position after the varint */
export function writeVarint(bytes: Buffer, at: number, value: number): number {
  let next = at
  let rest = zigzag(value)
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes[next++] = (rest & 0x7f) | 0x80
  bytes[next] = rest
  return next + 1
}

function zigzag(value: number): number {
  return value < 0 ? -2 * value - 1 : 2 * value
}
