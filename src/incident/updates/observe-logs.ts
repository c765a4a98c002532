import { type PartitionEvidence, type ReplicaLog, reportedLogsOf } from '../../kafka/cluster/replica-log.js'
import { hasRole, type PartitionState } from '../../kafka/cluster/snapshot.js'
import {
  compactedGaps,
  missingFrom,
  olderThan,
  rangesLackedBy,
  truncatedRangesOf,
} from '../../kafka/replication/log-ranges.js'
import { rangesBelowHistories, rangesOf, rangesOfDroppedEpochs } from '../../kafka/replication/loss.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import { mergeRanges, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE, orNone } from '../../lib/shared-lists.js'
import { isOnMountedDisk } from '../disks/mounts.js'
import { withDeletions } from '../ledger/deletions.js'
import { asOnceReported, ofThisIncident, securedRangesOf } from '../ledger/ledger.js'
import type { Knowledge } from '../origin/disk-knowledge.js'
import { isExact, logsSeenIn, type SeenLog, type WatchedPartition } from '../state/progress.js'
import { lossesLeftBy } from '../state/unknown-loss-list.js'

/** Stores the logs that were just read, and works out `held` and `cut` again. */
export function withLogs(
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

/** Whether the operator has given the log up, and its disk has not appeared since. */
export function isGivenUp(seen: SeenLog | undefined, state: PartitionState, { disks }: Knowledge): boolean {
  if (seen === undefined) return false
  const disk = disks(seen.log.broker)
  return disk.isGivenUp(state) && !isOnMountedDisk(seen, disk)
}
