import { gunzipSync, zstdDecompressSync } from 'node:zlib'
import { uncompress as unsnappy } from 'snappyjs'
import type { Compression } from './batch.js'
import { decompressBlock } from './lz4-block.js'
import { MalformedBatchError } from './malformed-batch-error.js'
import { ReusedBuffer } from './reused-buffer.js'

/** Maximum decompressed size of one batch. A few compressed bytes can claim any size. */
const MAX_DECOMPRESSED_BYTES = 128 * 1024 * 1024

/** @throws MalformedBatchError */
export function decompressed(compression: Compression, bytes: Buffer): Buffer {
  if (compression === 'none') return bytes
  try {
    return DECOMPRESS[compression](bytes)
  } catch (error) {
    if (error instanceof MalformedBatchError) throw error
    const reason = error instanceof Error ? error.message : String(error)
    throw broken(`the records do not decompress (${compression}): ${reason}`)
  }
}

const DECOMPRESS: Readonly<Record<Exclude<Compression, 'none'>, (bytes: Buffer) => Buffer>> = {
  gzip: (bytes) => gunzipSync(bytes, { maxOutputLength: MAX_DECOMPRESSED_BYTES }),
  snappy,
  lz4,
  zstd: (bytes) => zstdDecompressSync(bytes, { maxOutputLength: MAX_DECOMPRESSED_BYTES, rejectGarbageAfterEnd: true }),
}

function broken(message: string): MalformedBatchError {
  return new MalformedBatchError('broken', message)
}

/** Collects decompressed pieces, and throws if they exceed `MAX_DECOMPRESSED_BYTES`. */
class Pieces {
  readonly #pieces: Uint8Array[] = []
  #size = 0

  get room(): number {
    return MAX_DECOMPRESSED_BYTES - this.#size
  }

  add(piece: Uint8Array): void {
    if (piece.length > this.room) throw broken(`the records take more than ${MAX_DECOMPRESSED_BYTES} bytes`)
    this.#pieces.push(piece)
    this.#size += piece.length
  }

  joined(): Buffer {
    const [only] = this.#pieces
    return this.#pieces.length === 1 && only !== undefined
      ? Buffer.from(only.buffer, only.byteOffset, only.length)
      : Buffer.concat(this.#pieces, this.#size)
  }
}

/** Java clients write a header and then blocks (the xerial format). Other clients write one bare block. */
const XERIAL_MAGIC = Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00])
const XERIAL_HEADER_BYTES = 16
/** Three bytes of snappy expand to at most 64, so a block that claims a higher ratio is corrupt. */
const SNAPPY_RATIO = 22

function snappy(bytes: Buffer): Buffer {
  const pieces = new Pieces()
  const add = (block: Buffer) => {
    pieces.add(unsnappy(block, Math.min(pieces.room, block.length * SNAPPY_RATIO + 64)))
  }
  if (!bytes.subarray(0, XERIAL_MAGIC.length).equals(XERIAL_MAGIC)) {
    add(bytes)
    return pieces.joined()
  }
  for (let at = XERIAL_HEADER_BYTES; at < bytes.length;) {
    const size = bytes.readInt32BE(at)
    at += 4
    if (size <= 0 || at + size > bytes.length) throw broken(`a snappy block claims ${size} bytes`)
    add(bytes.subarray(at, at + size))
    at += size
  }
  return pieces.joined()
}

const LZ4_MAGIC = 0x184d2204
const LZ4_FLAG = { blockChecksum: 0x10, contentSize: 0x08 } as const
const LZ4_UNCOMPRESSED = 0x80000000
const LZ4_BLOCK_BYTES: Readonly<Record<number, number>> = { 4: 1 << 16, 5: 1 << 18, 6: 1 << 20, 7: 1 << 22 }

/** Each block is decompressed here, and then copied at its real size. */
const lz4Room = new ReusedBuffer()

/** Decompresses one frame of independent blocks. Kafka refuses any other kind (Lz4BlockInputStream). */
function lz4(bytes: Buffer): Buffer {
  if (bytes.readUInt32LE(0) !== LZ4_MAGIC) throw broken('no LZ4 frame')
  const flags = bytes.readUInt8(4)
  const blockBytes = LZ4_BLOCK_BYTES[(bytes.readUInt8(5) >> 4) & 7]
  if (blockBytes === undefined) throw broken('an LZ4 frame with an impossible block size')
  const pieces = new Pieces()
  const room = lz4Room.of(blockBytes)
  for (let at = 7 + ((flags & LZ4_FLAG.contentSize) === 0 ? 0 : 8); ;) {
    const head = bytes.readUInt32LE(at)
    at += 4
    if (head === 0) return pieces.joined()
    const size = head % LZ4_UNCOMPRESSED
    if (size > bytes.length - at) throw broken(`an LZ4 block claims ${size} bytes`)
    const block = bytes.subarray(at, at + size)
    if (head >= LZ4_UNCOMPRESSED) pieces.add(block)
    else pieces.add(Buffer.from(room.subarray(0, decompressBlock(block, room))))
    at += size + ((flags & LZ4_FLAG.blockChecksum) === 0 ? 0 : 4)
  }
}
