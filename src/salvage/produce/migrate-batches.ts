import { crc32 } from 'node:zlib'
import type { KafkaRecord } from '../../kafka/records/batch.js'
import { addTo } from '../../lib/groups.js'
import { packSpans } from '../reading/packed-places.js'
import { byPlace, countBefore, type Place, placeOf, type Span, toPlaces, toSpans } from '../reading/places.js'
import { surveyPartition } from '../reading/saved-partition.js'
import type { Copies } from './copies.js'
import { firstOffsetOf } from './copies.js'
import type { Format1Batch } from './journal-format-1.js'
import { decodable, holdersOf, type SavedSource, savedHistory } from './saved-history.js'
import { type SentBatch, sentKey, storedKey } from './sent-batch.js'
import type { Target } from './target.js'

/** A saved record that a batch may hold. */
interface Candidate extends Place {
  readonly content: number
}

/** The content digests of a batch's records by index. 0 means that compaction has removed the record. */
type Contents = Uint32Array

/**
 * Works out which saved records each batch of an old replay holds (its origins, as leader epochs and offsets). Format 1
 * of the journal has only a batch's size and last record. Example: a batch of 3 records ends with offset 14, and the
 * one before with 9. Of the saved offsets 10-14, it holds the three whose contents equal its records in the topic.
 * @param target null if the batches went to another topic than the one that is read
 */
export async function migrateBatches(
  source: SavedSource,
  sent: readonly Format1Batch[],
  target: Target | null,
): Promise<SentBatch[]> {
  if (sent.length === 0) return []
  const stored = target === null ? new Map<string, Contents>() : await contentsIn(target, sent)
  const transactions = await surveyPartition(source.salvage, source.saved)
  const candidates = new Map<Format1Batch, Candidate[]>()
  const origins = new Map<Format1Batch, Span[]>()
  const match = (copy: Format1Batch): Span[] =>
    toSpans(matchOrigins(copy, candidates.get(copy) ?? [], stored.get(sentKey(copy))))
  for await (const saved of savedHistory([source])) {
    const { batch } = saved
    // Matching each batch as soon as the history has passed it keeps few candidates in memory.
    for (const copy of candidates.keys()) {
      if (byPlace(copy.last, placeOf(batch)) >= 0) continue
      origins.set(copy, match(copy))
      candidates.delete(copy)
    }
    if (batch.isControl) continue
    const outcome = transactions.outcomeOf(batch) ?? 'committed'
    const kind = outcome === 'committed' ? 'committed' : 'uncommitted'
    const end = { epoch: batch.leaderEpoch, offset: batch.lastOffset }
    const overlapping = sent.filter((copy) => overlaps(copy, placeOf(batch), end))
    for (const record of overlapping.length === 0 ? [] : decodable(batch)) {
      if (holdersOf(saved, record.offset).length === 0) continue
      const candidate = { epoch: batch.leaderEpoch, offset: record.offset, content: digestOf(record.decoded()) }
      for (const copy of overlapping) {
        // The release that wrote format 1 trusted a marker after a gap. The copy's contents show what it sent.
        const fits = copy.choice === 'all' || copy.choice === kind || (outcome === 'open' && stored.has(sentKey(copy)))
        if (fits && overlaps(copy, candidate, candidate)) addTo(candidates, copy, candidate)
      }
    }
  }
  return sent.map((copy) => ({ ...copy, origins: origins.get(copy) ?? match(copy) }))
}

function overlaps({ after, last }: Format1Batch, from: Place, to: Place): boolean {
  return (after === null || byPlace(to, after) > 0) && byPlace(from, last) <= 0
}

/**
 * Matches backwards, since the last record is certain and the records that a run skipped mostly come first.
 * A record that compaction has removed gets the last record's origin, which claims nothing new.
 */
function matchOrigins(
  { records, last }: Format1Batch,
  candidates: Candidate[],
  contents: Contents | undefined,
): Place[] {
  if (candidates.length === records) return candidates
  const origins = new Array<Place>(records).fill(last)
  for (let index = records - 1; index >= 0; index--) {
    if (contents?.[index] === 0) continue
    let match = candidates.pop()
    while (match !== undefined && contents !== undefined && match.content !== contents[index]) match = candidates.pop()
    origins[index] = match ?? last
  }
  return origins
}

async function contentsIn(target: Target, sent: readonly Format1Batch[]): Promise<Map<string, Contents>> {
  const wanted = new Set(sent.map(sentKey))
  const found = new Map<string, Contents>()
  const log = await target.refresh()
  for await (const batches of target.batches(log, firstOffsetOf(sent, log))) {
    for (const batch of batches.filter((stored) => wanted.has(storedKey(stored)))) {
      const contents = new Uint32Array(batch.lastOffset - batch.baseOffset + 1)
      for (const record of decodable(batch)) contents[record.offset - batch.baseOffset] = digestOf(record.decoded())
      found.set(storedKey(batch), contents)
    }
  }
  return found
}

/** The timestamp is left out, because LogAppendTime replaces it. */
function digestOf({ key, value, headers }: KafkaRecord): number {
  const parts = [key, value, ...headers.flatMap((header) => [header.key, header.value])]
  return parts.reduce((sum: number, part) => crc32(part?.length ? part : '-', crc32(`${part?.length}:`, sum)), 0) || 1
}

/** A replayed batch (its records are called copies) that a later election truncated, and that was saved again. */
interface SavedCopy {
  readonly place: Place
  readonly sent: SentBatch
}

/**
 * Returns a function that traces a batch's origins back to the real originals. That is needed because a run that did
 * not know the first folder has journalled saved copies as originals.
 */
export async function originResolver(
  sources: readonly SavedSource[],
  copies: Copies,
): Promise<(batch: SentBatch) => SentBatch> {
  const saved: SavedCopy[] = []
  const resolve = (batch: SentBatch): SentBatch => {
    if (saved.length === 0) return batch
    const expanded = new Map<SavedCopy, Place[]>()
    const origins = toPlaces(batch.origins).map((origin) => {
      const copy = saved[countBefore(saved, ({ place }) => byPlace(place, origin) <= 0) - 1]
      if (copy?.place.epoch !== origin.epoch) return origin
      if (!expanded.has(copy)) expanded.set(copy, toPlaces(copy.sent.origins))
      return expanded.get(copy)?.[origin.offset - copy.place.offset] ?? origin
    })
    return { ...batch, origins: packSpans(toSpans(origins)) }
  }
  for await (const { batch } of copies.batches.length === 0 ? [] : savedHistory(sources)) {
    const sent = copies.find(batch)
    if (sent !== undefined) saved.push({ place: placeOf(batch), sent: resolve(sent) })
  }
  return resolve
}
