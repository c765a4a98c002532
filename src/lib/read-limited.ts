import { closeSync, fstatSync, openSync, readSync, type Stats } from 'node:fs'
import { LIMITS, tooLargeText } from './limits.js'

/** A file exceeds its limit. The message completes a sentence that begins with the file's name. */
export class TooLargeError extends Error {
  override readonly name = 'TooLargeError'
  constructor(limitBytes: number, isStream: boolean) {
    super(tooLargeText(limitBytes, isStream))
  }
}

const PIECE_BYTES = 64 * 1024

/**
 * Reads a small file whole. Unlike readFileSync, it stops at the limit, also on a device that never ends.
 * @throws TooLargeError, or the system's error
 */
export function readLimitedSync(path: string, limitBytes: number): Buffer {
  const file = openSync(path, 'r')
  try {
    const pieces: Buffer[] = []
    for (let size = 0; size <= limitBytes;) {
      const piece = Buffer.allocUnsafe(PIECE_BYTES)
      const bytesRead = readSync(file, piece)
      if (bytesRead === 0) return Buffer.concat(pieces)
      pieces.push(Buffer.from(piece.subarray(0, bytesRead)))
      size += bytesRead
    }
    throw new TooLargeError(limitBytes, !fstatSync(file).isFile())
  } finally {
    closeSync(file)
  }
}

/** Reads a file, pipe or device to its end. @throws TooLargeError, or the system's error */
export async function readLimited(stream: AsyncIterable<Buffer>, found: Stats, limitBytes: number): Promise<Buffer> {
  const limit = found.isFile() ? limitBytes : Math.min(limitBytes, LIMITS.streamBytes)
  const pieces: Buffer[] = []
  let size = 0
  for await (const piece of stream) {
    size += piece.length
    if (Math.max(size, found.size) > limit) throw new TooLargeError(limit, !found.isFile())
    pieces.push(piece)
  }
  return Buffer.concat(pieces)
}
