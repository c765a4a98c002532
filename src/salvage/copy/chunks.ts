import type { OpenFile } from '../files/files.js'
import { PartitionRefusal } from './request.js'

export const CHUNK_BYTES = 2 * 1024 * 1024
/** Chunks that are requested before they are needed, so that disk, network and processor work at the same time. */
const AHEAD = 2

/** Reads each part of a file once, and keeps it until it is taken. */
export class Chunks {
  readonly #kept = new Map<number, Promise<Buffer>>()

  constructor(private readonly file: OpenFile) {}

  /** From this byte to the end of its chunk. */
  async from(at: number): Promise<Buffer> {
    const index = Math.floor(at / CHUNK_BYTES)
    const chunk = this.#chunk(index)
    for (let ahead = 1; ahead <= AHEAD; ahead += 1) this.#chunk(index + ahead).catch(() => {})
    return (await chunk).subarray(at % CHUNK_BYTES)
  }

  /** The chunk that begins at this byte, for the last time. */
  take(at: number): Promise<Buffer> {
    return this.from(at).finally(() => this.#kept.delete(at / CHUNK_BYTES))
  }

  #chunk(index: number): Promise<Buffer> {
    const chunk = this.#kept.get(index) ?? bytesAt(this.file, index * CHUNK_BYTES, CHUNK_BYTES)
    this.#kept.set(index, chunk)
    return chunk
  }
}

/** Fewer than `length` bytes only at the end of the file. */
export async function bytesAt(file: OpenFile, at: number, length: number): Promise<Buffer> {
  const buffer = Buffer.allocUnsafe(Math.max(0, Math.min(length, file.size - at)))
  for (let done = 0; done < buffer.length; ) {
    const read = await file.read(buffer.subarray(done), at + done)
    if (read === 0) throw new PartitionRefusal('a file became shorter while it was read')
    done += read
  }
  return buffer
}
