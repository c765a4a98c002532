/**
 * Memory for an intermediate result, which the next call overwrites. V8 counts each new buffer towards a full collection,
 * so a replay that allocated megabytes for every batch would have ten collections a second.
 */
export class ReusedBuffer {
  #bytes = Buffer.alloc(0)

  /** A buffer of this length, with arbitrary contents. */
  of(length: number): Buffer {
    if (this.#bytes.length < length) this.#bytes = Buffer.alloc(length)
    return this.#bytes.subarray(0, length)
  }
}
