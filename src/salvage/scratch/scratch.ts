import { BloomFilter, hashOf } from './bloom-filter.js'
import { HashFile } from './hash-file.js'

export interface ScratchBounds {
  /** The memory for entries in ordinary maps. Later entries go to the temporary file. */
  readonly mapBytes: number
  /** The size of the file's index and of each filter, a power of two. More keys per bucket only cost time. */
  readonly buckets: number
  readonly bufferBytes: number
}

/** What a map needs for an entry besides its key, roughly. */
const ENTRY_BYTES = 120
const MIB = 1024 * 1024

/** Returns the bounds for about this many keys. With one filter, they add up to at most 56 MiB. */
export function boundsFor(keys: number): ScratchBounds {
  const buckets = 2 ** Math.min(22, Math.max(18, Math.floor(Math.log2(keys))))
  return { mapBytes: 4 * MIB, buckets, bufferBytes: 4 * MIB }
}

/** An exact map. Its keys have only Latin-1 characters. */
export interface ScratchTable<Row> {
  get(key: string): Row | undefined
  /** @throws ScratchError */
  set(key: string, row: Row): void
}

/** A set that may also claim keys which were not added, once it has outgrown the memory. */
export interface KeyFilter {
  add(key: string): void
  mayHave(key: string): boolean
}

/**
 * The lookup tables that the replay of one partition needs, such as the newest write of each key. Their memory is
 * bounded, and what does not fit goes to a temporary file.
 */
export class Scratch {
  private file: HashFile | null = null
  private tables = 0
  private mapBytes = 0

  constructor(private readonly bounds: ScratchBounds) {}

  table<Row extends readonly number[]>(width: Row['length']): ScratchTable<Row> {
    const id = this.tables++
    const first = new Map<string, Row>()
    let rest: HashFile | null = null
    return {
      get: (key) => (first.size > 0 ? first.get(key) : undefined) ?? (rest?.get(id, key, width) as Row | undefined),
      set: (key, row) => {
        if (this.staysIn(first, key)) first.set(key, row)
        else {
          this.file ??= new HashFile(this.bounds.buckets, this.bounds.bufferBytes)
          rest = this.file
          rest.set(id, key, row)
        }
      },
    }
  }

  filter(): KeyFilter {
    const exact = new Set<string>()
    let bloom: BloomFilter | null = null
    return {
      mayHave: (key) => bloom?.mayHave(hashOf(key)) ?? exact.has(key),
      add: (key) => {
        if (bloom !== null) bloom.add(hashOf(key))
        else if (this.staysIn(exact, key)) exact.add(key)
        else {
          bloom = new BloomFilter(this.bounds.buckets)
          for (const known of exact.add(key)) bloom.add(hashOf(known))
          exact.clear()
        }
      },
    }
  }

  /**
   * Flushes the buffer if it is more than half full, so that the next entries need no disk space.
   * @throws ScratchError
   */
  makeRoom(): void {
    this.file?.makeRoom()
  }

  close(): void {
    this.file?.close()
  }

  /**
   * Whether this key belongs in the in-memory map. A new key is charged to the memory budget. The budget is never
   * refunded, so a key that went to the file cannot enter a map later.
   */
  private staysIn(map: Pick<ReadonlySet<string>, 'has' | 'size'>, key: string): boolean {
    if (map.size > 0 && map.has(key)) return true
    if (this.mapBytes >= this.bounds.mapBytes) return false
    this.mapBytes += ENTRY_BYTES + key.length
    return true
  }
}
