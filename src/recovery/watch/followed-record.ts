import { isDeepStrictEqual } from 'node:util'
import type { RememberedFacts } from '../../incident/detectors/remembered.js'
import type { IncidentStores } from '../../incident/incident-stores.js'
import { operatorFacts, type Progress } from '../../incident/state/progress.js'
import type { SeenCluster } from '../../incident/state/seen-placements.js'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import { errorText } from '../../lib/text/error-text.js'

/** Wraps the stores of the incident state, to detect when another process writes to them. */
export class FollowedRecord implements IncidentStores {
  readonly memory: FollowedStore<RememberedFacts>
  readonly progress: FollowedStore<Progress>
  /** Its changes are not followed. It is wrapped only so that `close` also ends its writes. */
  readonly directories?: FollowedStore<SeenCluster>

  constructor({ memory, progress, directories }: IncidentStores) {
    this.memory = followStore(memory, (remembered) => remembered)
    this.progress = followStore(progress, operatorFacts)
    if (directories !== undefined) this.directories = followStore(directories, () => null)
  }

  /**
   * Reports what another process has changed since the last call, or null. `steps` means that it has recorded a step or
   * a save, so it may have changed the cluster too. `facts` means only the remembered facts, such as declared disks.
   */
  async takeChange(clusterId: string): Promise<'steps' | 'facts' | null> {
    const [facts, steps] = await Promise.all([this.memory.takeChange(clusterId), this.progress.takeChange(clusterId)])
    return steps ? 'steps' : facts ? 'facts' : null
  }

  async close(): Promise<void> {
    await Promise.all([this.memory.close(), this.progress.close(), this.directories?.close()])
  }
}

/** Wraps a store so that an update returns the changed value without writing it. */
export function unwritten<T>(store: ClusterStore<T>): ClusterStore<T> {
  return {
    load: (clusterId) => store.load(clusterId),
    update: async (clusterId, change) => change(await store.load(clusterId)),
  }
}

/** A store that distinguishes the changes of other writers from those that are made through it. */
interface FollowedStore<T> extends ClusterStore<T> {
  /** Whether another writer has changed the facts since the last call, or they became readable or unreadable. */
  takeChange(clusterId: string): Promise<boolean>
  /** Refuses further updates. Resolves when the one in progress has ended. */
  close(): Promise<void>
}

/** @param factsOf selects the part of a value that is compared to detect a change */
function followStore<T>(store: ClusterStore<T>, factsOf: (value: T) => unknown): FollowedStore<T> {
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
