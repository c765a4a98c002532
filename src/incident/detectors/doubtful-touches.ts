import { PartitionMap } from '../../kafka/cluster/partition-map.js'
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
 * Selects the elections that are predicted as harmful but may be harmless: an empty log would be elected, but the
 * partition may never have had a record.
 *
 * A winner that needs no start (`wokenBy` is empty) has most probably lost its disk, or Kafka would have elected it as
 * soon as it was up. That does not follow if its other elections are outstanding too, with logs that have old records
 * or were not read. Example: broker 2 has just registered, and the metadata does not yet show it as the leader of the
 * unwritten idle-0 and of orders-0. It answers NOT_LEADER_OR_FOLLOWER for orders-0.
 */
export function electionsOfMaybeUnwrittenLogs(
  elections: readonly PredictedElection[],
  offline: readonly PartitionEvidence[],
  snapshot: Pick<ClusterSnapshot, 'partitions' | 'internalTopics'>,
  seen: readonly BrokerSeenEmpty[],
): PredictedElection[] {
  const empty = elections.filter(({ harmful, unwritten }) => harmful && unwritten !== null)
  if (empty.length === 0) return []
  const brokers = new Set(empty.flatMap(({ unwritten }) => unwritten?.broker ?? []))
  const records = [...brokers]
    .filter((broker) => isInSyncForOtherPartition(broker, snapshot, new Map()))
    .map((broker) => ({ broker, logDir: null }))
  const looksEmptied = buildEmptiedLogPredicate(records, offline, seen, looksLikeNewCluster(snapshot, offline))
  const winners = new PartitionMap<number>()
  for (const election of elections)
    if (election.wokenBy.length === 0 && election.effect.kind === 'leads') winners.set(election, election.effect.broker)
  const logsOfWinners = offline.map((evidence) => ({
    ...evidence,
    replicas: evidence.replicas.filter(({ broker }) => broker === winners.get(evidence.state)),
  }))
  const looksPassedOver = buildEmptiedLogPredicate([], logsOfWinners, seen, false)
  const logSeen = seenEmptyLogLookup(seen)
  return empty.filter(
    ({ unwritten, wokenBy, ...partition }) =>
      unwritten !== null &&
      !isSurelyEmptied(logSeen(unwritten.broker, partition)) &&
      !(wokenBy.length === 0 ? looksPassedOver : looksEmptied)(unwritten, true),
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
