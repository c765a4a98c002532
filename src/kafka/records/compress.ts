import * as zlib from 'node:zlib'
import { compress as toSnappy } from 'snappyjs'
import type { Compression } from './batch.js'

/** As Kafka's own producer frames them; brokers refuse LZ4 in other frames. */
export function compressed(compression: Compression, bytes: Buffer): Buffer {
  return COMPRESS[compression](bytes)
}

/** Node.js has it from 22.15 on. */
const toZstd = 'zstdCompressSync' in zlib ? (zlib.zstdCompressSync as (bytes: Buffer) => Buffer) : null

/**
 * The one to compress records with that came in `compression`: itself, or gzip where records can only be stored in its frames. No kept library compresses
 * zstd without compiling, and brokers refuse a part of what lz4js makes of LZ4: it ends blocks as the format forbids.
 */
export function compressionFor(compression: Compression): Compression {
  return compression === 'lz4' || (compression === 'zstd' && toZstd === null) ? 'gzip' : compression
}

const COMPRESS: Readonly<Record<Compression, (bytes: Buffer) => Buffer>> = {
  none: (bytes) => bytes,
  gzip: (bytes) => zlib.gzipSync(bytes),
  snappy: (bytes) => {
    const blocks = piecesOf(bytes, 32 * 1024).flatMap((piece) => {
      const block = toSnappy(piece)
      return [int32BE(block.length), block]
    })
    return Buffer.concat([XERIAL_HEADER, ...blocks])
  },
  // Stored, as the format allows.
  lz4: (bytes) => {
    const blocks = piecesOf(bytes, 64 * 1024).flatMap((piece) => [int32LE(piece.length | 0x80000000), piece])
    return Buffer.concat([LZ4_HEADER, ...blocks, int32LE(0)])
  },
  zstd: (bytes) => toZstd?.(bytes) ?? storedZstd(bytes),
}

function storedZstd(bytes: Buffer): Buffer {
  const pieces = bytes.length === 0 ? [bytes] : piecesOf(bytes, 128 * 1024)
  const blocks = pieces.flatMap((piece, index) => {
    const head = Buffer.alloc(3)
    head.writeUIntLE((piece.length << 3) | (index === pieces.length - 1 ? 1 : 0), 0, 3)
    return [head, piece]
  })
  return Buffer.concat([ZSTD_HEADER, int32LE(bytes.length), ...blocks])
}

/** Magic, version 1, readable from version 1 on. */
const XERIAL_HEADER = Buffer.from('82534e4150505900' + '00000001' + '00000001', 'hex')
/** Magic, blocks of 64 KiB that stand alone, and the checksum of these two bytes. */
const LZ4_HEADER = Buffer.from('04224d18' + '6040' + '82', 'hex')
/** Magic, one segment with its size in four bytes. */
const ZSTD_HEADER = Buffer.from('28b52ffd' + 'a0', 'hex')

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

function int32LE(value: number): Buffer {
  const bytes = Buffer.alloc(4)
  bytes.writeInt32LE(value | 0)
  return bytes
}
