import { isDeepStrictEqual } from 'node:util'
import type { ClusterStore } from '../recovery/files/cluster-store.js'
import type { IncidentEvent } from '../recovery/incident/event.js'
import type { Incident, Progress } from '../recovery/incident/record.js'
import { update } from '../recovery/incident/update.js'
import type { Remembered } from '../recovery/missing-brokers/remembered.js'

/** Where the two parts of the incident record are kept. */
export interface IncidentStores {
  readonly memory: ClusterStore<Remembered>
  readonly progress: ClusterStore<Progress>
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
  const unlessSame = <T>(kept: T, next: T): T => (isDeepStrictEqual(kept, next) ? kept : next)
  let before = await loadIncident(stores, clusterId)
  let after = events.reduce(update, before)
  const rebase = (current: Incident): Incident => {
    if (!isDeepStrictEqual(current, before)) [before, after] = [current, events.reduce(update, current)]
    return after
  }
  const remembered = await stores.memory.update(clusterId, (kept) =>
    unlessSame(kept, rebase({ ...before, remembered: kept }).remembered),
  )
  const progress = await stores.progress.update(clusterId, (kept) =>
    unlessSame(kept, rebase({ ...before, progress: kept }).progress),
  )
  return { remembered, progress }
}
