/** A 32-bit hash of a key (FNV-1a). It only narrows a search, and never stands for the key. */
export function hashOf(key: string, seed = 0): number {
  let hash = 0x811c9dc5 ^ mixed(seed)
  for (let at = 0; at < key.length; at += 1) hash = Math.imul(hash ^ key.charCodeAt(at), 0x01000193)
  return mixed(hash)
}

/** MurmurHash3's finalizer, after which each bit depends on all others. */
function mixed(value: number): number {
  const first = Math.imul(value ^ (value >>> 16), 0x85ebca6b)
  const second = Math.imul(first ^ (first >>> 13), 0xc2b2ae35)
  return second ^ (second >>> 16)
}

/** A set of hashes in fixed memory. It may claim a hash that was not added, and never denies one that was. */
export class BloomFilter {
  private readonly words: Int32Array

  /** @param size the number of 32-bit words, a power of two */
  constructor(size: number) {
    this.words = new Int32Array(size)
  }

  add(hash: number): void {
    const index = hash & (this.words.length - 1)
    this.words[index] = (this.words[index] ?? 0) | bitsOf(hash)
  }

  mayHave(hash: number): boolean {
    const bits = bitsOf(hash)
    return ((this.words[hash & (this.words.length - 1)] ?? 0) & bits) === bits
  }
}

/** The bits of a hash lie in one word, so that a test costs one cache miss. A shift uses the low five bits of its count. */
function bitsOf(hash: number): number {
  const bits = mixed(hash)
  return (1 << bits) | (1 << (bits >>> 5)) | (1 << (bits >>> 10)) | (1 << (bits >>> 15))
}
