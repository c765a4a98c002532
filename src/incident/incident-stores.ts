import { isDeepStrictEqual } from 'node:util'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import type { ClusterStore } from '../lib/files/cluster-store.js'
import { StateFolderError } from '../lib/files/folder-fault.js'
import { errorText } from '../lib/text/error-text.js'
import {
  hasNothingToRemember,
  NOTHING_REMEMBERED,
  type RememberedFacts,
  sameRememberedFacts,
} from './detectors/remembered.js'
import type { WipedPartition } from './detectors/seen-partition.js'
import { withNewerUnreadDisks } from './detectors/unread-disks.js'
import type { FactEvent, IncidentEvent } from './state/event.js'
import type { Incident, Progress } from './state/progress.js'
import { NOTHING_SEEN, type SeenCluster } from './state/seen-placements.js'
import { update, updateFacts } from './update.js'

/** The stores of the three parts of the incident state. */
export interface IncidentStores {
  /** The safety facts, which decide the alarms: emptied logs, unread disks, and what was declared about disks. */
  readonly memory: ClusterStore<RememberedFacts>
  /** The course of the incident: its steps, and what became of each partition's records. */
  readonly progress: ClusterStore<Progress>
  /** The replicas that each log directory held. If this store is absent, they are not recorded. */
  readonly directories?: ClusterStore<SeenCluster>
}

/** Loads the `directories` part, which `loadIncident` omits. Rejects with one line if it is damaged. */
export async function loadDirectories(
  stores: Pick<IncidentStores, 'directories'>,
  clusterId: string,
): Promise<SeenCluster> {
  return (await stores.directories?.load(clusterId)) ?? NOTHING_SEEN
}

/** Rejects with one line if a part is damaged. */
export async function loadIncident(stores: IncidentStores, clusterId: string): Promise<Incident> {
  const [remembered, progress] = await Promise.all([stores.memory.load(clusterId), stores.progress.load(clusterId)])
  return { remembered, progress }
}

/**
 * Applies events to the stored incident state, each part under its lock. The safety facts are written first: if the
 * process dies between the two writes, the next reading observes the same things again. Rejects with one line if the
 * state cannot be read or written.
 */
export async function record(
  stores: IncidentStores,
  clusterId: string,
  ...events: readonly IncidentEvent[]
): Promise<Incident> {
  const before = await loadIncident(stores, clusterId)
  return recordApplied(stores, clusterId, events, { before, after: events.reduce(update, before) })
}

/**
 * Like `record`, for events that the caller has already applied. They are applied again only if the stored state has
 * changed.
 */
export async function recordApplied(
  stores: IncidentStores,
  clusterId: string,
  events: readonly IncidentEvent[],
  applied: { readonly before: Incident; readonly after: Incident },
): Promise<Incident> {
  const changesFactsOrProgress = events.some(({ type }) => type !== 'directoriesRead')
  const incident = changesFactsOrProgress
    ? await writeFactsAndProgress(stores, clusterId, events, applied)
    : applied.after
  const reads = events.filter(({ type }) => type === 'directoriesRead' || type === 'imported')
  if (reads.length === 0 || stores.directories === undefined) return incident
  const directories = await stores.directories.update(clusterId, (kept) => {
    const isCurrent = kept === applied.before.directories
    const next = isCurrent ? applied.after : reads.reduce(update, { ...incident, directories: kept })
    return unlessSame(kept, next.directories ?? kept)
  })
  return { ...incident, directories }
}

function unlessSame<T>(kept: T, next: T): T {
  return isDeepStrictEqual(kept, next) ? kept : next
}

async function writeFactsAndProgress(
  stores: IncidentStores,
  clusterId: string,
  events: readonly IncidentEvent[],
  applied: { readonly before: Incident; readonly after: Incident },
): Promise<Incident> {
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

/**
 * Loads the safety facts, and never rejects. An unreadable file sets `trouble`, which raises an alarm, because the file
 * may name a broker with emptied disks.
 */
export function loadFacts(memory: IncidentStores['memory'], clusterId: string): Promise<RememberedFacts> {
  return memory.load(clusterId).catch((error: unknown) => ({ ...NOTHING_REMEMBERED, trouble: unreadable(error) }))
}

/**
 * Applies an event to the stored safety facts. Never rejects: if they cannot be read or written, the result has
 * `trouble`.
 *
 * @param last an earlier result of this run, whose facts still count if they could not be stored
 */
export async function keepFacts(
  memory: IncidentStores['memory'],
  clusterId: string,
  event: FactEvent,
  last: RememberedFacts = NOTHING_REMEMBERED,
): Promise<RememberedFacts> {
  const apply = (kept: RememberedFacts): RememberedFacts => updateFacts(withUnsaved(kept, last), event)
  let now = null as RememberedFacts | null
  try {
    await memory.update(clusterId, (kept) => {
      now = apply(kept)
      const isSame =
        sameRememberedFacts(kept, now) && (hasNothingToRemember(now) || kept.servers.join() === now.servers.join())
      return isSame ? kept : now
    })
    return now ?? NOTHING_REMEMBERED
  } catch (error) {
    if (now !== null) return { ...now, trouble: notKept(error) }
    const { declarations } = last
    return { ...apply({ ...NOTHING_REMEMBERED, ...(declarations && { declarations }) }), trouble: unreadable(error) }
  }
}

/**
 * Adds the facts of `last` only if they could not be stored. If they were, and the file now lacks them, another run has
 * acknowledged them.
 */
function withUnsaved(kept: RememberedFacts, last: RememberedFacts): RememberedFacts {
  if (last.trouble === undefined) return kept
  return {
    ...kept,
    seenEmpty: [...last.seenEmpty, ...kept.seenEmpty],
    wiped: [...last.wiped, ...kept.wiped],
    unreadDisks: withNewerUnreadDisks(last.unreadDisks, kept.unreadDisks),
  }
}

function unreadable(error: unknown): string {
  return `The incident state cannot be read: ${errorText(error)}. It may name a broker that was stopped with emptied disks. Repair that file, or move it away if you know which disks are original. Start no broker before that.`
}

export function notKept(error: unknown): string {
  const problem = error instanceof StateFolderError ? error.problem : errorText(error)
  return `The incident state cannot be kept: ${problem}. Once a broker is stopped, nothing else shows that its disks were emptied. Write down the alarms, and fix that or set KAFKA_RECOVERY_HOME to another folder. Start no broker before that.`
}

/** Clears the alarm about wiped partitions, and returns them. Rejects with one line if that cannot be stored. */
export async function acknowledgeWiped(
  memory: IncidentStores['memory'],
  clusterId: string,
): Promise<readonly WipedPartition[]> {
  let known: readonly WipedPartition[] = []
  await memory.update(clusterId, (kept) => {
    known = kept.wiped
    return known.length === 0 ? kept : updateFacts(kept, { type: 'wipesAcknowledged' })
  })
  return known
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
