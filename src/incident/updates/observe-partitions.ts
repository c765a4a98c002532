import { isDeepStrictEqual } from 'node:util'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type PartitionEvidence, type ReplicaLog, reportedLogsOf } from '../../kafka/cluster/replica-log.js'
import { sameList, sameRead, sameState } from '../../kafka/cluster/same-reads.js'
import {
  byTopicPartition,
  hasRole,
  lastLeader,
  type PartitionState,
  partitionName,
  passedOverIn,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import {
  compactedGaps,
  missingFrom,
  olderThan,
  rangesLackedBy,
  truncatedRangesOf,
} from '../../kafka/replication/log-ranges.js'
import { allRangesOf, rangesBelowHistories, rangesOf, rangesOfDroppedEpochs } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { mergeRanges, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { withTruncations } from '../consumers/observe-truncations.js'
import { logOfLeader } from '../detectors/held-logs.js'
import { withWipedPartitions } from '../detectors/remembered.js'
import { partitionAtEpoch, type WipedPartition } from '../detectors/seen-partition.js'
import { type UnreadDisk, withNewerUnreadDisks, withoutUnreadLogsWhere } from '../detectors/unread-disks.js'
import { withDeletions } from '../ledger/deletions.js'
import { asOnceReported, ofThisIncident, securedRangesOf } from '../ledger/ledger.js'
import { brokersWithHarmlessDamage, brokersWithHarmlessTears } from '../losses/torn-logs.js'
import { totalLossOf, unseenWipe } from '../losses/total-losses.js'
import { leaderShortenedByCommits, passedOver } from '../losses/unknown-losses.js'
import { leaderThatLostItsTail, unwitnessedBrokerOf, withUnwitnessedLogsDoubted } from '../losses/unwitnessed-logs.js'
import { type Knowledge, knowledgeOf } from '../origin/disk-knowledge.js'
import { originAfterSighting } from '../origin/log-origin.js'
import { newlyWatched } from '../state/change-watched.js'
import { type Incident, isExact, logsSeenIn, type SeenLog, type WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { brokersUnknownIn, isOfLog, lossesLeftBy, lossListOf, withUnknownLossOn } from '../state/unknown-loss-list.js'
import { type LedAgain, withLedAgain } from './led-again.js'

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
  const watched = new Map<string, WatchedPartition>()
  let isOutageNew = false
  for (const before of toWatch(progress.partitions, reading)) {
    if (watched.size % STRIDE === 0) yield
    const state = findPartition(reading.snapshot.partitions, before)
    // Without permission a topic is not listed, and its summary must not vanish for that.
    if (state === undefined) {
      if (isInSummary(before)) watched.set(partitionName(before), { ...before, logs: [] })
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
    const read = withoutVerdicts(withLogs(noted, state, evidence, knowledge))
    const unknownLosses = unknownLossesNow(read, kept, state, reading, knowledge)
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
    const truncated = withTruncations(kept, withLosses, state, evidence, [
      ...elections,
      ...(doubted === state.leader ? electionOfEmptiedLeader(state, evidence, knowledge) : NONE),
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
    if (after.logs.length > 0 || state.leader === null || after.isUnwritten || isInSummary(after)) {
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
  return {
    remembered: withWipedPartitions({ ...remembered, unreadDisks }, wiped, unused),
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

/** The last leader epoch before the leader's log began again at offset 0, if it has. No reading need have seen that. */
function electionOfEmptiedLeader(
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  { origins }: Knowledge,
): { readonly leaderEpoch: number }[] {
  const log = logOfLeader(state, evidence)
  const since = log === null ? undefined : origins.emptiedIn(log.broker, state)
  return since !== undefined && originAfterSighting(since, log) === 'emptied' ? [{ leaderEpoch: since - 1 }] : []
}

/** Whether the partition has lost a leader since the last reading, and no step has stopped that one. */
function hasJustFailed({ state: before }: WatchedPartition, state: PartitionState, { disks }: Knowledge): boolean {
  if (state.leader !== null || (before?.leader === null && state.leaderEpoch < before.leaderEpoch + 2)) return false
  const last = lastLeader(state)
  return last === null || !disks(last).isAsLastRead
}

/**
 * Updates the causes of the unknown losses, and drops those where a torn or damaged log has cost no record. `before`
 * lacks the reading's logs.
 */
function unknownLossesNow(
  watched: WatchedPartition,
  before: WatchedPartition,
  state: PartitionState,
  { logs, snapshot }: Reading,
  { origins }: Knowledge,
): WatchedPartition['unknownLosses'] {
  if (watched.unknownLosses.length === 0) return watched.unknownLosses
  const evidence = logs.get(partitionName(state))
  const harmless = [
    ...brokersWithHarmlessTears(watched, state, snapshot.controllers?.history),
    ...brokersWithHarmlessDamage(before, logOfLeader(state, evidence)),
  ]
  return lossListOf(
    lossesLeftBy(watched, (broker) => harmless.includes(broker)).map((loss) =>
      isOfLog(loss) ? { ...loss, cause: origins.causeOf(loss, before, state, evidence) } : loss,
    ),
  )
}

/** Removes what each reading decides afresh. Few partitions have any of it, and copying 20,000 of them takes long. */
function withoutVerdicts(watched: WatchedPartition): WatchedPartition {
  if ((watched.lost ?? watched.isUnwritten) === undefined) return watched
  const { lost: _, isUnwritten: __, ...rest } = watched
  return rest
}

/** Whether the operator has given the log up, and its disk has not appeared since. */
function isGivenUp(seen: SeenLog | undefined, state: PartitionState, { disks }: Knowledge): boolean {
  if (seen === undefined) return false
  const disk = disks(seen.log.broker)
  return disk.isGivenUp(state) && !(seen.source === 'disk' && disk.mounts.length > 0)
}

/** Adds the offsets of the logs that are now given up or declared lost, because those decisions end with the outage. */
function writtenOffIn(
  { logs, writtenOff = NONE }: WatchedPartition,
  state: PartitionState,
  knowledge: Knowledge,
): readonly OffsetRange[] {
  const gone = logs.filter(
    (seen) => isGivenUp(seen, state, knowledge) || knowledge.disks(seen.log.broker).fateOf(state, seen) === 'lost',
  )
  if (gone.length === 0) return writtenOff
  return mergeRanges(writtenOff.concat(...gone.map(({ log, salvageable }) => allRangesOf(salvageable ?? log))))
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

/** Stores the logs that were just read, and works out `held` and `cut` again. */
function withLogs(
  watched: WatchedPartition,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  knowledge: Knowledge,
): WatchedPartition {
  const { origins } = knowledge
  const read = reportedLogsOf(evidence)
  const earlier = (broker: number): SeenLog | undefined => watched.logs.find(({ log }) => log.broker === broker)
  const leaderLog = read.find(({ broker }) => broker === state.leader)
  const takeover = takeoverOf(watched, state)
  const dropped = withEpochsDroppedAtTakeover(watched, takeover, leaderLog)
  // A leader has its dropped epochs back once its checkpoint is rebuilt from the batches, by Kafka or by a remedy.
  const relabelled = leaderLog === undefined ? NONE : asOnceReported(leaderLog, dropped)
  const secured = dropped.concat(relabelled, securedRangesOf(watched, knowledge.missingFolders))
  const hasLeaderShrunk = leaderLog !== undefined && hasShrunk(leaderLog, earlier(leaderLog.broker), secured, state)
  const logs = state.replicas.map((broker): SeenLog | undefined => {
    const before = earlier(broker)
    const log = read.find((candidate) => candidate.broker === broker)
    // A log that is given up will be truncated to its leader's, which is then no sign of a loss on that broker.
    if (log === undefined) return state.leader !== null && isGivenUp(before, state, knowledge) ? undefined : before

    if (before !== undefined && isOlderReading(log, before, state)) return before
    const grew = before?.leaderEpoch === state.leaderEpoch && log.logEndOffset > before.log.logEndOffset
    const isGrowing =
      state.leader !== null && (grew || (before?.isGrowing === true && before.leaderEpoch === state.leaderEpoch))
    const shrunk =
      state.leader === null ? hasShrunk(log, before, secured, state) : hasLeaderShrunk && state.isr.includes(broker)
    const seen: SeenLog = { log, leaderEpoch: state.leaderEpoch, source: 'broker' }
    if (!isGrowing && !shrunk) return seen
    return { ...seen, ...(isGrowing ? { isGrowing } : {}), ...(shrunk ? { hasShrunk: true } : {}) }
  })
  // A reassignment takes a broker out of the partition, and leaves the records on its disk.
  const former = watched.logs.filter(({ log, source }) => source === 'disk' && !state.replicas.includes(log.broker))
  // Among replicas in sync, a change of leader drops the uncommitted tail, and its producers send it again. That tail
  // counts only once the partition is offline.
  const mayBeHandedOver = state.leader !== null && state.isr.length > 1
  const counted = (log: ReplicaLog): readonly OffsetRange[] =>
    mayBeHandedOver && state.isr.includes(log.broker)
      ? within(rangesOf(log), 0, leaderLog?.highWatermark ?? log.highWatermark ?? log.logEndOffset)
      : rangesOf(log)
  const lastSeen = state.leader === null && watched.state?.leader !== null ? watched.logs.map(({ log }) => log) : []
  const known = logsSeenIn(watched).concat(read)
  const seenHeld = mergeRanges(watched.held.concat(relabelled, ...[...read, ...lastSeen].map(counted)))
  const everHeld = ofThisIncident(watched, dropped.length === 0 ? seenHeld : withoutRanges(seenHeld, dropped))
  const held =
    leaderLog === undefined ? everHeld : withoutRanges(everHeld, compactedGaps(leaderLog, known, watched.cut))
  // A follower that is read after its leader may be ahead of it in the present epoch.
  const older = olderThan(state.leaderEpoch, relabelled.length === 0 ? held : withoutRanges(held, relabelled))
  const cutBefore = ofThisIncident(watched, withCutOfTakeover(watched, takeover, leaderLog))
  const cut = leaderLog === undefined ? cutBefore : truncatedRangesOf(leaderLog, known, older, cutBefore)
  const isFirstWholeRead = (broker: number): boolean =>
    (state.leader === null || state.leader === broker) &&
    watched.state?.leader === null &&
    earlier(broker) === undefined &&
    read.some(
      (log) =>
        log.broker === broker &&
        log.logEndOffset > 0 &&
        !origins.isOnNewDisk(log, state) &&
        origins.of(broker, log, state, watched) === 'original',
    )
  const isSettled = leaderLog !== undefined && state.replicas.every((id) => state.isr.includes(id))
  const after: WatchedPartition = {
    ...watched,
    ...(dropped.length > 0 && { ofDroppedEpochs: dropped }),
    ...(cut.length > 0 && rangesBelowHistories(cut, read).length > 0 && { mayDiffer: true }),
    // Without logs the epoch stays, so that they are read next time.
    state: evidence === undefined && watched.logs.length === 0 && state.leader !== null ? watched.state : state,
    logs: isSettled ? orNone(former) : logs.filter((seen) => seen !== undefined).concat(former),
    held: isSettled ? cut : held,
    cut,
    // The next election may truncate what was replayed.
    produced: state.leader === null ? NONE : watched.produced,
    ...(state.leader === null && watched.replayedElsewhere && { replayedElsewhere: NONE }),
    unknownLosses: lossesLeftBy(watched, isFirstWholeRead),
  }
  return withDeletions(watched, after, state, read)
}

/** A new leader's log, as it was read in the outage that it ends. */
interface Takeover {
  readonly log: ReplicaLog
  readonly outageEpoch: number
  /** Whether the leader epochs prove that no other replica has led in between. */
  readonly isFirstLeader: boolean
}

function takeoverOf({ state: outage, logs }: WatchedPartition, state: PartitionState): Takeover | null {
  if (outage?.leader !== null) return null
  const seen = logs.find(({ log }) => log.broker === state.leader)
  if (seen === undefined || !isExact(seen, outage.leaderEpoch)) return null
  return { log: seen.log, outageEpoch: outage.leaderEpoch, isFirstLeader: state.leaderEpoch === outage.leaderEpoch + 1 }
}

/** Adds to `ofDroppedEpochs` the offsets whose leader epochs the first leader after an outage has just dropped. */
function withEpochsDroppedAtTakeover(
  { ofDroppedEpochs = NONE }: WatchedPartition,
  takeover: Takeover | null,
  leaderLog: ReplicaLog | undefined,
): readonly OffsetRange[] {
  if (!takeover?.isFirstLeader || leaderLog === undefined) return ofDroppedEpochs
  const dropped = rangesOfDroppedEpochs(takeover.log, leaderLog, takeover.outageEpoch)
  return dropped.length === 0 ? ofDroppedEpochs : mergeRanges(ofDroppedEpochs.concat(dropped))
}

/**
 * Adds the offsets that a new leader lacked when its log was read in the outage, because retention can pass them before
 * the next reading. Example: broker 2 is elected without 13-14, producers send their backlog, and its log starts at 20.
 *
 * If another replica has led in between, the leader may have fetched those offsets. So a log counts only if the leader
 * epochs rule that out, or if it lies on the disk of a broker that has not run since.
 */
function withCutOfTakeover(
  { logs, cut }: WatchedPartition,
  takeover: Takeover | null,
  leaderLog: ReplicaLog | undefined,
): readonly OffsetRange[] {
  if (takeover === null || mayLeadWithOtherLog(takeover.log, leaderLog, takeover.outageEpoch)) return cut
  const lacked = logs
    .filter(({ source }) => takeover.isFirstLeader || source === 'disk')
    .flatMap(({ log, salvageable }) => rangesLackedBy(takeover.log, salvageable ?? log))
  return lacked.length === 0 ? cut : mergeRanges(cut.concat(lacked))
}

/**
 * Whether a leader's log may have been exchanged since it was read in the outage. A blank log may be a disk that was
 * not mounted yet. Any other was exchanged if it has gained records from before the outage.
 */
function mayLeadWithOtherLog(inOutage: ReplicaLog, now: ReplicaLog | undefined, outageEpoch: number): boolean {
  const older = now === undefined ? NONE : olderThan(outageEpoch + 1, rangesOf(now))
  return inOutage.logEndOffset === 0 || missingFrom(inOutage, older).length > 0
}

/**
 * Whether a leader's log was read before the recorded one. A leader never truncates within its epoch, and a restart
 * begins a new one.
 *
 * Example: the console reads the end offset 3,070, and a command reads and records 3,080 before the console records
 * its reading. The longer log stays recorded, so a real loss still shows in the next epoch.
 */
function isOlderReading(log: ReplicaLog, recorded: SeenLog, { leader, leaderEpoch }: PartitionState): boolean {
  const isSameLeadership = leader === log.broker && leaderEpoch >= 0 && recorded.leaderEpoch === leaderEpoch
  return isSameLeadership && recorded.source === 'broker' && log.logEndOffset < recorded.log.logEndOffset
}

/** Whether a replica that leads, or may, lacks committed records that it held earlier and that are not saved. */
function hasShrunk(
  log: ReplicaLog,
  before: SeenLog | undefined,
  secured: readonly OffsetRange[],
  state: PartitionState,
): boolean {
  if (before === undefined || !hasRole(log.broker, state)) return false
  if (before.hasShrunk === true) return true
  if (before.log === log || isOlderReading(log, before, state)) return false
  const committed = within(rangesOf(before.log), 0, before.log.highWatermark ?? before.log.logEndOffset)
  return withoutRanges(missingFrom(log, committed), secured).length > 0
}
