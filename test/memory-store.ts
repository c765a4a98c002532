import type { ClusterStore } from '../src/lib/files/cluster-store.js'

export interface MemoryStore<T> extends ClusterStore<T> {
  /** The stored value. A test may read and replace it. */
  kept: T
  writes: number
  /** While set, every write rejects with it, as on a full disk. */
  writeError: Error | null
}

/** A store in memory, for a test with one cluster: every cluster id has the same value. */
export function memoryStore<T>(initial: T, writeError: Error | null = null): MemoryStore<T> {
  const store: MemoryStore<T> = {
    kept: initial,
    writes: 0,
    writeError,
    load: async () => store.kept,
    async update(_clusterId, change) {
      const next = change(store.kept)
      if (next === store.kept) return next
      if (store.writeError !== null) throw store.writeError
      store.kept = next
      store.writes += 1
      return next
    },
  }
  return store
}
