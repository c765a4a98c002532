import { type IncidentStores, record } from '../../incident/incident-stores.js'
import { expiredAt, type Watched } from '../../incident/runs/expiry.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { Incident } from '../../incident/state/progress.js'
import { update } from '../../incident/update.js'
import type { ClusterSnapshot } from '../../kafka/cluster/snapshot.js'

/** A longer time between two readings is a gap, even if this program has performed a step in it. */
const MAX_WATCHED_MS = 300_000

/** Knows since when one command has followed the cluster without a gap. */
export class Watch {
  #last: { readonly since: Date; readonly at: Date } | null = null

  /** Notes that the program has not followed the cluster for a while, as when it has waited for an answer. */
  noteGap(): void {
    this.#last = null
  }

  /** The watched time as of a reading. One without metadata shows no broker's run, and so does not prolong it. */
  noteReading(at: Date, isLive: boolean): Watched {
    const last = this.#last !== null && at.getTime() - this.#last.at.getTime() <= MAX_WATCHED_MS ? this.#last : null
    const since = last?.since ?? at
    if (isLive) this.#last = { since, at }
    return { since, isAfterGap: last === null }
  }
}

/**
 * The incident state without the evidence that has expired by this snapshot. It comes before anything else in a reading,
 * because the evidence also decides which logs are read. If the result cannot be stored, it still counts for this reading.
 */
export async function withCurrentEvidence(
  { watch = new Watch(), ...stores }: IncidentStores & { readonly watch?: Watch },
  incident: Incident,
  snapshot: ClusterSnapshot,
  isLive: boolean,
): Promise<Incident> {
  const expired = expiredAt(incident, snapshot, watch.noteReading(snapshot.readAt, isLive), isLive)
  if (Object.values(expired).every(({ length }) => length === 0)) return incident
  const event: IncidentEvent = { type: 'evidenceExpired', ...expired, at: snapshot.readAt }
  return record(stores, snapshot.clusterId, event).catch(() => {
    watch.noteGap()
    return update(incident, event)
  })
}
