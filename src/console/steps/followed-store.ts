import { isDeepStrictEqual } from 'node:util'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import { errorText } from '../../lib/text/error-text.js'

/** A store that tells the changes of other writers from those that are made through it. */
export interface FollowedStore<T> extends ClusterStore<T> {
  /** Whether another writer has changed the facts since the last call, or they became readable or unreadable. */
  takeChange(clusterId: string): Promise<boolean>
  /** Refuses further updates. Resolves when the one in progress has ended. */
  close(): Promise<void>
}

/** `factsOf`: the part of a value that counts as a change. */
export function followStore<T>(store: ClusterStore<T>, factsOf: (value: T) => unknown): FollowedStore<T> {
  type Loaded = { readonly value: T } | { readonly problem: string }
  let known: Loaded | null = null
  let writing: Promise<unknown> = Promise.resolve()
  let isClosed = false
  const isKnown = (now: Loaded): boolean => {
    if (known === null) return true
    if ('problem' in now || 'problem' in known) return isDeepStrictEqual(now, known)
    return now.value === known.value || isDeepStrictEqual(factsOf(now.value), factsOf(known.value))
  }
  return {
    load: (clusterId) => store.load(clusterId),
    async update(clusterId, change) {
      if (isClosed) throw new Error('the console was left')
      let wasKnown = false
      const updated = store.update(clusterId, (kept) => {
        wasKnown = isKnown({ value: kept })
        return change(kept)
      })
      writing = updated.catch(() => {})
      const value = await updated
      if (wasKnown) known = { value }
      return value
    },
    async close() {
      isClosed = true
      await writing
    },
    async takeChange(clusterId) {
      const now = await store.load(clusterId).then(
        (value): Loaded => ({ value }),
        (error: unknown): Loaded => ({ problem: errorText(error) }),
      )
      const hasChanged = !isKnown(now)
      known = now
      return hasChanged
    },
  }
}
