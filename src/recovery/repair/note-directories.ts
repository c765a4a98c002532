import { NOTHING_REMEMBERED } from '../../incident/detectors/remembered.js'
import type { IncidentEvent } from '../../incident/event.js'
import { type IncidentStores, recordApplied } from '../../incident/incident-stores.js'
import { REPLICAS_KEPT } from '../../incident/observe-directories.js'
import { type Incident, NO_PROGRESS } from '../../incident/record.js'
import type { SeenCluster } from '../../incident/seen-placements.js'
import { update } from '../../incident/update.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import type { Watcher } from '../../kafka/cluster/watcher.js'
import type { Timers } from '../../lib/clock.js'
import { groupBy } from '../../lib/groups.js'
import { errorText } from '../../lib/text/error-text.js'
import { loadOrNothing } from '../guide/read-directories.js'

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
  stores: IncidentStores,
  clock: Timers,
): DirectoryNotes {
  return new RunningNotes(cluster, watcher, stores, clock)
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
    private readonly stores: IncidentStores,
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
    const problems: string[] = []
    const directories = await loadOrNothing(this.stores, snapshot, problems)
    if (this.#noted === null) this.#publish(directories)
    // These events concern the directories alone.
    const before: Incident = { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS, directories }
    const events: IncidentEvent[] = []
    let after = before
    for (let [broker] = this.#due(); broker !== undefined && !this.#stopped; [broker] = this.#due()) {
      const event = await this.#askBroker(broker)
      if (event === null) continue
      events.push(event)
      after = update(after, event)
    }
    after = await recordApplied(this.stores, snapshot.clusterId, events, { before, after }).catch((error: unknown) => {
      problems.push(`what was seen of the log directories cannot be kept: ${errorText(error)}`)
      return after
    })
    this.#problem = problems[0] ?? null
    this.#publish(after.directories ?? directories)
  }

  async #askBroker(broker: number): Promise<IncidentEvent | null> {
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
    if (snapshot === null || read?.kind !== 'read') return null
    const at = snapshot.readAt
    const partitions = snapshot.partitions.filter(({ replicas }) => replicas.includes(broker))
    const brokers = config?.kind === 'read' ? [{ broker, seenAt: at, ...config.config }] : []
    return { type: 'directoriesRead', snapshot: { ...snapshot, logDirs: read.logDirs, partitions }, brokers, at }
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
