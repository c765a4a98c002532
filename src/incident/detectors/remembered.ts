import { isDeepStrictEqual } from 'node:util'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import type { Declaration } from './declarations.js'
import { emptiedByReplacement } from './replaced-disks.js'
import { type SeenEmpty, sameSeen, withLossKnown } from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import type { UnreadDisk } from './unread-disks.js'
import { furthestHeld } from './wiped-partition.js'

/** What is kept about one cluster from run to run. A hint, never a proof. */
export interface Remembered {
  /** `host:port` at which it was reached or which its brokers gave: they name it while no broker answers. Ascending. */
  readonly servers: readonly string[]
  /** By broker. */
  readonly seenEmpty: readonly SeenEmpty[]
  /** Until an operator acknowledges them. */
  readonly wiped: readonly WipedPartition[]
  /** Logs that elections left unread, until their broker is in sync, they are saved, or an operator acknowledges them. By broker. */
  readonly unreadDisks: readonly UnreadDisk[]
  /** What is known of brokers' disks that the cluster cannot show. Absent: nothing. */
  readonly declarations?: readonly Declaration[]
  /** Why its file cannot be read or written, one line: an alarm. The facts then last as long as this run. */
  readonly trouble?: string
}

export const NOTHING_REMEMBERED: Remembered = { servers: [], seenEmpty: [], wiped: [], unreadDisks: [] }

/** Keeps it between runs, for each cluster. A port. */
export type SeenEmptyStorage = ClusterStore<Remembered>

/** With the replicas that the controllers know to be emptied. */
export function withReplacedDisks(
  remembered: Remembered,
  snapshot: Parameters<typeof emptiedByReplacement>[0],
): Remembered {
  const added = emptiedByReplacement(snapshot, remembered.seenEmpty, remembered.declarations)
  return added.length === 0 ? remembered : { ...remembered, seenEmpty: [...remembered.seenEmpty, ...added] }
}

/** With the wipes that the incident record has shown, and without those of partitions that it knows to be `unwritten`. */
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

/** Whether there is anything to keep. */
export function isNothing({ seenEmpty, wiped, unreadDisks, declarations = [] }: Omit<Remembered, 'servers'>): boolean {
  return seenEmpty.length + wiped.length + unreadDisks.length + declarations.length === 0
}

/** Whether writing `b` over `a` would add nothing. */
export function sameRemembered(a: Remembered, b: Remembered): boolean {
  return (
    sameSeen(a.seenEmpty, b.seenEmpty) &&
    isDeepStrictEqual([a.wiped, a.unreadDisks, a.declarations ?? []], [b.wiped, b.unreadDisks, b.declarations ?? []])
  )
}
