import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { BrokerState } from '../../kafka/cluster/snapshot.js'
import type { UnreadableLogLookup } from '../detectors/led-by-emptied.js'
import type { Incident, SeenLog } from '../state/progress.js'
import { type BrokerDisks, brokerDisksLookup } from './disks.js'

// Decides which logs of an unavailable broker this machine can still read. A mount is a path at which it can read one
// of the broker's log directories.

/** A broker, with its state in the metadata and what the incident state knows about its disks. */
interface DisksOfBroker {
  readonly state: BrokerState | undefined
  readonly disks: BrokerDisks
}

/** Whether a mount is unread, and can be read now. A fenced broker without a failed directory still locks all of them. */
export function hasMountsToRead({ state, disks }: DisksOfBroker): boolean {
  return disks.unreadMounts.length > 0 && !(state === 'fenced' && disks.failedDirs.length === 0)
}

/**
 * Whether the operator was asked where the disks are mounted, and their answer leaves nothing to read. The steps then
 * stop waiting for the logs that were not found. Example: the operator names a mount of /data/a only, and orders-1 is
 * in /data/b. Once /data/a is read, orders-1 is as unreadable as if they had named no path.
 *
 * An answer from before a step stopped the broker does not count, because that stop frees the disks.
 */
export function hasNoMoreToMount(broker: DisksOfBroker): boolean {
  const { pending, isAsLastRead } = broker.disks
  return (
    pending.some(({ mountAsked, by }) => mountAsked && (by === 'stop' || !isAsLastRead)) && !hasMountsToRead(broker)
  )
}

/** Whether a log's records can be saved from a mount. The profile's inspect command reads a log, but gives no mount. */
export function isOnMountedDisk(seen: SeenLog | undefined, { mounts }: BrokerDisks): boolean {
  return seen?.source === 'disk' && mounts.length > 0
}

/** Builds a lookup of the logs that were asked for, and are on no mounted disk. */
export function unreadableLogLookup(incident: Incident): UnreadableLogLookup {
  const disksOf = brokerDisksLookup(incident)
  return (broker, state, partition) => {
    const disks = disksOf(broker)
    if (!hasNoMoreToMount({ state, disks })) return false
    const seen = findPartition(incident.progress.partitions, partition)?.logs.find(({ log }) => log.broker === broker)
    return !isOnMountedDisk(seen, disks)
  }
}
