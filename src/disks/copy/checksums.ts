import { crc32 } from 'node:zlib'

export interface Checksum {
  update(piece: Buffer): unknown
  digest(encoding: 'hex'): string
}

export function zlibCrc(): Checksum {
  let crc = 0
  return { update: (piece) => (crc = crc32(piece, crc)), digest: () => crc.toString(16) }
}

const WORDS = new Int32Array(16 * 1024)
const BYTES = Buffer.from(WORDS.buffer)

/**
 * The checksum that `cksum` prints. It is zlib's CRC with the bits of each byte reversed, over the data and its length.
 */
export function posixCrc(): Checksum {
  let [crc, length] = [0xffff_ffff, 0]
  const add = (piece: Buffer): void => {
    for (let at = 0; at < piece.length; at += BYTES.length) {
      const count = piece.copy(BYTES, 0, at)
      for (let index = 0; index * 4 < count; index += 1) WORDS[index] = reverseBitsOfEachByte(WORDS[index] ?? 0)
      crc = crc32(BYTES.subarray(0, count), crc)
    }
  }
  return {
    update(piece) {
      add(piece)
      length += piece.length
    },
    digest() {
      for (let rest = length; rest > 0; rest = Math.floor(rest / 256)) add(Buffer.of(rest % 256))
      BYTES.writeInt32LE(reverseBitsOfEachByte(crc))
      return String(BYTES.readUInt32BE())
    },
  }
}

function reverseBitsOfEachByte(bytes: number): number {
  const pairs = ((bytes >>> 1) & 0x5555_5555) | ((bytes & 0x5555_5555) << 1)
  const nibbles = ((pairs >>> 2) & 0x3333_3333) | ((pairs & 0x3333_3333) << 2)
  return ((nibbles >>> 4) & 0x0f0f_0f0f) | ((nibbles & 0x0f0f_0f0f) << 4)
}
