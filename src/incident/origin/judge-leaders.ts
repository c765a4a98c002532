import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { sortedIds } from '../../lib/sorted-ids.js'
import { anyLogHasRecords } from '../detectors/all-empty.js'
import { type Declaration, groupBrokersByDeclaration } from '../detectors/declarations.js'
import { hasRecordsBeforeEpoch, isTrimmed, logOfLeader, logReadFromBroker } from '../detectors/held-logs.js'
import type {
  EmptiedLeader,
  EmptiedLeaderEvidence,
  EmptiedLeaderFindings,
  PossiblyEmptiedLeaders,
} from '../detectors/led-by-emptied.js'
import {
  type BrokerStates,
  beginsInThisOutage,
  hasLeadershipStayedInIsr,
  isLateEnoughToBeEmptied,
  mayHaveEmptiedLeaderAndUnavailableReplica,
  unavailableReplicasOf,
} from '../detectors/led-to-read.js'
import { haveReplicasKeptDisks } from '../detectors/replaced-disks.js'
import {
  type BrokerSeenEmpty,
  isSurelyEmptied,
  rememberedEmptyReplicaLookup,
  seenEmptyLogLookup,
  surelyEmptiedLogsOfBroker,
} from '../detectors/seen-empty.js'
import { hasRejoinedIsrWithNoRecordsAtRisk, hasRetentionPassed } from '../detectors/wiped-partition.js'
import { buildEmptiedLogPredicate } from './blank-disks.js'
import { isLateLogOfLostDisk, type LostDisks } from './late-log.js'

/** Whether a leader's log was emptied by the loss of its disk, is the original one ('well'), or cannot be judged. */
type Verdict = 'emptied' | 'well' | PossiblyEmptiedLeaders['why']

/** A broker that leads a partition, or would. `away` are the unavailable replicas that may still hold its records. */
interface Leadership {
  readonly state: PartitionState
  readonly broker: number
  readonly log: ReplicaLog | null
  readonly away: readonly number[]
}

/**
 * Finds the leaders whose logs were certainly or possibly emptied. An emptied log began again at offset 0 on a new
 * disk, so a replica that returns truncates all its records to it. A partition counts only if an unavailable replica
 * may still hold its records.
 *
 * The evidence is the leaders' logs, the sightings (`seen`: logs that an earlier reading found empty) and the
 * operator's declarations about the disks. Example: broker 1 was seen with an empty log in epoch 4, while broker 2 had
 * records. Broker 1 now leads with records from epoch 5 only, and broker 2 is down, so it is 'emptied'. A record from
 * epoch 3 would make it 'well'. Without a sighting, a log that begins so late is only 'maybeEmptied', because the
 * partition may not have been written to before.
 */
export function findEmptiedLeaders(
  { suspects, records, nothingWritten, holdsNothing, isUnreadable }: EmptiedLeaderEvidence,
  offline: readonly PartitionEvidence[],
  brokers: BrokerStates,
  seen: readonly BrokerSeenEmpty[],
  declarations: readonly Declaration[] = [],
  { controllers, topicConfigs }: Pick<ClusterSnapshot, 'controllers' | 'topicConfigs'> = { topicConfigs: new Map() },
): EmptiedLeaderFindings {
  if (suspects.length === 0) return { emptied: [], unsure: [] }
  const declared = groupBrokersByDeclaration(declarations)
  const [sightingOf, hasNothing] = [seenEmptyLogLookup(seen), rememberedEmptyReplicaLookup(seen)]
  // A broker that was seen with an emptied log is stopped at once, before the operator declares anything about its
  // disks. It is therefore treated as if it had been declared emptied.
  const seenEmptied = seen.map(({ broker }) => broker).filter((id) => surelyEmptiedLogsOfBroker(id, seen).length > 0)
  const lost: LostDisks = {
    emptied: new Set([...declared.emptied, ...seenEmptied]),
    ranEmptied: new Set([...declared.ranEmptied, ...seenEmptied]),
  }
  // `suspects` also holds partitions in which only a follower was emptied. Old records on their leaders are evidence
  // that the directories of those leaders were not replaced.
  const withOldRecords = suspects.flatMap((evidence) => {
    const log = logOfLeader(evidence.state, evidence)
    return log !== null && isOld(log, evidence.state) && sightingOf(log.broker, evidence.state) === undefined ? log : []
  })
  const isNew = nothingWritten && !anyLogHasRecords(offline)
  const looksEmptied = buildEmptiedLogPredicate([...records, ...withOldRecords], offline, seen, isNew)

  /** The epoch in which a log began at offset 0. It is null if the log was trimmed, or its records have no leader epochs. */
  function startEpochOf(log: ReplicaLog, { topic, leaderEpoch }: PartitionState): number | null {
    if (isEmptyLog(log)) return log.logEndOffset > 0 ? null : leaderEpoch
    return isTrimmed(log, topicConfigs.get(topic)) ? null : (log.epochs[0]?.epoch ?? null)
  }

  /** Whether a log has history from before this outage. */
  function isOld(log: ReplicaLog, state: PartitionState): boolean {
    const start = startEpochOf(log, state)
    return start === null || !beginsInThisOutage(start, state.leaderEpoch)
  }

  function byLogs({ state, broker, log }: Leadership): Verdict {
    const isAlone = state.isr.length === 1
    // In-sync followers have the leader's log, so what was seen of them is evidence about the leader too.
    const sightings = [broker, ...state.isr].flatMap((id) => {
      const one = sightingOf(id, state)
      const isOver =
        one === undefined || hasRejoinedIsrWithNoRecordsAtRisk(id, one, state) || hasRetentionPassed(one, log)
      return isOver ? [] : one
    })
    const sure = sightings.filter(isSurelyEmptied)
    if (sure.length > 0) {
      if (log === null) return isSurelyEmptied(sightingOf(broker, state)) ? 'emptied' : 'unread'
      if (sure.some((one) => hasRecordsBeforeEpoch(one.leaderEpoch, log))) return 'well'
      // A leader that was already empty at each of these sightings is not known to have lost any record.
      const hadNothing = sure.every(({ held }) => held.some((one) => one.broker === broker && one.logEndOffset === 0))
      return hadNothing ? 'maybeEmptied' : 'emptied'
    }
    if (!mayHaveEmptiedLeaderAndUnavailableReplica(state, brokers)) return 'well'
    if (hasLeadershipStayedInIsr(state, brokers, controllers)) return 'well'
    // An unread leader is reported only if it is alone in the ISR. Otherwise a later reading tries again.
    if (log === null) return isAlone ? 'unread' : 'well'
    const start = startEpochOf(log, state)
    // A log that was once suspected of having been emptied stays suspect, however many epochs have passed. Only records
    // in the leader's log from before the epoch of that suspicion clear it.
    if (start === null || !isLateEnoughToBeEmptied(start))
      return sightings.every((one) => hasRecordsBeforeEpoch(one.leaderEpoch, log)) ? 'well' : 'maybeEmptied'
    // A log with records raises no alarm by its looks alone, because restoring the old records would truncate them.
    const isLastReplica = isAlone && unavailableReplicasOf(state, brokers).length > 1
    return isEmptyLog(log) && looksEmptied(log, isLastReplica) ? 'emptied' : 'maybeEmptied'
  }

  /** Decides, where possible, whether a `maybeEmptied` leader was really emptied. */
  function byDeclarations({ state, broker, log, away }: Leadership): Verdict {
    const { isr, replicas } = state
    if (!replicas.some((id) => lost.emptied.has(id))) {
      // No replica is known to have lost a disk. The leader counts as healthy if its log ends at offset 0 and the
      // controllers show that all replicas kept their disks, or if the operator has declared the disks of the whole ISR.
      const isUnused = log?.logEndOffset === 0 && haveReplicasKeptDisks(state, controllers)
      return isUnused || isr.every((id) => declared.explained.has(id)) ? 'well' : 'maybeEmptied'
    }
    if (!isLateLogOfLostDisk(broker, state, lost, (id) => !away.includes(id))) return 'maybeEmptied'
    const hasRecords = log !== null && !isEmptyLog(log)
    // If an unavailable replica's log cannot be read, the only alternative to the stop is to give up all that it may hold.
    if (hasRecords && away.some((id) => isUnreadable?.(id, brokers.get(id), state))) return 'emptied'
    // Otherwise a read of that log can settle the doubt, while restoring the old records means stopping every in-sync
    // replica. So the alarm needs two of these three signs: the leader is declared emptied, it is alone in the ISR, and
    // its first record is from this outage. An empty log has most often never been written to, and an older one is most
    // often whole.
    const signs = [declared.emptied.has(broker), isr.length === 1, hasRecords && !isOld(log, state)]
    return signs.filter(Boolean).length >= 2 ? 'emptied' : 'maybeEmptied'
  }

  const leaderships = suspects.flatMap((evidence): Leadership | [] => {
    const { state } = evidence
    const broker = leaderOf(state)
    if (broker === null) return []
    const log = logReadFromBroker(broker, evidence)
    const maybeWhole = unavailableReplicasOf(state, brokers).filter(
      (id) => !hasNothing(id, state) && !holdsNothing?.(id, state, log) && !declared.withoutRecords.has(id),
    )
    // The alarm names the replicas to start first. A replica that may itself have been emptied is named only if there
    // is no other, because it could become leader and make the remaining replicas truncate their logs.
    const undoubted = maybeWhole.filter((id) => sightingOf(id, state) === undefined)
    return maybeWhole.length === 0 ? [] : { state, broker, log, away: undoubted.length > 0 ? undoubted : maybeWhole }
  })
  const judged = Map.groupBy(leaderships, (one) => {
    const verdict = byLogs(one)
    return verdict === 'maybeEmptied' ? byDeclarations(one) : verdict
  })
  return {
    emptied: [...Map.groupBy(judged.get('emptied') ?? [], ({ broker }) => broker)]
      .map(([broker, own]) => emptiedLeaderOf(broker, own))
      .sort((a, b) => b.partitions.length - a.partitions.length || a.broker - b.broker),
    unsure: [...judged].flatMap(([why, some]) => (why === 'emptied' || why === 'well' ? [] : doubtOf(why, some))),
  }
}

/** A leader without an address on this listener is known only if it is alone in the ISR. */
function leaderOf({ leader, isr }: PartitionState): number | null {
  if (leader === null || typeof leader === 'number') return leader
  return isr.length === 1 ? (isr[0] ?? null) : null
}

function emptiedLeaderOf(broker: number, own: readonly Leadership[]): EmptiedLeader {
  const { partitions, away: whole } = doubtOf('maybeEmptied', own)
  const logs = own.flatMap(({ log }) => log ?? [])
  return {
    broker,
    partitions,
    directories: [...new Set(logs.flatMap(({ logDir }) => logDir ?? []))].sort(),
    whole,
    cut: sortedIds(own.flatMap(({ state }) => state.isr)).filter((id) => id !== broker),
    writtenSince: logs.reduce((sum, log) => sum + log.logEndOffset - log.logStartOffset, 0),
  }
}

export function doubtOf(
  why: PossiblyEmptiedLeaders['why'],
  some: readonly (Pick<Leadership, 'broker' | 'away'> & { readonly state: TopicPartition })[],
): PossiblyEmptiedLeaders {
  return {
    why,
    brokers: sortedIds(some.map(({ broker }) => broker)),
    partitions: some.map(({ state: { topic, partition } }) => ({ topic, partition })).sort(byTopicPartition),
    away: sortedIds(some.flatMap(({ away }) => away)),
  }
}
