import type { PartitionState } from '../../kafka/cluster/snapshot.js'
import type { BrokersByDeclaration } from '../detectors/declarations.js'

/** The brokers that have lost a disk, and those of them that have run since. */
export type LostDisks = Pick<BrokersByDeclaration, 'emptied' | 'ranEmptied'>

/**
 * Whether a lost disk explains a log that begins at offset 0 in a late leader epoch. A broker may have written that log
 * on its new disk, and its followers may have copied it. But a topic whose first record came late looks the same.
 *
 * The log counts as such a topic if its own broker kept its disks, no replica is known to have run on a new disk, and
 * every replica that kept its disks was compared with it. Example: broker 1 leads with records from epoch 4, and broker
 * 3 is down with a new disk. While broker 2 is down and unread, it may hold older records, so the log of broker 1 counts
 * as emptied. Once the disk of broker 2 is read without an older record, it does not.
 *
 * `isCompared` tells whether another replica's log was seen, and has no older record.
 */
export function isLateLogOfLostDisk(
  broker: number,
  { replicas }: Pick<PartitionState, 'replicas'>,
  { emptied, ranEmptied }: LostDisks,
  isCompared: (replica: number) => boolean,
): boolean {
  if (!replicas.some((id) => emptied.has(id))) return false
  const mayHoldOlderRecords = (id: number): boolean => id !== broker && !emptied.has(id) && !isCompared(id)
  return emptied.has(broker) || replicas.some((id) => ranEmptied.has(id) || mayHoldOlderRecords(id))
}
