import { gzipSync, zstdCompressSync } from 'node:zlib'
import { compress as toSnappy } from 'snappyjs'
import type { Compression } from './batch.js'
import { compressBlock, compressBound } from './lz4-block.js'
import { ReusedBuffer } from './reused-buffer.js'

/** Compresses with the framing of Kafka's own producer. Brokers refuse LZ4 in any other framing. */
export function compressed(compression: Compression, bytes: Buffer): Buffer {
  return COMPRESS[compression](bytes)
}

const COMPRESS: Readonly<Record<Compression, (bytes: Buffer) => Buffer>> = {
  none: (bytes) => bytes,
  gzip: (bytes) => gzipSync(bytes),
  snappy: (bytes) => {
    const blocks = piecesOf(bytes, 32 * 1024).flatMap((piece) => {
      const block = toSnappy(piece)
      return [int32BE(block.length), block]
    })
    return Buffer.concat([XERIAL_HEADER, ...blocks])
  },
  lz4,
  zstd: (bytes) => zstdCompressSync(bytes),
}

const LZ4_BLOCK_BYTES = 64 * 1024
/** After a block that did not shrink, the next one is compressed only if a sample of this size shrinks. */
const LZ4_PROBE_BYTES = 4 * 1024
/** A block that keeps more of its size than this is stored as it is, which is faster for the broker too. */
const LZ4_WORTHWHILE = 0.95
const LZ4_STORED = 0x80000000

const lz4Frame = new ReusedBuffer()

function lz4(bytes: Buffer): Buffer {
  const pieces = piecesOf(bytes, LZ4_BLOCK_BYTES)
  const frame = lz4Frame.of(LZ4_HEADER.length + 4 * (pieces.length + 1) + compressBound(bytes.length))
  let at = LZ4_HEADER.copy(frame)
  let shrinks = true
  for (const piece of pieces) {
    const room = frame.subarray(at + 4)
    shrinks ||= compressBlock(piece.subarray(0, LZ4_PROBE_BYTES), room) < LZ4_PROBE_BYTES * LZ4_WORTHWHILE
    const size: number = shrinks ? compressBlock(piece, room) : piece.length
    shrinks = size < piece.length * LZ4_WORTHWHILE
    if (shrinks) at = frame.writeUInt32LE(size, at) + size
    else at = frame.writeUInt32LE(LZ4_STORED + piece.length, at) + piece.copy(frame, at + 4)
  }
  return Buffer.from(frame.subarray(0, frame.writeUInt32LE(0, at)))
}

/** Magic, version 1, readable from version 1 on. */
const XERIAL_HEADER = Buffer.from('82534e4150505900' + '00000001' + '00000001', 'hex')
/** Magic, two bytes of flags for independent blocks of 64 KiB, and the checksum of those flags. */
const LZ4_HEADER = Buffer.from('04224d18' + '6040' + '82', 'hex')

function piecesOf(bytes: Buffer, size: number): Buffer[] {
  const pieces: Buffer[] = []
  for (let at = 0; at < bytes.length; at += size) pieces.push(bytes.subarray(at, at + size))
  return pieces
}

function int32BE(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32BE(value)
  return bytes
}
