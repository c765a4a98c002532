import { isDeepStrictEqual } from 'node:util'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { sameList, sameRead, sameState } from '../../kafka/cluster/same-reads.js'
import {
  byTopicPartition,
  lastLeader,
  mayHideTopics,
  type PartitionState,
  partitionName,
  passedOverIn,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { allRangesOf } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { mergeRanges } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { withTruncations } from '../consumers/observe-truncations.js'
import { logOfLeader } from '../detectors/held-logs.js'
import { withWipedPartitions } from '../detectors/remembered.js'
import { withLossesMarkedReported } from '../detectors/seen-empty.js'
import { partitionAtEpoch, type WipedPartition } from '../detectors/seen-partition.js'
import { type UnreadDisk, withNewerUnreadDisks, withoutUnreadLogsWhere } from '../detectors/unread-disks.js'
import { isRefutedByOwnStop } from '../losses/own-stops.js'
import { brokersWithHarmlessDamage, brokersWithHarmlessTears } from '../losses/torn-logs.js'
import { totalLossOf, unseenWipe } from '../losses/total-losses.js'
import { leaderShortenedByCommits, passedOver } from '../losses/unknown-losses.js'
import { leaderThatLostItsTail, unwitnessedBrokerOf, withUnwitnessedLogsDoubted } from '../losses/unwitnessed-logs.js'
import { type Knowledge, knowledgeOf } from '../origin/disk-knowledge.js'
import { hasLostItsLog } from '../origin/log-origin.js'
import { isEmptiedLogHarmless } from '../origin/nothing-to-wipe.js'
import { newlyWatched } from '../state/change-watched.js'
import {
  type Incident,
  isExact,
  isWholeLog,
  type Progress,
  type RecordedLoss,
  type SeenLog,
  type WatchedPartition,
} from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import {
  brokersUnknownIn,
  isOfLog,
  isUnknownOn,
  lossesLeftBy,
  lossListOf,
  withUnknownLossOn,
} from '../state/unknown-loss-list.js'
import { type LedAgain, withLedAgain } from './led-again.js'
import { isGivenUp, withLogs } from './observe-logs.js'
import { rangesOfAbandonedReplacedLogs, withoutRemovedReplacedLogs } from './replaced-logs.js'

/** The number of partitions that are updated between two yields. */
const STRIDE = 64

/**
 * Updates the partitions that may lose records in this incident (the watched ones) from one poll of the cluster.
 *
 * Truncation leaves no trace in Kafka, so each partition remembers all offsets that any replica was seen with (`held`).
 * Those that the leader lacks are truncated (`cut`). Example: broker 1 was seen with 0-14, and broker 2 leads with
 * 0-12, so 13-14 are cut. If a replica that may have had more was not read before an election, it was passed over: its
 * loss is unknown, and its disk is still to be saved (`owed`).
 */
export function* observingPartitions(incident: Incident, reading: Reading): Generator<void, Incident> {
  const { remembered, progress } = incident
  const knowledge = knowledgeOf(incident, reading)
  const owed: UnreadDisk[] = []
  const wiped: WipedPartition[] = []
  const ledAgain: LedAgain[] = []
  const shortened = new Set<number>()
  const unused = new Set<string>()
  const harmless = new Map<string, number>()
  const watched = new Map<string, WatchedPartition>()
  let isOutageNew = false
  for (const before of toWatch(progress.partitions, reading)) {
    if (watched.size % STRIDE === 0) yield
    const state = findPartition(reading.snapshot.partitions, before)
    // A topic that is not listed may only be hidden, and what its replicas held must not be forgotten for that.
    if (state === undefined) {
      if (mayHideTopics(reading.snapshot)) watched.set(partitionName(before), before)
      else if (isInSummary(before)) watched.set(partitionName(before), { ...before, logs: [] })
      continue
    }
    const kept = before.state === null || sameTopic(before.state, state.topicId) ? before : newlyWatched(state)
    const name = partitionName(state)
    const evidence = reading.logs.get(name)
    const unwritten = knowledge.origins.isUnwritten(kept, state, evidence)
    // Collect the replicas that an election has passed over. The incident state shows them if it has seen the outage
    // before the election. The controllers' history shows those of any other election.
    const seenEpoch = kept.state?.leaderEpoch ?? -1
    const elections = [
      ...passedOver(kept, state, evidence, knowledge).map((broker) => ({ broker, leaderEpoch: seenEpoch })),
      ...passedOverIn(reading.snapshot, state).filter(
        ({ leaderEpoch }) => leaderEpoch > seenEpoch || (leaderEpoch === seenEpoch && kept.state?.leader !== null),
      ),
    ].filter(() => !(unwritten && kept.isUnwritten))
    for (const { broker, leaderEpoch } of elections) {
      owed.push({ broker, report: null, partitions: [partitionAtEpoch({ ...state, leaderEpoch })] })
    }
    const passed = elections.map(({ broker }) => broker)
    const doubted = unwritten ? null : knowledge.origins.doubtedLeaderOf(kept, state, evidence)
    const earlier = unwritten ? { ...kept, unknownLosses: lossesLeftBy(kept, () => true) } : kept
    const noted = withUnknownLossOn(
      withUnknownLossOn(earlier, passed, 'unread'),
      doubted === null ? NONE : [doubted],
      'maybeEmptied',
    )
    const read = withoutVerdicts(
      withoutRemovedReplacedLogs(withLogs(noted, state, evidence, knowledge), reading, knowledge),
    )
    const unknownLosses = unknownLossesNow(read, kept, state, reading, knowledge, progress)
    const writtenOff = writtenOffIn(kept, state, knowledge)
    const lost = totalLossOf(kept, state, evidence, knowledge, reading.snapshot.readAt)
    // Most partitions have none of these, and need no second copy.
    const isPlain = unknownLosses === read.unknownLosses && writtenOff.length === 0 && lost === undefined && !unwritten
    const withLosses: WatchedPartition = isPlain
      ? read
      : {
          ...read,
          unknownLosses,
          ...(writtenOff.length > 0 && { writtenOff }),
          ...(lost && { lost }),
          ...(unwritten && brokersUnknownIn(noted).length === 0 && { isUnwritten: true }),
        }
    // The election of an emptied leader is a truncation, even if no reading has seen the outage before it.
    const emptiedIn = doubted === null ? undefined : knowledge.origins.leaderEmptiedIn(state)
    const truncated = withTruncations(kept, withLosses, state, evidence, [
      ...elections.map(({ leaderEpoch }) => leaderEpoch),
      ...(emptiedIn === undefined ? NONE : [emptiedIn - 1]),
    ])
    const byCommits = leaderShortenedByCommits(kept, truncated)
    for (const broker of byCommits) shortened.add(broker)
    const after = withUnknownLossOn(truncated, byCommits, 'maybeShortened')
    isOutageNew ||= hasJustFailed(kept, state, knowledge)
    if (kept.state?.leader === null && state.leader !== null) {
      ledAgain.push({ watched: after, unwitnessedOn: unwitnessedBrokerOf(kept, after) })
      const leader = leaderThatLostItsTail(kept, after)
      if (leader !== undefined) shortened.add(leader)
    }
    const wipe = unseenWipe(kept, after, knowledge)
    if (wipe !== null) wiped.push(wipe)
    if (after.isUnwritten) unused.add(name)
    if (isEmptiedLogHarmless(after, state, knowledge.origins)) harmless.set(name, state.leaderEpoch)
    if (
      after.logs.length > 0 ||
      after.replacedLogs !== undefined ||
      state.leader === null ||
      after.isUnwritten ||
      isInSummary(after)
    ) {
      watched.set(name, isAsBefore(kept, after) ? kept : after)
    }
  }
  const isNoted = new Set(
    remembered.unreadDisks.flatMap(({ broker, partitions }) =>
      partitions.map((log) => `${broker} ${partitionName(log)}`),
    ),
  )
  const fresh = withoutUnreadLogsWhere(owed, (broker, log) => isNoted.has(`${broker} ${partitionName(log)}`))
  const unreadDisks = withoutUnreadLogsWhere(withNewerUnreadDisks(remembered.unreadDisks, fresh), (broker, log) => {
    const disks = knowledge.disks(broker)
    const seen = watched.get(partitionName(log))?.logs.find((known) => known.log.broker === broker)
    const fate = disks.fateOf(log, seen)
    // What a known log holds is tracked offset by offset, and needs no entry here.
    return disks.isGivenUp(log) || (fate !== 'unsure' && isExact(seen, log.leaderEpoch))
  })
  const seenEmpty = withLossesMarkedReported(remembered.seenEmpty, harmless)
  return {
    remembered: withWipedPartitions({ ...remembered, seenEmpty, unreadDisks }, wiped, unused),
    progress: withUnwitnessedLogsDoubted(
      {
        ...withLedAgain(progress, ledAgain, reading),
        ...(isOutageNew && { lastOutageAt: reading.snapshot.readAt }),
        partitions: [...watched.values()].sort(byTopicPartition),
      },
      shortened,
    ),
  }
}

/** Whether the partition has lost a leader since the last reading, and no step has stopped that one. */
function hasJustFailed({ state: before }: WatchedPartition, state: PartitionState, { disks }: Knowledge): boolean {
  if (state.leader !== null || (before?.leader === null && state.leaderEpoch < before.leaderEpoch + 2)) return false
  const last = lastLeader(state)
  return last === null || !disks(last).isAsLastRead
}

/**
 * Updates the causes of the unknown losses, and drops those where a torn or damaged log has cost no record, or that a stop
 * by this program refutes. `before` lacks the reading's logs.
 */
function unknownLossesNow(
  watched: WatchedPartition,
  before: WatchedPartition,
  state: PartitionState,
  { logs, snapshot }: Reading,
  { origins }: Knowledge,
  progress: Progress,
): WatchedPartition['unknownLosses'] {
  if (watched.unknownLosses.length === 0) return watched.unknownLosses
  const evidence = logs.get(partitionName(state))
  const harmless = [
    ...brokersWithHarmlessTears(watched, state, snapshot.controllers?.history),
    ...brokersWithHarmlessDamage(before, logOfLeader(state, evidence)),
  ]
  const losses = lossesLeftBy(watched, (broker) => harmless.includes(broker)).map((loss) =>
    isOfLog(loss) ? { ...loss, cause: origins.causeOf(loss, before, state, evidence) } : loss,
  )
  const outage = before.state
  if (outage === null || state.leader === null) return lossListOf(losses)
  const isWhole = (broker: number): boolean => {
    const seen = before.logs.find(({ log }) => log.broker === broker)
    if (seen === undefined || !isWholeLog(seen, outage.leaderEpoch) || isUnknownOn(watched, broker)) return false
    return !hasLostItsLog(origins.of(broker, seen.log, outage, before))
  }
  const isRefuted = (loss: RecordedLoss): boolean =>
    isOfLog(loss) && loss.broker !== state.leader && isRefutedByOwnStop(loss, outage, progress, isWhole)
  return lossListOf(losses.filter((loss) => !isRefuted(loss)))
}

/** Removes what each reading decides afresh. Few partitions have any of it, and copying 20,000 of them takes long. */
function withoutVerdicts(watched: WatchedPartition): WatchedPartition {
  if ((watched.lost ?? watched.isUnwritten) === undefined) return watched
  const { lost: _, isUnwritten: __, ...rest } = watched
  return rest
}

/** Adds the offsets of the logs that are now given up or declared lost, because those decisions end with the outage. */
function writtenOffIn(watched: WatchedPartition, state: PartitionState, knowledge: Knowledge): readonly OffsetRange[] {
  const { logs, writtenOff = NONE } = watched
  const abandoned = rangesOfAbandonedReplacedLogs(watched, state, knowledge)
  const gone = logs.filter(
    (seen) => isGivenUp(seen, state, knowledge) || knowledge.disks(seen.log.broker).fateOf(state, seen) === 'lost',
  )
  if (gone.length + abandoned.length === 0) return writtenOff
  return mergeRanges(
    writtenOff.concat(abandoned, ...gone.map(({ log, salvageable }) => allRangesOf(salvageable ?? log))),
  )
}

/** Whether `withLogs` has changed nothing. The old object is then kept, which makes later comparisons fast. */
function isAsBefore(before: WatchedPartition, after: WatchedPartition): boolean {
  return (
    (before.state === null || after.state === null
      ? before.state === after.state
      : sameState(before.state, after.state)) &&
    sameList(before.logs, after.logs, isSameSeen) &&
    sameList(before.held, after.held, isSameRange) &&
    sameList(before.cut, after.cut, isSameRange) &&
    sameList(before.writtenOff ?? NONE, after.writtenOff ?? NONE, isSameRange) &&
    before.replacedLogs === after.replacedLogs &&
    before.replayedElsewhere === after.replayedElsewhere &&
    sameList(before.produced, after.produced, isSameRange) &&
    sameList(before.unknownLosses, after.unknownLosses, isDeepStrictEqual) &&
    sameList(before.deleted ?? NONE, after.deleted ?? NONE, isSameRange) &&
    isDeepStrictEqual(before.servedAgain, after.servedAgain) &&
    before.mayDiffer === after.mayDiffer &&
    before.isUnwritten === after.isUnwritten &&
    before.commits === after.commits &&
    sameList(before.truncations ?? NONE, after.truncations ?? NONE) &&
    isDeepStrictEqual(before.lost, after.lost)
  )
}

function isSameRange(a: OffsetRange, b: OffsetRange): boolean {
  return a.from === b.from && a.to === b.to && a.epoch === b.epoch
}

function isSameSeen(a: SeenLog, b: SeenLog): boolean {
  const isSameRead = a.leaderEpoch === b.leaderEpoch && a.source === b.source && sameRead(a.log, b.log)
  return isSameRead && a.isGrowing === b.isGrowing && a.hasShrunk === b.hasShrunk
}

/** Whether the incident summary has something to report about the partition, which must then stay watched. */
function isInSummary({
  cut,
  saved,
  unknownLosses,
  lost,
  mayDiffer,
  servedAgain,
  ofUnknownBranch,
  check,
  truncations = NONE,
}: WatchedPartition): boolean {
  return (
    cut.length + saved.length + unknownLosses.length + truncations.length > 0 ||
    (lost ?? mayDiffer ?? servedAgain ?? ofUnknownBranch ?? check?.differences[0]) !== undefined
  )
}

/**
 * The partitions to update: those that are watched already, then those of alarms, then all others whose logs were read.
 */
function toWatch(watched: readonly WatchedPartition[], { alarms, logs }: Reading): WatchedPartition[] {
  const all = new Map(watched.map((partition) => [partitionName(partition), partition]))
  const add = (partition: TopicPartition): void => {
    const name = partitionName(partition)
    if (!all.has(name)) all.set(name, newlyWatched(partition))
  }
  for (const { broker, partitions } of alarms) if (broker !== null) partitions.forEach(add)
  for (const { state } of logs.values()) add(state)
  return [...all.values()]
}
