import { copyBytes, viewOf } from './copy-bytes.js'

/**
 * LZ4's block format. A block is a series of sequences. Each has a token with two lengths, the literal bytes, and a
 * match that repeats earlier output. The last sequence has only literals.
 */

const MIN_MATCH = 4
/** A length of 15 in the token continues in the following bytes. */
const LONG = 15
/** The format wants the last 5 bytes as literals, and no match that begins in the last 12. Brokers enforce both. */
const LAST_LITERALS = 5
const LAST_MATCH_START = 12
const HASH_BITS = 12
/** The search takes longer steps after each 2^4 misses in a row, so that incompressible data costs little. */
const SKIP_BITS = 4

/** Where each hash of four bytes was last seen in the block that is being compressed. */
const seenAt = new Uint16Array(1 << HASH_BITS)

/** The most bytes that `compressBlock` writes for an input of this length. */
export function compressBound(length: number): number {
  return length + Math.ceil(length / 255) + 16
}

/** Compresses at most 64 KiB to the start of `target`. @returns the compressed length */
export function compressBlock(source: Buffer, target: Buffer): number {
  const input = viewOf(source)
  const output = viewOf(target)
  const lastStart = source.length - LAST_MATCH_START
  const lastEnd = source.length - LAST_LITERALS
  let anchor = 0
  let written = 0
  seenAt.fill(0)
  for (let at = 1, misses = 0; at < lastStart;) {
    const word = input.getInt32(at, true)
    const hash = Math.imul(word, 0x9e3779b1) >>> (32 - HASH_BITS)
    const distance = at - (seenAt[hash] ?? 0)
    seenAt[hash] = at
    if (input.getInt32(at - distance, true) !== word) {
      at += 1 + (misses++ >> SKIP_BITS)
      continue
    }
    let end = at + MIN_MATCH
    while (end + 4 <= lastEnd && input.getInt32(end, true) === input.getInt32(end - distance, true)) end += 4
    while (end < lastEnd && source[end] === source[end - distance]) end += 1
    while (at > anchor && at > distance && source[at - 1] === source[at - 1 - distance]) at -= 1
    const matched = end - at - MIN_MATCH
    written = copyBytes(input, anchor, at - anchor, output, writeToken(target, written, at - anchor, matched))
    output.setUint16(written, distance, true)
    written = writeLength(target, written + 2, matched)
    at = end
    anchor = end
    misses = 0
  }
  const rest = source.length - anchor
  return copyBytes(input, anchor, rest, output, writeToken(target, written, rest, 0))
}

/**
 * Decompresses to the start of `target`.
 * @returns the length
 * @throws RangeError if the block is broken or does not fit
 */
export function decompressBlock(source: Buffer, target: Buffer): number {
  const input = viewOf(source)
  const output = viewOf(target)
  let written = 0
  for (let at = 0; at < source.length;) {
    const token = input.getUint8(at++)
    let literals = token >> 4
    for (let more = literals === LONG ? 255 : 0; more === 255; literals += more) more = input.getUint8(at++)
    if (at + literals > source.length) throw new RangeError('a block ends within its literals')
    written = copyBytes(input, at, literals, output, written)
    at += literals
    if (at === source.length) break
    const distance = input.getUint16(at, true)
    at += 2
    let matched = token & LONG
    for (let more = matched === LONG ? 255 : 0; more === 255; matched += more) more = input.getUint8(at++)
    if (distance === 0 || distance > written) throw new RangeError('a match begins outside its block')
    // A match may overlap its own output, so it is copied in steps no longer than its distance.
    const end = written + matched + MIN_MATCH
    for (; distance >= 4 && written + 4 <= end; written += 4) {
      output.setInt32(written, output.getInt32(written - distance, true), true)
    }
    for (; written < end; written += 1) output.setUint8(written, output.getUint8(written - distance))
  }
  return written
}

function writeToken(target: Buffer, at: number, literals: number, matched: number): number {
  target[at] = (Math.min(literals, LONG) << 4) | Math.min(matched, LONG)
  return writeLength(target, at + 1, literals)
}

function writeLength(target: Buffer, start: number, length: number): number {
  let at = start
  for (let rest = length - LONG; rest >= 0; rest -= 255) target[at++] = Math.min(rest, 255)
  return at
}
