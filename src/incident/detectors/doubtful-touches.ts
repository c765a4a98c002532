import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, type ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import { looksNew } from './all-empty.js'
import type { TouchFinding } from './broker-alarms.js'
import { emptiedLogs } from './emptied-or-unwritten.js'
import type { UnsureLeaders } from './led-by-emptied.js'
import { inSyncElsewhere } from './led-to-read.js'
import { isSurelyEmpty, type SeenEmpty, seenEmptyIndex } from './seen-empty.js'

/**
 * Those of which it is unknown whether they wipe anything: the start of a missing broker makes an empty log leader, and perhaps nothing was ever written
 * there. One that may lead at any moment is none of them: with its original disk it had been elected as soon as it was up.
 */
export function doubtfulTouches(
  touches: readonly TouchFinding[],
  offline: readonly PartitionEvidence[],
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>,
  seen: readonly SeenEmpty[],
): TouchFinding[] {
  const empty = touches.filter(({ harmful, unwritten, wokenBy }) => harmful && unwritten !== null && wokenBy.length > 0)
  if (empty.length === 0) return []
  const brokers = new Set(empty.flatMap(({ unwritten }) => unwritten?.broker ?? []))
  const records = [...brokers]
    .filter((broker) => inSyncElsewhere(broker, snapshot, new Map()))
    .map((broker) => ({ broker, logDir: null }))
  const looksEmptied = emptiedLogs(records, offline, seen, looksNew(snapshot, offline))
  const logSeen = seenEmptyIndex(seen)
  return empty.filter(
    (touch) =>
      touch.unwritten !== null &&
      !isSurelyEmpty(logSeen(touch.unwritten.broker, touch)) &&
      !looksEmptied(touch.unwritten),
  )
}

/** By the broker that would lead. */
export function unsureOnStart(touches: readonly TouchFinding[]): UnsureLeaders[] {
  return [...groupBy(touches, ({ unwritten }) => unwritten?.broker)].flatMap(([broker, found]) =>
    broker === undefined
      ? []
      : [
          {
            why: 'mayLead',
            brokers: [broker],
            partitions: found.map(({ topic, partition }) => ({ topic, partition })).sort(byTopicPartition),
            away: [...new Set(found.flatMap(({ wokenBy }) => wokenBy))].sort((a, b) => a - b),
          },
        ],
  )
}
