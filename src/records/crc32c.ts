import { createCRC32 } from 'hash-wasm'

/** Castagnoli's polynomial, reflected. */
const POLYNOMIAL = 0x82f63b78

// WebAssembly: some 600 MB/s, where a table in JavaScript does 350. Compiled once, when this module is loaded.
const crc = await createCRC32(POLYNOMIAL)

/** CRC-32C, as an unsigned 32 bit number. */
export function crc32c(bytes: Buffer): number {
  return crc
    .init()
    .update(bytes)
    .digest('binary')
    .reduce((value, byte) => value * 256 + byte, 0)
}

/** CRC-32C of data too large to hold in memory. It has its own hasher, because others may run between two pieces. */
export async function crc32cOfPieces(pieces: AsyncIterable<Buffer>): Promise<number> {
  const hasher = (await createCRC32(POLYNOMIAL)).init()
  for await (const piece of pieces) hasher.update(piece)
  return Number.parseInt(hasher.digest('hex'), 16)
}
