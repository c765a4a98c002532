/** Castagnoli's polynomial, reflected. */
const POLYNOMIAL = 0x82f63b78

/** Eight tables of 256 entries ("slicing by 8"): table n holds the remainder of a byte followed by n zero bytes. */
const TABLES = new Int32Array(8 * 256)
for (let byte = 0; byte < 256; byte += 1) {
  let remainder = byte
  for (let bit = 0; bit < 8; bit += 1) remainder = (remainder >>> 1) ^ (remainder & 1 ? POLYNOMIAL : 0)
  TABLES[byte] = remainder
}
for (let index = 256; index < TABLES.length; index += 1) {
  const shorter = TABLES[index - 256] ?? 0
  TABLES[index] = (shorter >>> 8) ^ (TABLES[shorter & 0xff] ?? 0)
}

/** CRC-32C, as an unsigned 32-bit number. @param before the CRC of the preceding bytes, to continue from */
export function crc32c(bytes: Buffer, before = 0): number {
  // The loop has no calls and only local names, so that its speed does not depend on what V8 inlines.
  const tables = TABLES
  const words = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  const { length } = bytes
  let crc = ~before
  let at = 0
  for (; at + 8 <= length; at += 8) {
    const low = crc ^ words.getInt32(at, true)
    const high = words.getInt32(at + 4, true)
    crc =
      (tables[0x700 + (low & 0xff)] ?? 0) ^
      (tables[0x600 + ((low >>> 8) & 0xff)] ?? 0) ^
      (tables[0x500 + ((low >>> 16) & 0xff)] ?? 0) ^
      (tables[0x400 + (low >>> 24)] ?? 0) ^
      (tables[0x300 + (high & 0xff)] ?? 0) ^
      (tables[0x200 + ((high >>> 8) & 0xff)] ?? 0) ^
      (tables[0x100 + ((high >>> 16) & 0xff)] ?? 0) ^
      (tables[high >>> 24] ?? 0)
  }
  for (; at < length; at += 1) crc = (crc >>> 8) ^ (tables[(crc ^ words.getUint8(at)) & 0xff] ?? 0)
  return ~crc >>> 0
}

/** CRC-32C of data too large to hold in memory. */
export async function crc32cOfPieces(pieces: AsyncIterable<Buffer>): Promise<number> {
  let crc = 0
  for await (const piece of pieces) crc = crc32c(piece, crc)
  return crc
}
