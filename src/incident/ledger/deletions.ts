import { findPartition } from '../../kafka/cluster/partition-map.js'
import { type ReplicaLog, showsDeletion } from '../../kafka/cluster/replica-log.js'
import { INTERNAL_TOPICS, lastLeader, type PartitionState, sameTopic } from '../../kafka/cluster/snapshot.js'
import { olderThan, rangesLackedBy, rangesOfUnknownBranch } from '../../kafka/replication/log-ranges.js'
import { rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges, type LostRange, mergeRanges, within, withoutRanges } from '../../kafka/replication/ranges.js'
import { NONE } from '../../lib/shared-lists.js'
import { hasLeadershipStayedInIsr } from '../detectors/led-to-read.js'
import { showsOriginalStart } from '../origin/log-origin.js'
import type { DeletionEvidence, ServedAgain } from '../state/findings.js'
import type { Reading } from '../state/reading.js'
import { type Incident, logsSeenIn, type Progress, type WatchedPartition } from '../state/record.js'

/**
 * Notes the offsets that one replica has deleted while another log still holds them, and those that the leader serves.
 * `before` and `after` are the partition without and with the logs that were just `read`.
 *
 * DeleteRecords and retention reach only the replicas that run, and a kill can undo them. Example: broker 1 deletes up
 * to offset 890 and dies. The stale broker 2 is elected with 0-299, and serves those again. Offsets 300-899 are saved
 * from the disk of broker 1, but only 890-899 may be replayed.
 *
 * Only a proven deletion explains unsaved offsets, because a lost epoch checkpoint can look like any other.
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
  const ofUnknownBranch = mergeRanges(leftBehindAtTakeover(before, state, leader).concat(after.ofUnknownBranch ?? NONE))
  const { servedAgain: _, ...rest } = after
  return {
    ...rest,
    ...(ofUnknownBranch.length > 0 && { ofUnknownBranch }),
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
 * Extends the evidence with the offsets of `logs` that a witness has both held and deleted. A witness is a log whose
 * deletions count (`witnessesAmong`). Only the `reported` logs, which came from running brokers, give proof.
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
 * An empty witness has no epoch that shows its branch, because Kafka drops the epochs of an empty log at a restart. Its
 * log start still covers any log, unless that one began again at offset 0. Example: broker 1 starts and ends at
 * offset 200. Offsets 0-189 of broker 2 count as deleted if they begin in epoch 0, but not if they begin in epoch 5.
 * The last leader has the newest log, so its log start covers every other log.
 */
function deletionsShownBy(
  witness: ReplicaLog,
  logs: readonly ReplicaLog[],
  state: PartitionState,
): readonly LostRange[] {
  if (witness.hasMissingSegments) return NONE
  const showsBranch = witness.epochs.length > 0 || (state.leader === null && lastLeader(state) === witness.broker)
  return logs
    .filter((log) => showsBranch || showsOriginalStart(log))
    .flatMap((log) => rangesDeletedBy(witness, log).concat(deletedBeyond(log, witness)))
}

/** The offsets that the witness has deleted before a stale log could copy them. No replay has to look for those. */
function deletedBeyond(
  { logEndOffset }: ReplicaLog,
  { epochs: [first], logStartOffset }: ReplicaLog,
): readonly LostRange[] {
  return first === undefined || logEndOffset >= logStartOffset
    ? NONE
    : [{ epoch: first.epoch, from: logEndOffset, to: logStartOffset - 1 }]
}

/**
 * The witnesses, which are the logs whose deletions count. During an outage those are all logs. While a partition is
 * online, each replica applies retention by itself, so only two kinds count: a log that an election has passed over,
 * and a leader whose own deletion was undone.
 */
function witnessesAmong(
  before: WatchedPartition,
  seen: readonly ReplicaLog[],
  cut: readonly LostRange[],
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
 * The offsets of other logs that lie below a new leader's log start, and may be of another branch. It prefers the
 * leader's log as read during the outage, because retention may have raised its start since.
 */
function leftBehindAtTakeover(
  before: WatchedPartition,
  state: PartitionState,
  now: ReplicaLog | undefined,
): LostRange[] {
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
): readonly LostRange[] {
  // A log that is tracked already was compared before retention could raise the leader's start above it.
  const isTracked = findPartition(incident.progress.partitions, state)?.logs.some(
    (seen) => seen.log.broker === log.broker && seen.source === 'disk',
  )
  const isSettled = isTracked || hasLeadershipStayedInIsr(state, reading.planning.brokers, reading.snapshot.controllers)
  return isSettled ? NONE : rangesOfUnknownBranch(leader, log)
}

/** The offsets of `log` that the witness has deleted. This excludes a diverged branch, which the witness never had. */
function rangesDeletedBy(witness: ReplicaLog, log: ReplicaLog): readonly LostRange[] {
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
  deleted: readonly LostRange[],
  evidence?: DeletionEvidence,
): ServedAgain | undefined {
  const [end, from] = [endOfServed(leader, deleted), leader.logStartOffset]
  if (end === null) return leader.historyStart === null ? { from, end } : undefined
  const [provenEnd, likelyEnd] = [endOfServed(leader, evidence?.proven), endOfServed(leader, evidence?.likely)]
  return { from, end, ...(provenEnd !== null && { provenEnd }), ...(likelyEnd !== null && { likelyEnd }) }
}

/**
 * The offset after the last of `ranges` that the leader has, or null. All its earlier records are on the same branch.
 */
export function endOfServed(leader: ReplicaLog, ranges: readonly LostRange[] = NONE): number | null {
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
): LostRange[] {
  return [progress, ...(progress.earlier ?? [])].flatMap(({ partitions }) => {
    const { deleted = [], state } = findPartition(partitions, partition) ?? {}
    return sameTopic(partition, state?.topicId ?? null) ? deleted : []
  })
}
