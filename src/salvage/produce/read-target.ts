import type { TopicLimits } from '../../kafka/cluster/records.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { PlaceSet, placeOf, spanOf, toSpans } from '../reading/places.js'
import { type Copies, CopyScan, firstOffsetOf } from './copies.js'
import { type KeyWrite, KeyWrites, keyName } from './key-writes.js'
import { firstTransactionOffset, LeaderTransactions } from './leader-transactions.js'
import { spansFrom, writtenSince } from './log-places.js'
import { decodable, type SavedSource } from './saved-history.js'
import { type Survey, surveyHistory } from './survey.js'
import type { LeaderLog, Target } from './target.js'

/** All that is known of a saved partition before its target is read. */
export interface PartitionHistory {
  readonly sources: readonly SavedSource[]
  /** Copies that were sent to the target. */
  readonly copies: Copies
  /** Copies that were sent to the saved partition itself: a later election may have cut and saved them. */
  readonly savedCopies: Copies
  /** Whether the target is the saved partition. Another topic holds nothing of it but copies. */
  readonly isOwnTopic: boolean
  /** Null: the topic's configuration may not be read. */
  readonly limits: TopicLimits | null
  readonly includeUncommitted: boolean
  readonly includeDeleted: boolean
}

/** What the target holds of a history. */
export interface TargetState {
  readonly log: LeaderLog
  readonly survey: Survey
  readonly scan: CopyScan
  readonly leader: LeaderTransactions
  /** Copies that no journal at hand explains, and their keys. */
  readonly unexplained: PlaceSet
  readonly unexplainedKeys: KeyWrites
  /** COMMIT markers whose transaction may not reach the target whole. */
  readonly partialCommits: PlaceSet
}

/** Reads the saved files, then the leader's log from the oldest saved record on. @throws InputFileError, ProduceError */
export async function readTarget(target: Target, history: PartitionHistory): Promise<TargetState> {
  const { sources, copies, savedCopies, isOwnTopic, limits } = history
  const log = await target.refresh()
  const survey = await surveyHistory(sources, savedCopies, {
    tracksKeys: limits?.isCompacted ?? isOwnTopic,
    lowestOffset: isOwnTopic && !history.includeDeleted ? log.logStartOffset : 0,
  })
  const split = isOwnTopic ? await firstTransactionOffset(target, log, survey) : log.logEndOffset
  const oldest = isOwnTopic && survey.oldest !== null ? writtenSince(log, survey.oldest) : log.logEndOffset
  const from = Math.min(oldest, split, firstOffsetOf(copies.batches, log))
  if (isOwnTopic) survey.transactions.cover(spansFrom(log, from))

  if (isOwnTopic && survey.oldest !== null) await findFirstAttempts(target, log, survey, survey.oldest.offset, from)

  const scan = new CopyScan(copies, log, from)
  const leader = new LeaderTransactions(survey)
  const unexplained = new PlaceSet()
  const unexplainedKeys = new KeyWrites()
  const writesIn = (batch: RecordBatch): KeyWrite[] => keyWrites(batch, copies, survey.keys, leader.mayBeCut(batch))
  const read = async (start: number, end: number): Promise<void> => {
    for await (const batches of target.batches(log, start, end)) {
      for (const batch of batches) {
        scan.add(batch)
        if (isOwnTopic && copies.isUnexplained(batch)) {
          if (batch.lastOffset >= oldest) unexplained.addSpan(spanOf(batch))
          unexplainedKeys.add(writesIn(batch))
        } else if (isOwnTopic || copies.includes(batch)) leader.add(batch, writesIn(batch))
      }
    }
  }
  await read(from, log.logEndOffset)
  scan.finish()

  // The cleaner removes a key's older records before its tombstone, so an older record proves that there was none.
  if (isOwnTopic && scan.lastGap !== null && [...(survey.keys ?? [])].some((key) => !leader.committedKeys.has(key))) {
    for await (const batches of target.batches(log, log.logStartOffset, from)) {
      for (const batch of batches) leader.committedKeys.add(keyWrites(batch, copies, survey.keys, false))
    }
  }

  // Reading takes time, and a key that was written meanwhile must not be replaced.
  if (survey.keys !== null) await read(log.logEndOffset, (await target.refresh()).logEndOffset)
  leader.finish()

  const partialCommits = isOwnTopic
    ? leader.partialCommits(log, [from - 1, ...scan.emptied])
    : commitsWithoutBegin(survey)
  return { log, survey, scan, leader, unexplained, unexplainedKeys, partialCommits }
}

/**
 * A saved batch can itself be a retry. Its first attempt is then in the leader's own, older tail: the leader had written
 * it just before it stopped, and the producer sent it again to the replica that took over.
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

/** Another topic gets only the saved part of a transaction. */
function commitsWithoutBegin({ producers, transactions }: Survey): PlaceSet {
  const commits = [...producers.keys()].flatMap((id) => transactions.commitsOf(id))
  return new PlaceSet(toSpans(commits.filter(({ begin }) => begin === null).map(({ marker }) => marker)))
}

/**
 * The writes of a batch to the tracked keys.
 * @param mayBeProduced the batch itself may be produced again, so its keys are tracked from here on
 */
export function keyWrites(
  batch: RecordBatch,
  copies: Copies,
  tracked: Set<string> | null,
  mayBeProduced: boolean,
): KeyWrite[] {
  if (tracked === null || batch.isControl) return []
  const originOf = copies.originsIn(batch)
  const writes: KeyWrite[] = []
  for (const { key, offset } of decodable(batch)) {
    if (key === null) continue
    const name = keyName(key)
    if (mayBeProduced) tracked.add(name)
    if (tracked.has(name)) writes.push([name, originOf(offset)])
  }
  return writes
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
