import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  type TopicConfig,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { isEmptyLog } from '../../kafka/replication/rank.js'
import { anyLogHasRecords } from './all-empty.js'
import { type BrokersByDeclaration, type Declaration, groupBrokersByDeclaration } from './declarations.js'
import {
  buildEmptiedLogPredicate,
  type DirectoryWithRecords,
  type EmptiedLogPredicate,
} from './emptied-or-unwritten.js'
import { hasRecordsBeforeEpoch, isTrimmed, logOfLeader, logReadFromBroker } from './held-logs.js'
import {
  type BrokerStates,
  firstRecordEpochKind,
  hasLeadershipStayedInIsr,
  mayHaveEmptiedLeaderAndUnavailableReplica,
  unavailableReplicasOf,
} from './led-to-read.js'
import { haveReplicasKeptDisks } from './replaced-disks.js'
import {
  type BrokerSeenEmpty,
  isSurelyEmptied,
  rememberedEmptyReplicaLookup,
  seenEmptyLogLookup,
  surelyEmptiedLogsOfBroker,
} from './seen-empty.js'
import { hasRejoinedIsrWithNoRecordsAtRisk } from './wiped-partition.js'

/** The logs of online partitions that were read to detect emptied leaders. */
export interface EmptiedLeaderEvidence {
  /** All logs of the partitions whose leader may have been emptied, or that were seen with an empty log before. */
  readonly suspects: readonly PartitionEvidence[]
  /** The directories in which the leaders of the `suspects` hold records of partitions that are not suspect. */
  readonly records: readonly DirectoryWithRecords[]
  /** Whether the cluster looks new: the leaders of `suspects` have no records at all, and no internal topic exists. */
  readonly nothingWritten: boolean
  /** Whether an unavailable replica's disk is known to have no record that the leader's log lacks. Absent if no disk was read. */
  readonly holdsNothing?: (broker: number, state: PartitionState, leaderLog: ReplicaLog | null) => boolean
}

export const NO_LEADER_LOGS: EmptiedLeaderEvidence = { suspects: [], records: [], nothingWritten: false }

/**
 * A broker that leads partitions with an emptied log while other replicas are unavailable. Example: broker 1 returns
 * with a new disk and leads at offset 0, while broker 2 is down with 13 records. If broker 2 starts now, it truncates
 * all 13 (measured on 4.4.0: test/real-brokers/emptied-leader.test.ts).
 */
export interface EmptiedLeader {
  readonly broker: number
  readonly partitions: readonly TopicPartition[]
  /** The directories of the emptied logs, as far as they are known. */
  readonly directories: readonly string[]
  /** The ids of the unavailable replicas that may still hold the records and may return with them. */
  readonly whole: readonly number[]
  /** The ids of the in-sync followers, which have already truncated to the emptied log. */
  readonly cut: readonly number[]
  /** How many offsets were written to the emptied logs. Restoring the old records truncates them. */
  readonly writtenSince: number
}

/** Leaders that may have been emptied, grouped by the reason why that is uncertain. */
export interface PossiblyEmptiedLeaders {
  /**
   * - maybeEmptied: the leader's log begins in a recent epoch, and it is unknown whether older records existed.
   * - unread: the leader's log could not be read.
   * - mayLead: the broker does not lead yet, but would lead with its empty log once a broker in `away` starts.
   */
  readonly why: 'maybeEmptied' | 'unread' | 'mayLead'
  /** The ids of the leaders. */
  readonly brokers: readonly number[]
  readonly partitions: readonly TopicPartition[]
  /**
   * The brokers whose unavailable replicas may still hold the records. A replica that may itself have been emptied is
   * listed only if its partition has no other such replica.
   */
  readonly away: readonly number[]
}

export interface EmptiedLeaderFindings {
  /** The leader with the most partitions comes first. */
  readonly emptied: readonly EmptiedLeader[]
  readonly unsure: readonly PossiblyEmptiedLeaders[]
}

export const NO_EMPTIED_LEADERS: EmptiedLeaderFindings = { emptied: [], unsure: [] }

/**
 * Finds the leaders whose logs were certainly or possibly emptied. The evidence is their logs, the incident state and
 * the operator's declarations. A partition counts only if an unavailable replica may still hold its records. It is
 * pure.
 */
export function findEmptiedLeaders(
  { suspects, records, nothingWritten, holdsNothing }: EmptiedLeaderEvidence,
  offline: Iterable<PartitionEvidence>,
  brokers: BrokerStates,
  seen: readonly BrokerSeenEmpty[],
  declarations: readonly Declaration[] = [],
  { controllers, topicConfigs }: Pick<ClusterSnapshot, 'controllers' | 'topicConfigs'> = { topicConfigs: new Map() },
): EmptiedLeaderFindings {
  if (suspects.length === 0) return NO_EMPTIED_LEADERS
  const declared = groupBrokersByDeclaration(declarations)
  // A broker that was seen with an emptied log is stopped at once, before the operator declares anything about its
  // disks. It is therefore treated as if it had been declared emptied.
  const seenEmptied = seen
    .filter(({ broker }) => surelyEmptiedLogsOfBroker(broker, seen).length > 0)
    .map(({ broker }) => broker)
  const emptiedBrokers = new Set([...declared.emptied, ...seenEmptied])
  const logOf = seenEmptyLogLookup(seen)
  // `suspects` also holds partitions in which only a follower was emptied. Old records on their leaders are evidence
  // that the directories of those leaders were not replaced.
  const leaderLogsWithOldRecords = suspects.flatMap((evidence) => {
    const log = logOfLeader(evidence.state, evidence)
    const isOld = log !== null && logAgeOf(log, evidence.state, topicConfigs.get(evidence.state.topic)) === 'older'
    return isOld && logOf(log.broker, evidence.state) === undefined ? log : []
  })
  const known: LeaderEvidence = {
    logOf,
    hasNothing: rememberedEmptyReplicaLookup(seen),
    looksEmptied: buildEmptiedLogPredicate(
      [...records, ...leaderLogsWithOldRecords],
      offline,
      seen,
      nothingWritten && !anyLogHasRecords(offline),
    ),
    controllers,
    topicConfigs,
  }
  const emptied = new Map<number, EmptiedLeaderAccumulator>()
  const unsure = new Map<PossiblyEmptiedLeaders['why'], UnsureLeaderParts>()
  for (const evidence of suspects) {
    const { state } = evidence
    const { topic, partition } = state
    const leader = leaderOf(state)
    const away = leader === null ? [] : unavailableReplicasOf(state, brokers)
    const log = leader === null ? null : logReadFromBroker(leader, evidence)
    const maybeWhole = away.filter(
      (id) => !known.hasNothing(id, state) && !holdsNothing?.(id, state, log) && !declared.withoutRecords.has(id),
    )
    // The alarm names the replicas to start first. A replica that may itself have been emptied is named only if there
    // is no other, because it could become leader and make the remaining replicas truncate their logs.
    const undoubted = maybeWhole.filter((id) => known.logOf(id, state) === undefined)
    const whole = undoubted.length > 0 ? undoubted : maybeWhole
    if (leader === null || whole.length === 0) continue
    const found = judgeLeader(evidence, leader, log, known, brokers)
    const kind =
      found === 'maybeEmptied' ? judgeByDeclarations(state, leader, log, declared, emptiedBrokers, controllers) : found
    if (kind === 'well') continue
    if (kind === 'emptied') {
      const entry = emptied.get(leader) ?? newLeaderParts()
      emptied.set(leader, entry)
      entry.partitions.push({ topic, partition })
      if (log?.logDir != null) entry.directories.add(log.logDir)
      for (const id of whole) entry.whole.add(id)
      for (const id of state.isr) if (id !== leader) entry.cut.add(id)
      entry.writtenSince += log === null ? 0 : log.logEndOffset - log.logStartOffset
      continue
    }
    const entry = unsure.get(kind) ?? { brokers: new Set(), partitions: [], away: new Set() }
    unsure.set(kind, entry)
    entry.brokers.add(leader)
    entry.partitions.push({ topic, partition })
    for (const id of whole) entry.away.add(id)
  }
  return {
    emptied: [...emptied]
      .map(([broker, found]) => emptyLeader(broker, found))
      .sort((a, b) => b.partitions.length - a.partitions.length || a.broker - b.broker),
    unsure: [...unsure].map(([why, one]) => ({
      why,
      brokers: sortedIds(one.brokers),
      partitions: one.partitions.sort(byTopicPartition),
      away: sortedIds(one.away),
    })),
  }
}

/** Classifies a leader's log as `FirstRecordEpochKind` describes. Records without leader epochs count as `older`. */
function logAgeOf(
  log: ReplicaLog,
  { leaderEpoch }: PartitionState,
  config: TopicConfig | undefined,
): 'older' | 'begins' | 'late' {
  if (isEmptyLog(log)) return log.logEndOffset === 0 ? 'begins' : 'older'
  const [first] = log.epochs
  return isTrimmed(log, config) || first === undefined ? 'older' : firstRecordEpochKind(first.epoch, leaderEpoch)
}

/** Returns the leader's id. A leader without an address on this listener is known only if it is alone in the ISR. */
function leaderOf({ leader, isr }: PartitionState): number | null {
  if (leader === null || typeof leader === 'number') return leader
  const [only, ...others] = isr
  return only !== undefined && others.length === 0 ? only : null
}

interface LeaderEvidence {
  readonly logOf: ReturnType<typeof seenEmptyLogLookup>
  readonly hasNothing: ReturnType<typeof rememberedEmptyReplicaLookup>
  readonly looksEmptied: EmptiedLogPredicate
  readonly controllers: ClusterSnapshot['controllers']
  readonly topicConfigs: ClusterSnapshot['topicConfigs']
}

/** Judges whether the leader of one partition has an emptied log. It returns `well` if nothing suggests so. */
function judgeLeader(
  evidence: PartitionEvidence,
  leader: number,
  log: ReplicaLog | null,
  known: LeaderEvidence,
  brokers: BrokerStates,
): 'emptied' | 'well' | PossiblyEmptiedLeaders['why'] {
  const { state } = evidence
  const alone = state.isr.length === 1
  // In-sync followers have the leader's log, so what is remembered about them is evidence about the leader too.
  const entries = [leader, ...state.isr].flatMap((id) => {
    const seen = known.logOf(id, state)
    return seen === undefined || hasRejoinedIsrWithNoRecordsAtRisk(id, seen, state) ? [] : seen
  })
  const remembered = entries.filter(isSurelyEmptied)
  if (remembered.length > 0) {
    if (log === null) return isSurelyEmptied(known.logOf(leader, state)) ? 'emptied' : 'unread'
    // The leader has records from before the log was seen empty, so the old records have survived.
    if (remembered.some((one) => hasRecordsBeforeEpoch(one.leaderEpoch, log))) return 'well'
    // If the leader was already read at end offset 0 when each of these logs was seen empty, it is not known to have
    // lost any record, so the result is only `maybeEmptied`.
    const hadNothing = remembered.every(({ held }) =>
      held.some((one) => one.broker === leader && one.logEndOffset === 0),
    )
    return hadNothing ? 'maybeEmptied' : 'emptied'
  }
  if (
    !mayHaveEmptiedLeaderAndUnavailableReplica(state, brokers) ||
    hasLeadershipStayedInIsr(state, brokers, known.controllers)
  )
    return 'well'
  // An unread leader is reported only if it is alone in the ISR. Otherwise a later reading tries again.
  if (log === null) return alone ? 'unread' : 'well'
  const begins = logAgeOf(log, state, known.topicConfigs.get(state.topic))
  if (begins === 'older') {
    // A log that was once suspected of having been emptied stays suspect, however many epochs have passed. Only records
    // in the leader's log from before the epoch of that suspicion clear it.
    return entries.every((one) => hasRecordsBeforeEpoch(one.leaderEpoch, log)) ? 'well' : 'maybeEmptied'
  }
  // The log has only recent records, so it may have been emptied. That is too uncertain for an alarm, because restoring
  // the old records would truncate the recent ones.
  if (begins === 'late' || !isEmptyLog(log)) return 'maybeEmptied'
  const isLastReplica = alone && unavailableReplicasOf(state, brokers).length > 1
  return known.looksEmptied(log, isLastReplica) ? 'emptied' : 'maybeEmptied'
}

/** Uses the declarations to decide, where possible, whether a `maybeEmptied` leader was really emptied. */
function judgeByDeclarations(
  state: PartitionState,
  leader: number,
  log: ReplicaLog | null,
  { emptied, explained }: BrokersByDeclaration,
  emptiedBrokers: ReadonlySet<number>,
  controllers: LeaderEvidence['controllers'],
): 'emptied' | 'well' | 'maybeEmptied' {
  const { isr, replicas } = state
  if (!replicas.some((id) => emptiedBrokers.has(id))) {
    // No replica is known to have lost a disk. The leader counts as healthy if its log ends at offset 0 and the
    // controllers show that all replicas kept their disks, or if the operator has declared the disks of the whole ISR.
    const isUnused = log?.logEndOffset === 0 && haveReplicasKeptDisks(state, controllers)
    return isUnused || isr.every((id) => explained.has(id)) ? 'well' : 'maybeEmptied'
  }
  // Restoring the old records means stopping every in-sync replica, so the alarm needs two of these three signs: the
  // leader is declared emptied, it is alone in the ISR, and its log has records. Records count as a sign because a log
  // without any has most often never been written to.
  const signs = [emptied.has(leader), isr.length === 1, log !== null && !isEmptyLog(log)]
  return signs.filter(Boolean).length >= 2 ? 'emptied' : 'maybeEmptied'
}

interface EmptiedLeaderAccumulator {
  readonly partitions: TopicPartition[]
  readonly directories: Set<string>
  readonly whole: Set<number>
  readonly cut: Set<number>
  writtenSince: number
}

interface UnsureLeaderParts {
  readonly brokers: Set<number>
  readonly partitions: TopicPartition[]
  readonly away: Set<number>
}

function newLeaderParts(): EmptiedLeaderAccumulator {
  return { partitions: [], directories: new Set(), whole: new Set(), cut: new Set(), writtenSince: 0 }
}

function sortedIds(ids: ReadonlySet<number>): number[] {
  return [...ids].sort((a, b) => a - b)
}

function emptyLeader(
  broker: number,
  { partitions, directories, whole, cut, writtenSince }: EmptiedLeaderAccumulator,
): EmptiedLeader {
  return {
    broker,
    partitions: partitions.sort(byTopicPartition),
    directories: [...directories].sort(),
    whole: sortedIds(whole),
    cut: sortedIds(cut),
    writtenSince,
  }
}
