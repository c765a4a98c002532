import type { PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, type ClusterSnapshot } from '../../kafka/cluster/snapshot.js'
import { groupBy } from '../../lib/groups.js'
import { looksLikeNewCluster } from './all-empty.js'
import type { PredictedElection } from './broker-alarms.js'
import { buildEmptiedLogPredicate } from './emptied-or-unwritten.js'
import type { PossiblyEmptiedLeaders } from './led-by-emptied.js'
import { isInSyncForOtherPartition } from './led-to-read.js'
import { type BrokerSeenEmpty, isSurelyEmptied, seenEmptyLogLookup } from './seen-empty.js'

/**
 * Selects the elections that are predicted as harmful but may be harmless: the start of a missing broker would elect an
 * empty log, but the partition may never have had a record. An election that needs no start (`wokenBy` is empty) is
 * never selected. Its winner must have lost its disk, or Kafka would have elected that broker as soon as it was up.
 */
export function electionsOfMaybeUnwrittenLogs(
  elections: readonly PredictedElection[],
  offline: readonly PartitionEvidence[],
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>,
  seen: readonly BrokerSeenEmpty[],
): PredictedElection[] {
  const empty = elections.filter(
    ({ harmful, unwritten, wokenBy }) => harmful && unwritten !== null && wokenBy.length > 0,
  )
  if (empty.length === 0) return []
  const brokers = new Set(empty.flatMap(({ unwritten }) => unwritten?.broker ?? []))
  const records = [...brokers]
    .filter((broker) => isInSyncForOtherPartition(broker, snapshot, new Map()))
    .map((broker) => ({ broker, logDir: null }))
  const looksEmptied = buildEmptiedLogPredicate(records, offline, seen, looksLikeNewCluster(snapshot, offline))
  const logSeen = seenEmptyLogLookup(seen)
  return empty.filter(
    (election) =>
      election.unwritten !== null &&
      !isSurelyEmptied(logSeen(election.unwritten.broker, election)) &&
      !looksEmptied(election.unwritten, true),
  )
}

/** Groups the elections of `electionsOfMaybeUnwrittenLogs` by the broker that would become leader. */
export function possiblyEmptiedLeadersAfterStart(elections: readonly PredictedElection[]): PossiblyEmptiedLeaders[] {
  return [...groupBy(elections, ({ unwritten }) => unwritten?.broker)].flatMap(([broker, found]) =>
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
