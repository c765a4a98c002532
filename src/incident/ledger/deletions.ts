import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type ReplicaLog, showsDeletion } from '../../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, lastLeader, type PartitionState, sameTopic } from '../../kafka/cluster/snapshot.js'
import { olderThan, rangesLackedBy, rangesOfUnknownBranch } from '../../kafka/replication/log-ranges.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, mergeRanges, type OffsetRange, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { hasLeadershipStayedInIsr } from '../detectors/led-to-read.js'
import { showsOriginalStart } from '../origin/log-origin.js'
import type { DeletionEvidence, ServedAgain } from '../state/findings.js'
import { type Incident, logsSeenIn, type Progress, type WatchedPartition } from '../state/progress.js'
import type { Reading } from '../state/reading.js'
import { withLeftBehind } from './ledger.js'

// DeleteRecords and retention reach only the replicas that run, and a kill can undo them. Example: broker 1 deletes up
// to offset 890 and dies. The stale broker 2 is elected with 0-299, and serves those again. Offsets 300-899 are saved
// from the disk of broker 1, but only 890-899 may be replayed.
//
// A witness is a log whose start shows such a deletion, as that of broker 1 does. The surer it is that the witness has
// deleted the very records that another log holds, the more follows:
// - `deleted`: they lie below the witness's start, and are not known to have diverged from it. A replay leaves them
//   out, and the program warns if a leader serves them again (`servedAgain`).
// - `likely`: both logs also share a leader epoch, so the witness once had these records. A step offers to delete them
//   again, with a risk to accept, because lost segment or checkpoint files look like a deletion.
// - `proven`: a running broker has also reported that log start. The step then has no such risk, and the records do not
//   count as lost if they are truncated without being saved.

/**
 * Updates a partition's deletions with the logs that were just `read`. `before` and `after` are its incident state
 * without and with those logs. Its `cut` lists the offsets that the leader lacks.
 */
export function withDeletions(
  before: WatchedPartition,
  after: WatchedPartition,
  state: PartitionState,
  read: readonly ReplicaLog[],
): WatchedPartition {
  const { deleted: known = NONE } = after
  const seen = logsSeenIn(before)
  if (known.length === 0 && after.servedAgain === undefined && !seen.concat(read).some(showsDeletion)) return after
  const logs = read.concat(seen.filter(({ broker }) => !read.some((log) => log.broker === broker)))
  const witnesses = witnessesAmong(before, seen, after.cut, state, read)
  const deleted = mergeRanges(witnesses.flatMap((witness) => deletionsShownBy(witness, logs, state)).concat(known))
  const reported = before.logs.flatMap(({ log, source }) => (source === 'broker' ? log : [])).concat(read)
  const deletionEvidence = evidenceWith(after, witnesses, logs, reported)
  const leader = read.find(({ broker }) => broker === state.leader)
  const servedAgain = leader === undefined ? after.servedAgain : servedAgainBy(leader, deleted, deletionEvidence)
  const { servedAgain: _, ...rest } = withLeftBehind(after, leftBehindAtTakeover(before, state, leader))
  return {
    ...rest,
    ...(deleted.length > 0 && { deleted }),
    ...(deletionEvidence && { deletionEvidence }),
    ...(servedAgain && { servedAgain }),
  }
}

/**
 * Notes the deletions that a disk shows after an election has passed it over unread, whether or not the leader lacks
 * any of its records.
 */
export function withDeletionsOnDisk(
  watched: WatchedPartition,
  log: ReplicaLog,
  state: PartitionState,
  leaderLog: ReplicaLog | undefined,
): WatchedPartition {
  const others = logsSeenIn(watched).concat(leaderLog ?? [])
  const found = deletionsShownBy(log, others, state)
  if (found.length === 0) return watched
  const deletionEvidence = evidenceWith(watched, [log], others, NONE)
  const deleted = mergeRanges(found.concat(watched.deleted ?? NONE))
  return { ...watched, deleted, ...(deletionEvidence && { deletionEvidence }) }
}

/**
 * Extends `likely` and `proven` with the offsets of `logs` that a witness has both held and deleted. Only the
 * `reported` logs, which came from running brokers, give proof.
 *
 * A witness has certainly held the records only if both logs share a leader epoch. Example: the witness starts at
 * offset 155 with epoch 3. A log with epoch 3 from offset 31 is on the same branch. A log with only epoch 0 up to 41
 * may have records that the witness never had, and that no one has deleted.
 */
function evidenceWith(
  { topic, deletionEvidence: known }: WatchedPartition,
  witnesses: readonly ReplicaLog[],
  logs: readonly ReplicaLog[],
  reported: readonly ReplicaLog[],
): DeletionEvidence | undefined {
  if (INTERNAL_TOPICS.has(topic)) return undefined
  const [proven, likely] = [[...(known?.proven ?? NONE)], [...(known?.likely ?? NONE)]]
  for (const witness of witnesses) {
    for (const log of logs) {
      const shared = log.epochs.findLast(({ epoch }) => witness.epochs.some((own) => own.epoch === epoch))
      const ranges = shared === undefined ? NONE : olderThan(shared.epoch + 1, rangesDeletedBy(witness, log))
      likely.push(...ranges)
      if (reported.includes(witness)) proven.push(...within(ranges, 0, witness.logStartOffset))
    }
  }
  return likely.length === 0 ? undefined : { proven: mergeRanges(proven), likely: mergeRanges(likely) }
}

/**
 * The offsets of `logs` that the witness's log start shows to be deleted.
 *
 * If the witness has deleted all its records, it may have no epochs to compare, because Kafka drops those of an empty
 * log at a restart. Its log start then applies only to logs that cannot have begun again at offset 0 on a new disk
 * (`showsOriginalStart`). Example: the log of broker 1 starts and ends at offset 200, and broker 2 has 0-189. If those
 * begin in epoch 0, they are the original records, and count as deleted. If they begin in epoch 5, they may be new ones
 * that reuse the offsets. The last leader has the newest log, so its log start applies to every other log.
 */
function deletionsShownBy(
  witness: ReplicaLog,
  logs: readonly ReplicaLog[],
  state: PartitionState,
): readonly OffsetRange[] {
  if (witness.hasMissingSegments) return NONE
  const showsBranch = witness.epochs.length > 0 || (state.leader === null && lastLeader(state) === witness.broker)
  return logs
    .filter((log) => showsBranch || showsOriginalStart(log))
    .flatMap((log) => rangesDeletedBy(witness, log).concat(deletedBeyond(log, witness)))
}

/**
 * The offsets between a stale log's end and the witness's log start. They were deleted before the stale replica fetched
 * them, so a replay does not report them as missing from the saved records.
 */
function deletedBeyond(
  { logEndOffset }: ReplicaLog,
  { epochs: [first], logStartOffset }: ReplicaLog,
): readonly OffsetRange[] {
  return first === undefined || logEndOffset >= logStartOffset
    ? NONE
    : [{ epoch: first.epoch, from: logEndOffset, to: logStartOffset - 1 }]
}

/**
 * The witnesses, which are the logs whose deletions count. During an outage those are all logs. While a partition is
 * online, each replica applies retention by itself, so only two kinds count. One is a log that was read during the
 * outage, or that has records which the leader lacks. The other is a leader that was killed before it had checkpointed
 * its new log start. It serves the deleted records again, but its epoch history still begins where the deletion ended
 * (`historyStart`).
 */
function witnessesAmong(
  before: WatchedPartition,
  seen: readonly ReplicaLog[],
  cut: readonly OffsetRange[],
  { leader }: PartitionState,
  read: readonly ReplicaLog[],
): ReplicaLog[] {
  if (leader === null) return seen.concat(read)
  return [
    ...seen.filter((log) => before.state?.leader === null || commonRanges(cut, rangesOf(log)).length > 0),
    ...read.filter(({ broker, historyStart }) => broker === leader && historyStart !== undefined),
  ]
}

/**
 * At the end of an outage, the offsets of other logs that lie below the new leader's log start and share no epoch with
 * it. The leader has either deleted these records or never had them (`ofUnknownBranch`). It prefers the leader's log as
 * read during the outage, because retention may have raised its start since.
 */
function leftBehindAtTakeover(
  before: WatchedPartition,
  state: PartitionState,
  now: ReplicaLog | undefined,
): OffsetRange[] {
  if (before.state?.leader !== null) return []
  const seen = logsSeenIn(before)
  const leader = seen.find(({ broker }) => broker === state.leader) ?? now
  return leader === undefined ? [] : seen.flatMap((log) => rangesOfUnknownBranch(leader, log))
}

/** The offsets of a stopped broker's log that lie below its present leader's log start, and may be of another branch. */
export function leftBehindOnDisk(
  log: ReplicaLog,
  leader: ReplicaLog,
  state: PartitionState,
  { incident, reading }: { readonly incident: Incident; readonly reading: Reading },
): readonly OffsetRange[] {
  // A log that is tracked already was compared before retention could raise the leader's start above it.
  const isTracked = findPartition(incident.progress.partitions, state)?.logs.some(
    (seen) => seen.log.broker === log.broker && seen.source === 'disk',
  )
  const isSettled = isTracked || hasLeadershipStayedInIsr(state, reading.planning.brokers, reading.snapshot.controllers)
  return isSettled ? NONE : rangesOfUnknownBranch(leader, log)
}

/** The offsets of `log` that the witness has deleted. This excludes a diverged branch, which the witness never had. */
function rangesDeletedBy(witness: ReplicaLog, log: ReplicaLog): readonly OffsetRange[] {
  const end = witness.historyStart ?? witness.logStartOffset
  if (end <= log.logStartOffset || witness.hasMissingSegments) return NONE
  const held = within(rangesOf(log), 0, end)
  const belowStart = withoutRanges(within(held, 0, witness.logStartOffset), rangesLackedBy(witness, log))
  return belowStart.concat(commonRanges(held, rangesOf(witness)))
}

/** Whether this log serves deleted records if it leads. */
export function wouldServeDeleted(watched: WatchedPartition | undefined, log: ReplicaLog): boolean {
  return servedAgainBy(log, watched?.deleted ?? NONE) !== undefined
}

function servedAgainBy(
  leader: ReplicaLog,
  deleted: readonly OffsetRange[],
  evidence?: DeletionEvidence,
): ServedAgain | undefined {
  const [end, from] = [endOfServed(leader, deleted), leader.logStartOffset]
  // A `historyStart` of null shows that a deletion was undone, but not up to which offset.
  if (end === null) return leader.historyStart === null ? { from, end } : undefined
  const [provenEnd, likelyEnd] = [endOfServed(leader, evidence?.proven), endOfServed(leader, evidence?.likely)]
  return { from, end, ...(provenEnd !== null && { provenEnd }), ...(likelyEnd !== null && { likelyEnd }) }
}

/**
 * The offset after the last of `ranges` that the leader has, or null. All its earlier records are on the same branch.
 */
export function endOfServed(leader: ReplicaLog, ranges: readonly OffsetRange[] = NONE): number | null {
  const served = commonRanges(ranges, rangesOf(leader))
  return served.length === 0 ? null : Math.max(...served.map(({ to }) => to + 1))
}

/** Updates `servedAgain` after the leader's log start offset has moved to `start`. */
export function withLeaderStart(watched: WatchedPartition, start: number): WatchedPartition {
  const { servedAgain, ...rest } = watched
  if (servedAgain === undefined || start <= servedAgain.from) return watched
  const { end, provenEnd = 0, likelyEnd = 0 } = servedAgain
  if (end === null || start >= end) return rest
  const left = { from: start, end, ...(provenEnd > start && { provenEnd }), ...(likelyEnd > start && { likelyEnd }) }
  return { ...rest, servedAgain: left }
}

/** The deleted offsets of a partition, as this incident and the earlier ones know them. */
export function deletedRangesOf(
  progress: Progress,
  partition: Pick<PartitionState, 'topic' | 'partition' | 'topicId'>,
): OffsetRange[] {
  return [progress, ...(progress.earlier ?? [])].flatMap(({ partitions }) => {
    const { deleted = [], state } = findPartition(partitions, partition) ?? {}
    return sameTopic(partition, state?.topicId ?? null) ? deleted : []
  })
}
