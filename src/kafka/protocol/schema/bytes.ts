/** A message that cannot be decoded, because it is truncated, or has an impossible length or value. */
export class MalformedMessageError extends Error {
  override readonly name = 'MalformedMessageError'
}

const INITIAL_CAPACITY = 512

/**
 * Maximum structures in the arrays of one message. A structure of about 18 bytes on the wire takes about 300 in memory,
 * so even a frame of the allowed size could exhaust the memory. The largest clusters tried with KRaft have two million
 * partitions.
 */
export const MAX_STRUCTURES = 4_000_000

/** Reads Kafka's primitive types from one message. Reads check their bounds, so a hostile length allocates nothing. */
export class ByteReader {
  readonly #buffer: Buffer
  /** Reads the numbers. V8 compiles its methods to single loads, while a Buffer's repeat the check of `#advance`. */
  readonly #numbers: DataView
  #offset = 0
  #structures = 0

  constructor(buffer: Buffer) {
    this.#buffer = buffer
    this.#numbers = new DataView(buffer.buffer, buffer.byteOffset, buffer.length)
  }

  /** Bytes not yet read. */
  get remaining(): number {
    return this.#buffer.length - this.#offset
  }

  /** Counts the structures of the next array against `MAX_STRUCTURES`. */
  structures(count: number): void {
    this.#structures += count
    if (this.#structures > MAX_STRUCTURES) {
      throw new MalformedMessageError(`message holds more than ${MAX_STRUCTURES} structures at byte ${this.#offset}`)
    }
  }

  #advance(size: number): number {
    const at = this.#offset
    if (size < 0 || size > this.#buffer.length - at) {
      throw new MalformedMessageError(
        `message is cut short: ${size} bytes wanted at byte ${at} of ${this.#buffer.length}`,
      )
    }
    this.#offset = at + size
    return at
  }

  int8(): number {
    return this.#numbers.getInt8(this.#advance(1))
  }

  int16(): number {
    return this.#numbers.getInt16(this.#advance(2))
  }

  uint16(): number {
    return this.#numbers.getUint16(this.#advance(2))
  }

  int32(): number {
    return this.#numbers.getInt32(this.#advance(4))
  }

  int64(): bigint {
    return this.#numbers.getBigInt64(this.#advance(8))
  }

  bool(): boolean {
    return this.int8() !== 0
  }

  /** Unsigned variable length integer of at most 32 bits (KIP-482). */
  unsignedVarint(): number {
    let value = 0
    for (let factor = 1; factor <= 2 ** 28; factor *= 128) {
      const byte = this.#numbers.getUint8(this.#advance(1))
      value += (byte & 0x7f) * factor
      if ((byte & 0x80) === 0) {
        if (value > 0xffffffff) break
        return value
      }
    }
    throw new MalformedMessageError(`unsigned varint longer than 32 bits at byte ${this.#offset}`)
  }

  /** Skips the tagged fields of a header (KIP-482). */
  skipTags(): void {
    for (let left = this.unsignedVarint(); left > 0; left -= 1) {
      this.unsignedVarint()
      this.#advance(this.unsignedVarint())
    }
  }

  utf8(length: number): string {
    const at = this.#advance(length)
    return this.#buffer.toString('utf8', at, at + length)
  }

  /** Returns the next bytes without copying them. Keeping the result keeps the whole message in memory. */
  view(length: number): Buffer {
    const at = this.#advance(length)
    return this.#buffer.subarray(at, at + length)
  }
}

/** Writes Kafka's primitive wire types into one growing buffer. */
export class ByteWriter {
  #buffer = Buffer.allocUnsafe(INITIAL_CAPACITY)
  #offset = 0

  #advance(size: number): number {
    const at = this.#offset
    if (at + size > this.#buffer.length) {
      const larger = Buffer.allocUnsafe(Math.max(this.#buffer.length * 2, at + size))
      this.#buffer.copy(larger, 0, 0, at)
      this.#buffer = larger
    }
    this.#offset = at + size
    return at
  }

  int8(value: number): void {
    const at = this.#advance(1)
    this.#buffer.writeInt8(value, at)
  }

  int16(value: number): void {
    const at = this.#advance(2)
    this.#buffer.writeInt16BE(value, at)
  }

  uint16(value: number): void {
    const at = this.#advance(2)
    this.#buffer.writeUInt16BE(value, at)
  }

  int32(value: number): void {
    const at = this.#advance(4)
    this.#buffer.writeInt32BE(value, at)
  }

  int64(value: bigint): void {
    const at = this.#advance(8)
    // Arithmetic on bigints is slow, and most values, such as -1, fit into 32 bits.
    const small = Number(value)
    if (typeof value === 'bigint' && (small | 0) === small) {
      this.#buffer.writeInt32BE(small >> 31, at)
      this.#buffer.writeInt32BE(small, at + 4)
    } else this.#buffer.writeBigInt64BE(value, at)
  }

  bool(value: boolean): void {
    this.int8(value ? 1 : 0)
  }

  unsignedVarint(value: number): void {
    let rest = value
    while (rest > 0x7f) {
      const at = this.#advance(1)
      this.#buffer.writeUInt8((rest & 0x7f) | 0x80, at)
      rest = Math.floor(rest / 128)
    }
    const at = this.#advance(1)
    this.#buffer.writeUInt8(rest, at)
  }

  bytes(value: Buffer): void {
    const at = this.#advance(value.length)
    value.copy(this.#buffer, at)
  }

  utf8(value: string, length: number): void {
    const at = this.#advance(length)
    this.#buffer.write(value, at, length, 'utf8')
  }

  /** What was written so far. */
  toBuffer(): Buffer {
    return this.#buffer.subarray(0, this.#offset)
  }
}
