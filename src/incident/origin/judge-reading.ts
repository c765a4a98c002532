import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { clusterContext } from '../../kafka/replication/planning-context.js'
import type { DetectorResults, ReadingWithAlarmFindings } from '../detectors/alarms.js'
import { looksLikeNewCluster } from '../detectors/all-empty.js'
import type { PredictedElection } from '../detectors/broker-alarms.js'
import { groupBrokersByDeclaration } from '../detectors/declarations.js'
import { isInSyncForOtherPartition } from '../detectors/led-to-read.js'
import {
  type BrokerSeenEmpty,
  isSurelyEmptied,
  rememberedEmptyReplicaLookup,
  seenEmptyLogLookup,
} from '../detectors/seen-empty.js'
import { buildEmptiedLogPredicate } from './blank-disks.js'
import { doubtOf, findEmptiedLeaders } from './judge-leaders.js'

/**
 * Decides which logs that lead, or are about to, were emptied by the loss of a disk. The alarms follow from that, and
 * so do the sightings, which are the logs that the incident state remembers as empty.
 *
 * `touches` are the elections that Kafka holds by itself as soon as anything triggers one. This corrects whether each
 * is `harmful`. Electing an empty log is harmless if no other replica has a record. Electing a log with records is
 * harmful if it was seen emptied before. If the partition may never have been written to, the election is only a doubt.
 */
export function judgeReading(
  reading: ReadingWithAlarmFindings,
  remembered: DetectorResults['remembered'],
): DetectorResults {
  const { snapshot, offline } = reading
  const { seenEmpty, declarations } = remembered
  const { brokers } = clusterContext(snapshot)
  const { emptied, unsure } = findEmptiedLeaders(reading.led, offline, brokers, seenEmpty, declarations, snapshot)
  const declared = groupBrokersByDeclaration(declarations)
  const [sightingOf, seenWithNothing] = [seenEmptyLogLookup(seenEmpty), rememberedEmptyReplicaLookup(seenEmpty)]
  const doubtful = new Set(electionsOfMaybeUnwrittenLogs(reading, seenEmpty))
  const touches = reading.touches.flatMap((election): PredictedElection | [] => {
    const { effect, mayHold } = election
    if (doubtful.has(election)) return []
    if (effect.kind !== 'leads') return election
    // An empty leader truncates nothing if no other replica has a record either.
    const hasNothing = (id: number): boolean => declared.withoutRecords.has(id) || seenWithNothing(id, election)
    if (effect.holds === 'nothing' && mayHold.every(hasNothing)) return { ...election, harmful: false }
    if (election.harmful || !isSurelyEmptied(sightingOf(effect.broker, election))) return election
    // Any records that an emptied log has received since have a newer epoch, so it ranks first although it lacks the old ones.
    return { ...election, harmful: true, effect: { ...effect, holds: 'nothing' } }
  })
  const wouldLead = [...doubtful].flatMap((state) =>
    state.unwritten === null ? [] : { state, broker: state.unwritten.broker, away: state.wokenBy },
  )
  const mayLead = [...Map.groupBy(wouldLead, ({ broker }) => broker).values()].map((own) => doubtOf('mayLead', own))
  const allEmpty = [...reading.allEmpty].filter(
    ([broker]) => !declared.emptied.has(broker) && !looksLikeNewCluster(snapshot, offline),
  )
  return { touches, led: { emptied, unsure: [...unsure, ...mayLead] }, allEmpty: new Map(allEmpty), remembered }
}

/**
 * Selects the elections that are predicted as harmful but may be harmless: an empty log would be elected, but the
 * partition may never have had a record.
 *
 * A winner that needs no start (`wokenBy` is empty) has most probably lost its disk, or Kafka would have elected it as
 * soon as it was up. That does not follow if its other elections are outstanding too, with logs that have old records
 * or were not read. Example: broker 2 has just registered, and the metadata does not yet show it as the leader of the
 * unwritten idle-0 and of orders-0. It answers NOT_LEADER_OR_FOLLOWER for orders-0.
 */
function electionsOfMaybeUnwrittenLogs(
  { touches, offline, snapshot }: ReadingWithAlarmFindings,
  seen: readonly BrokerSeenEmpty[],
): PredictedElection[] {
  const empty = touches.filter(({ harmful, unwritten }) => harmful && unwritten !== null)
  if (empty.length === 0) return []
  const records = [...new Set(empty.flatMap(({ unwritten }) => unwritten?.broker ?? []))]
    .filter((broker) => isInSyncForOtherPartition(broker, snapshot, new Map()))
    .map((broker) => ({ broker, logDir: null }))
  const looksEmptied = buildEmptiedLogPredicate(records, offline, seen, looksLikeNewCluster(snapshot, offline))
  const winners = new PartitionMap<number>()
  for (const election of touches)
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
