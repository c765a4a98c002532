import type { RecordBatch } from '../../kafka/records/batch.js'
import type { PlaceBits } from '../reading/packed-places.js'
import { PlaceSet, placeOf, spanOf, toSpans } from '../reading/places.js'
import type { Scratch } from '../scratch/scratch.js'
import { labelOf } from './batch-label.js'
import { CopyScan, firstOffsetOf, originalsOf, UNKNOWN_EPOCH } from './copies.js'
import { type Finding, finding } from './findings.js'
import { ForeignCopies } from './foreign-copies.js'
import { KeyStates } from './key-states.js'
import { type KeyWrite, KeyWrites, keyWrites } from './key-writes.js'
import { firstTransactionOffset, LeaderTransactions } from './leader-transactions.js'
import { LogFollower } from './log-follower.js'
import { isTruncated, lastPlaceIn, spansFrom, writtenSince } from './log-places.js'
import type { PartitionHistory } from './partition-history.js'
import { savedHistory } from './saved-history.js'
import { addTombstones, hasKeyOutside, type Survey, surveyHistory } from './survey.js'
import { ConcurrentReplayError, type LeaderLog, type Target, TruncatedError } from './target.js'

/**
 * What the target partition already holds of the saved records. A replayed record is called a copy, and the leader
 * epoch and offset of its original are its origin. A journal gives the origins, or else the batch's producer id (its
 * label).
 */
export interface TargetState {
  readonly log: LeaderLog
  readonly survey: Survey
  readonly scan: CopyScan
  readonly scratch: Scratch
  /** The originals of the copies that the topic holds, and the newest tombstone of each key among them. */
  readonly restored: PlaceBits
  readonly restoredTombstones: KeyWrites
  readonly leader: LeaderTransactions
  readonly keys: KeyStates
  /** Reads what is appended to the log, to keep `keys` current. Null if the topic is known not to be compacted. */
  readonly follower: LogFollower | null
  /** Labelled copies that `history.copies` lacks. */
  readonly foreign: ForeignCopies
  /** Copies without a label that no available journal explains. */
  readonly unexplained: PlaceSet
  /** The keys of all copies whose origins are unknown. */
  readonly unexplainedKeys: KeyWrites
  /** COMMIT markers whose transaction may not reach the target whole. */
  readonly partialCommits: PlaceSet
}

/**
 * Reads what the target holds, and adds the copies of other replays to the history.
 * @throws InputFileError, ProduceError
 */
export async function readTarget(target: Target, history: PartitionHistory, scratch: Scratch): Promise<TargetState> {
  const first = await compare(target, history, scratch)
  if (!first.foreign.isEmpty) {
    const batches = savedHistory(history.sources, wronglyAbortedBatches(target, first))
    const saved = { ...history, partition: history.route.from, batches, transactions: first.survey.transactions }
    for (const batch of await first.foreign.explain(saved, (place) => target.batchAt(first.log, place))) {
      history.copies.add(batch)
    }
  }
  // The age of each key depends on those origins, so the log is read again.
  const state = first.foreign.isEmpty ? first : await compare(target, history, scratch)
  if (!state.foreign.isEmpty) throw new ConcurrentReplayError(false)
  return state
}

/** Reads the saved files, then the leader's log from the oldest saved record on. A --to topic is read whole. */
async function compare(target: Target, history: PartitionHistory, scratch: Scratch): Promise<TargetState> {
  const { sources, copies, savedCopies, isOwnTopic, limits } = history
  const log = await target.refresh()
  const survey = await surveyHistory(sources, savedCopies, scratch, {
    tracksKeys: limits?.isCompacted ?? true,
    lowestOffset: isOwnTopic && !history.includeDeleted ? log.logStartOffset : 0,
  })
  const split = isOwnTopic ? await firstTransactionOffset(target, log, survey) : log.logEndOffset
  const oldest = survey.oldest === null ? log.logEndOffset : writtenSince(log, survey.oldest)
  const from = Math.min(oldest, split, firstOffsetOf(copies.batches, log))
  if (isOwnTopic) survey.transactions.cover(spansFrom(log, from))

  if (isOwnTopic && survey.oldest !== null) await findFirstAttempts(target, log, survey, survey.oldest.offset, from)

  const scan = new CopyScan(copies, log, from)
  const leader = new LeaderTransactions(survey)
  const keys = new KeyStates(scratch)
  const follower = survey.keys === null ? null : new LogFollower(target, history, survey, keys, log, from)
  const foreign = new ForeignCopies()
  const unexplained = new PlaceSet()
  const unexplainedKeys = new KeyWrites(scratch)
  const writesIn = (batch: RecordBatch): KeyWrite[] => keyWrites(batch, copies, survey.keys, leader.mayBeCut(batch))
  const read = async (current: LeaderLog, start: number): Promise<void> => {
    for await (const batches of target.batches(current, start)) {
      for (const batch of batches) {
        scan.add(batch)
        if (copies.isUnexplained(batch)) {
          foreign.add(batch)
          if (labelOf(batch) === null && batch.lastOffset >= oldest) unexplained.addSpan(spanOf(batch))
        } else if (isOwnTopic) leader.add(batch)
        if (follower === null) continue
        const writes = writesIn(batch)
        const isDated = ([, { epoch }]: KeyWrite): boolean => epoch !== UNKNOWN_EPOCH
        const undated = writes.filter((write) => !isDated(write))
        unexplainedKeys.add(undated)
        follower.add(batch, writes.filter(isDated))
        for (const write of undated) keys.addUnexplained(write)
      }
    }
  }
  await read(log, from)
  scan.finish()

  // A saved key that was not found may have been deleted, and its tombstone cleaned. So the older part of the log is
  // searched too. The cleaner removes a key's older records before its tombstone, so one of them proves that there was
  // no tombstone.
  if (isOwnTopic && scan.lastGap !== null && survey.keys !== null && (await hasKeyOutside(sources, keys.committed))) {
    for await (const batches of target.batches(log, log.logStartOffset, from)) {
      for (const batch of batches) keys.committed.add(keyWrites(batch, copies, survey.keys, false))
    }
  }

  // Reading takes time, and a key that was written meanwhile must not be replaced.
  if (survey.keys !== null) {
    const grown = await target.refresh()
    if (isTruncated(grown, lastPlaceIn(log))) throw new TruncatedError()
    await read(grown, log.logEndOffset)
    if (foreign.isEmpty) await follower?.takeOver(grown)
  }
  leader.finish()

  const restored = originalsOf(copies.batches.filter((batch) => scan.isPresent(batch)))
  const restoredTombstones = new KeyWrites(scratch)
  if (!survey.tombstones.isEmpty && !restored.isEmpty) await addTombstones(restoredTombstones, history, restored)

  const partialCommits = isOwnTopic
    ? leader.partialCommits(log, [from - 1, ...scan.emptied])
    : commitsWithoutBegin(survey)
  return {
    log,
    survey,
    scan,
    scratch,
    restored,
    restoredTombstones,
    leader,
    keys,
    follower,
    foreign,
    unexplained,
    unexplainedKeys,
    partialCommits,
  }
}

/** The newer values that replays have overwritten, or may have. */
export function raceFindings({ races }: PartitionHistory, { follower }: TargetState): Finding[] {
  return [
    ...finding('overwritten', follower?.newer.overwritten ?? []),
    ...finding('maybeOverwritten', races.unverified.spans),
  ]
}

/**
 * A saved batch can itself be a retry. Its first attempt is then in the leader's own, older tail: the leader had
 * written it just before it stopped, and the producer retried it to the replica that led next.
 */
async function findFirstAttempts(
  target: Target,
  log: LeaderLog,
  { retries }: Survey,
  start: number,
  end: number,
): Promise<void> {
  for await (const batches of target.batches(log, Math.min(end, Math.max(start, log.logStartOffset)), end)) {
    for (const batch of batches) {
      if (!batch.isControl && !batch.isTransactional) retries.repeatedBy(batch)?.onLeader.push(placeOf(batch))
    }
  }
}

/** Finds the commits whose transaction's start was not saved. A --to topic gets only the saved part of those. */
function commitsWithoutBegin({ producers, transactions }: Survey): PlaceSet {
  const commits = [...producers.keys()].flatMap((id) => transactions.commitsOf(id))
  return new PlaceSet(toSpans(commits.filter(({ begin }) => begin === null).map(({ marker }) => marker)))
}

/** Fetches the committed batches that the leader has aborted. @throws ReplicaReadError */
export async function* wronglyAbortedBatches(
  target: Target,
  { log, leader: { wronglyAborted } }: TargetState,
): AsyncGenerator<RecordBatch, void, undefined> {
  const [first, last] = [wronglyAborted.spans[0], wronglyAborted.spans.at(-1)]
  if (first === undefined || last === undefined) return
  for await (const batches of target.batches(log, Math.max(first.from, log.logStartOffset), last.to + 1)) {
    yield* batches.filter((batch) => wronglyAborted.has(placeOf(batch)))
  }
}
