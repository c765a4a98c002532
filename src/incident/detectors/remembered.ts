import { isDeepStrictEqual } from 'node:util'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import type { Declaration } from './declarations.js'
import { emptiedByReplacement } from './replaced-disks.js'
import { type SeenEmpty, sameSeen, withLossKnown } from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import type { UnreadDisk } from './unread-disks.js'
import { furthestHeld } from './wiped-partition.js'

/** The safety facts about one cluster that are kept between runs. They are hints, and never proof. */
export interface Remembered {
  /** The cluster's known `host:port` addresses, sorted. They identify the cluster while no broker answers. */
  readonly servers: readonly string[]
  /** The logs that were seen empty, with one entry for each broker. */
  readonly seenEmpty: readonly SeenEmpty[]
  /** The wiped partitions, which stay here until the operator acknowledges them. */
  readonly wiped: readonly WipedPartition[]
  /** Logs that elections left unread. Each stays until its broker is in sync, or it is saved or acknowledged. */
  readonly unreadDisks: readonly UnreadDisk[]
  /** What was declared about the brokers' disks, if anything. */
  readonly declarations?: readonly Declaration[]
  /** Why the file cannot be read or written. This raises an alarm, since the facts then last only for this run. */
  readonly trouble?: string
}

export const NOTHING_REMEMBERED: Remembered = { servers: [], seenEmpty: [], wiped: [], unreadDisks: [] }

/** The interface of the storage that keeps each cluster's safety facts between runs. */
export type SeenEmptyStorage = ClusterStore<Remembered>

/** Adds the replicas that the controllers know to have lost their disk to the logs that were seen empty. */
export function withReplacedDisks(
  remembered: Remembered,
  snapshot: Parameters<typeof emptiedByReplacement>[0],
): Remembered {
  const added = emptiedByReplacement(snapshot, remembered.seenEmpty, remembered.declarations)
  return added.length === 0 ? remembered : { ...remembered, seenEmpty: [...remembered.seenEmpty, ...added] }
}

/**
 * Adds the newly detected wipes in `shown`. It drops earlier wipes of partitions that turned out never to have been
 * written to (`unwritten`), unless one of their replicas was seen with records.
 */
export function withWipes(
  remembered: Remembered,
  shown: readonly WipedPartition[],
  unwritten: ReadonlySet<string>,
): Remembered {
  const kept = remembered.wiped.filter((one) => furthestHeld(one) > 0 || !unwritten.has(partitionName(one)))
  if (shown.length === 0 && kept.length === remembered.wiped.length) return remembered
  const epochs = new Map(shown.map((one) => [partitionName(one), one.leaderEpoch]))
  return { ...remembered, seenEmpty: withLossKnown(remembered.seenEmpty, epochs), wiped: [...kept, ...shown] }
}

export function isNothing({ seenEmpty, wiped, unreadDisks, declarations = [] }: Omit<Remembered, 'servers'>): boolean {
  return seenEmpty.length + wiped.length + unreadDisks.length + declarations.length === 0
}

/** Whether the facts are equal in all that matters, so that the file need not be written again. */
export function sameRemembered(a: Remembered, b: Remembered): boolean {
  return (
    sameSeen(a.seenEmpty, b.seenEmpty) &&
    isDeepStrictEqual([a.wiped, a.unreadDisks, a.declarations ?? []], [b.wiped, b.unreadDisks, b.declarations ?? []])
  )
}
