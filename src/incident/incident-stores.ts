import { isDeepStrictEqual } from 'node:util'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import type { ClusterStore } from '../lib/files/cluster-store.js'
import type { Remembered } from './detectors/remembered.js'
import type { IncidentEvent } from './event.js'
import type { Incident, Progress } from './record.js'
import { NOTHING_SEEN, type SeenCluster } from './seen-placements.js'
import { update } from './update.js'

/** Where the parts of the incident record are kept. */
export interface IncidentStores {
  readonly memory: ClusterStore<Remembered>
  readonly progress: ClusterStore<Progress>
  /** Absent: log directories are not recorded. */
  readonly directories?: ClusterStore<SeenCluster>
}

/** The part that `loadIncident` leaves out. Rejects with one line if it is damaged. */
export async function loadDirectories(stores: IncidentStores, clusterId: string): Promise<SeenCluster> {
  return (await stores.directories?.load(clusterId)) ?? NOTHING_SEEN
}

/** Rejects with one line if a part is damaged. */
export async function loadIncident(stores: IncidentStores, clusterId: string): Promise<Incident> {
  const [remembered, progress] = await Promise.all([stores.memory.load(clusterId), stores.progress.load(clusterId)])
  return { remembered, progress }
}

/**
 * Applies events to the stored record, each part under its lock. The safety facts are written first: if the process
 * dies between the two writes, the next reading observes the same things again.
 * Rejects with one line if the record cannot be read or written.
 */
export async function record(
  stores: IncidentStores,
  clusterId: string,
  ...events: readonly IncidentEvent[]
): Promise<Incident> {
  const before = await loadIncident(stores, clusterId)
  return recordApplied(stores, clusterId, events, { before, after: events.reduce(update, before) })
}

/** As `record`, where the events were applied already. They are applied again only if the stored record differs. */
export async function recordApplied(
  stores: IncidentStores,
  clusterId: string,
  events: readonly IncidentEvent[],
  applied: { readonly before: Incident; readonly after: Incident },
): Promise<Incident> {
  const reads = events.filter(({ type }) => type === 'directoriesRead')
  const incident = reads.length < events.length ? await writeFacts(stores, clusterId, events, applied) : applied.after
  if (reads.length === 0 || stores.directories === undefined) return incident
  const directories = await stores.directories.update(clusterId, (kept) => {
    const isCurrent = kept === applied.before.directories
    return (isCurrent ? applied.after : reads.reduce(update, { ...incident, directories: kept })).directories ?? kept
  })
  return { ...incident, directories }
}

async function writeFacts(
  stores: IncidentStores,
  clusterId: string,
  events: readonly IncidentEvent[],
  applied: { readonly before: Incident; readonly after: Incident },
): Promise<Incident> {
  const unlessSame = <T>(kept: T, next: T): T => (isDeepStrictEqual(kept, next) ? kept : next)
  // The safety facts also follow from the progress, which another writer may have changed meanwhile.
  const stored = await stores.progress.load(clusterId)
  let { before, after } = applied
  const rebase = (current: Incident): Incident => {
    if (!isDeepStrictEqual(current, before)) [before, after] = [current, events.reduce(update, current)]
    return after
  }
  const remembered = await stores.memory.update(clusterId, (kept) =>
    unlessSame(kept, rebase({ remembered: kept, progress: stored }).remembered),
  )
  const progress = await stores.progress.update(clusterId, (kept) =>
    unlessSame(kept, rebase({ ...before, progress: kept }).progress),
  )
  return { remembered, progress }
}

/** The logs that brokers last reported of the watched partitions. */
export function recordedLogs({ partitions }: Progress): PartitionEvidence[] {
  const readAt = new Date(0)
  const found: PartitionEvidence[] = []
  for (const { state, logs } of partitions) {
    if (state === null || logs.length === 0) continue
    found.push({ state, readAt, replicas: logs.filter(({ source }) => source === 'broker').map(({ log }) => log) })
  }
  return found
}
