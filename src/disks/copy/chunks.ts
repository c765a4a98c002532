import { bytesAt, type OpenFile } from '../../hosts/files.js'
import { PartitionRefusal } from './request.js'

export const CHUNK_BYTES = 2 * 1024 * 1024
/** The number of chunks that are read ahead, so that disk, network and processor work at the same time. */
const READ_AHEAD_CHUNKS = 2

/** Reads each chunk of a file once, and caches it until `take` evicts it. */
export class ChunkCache {
  readonly #kept = new Map<number, Promise<Buffer>>()

  constructor(private readonly file: OpenFile) {}

  /** Returns the bytes from this position to the end of its chunk. */
  async from(at: number): Promise<Buffer> {
    const index = Math.floor(at / CHUNK_BYTES)
    const chunk = this.#chunk(index)
    for (let ahead = 1; ahead <= READ_AHEAD_CHUNKS; ahead += 1) this.#chunk(index + ahead).catch(() => {})
    return (await chunk).subarray(at % CHUNK_BYTES)
  }

  /** Returns the chunk that begins at this position, and evicts it from the cache. */
  take(at: number): Promise<Buffer> {
    return this.from(at).finally(() => this.#kept.delete(at / CHUNK_BYTES))
  }

  #chunk(index: number): Promise<Buffer> {
    const chunk = this.#kept.get(index) ?? this.#read(index * CHUNK_BYTES)
    this.#kept.set(index, chunk)
    return chunk
  }

  async #read(at: number): Promise<Buffer> {
    const chunk = await bytesAt(this.file, at, CHUNK_BYTES)
    if (chunk.length >= Math.min(CHUNK_BYTES, this.file.size - at)) return chunk
    throw new PartitionRefusal('a file became shorter while it was read')
  }
}
