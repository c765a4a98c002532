/** Larger responses are refused. The largest real one, the metadata of 200,000 partitions, has about 15 MiB. */
export const MAX_FRAME_BYTES = 256 * 1024 * 1024

export class FrameError extends Error {
  override readonly name = 'FrameError'
}

/**
 * Splits a TCP stream into Kafka's frames (an int32 length, then that many bytes). It takes linear time, because the
 * pieces of a large frame are joined only when the last one arrives. An impossible length fails before any allocation.
 */
export class FrameSplitter {
  #pieces: Buffer[] = []
  #buffered = 0
  /** The bytes needed for the next step: 4 to read a length, and then the whole frame. */
  #wanted = 4

  constructor(private readonly maxBytes = MAX_FRAME_BYTES) {}

  /** @throws FrameError */
  push(chunk: Buffer, onFrame: (frame: Buffer) => void): void {
    this.#pieces.push(chunk)
    this.#buffered += chunk.length
    while (this.#buffered >= this.#wanted) {
      const joined =
        this.#pieces.length === 1 ? (this.#pieces[0] ?? chunk) : Buffer.concat(this.#pieces, this.#buffered)
      const length = joined.readInt32BE(0)
      if (length < 4 || length > this.maxBytes) {
        throw new FrameError(`an answer claims a length of ${length} bytes (allowed: 4 to ${this.maxBytes})`)
      }
      if (joined.length < 4 + length) {
        this.#pieces = [joined]
        this.#wanted = 4 + length
        return
      }
      onFrame(joined.subarray(4, 4 + length))
      const rest = joined.subarray(4 + length)
      this.#pieces = rest.length > 0 ? [rest] : []
      this.#buffered = rest.length
      this.#wanted = 4
    }
  }
}
