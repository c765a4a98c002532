import type { Timers } from '../../lib/clock.js'
import { errorText } from '../../lib/text/error-text.js'
import type { Cluster } from './cluster.js'
import type { ClusterSnapshot } from './snapshot.js'

/** What is known of a cluster that is being watched, and how old it is. */
export interface WatchedCluster {
  /** Null until the first read has succeeded. */
  readonly snapshot: ClusterSnapshot | null
  /** When the whole cluster was last read, rather than only its unhealthy parts. */
  readonly fullReadAt: Date | null
  readonly reading: boolean
  /** Why the last read failed, in one line, or null if it succeeded. After a failure, `snapshot` is out of date. */
  readonly failure: string | null
  /** Since when reads have been failing, or null if the last one succeeded. */
  readonly failingSince: Date | null
  /** The current interval between reads. It exceeds the requested one if reads are slow. */
  readonly refreshMs: number
}

export interface WatchOptions {
  /** The interval between refreshes of the cluster's unhealthy parts. */
  readonly refreshMs: number
  /** The interval between reads of the whole cluster. */
  readonly fullReadMs: number
  readonly clock: Timers
}

export interface Watcher {
  readonly current: () => WatchedCluster
  /** @returns a function that unsubscribes */
  subscribe(listener: () => void): () => void
  /** Reads the whole cluster now, as after an election or when the operator asks for it. */
  readNow(): Promise<void>
  stop(): void
}

/** The maximum share of the time that is spent reading, so that a slow cluster is asked less often. */
const READING_SHARE = 0.2

/** Polls a cluster: its unhealthy parts often, and all of it less often. Reads never overlap. */
export function watchCluster(cluster: Cluster, options: WatchOptions): Watcher {
  const { clock } = options
  const listeners = new Set<() => void>()
  let state: WatchedCluster = {
    snapshot: null,
    fullReadAt: null,
    reading: false,
    failure: null,
    failingSince: null,
    refreshMs: options.refreshMs,
  }
  let fullReadDueAt = clock.now()
  let pendingRead: Promise<void> | null = null
  let cancelNext: (() => void) | null = null
  let stopped = false

  const change = (part: Partial<WatchedCluster>) => {
    state = { ...state, ...part }
    for (const listener of listeners) listener()
  }

  async function read(full: boolean): Promise<void> {
    const startedAt = clock.now()
    change({ reading: true })
    let everything = full || state.snapshot === null
    try {
      if (!everything && state.snapshot !== null) {
        const { snapshot, fullReadNeeded } = await cluster.refresh(state.snapshot)
        if (stopped) return
        change({ snapshot, failure: null, failingSince: null })
        everything = fullReadNeeded
      }
      if (everything) {
        const snapshot = await cluster.snapshot({
          logDirs: true,
          elr: true,
          configs: true,
          quorum: true,
          previous: state.snapshot,
        })
        if (stopped) return
        change({ snapshot, fullReadAt: snapshot.readAt, failure: null, failingSince: null })
      }
    } catch (error) {
      if (stopped) return
      change({ failure: errorText(error), failingSince: state.failingSince ?? new Date() })
    } finally {
      const took = clock.now() - startedAt
      const floor = everything ? options.fullReadMs : options.refreshMs
      if (everything) fullReadDueAt = clock.now() + Math.max(options.fullReadMs, took / READING_SHARE)
      if (!stopped)
        change({ reading: false, ...(everything ? {} : { refreshMs: Math.max(floor, took / READING_SHARE) }) })
    }
  }

  function run(full: boolean): Promise<void> {
    cancelNext?.()
    cancelNext = null
    pendingRead = read(full).finally(() => {
      pendingRead = null
      if (!stopped) cancelNext = clock.after(state.refreshMs, () => void run(clock.now() >= fullReadDueAt))
    })
    return pendingRead
  }

  void run(true)
  return {
    current: () => state,
    subscribe(listener) {
      listeners.add(listener)
      return () => listeners.delete(listener)
    },
    async readNow() {
      // A read in progress began before this call, so it may miss the change that the caller wants to see.
      while (pendingRead !== null) await pendingRead
      if (!stopped) await run(true)
    },
    stop() {
      stopped = true
      cancelNext?.()
      listeners.clear()
    },
  }
}
