import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'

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
  const now = [...Map.groupBy(partitions, ({ unwitnessedOn }) => unwitnessedOn)].map(([unwitnessedOn, some]) => ({
    at: snapshot.readAt,
    partitions: some.map(({ watched }) => partitionName(watched)),
    ...(unwitnessedOn !== undefined && { unwitnessedOn }),
  }))
  return { ...progress, ledAgain: lastOfEach([...(progress.ledAgain ?? []), ...now]) }
}

type Entries = NonNullable<Progress['ledAgain']>

/** The entries of two machines. Each may have seen other partitions get their leaders. */
export function mergeLedAgain(ours: Entries, theirs: Entries): Entries {
  return lastOfEach([...theirs, ...ours].sort((a, b) => a.at.getTime() - b.at.getTime()))
}

/** Leaves each partition only in the last entry that names it. */
function lastOfEach(entries: Entries): Entries {
  const last = new Map(entries.flatMap((entry, index) => entry.partitions.map((name) => [name, index] as const)))
  return entries
    .map((entry, index) => ({ ...entry, partitions: entry.partitions.filter((name) => last.get(name) === index) }))
    .filter(({ partitions }) => partitions.length > 0)
}
