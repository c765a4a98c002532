import { isDeepStrictEqual } from 'node:util'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import type { ClusterStore } from '../../lib/files/cluster-store.js'
import type { Declaration } from './declarations.js'
import { replicasEmptiedByDiskReplacement } from './replaced-disks.js'
import { type BrokerSeenEmpty, sameSeenEmptyLogs, withLossesMarkedReported } from './seen-empty.js'
import type { WipedPartition } from './seen-partition.js'
import type { UnreadDisk } from './unread-disks.js'
import { highestEndOfOtherReplicas } from './wiped-partition.js'

/** The safety facts about one cluster that are kept between runs. They are hints, and never proof. */
export interface RememberedFacts {
  /** The cluster's known `host:port` addresses, sorted. They identify the cluster while no broker answers. */
  readonly servers: readonly string[]
  /** The logs that were seen empty, with one entry for each broker. */
  readonly seenEmpty: readonly BrokerSeenEmpty[]
  /** The wiped partitions, which stay here until the operator acknowledges them. */
  readonly wiped: readonly WipedPartition[]
  /**
   * The logs that could not be read before an election. Each is remembered until its broker is in sync again, its
   * records are saved, or the operator acknowledges the loss.
   */
  readonly unreadDisks: readonly UnreadDisk[]
  /** What was declared about the brokers' disks, if anything. */
  readonly declarations?: readonly Declaration[]
  /**
   * Why `seen-empty-*.json` cannot be read or written. It raises an alarm, as the facts then last only for this run.
   */
  readonly trouble?: string
}

export const NOTHING_REMEMBERED: RememberedFacts = { servers: [], seenEmpty: [], wiped: [], unreadDisks: [] }

/** The interface of the storage that keeps each cluster's safety facts between runs. */
export type RememberedFactsStore = ClusterStore<RememberedFacts>

/** Extends `seenEmpty` with the replicas that have lost their disk according to the controllers. */
export function withReplacedDisks(
  remembered: RememberedFacts,
  snapshot: Parameters<typeof replicasEmptiedByDiskReplacement>[0],
): RememberedFacts {
  const added = replicasEmptiedByDiskReplacement(snapshot, remembered.seenEmpty, remembered.declarations)
  return added.length === 0 ? remembered : { ...remembered, seenEmpty: [...remembered.seenEmpty, ...added] }
}

/**
 * Adds the newly detected wipes (`shown`), and marks their losses as reported in `seenEmpty`. It also drops an earlier
 * wipe if the partition turned out never to have been written to (`unwritten`), unless a replica was seen with records.
 */
export function withWipedPartitions(
  remembered: RememberedFacts,
  shown: readonly WipedPartition[],
  unwritten: ReadonlySet<string>,
): RememberedFacts {
  const kept = remembered.wiped.filter(
    (one) => highestEndOfOtherReplicas(one) > 0 || !unwritten.has(partitionName(one)),
  )
  if (shown.length === 0 && kept.length === remembered.wiped.length) return remembered
  const epochs = new Map(shown.map((one) => [partitionName(one), one.leaderEpoch]))
  return {
    ...remembered,
    seenEmpty: withLossesMarkedReported(remembered.seenEmpty, epochs),
    wiped: [...kept, ...shown],
  }
}

export function hasNothingToRemember({
  seenEmpty,
  wiped,
  unreadDisks,
  declarations = [],
}: Omit<RememberedFacts, 'servers'>): boolean {
  return seenEmpty.length + wiped.length + unreadDisks.length + declarations.length === 0
}

/** Whether the facts are equal in all that matters, so that the file need not be written again. */
export function sameRememberedFacts(a: RememberedFacts, b: RememberedFacts): boolean {
  return (
    sameSeenEmptyLogs(a.seenEmpty, b.seenEmpty) &&
    isDeepStrictEqual([a.wiped, a.unreadDisks, a.declarations ?? []], [b.wiped, b.unreadDisks, b.declarations ?? []])
  )
}
