import { partitionName } from '../../kafka/cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import type { Reading } from '../state/reading.js'
import type { Progress, WatchedPartition } from '../state/record.js'

/** A partition that is seen with a leader for the first time since its outage. */
export interface LedAgain {
  readonly watched: WatchedPartition
  /** The broker of its only replica, if that disk was not read before its return. Nothing then shows what it held. */
  readonly unwitnessedOn: number | undefined
}

/**
 * Records when these partitions got a leader again. Only each one's last time is kept, so that a broker which keeps
 * restarting does not grow the incident state.
 */
export function withLedAgain(progress: Progress, partitions: readonly LedAgain[], { snapshot }: Reading): Progress {
  if (partitions.length === 0) return progress
  const isLedNow = new Set(partitions.map(({ watched }) => partitionName(watched)))
  const earlier = (progress.ledAgain ?? [])
    .map((entry) => ({ ...entry, partitions: entry.partitions.filter((name) => !isLedNow.has(name)) }))
    .filter((entry) => entry.partitions.length > 0)
  const now = [...groupBy(partitions, ({ unwitnessedOn }) => unwitnessedOn)].map(([unwitnessedOn, some]) => ({
    at: snapshot.readAt,
    partitions: some.map(({ watched }) => partitionName(watched)),
    ...(unwitnessedOn !== undefined && { unwitnessedOn }),
  }))
  return { ...progress, ledAgain: [...earlier, ...now] }
}
