import type { IncidentEvent } from '../state/event.js'
import { type NodeRecord, nodeRecordOf } from '../state/node-records.js'
import type { HostRead, Progress } from '../state/progress.js'

/**
 * The last inspection (look) of a broker's disks on its host, unless the broker has run since. `logDir` is the
 * inspected directory, or null for an inspection of all of them.
 */
export function lookAt(progress: Progress, broker: number, logDir: string | null): HostRead | undefined {
  const last = lastLookAt(progress, broker, logDir)
  return last === undefined || hasRunSince(nodeRecordOf(progress, broker), last) ? undefined : last
}

/**
 * Whether the broker's logs were read during a blackout in ZooKeeper mode, and it has not run together with another
 * broker since.
 *
 * Any run outdates the inspection, but a broker that runs alone has no leader to follow. Example: broker 1 was killed.
 * At its next start it opens its port, exits because of its own stale registration, and is restarted. The other brokers
 * were down all that time.
 */
export function hasBeenAloneSinceBlackout(progress: Progress, broker: number): boolean {
  const look = lastLookAt(progress, broker, null)
  if (look?.logs === undefined) return false
  const ran = progress.nodes.filter((node) => hasRunSince(node, look))
  return ran.length === 1 || ran.every(({ id }) => id !== broker)
}

function lastLookAt({ looks }: Progress, broker: number, logDir: string | null): HostRead | undefined {
  return looks?.find((look) => look.broker === broker && look.logDir === logDir)
}

function hasRunSince({ ranAfter }: NodeRecord, look: HostRead): boolean {
  return ranAfter !== undefined && ranAfter > look.at
}

export function withHostRead(
  progress: Progress,
  { type: _, ...read }: IncidentEvent & { readonly type: 'hostRead' },
): Progress {
  const others = (progress.looks ?? []).filter(({ broker, logDir }) => broker !== read.broker || logDir !== read.logDir)
  return { ...progress, looks: [...others, read] }
}
