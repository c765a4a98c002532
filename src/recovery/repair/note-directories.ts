import { observeDirectories, REPLICAS_KEPT } from '../../incident/observe-directories.js'
import { NOTHING_SEEN, type SeenCluster, type SeenPlacementsStorage } from '../../incident/seen-placements.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { Timers } from '../../lib/clock.js'
import { groupBy } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'

/** What is remembered of one directory, in short. */
export interface NotedDirectory {
  readonly broker: number
  readonly path: string
  readonly seenAt: Date
  /** How many replicas it had; null: too many were seen to keep them. */
  readonly replicas: number | null
  /** What it lost, until all of that is in sync again; null: nothing. */
  readonly lost: { readonly since: Date; readonly replicas: number } | null
}

export interface DirectoryNotes {
  /** By broker, then path; null: nothing was looked at yet. A new list whenever it changes. */
  current(): readonly NotedDirectory[] | null
  /** Why nothing can be kept, one line; null: it can, or was not tried. */
  problem(): string | null
  /** @returns ends the subscription */
  subscribe(listener: () => void): () => void
  /** What is being noted now, until it is kept. Never rejects. */
  readonly settled: Promise<void>
  stop(): void
}

/** Which replicas lie where changes slowly: asked again after this. ms */
const ROUTINE_MS = 300_000

/** Adds one broker's answer to what was seen. */
type Note = (seen: SeenCluster) => SeenCluster

interface Asked {
  readonly at: number
  /** Its directories and how they stood. */
  readonly dirs: string
  readonly fullReadAt: Date | null
}

/**
 * Notes which replicas lie in which directory while it is still known: once a directory has failed and its broker is stopped, nothing shows it. Asks one broker after the other, never two at once: each once in a while, and at once where a directory failed, came or went, or
 * its broker came back; as long as something lost is not back, with each full read. So a calm cluster of N brokers gets N requests in five
 * minutes. Sends nothing that writes.
 */
export function noteDirectories(
  cluster: Pick<Cluster, 'directories' | 'brokerConfig'>,
  watcher: Pick<Watcher, 'current' | 'subscribe'>,
  storage: SeenPlacementsStorage,
  clock: Timers,
): DirectoryNotes {
  return new RunningNotes(cluster, watcher, storage, clock)
}

class RunningNotes implements DirectoryNotes {
  readonly #listeners = new Set<() => void>()
  readonly #unsubscribe: () => void
  readonly #asked = new Map<number, Asked>()
  /** Brokers whose own configuration was noted since they are up. */
  readonly #configured = new Set<number>()
  #noted: readonly NotedDirectory[] | null = null
  #problem: string | null = null
  #underWay: Promise<void> | null = null
  #stopped = false

  constructor(
    private readonly cluster: Pick<Cluster, 'directories' | 'brokerConfig'>,
    private readonly watcher: Pick<Watcher, 'current' | 'subscribe'>,
    private readonly storage: SeenPlacementsStorage,
    private readonly clock: Timers,
  ) {
    this.#unsubscribe = watcher.subscribe(() => this.#look())
    this.#look()
  }

  current = () => this.#noted
  problem = () => this.#problem

  get settled(): Promise<void> {
    return this.#underWay ?? Promise.resolve()
  }

  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  stop(): void {
    this.#stopped = true
    this.#unsubscribe()
    this.#listeners.clear()
  }

  #look(): void {
    if (this.#underWay !== null || this.#stopped || this.#due().length === 0) return
    this.#underWay = this.#note().finally(() => {
      this.#underWay = null
      this.#look()
    })
  }

  /** Brokers to be asked now; what has changed first. */
  #due(): number[] {
    const { snapshot, fullReadAt } = this.watcher.current()
    if (snapshot?.logDirs == null) return []
    const dirs = directoriesOf(snapshot)
    const up = new Set(snapshot.brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
    for (const broker of this.#asked.keys()) {
      if (up.has(broker)) continue
      this.#asked.delete(broker)
      this.#configured.delete(broker)
    }
    const many = snapshot.logDirs.reduce((sum, { replicaCount }) => sum + (replicaCount ?? 0), 0) > REPLICAS_KEPT
    const now = this.clock.now()
    const changed: number[] = []
    const routine: number[] = []
    for (const [broker, { states, failed }] of dirs) {
      if (!up.has(broker)) continue
      const asked = this.#asked.get(broker)
      if (asked !== undefined && asked.dirs !== states) changed.push(broker)
      else if (asked !== undefined && this.#waitsFor(broker) && asked.fullReadAt !== fullReadAt) changed.push(broker)
      else if (asked === undefined && failed) changed.push(broker)
      // More than can be kept: then only what has failed is noted, by what the metadata calls offline.
      else if (!many && (asked === undefined || now - asked.at >= ROUTINE_MS)) routine.push(broker)
    }
    return [...changed, ...routine]
  }

  /** Something that it lost is not back. */
  #waitsFor(broker: number): boolean {
    return this.#noted?.some((dir) => dir.broker === broker && dir.lost !== null) === true
  }

  async #note(): Promise<void> {
    const { snapshot } = this.watcher.current()
    if (snapshot === null) return
    const { clusterId } = snapshot
    const before = await this.storage.load(clusterId).catch((error: unknown) => {
      this.#problem = `what was seen of the log directories before cannot be read: ${errorText(error)}`
      return NOTHING_SEEN
    })
    if (this.#noted === null) this.#publish(before)
    const notes: Note[] = []
    let seen = before
    for (;;) {
      const [broker] = this.#due()
      if (broker === undefined || this.#stopped) break
      const note = await this.#askBroker(broker)
      notes.push(note)
      seen = note(seen)
      // Keys and frames come in between.
      await new Promise((resolve) => setImmediate(resolve))
    }
    this.#problem = null
    // Asking takes seconds. If another process wrote meanwhile, the answers are added to what it stored.
    const change: Note = (kept) => (kept === before ? seen : notes.reduce((sum, note) => note(sum), kept))
    seen = await this.storage.update(clusterId, change).catch((error: unknown) => {
      this.#problem = `what was seen of the log directories cannot be kept: ${errorText(error)}`
      return seen
    })
    this.#publish(seen)
  }

  async #askBroker(broker: number): Promise<Note> {
    const before = this.watcher.current()
    const state = before.snapshot === null ? undefined : directoriesOf(before.snapshot).get(broker)?.states
    // Whatever comes of it: not again before something changes, or it is time.
    this.#asked.set(broker, { at: this.clock.now(), dirs: state ?? '', fullReadAt: before.fullReadAt })
    const [read, config] = await Promise.all([
      this.cluster.directories(broker).catch(() => null),
      this.#configured.has(broker) ? null : this.cluster.brokerConfig(broker),
    ])
    if (config?.kind === 'read') this.#configured.add(broker)
    const { snapshot } = this.watcher.current()
    if (snapshot === null || read?.kind !== 'read') return (seen) => seen
    return (seen) =>
      observeDirectories(
        seen,
        {
          ...snapshot,
          logDirs: read.logDirs,
          partitions: snapshot.partitions.filter(({ replicas }) => replicas.includes(broker)),
        },
        config?.kind === 'read' ? { brokers: [{ broker, seenAt: snapshot.readAt, ...config.config }] } : {},
      )
  }

  #publish(seen: SeenCluster): void {
    if (this.#stopped) return
    this.#noted = seen.directories.map(({ broker, path, seenAt, replicas, lost }) => ({
      broker,
      path,
      seenAt,
      replicas: replicas?.length ?? null,
      lost: lost === null ? null : { since: lost.since, replicas: lost.replicas.length },
    }))
    for (const listener of this.#listeners) listener()
  }
}

/** The directories of each broker that reported them: how they stand, to be compared, and whether one has failed. */
function directoriesOf({ logDirs }: ClusterSnapshot) {
  const byBroker = [...groupBy(logDirs ?? [], ({ broker }) => broker)]
  return new Map(
    byBroker.map(([broker, dirs]) => [
      broker,
      {
        states: dirs.map(({ path, state }) => `${path} ${state}`).join('\n'),
        failed: dirs.some(({ state }) => state === 'offline'),
      },
    ]),
  )
}
