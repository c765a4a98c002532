import type { PlaceBits } from '../reading/packed-places.js'
import { byPlace, type Place, PlaceSet, placeOf } from '../reading/places.js'
import { Transactions } from '../reading/transactions.js'
import type { KeyFilter, Scratch } from '../scratch/scratch.js'
import type { Copies } from './copies.js'
import { KeyWrites } from './key-writes.js'
import type { PartitionHistory } from './partition-history.js'
import { Retries } from './retries.js'
import { decodable, type SavedSource, savedHistory } from './saved-history.js'

/** Where a transactional producer appears in the saved history. */
interface SavedProducer {
  readonly first: Place
  /** Whether the transaction at `first` can have earlier records: its sequence does not start there. */
  readonly mayBeginEarlier: boolean
  last: Place
  hasMarker: boolean
}

/** What a replay has to look for in the leader's log, collected in one pass over all saved records. */
export interface Survey {
  /** The oldest record that may be produced, or null if there is none. */
  readonly oldest: Place | null
  readonly transactions: Transactions
  readonly producers: ReadonlyMap<bigint, SavedProducer>
  /** The transaction markers in the folders that the operator has asked to produce, now or earlier. */
  readonly requestedMarkers: PlaceSet
  readonly retries: Retries
  /** The saved keys by keyName. Null if the topic is not compacted. */
  readonly keys: KeyFilter | null
  /** The newest saved tombstone of each key. */
  readonly tombstones: KeyWrites
  /** Whether a folder holds records that an earlier replay wrote. They are older than their offsets suggest. */
  readonly hasCopies: boolean
}

/** @param lowestOffset records below it are not produced @throws InputFileError */
export async function surveyHistory(
  sources: readonly SavedSource[],
  copies: Copies,
  scratch: Scratch,
  { tracksKeys, lowestOffset }: { readonly tracksKeys: boolean; readonly lowestOffset: number },
): Promise<Survey> {
  const transactions = new Transactions()
  const producers = new Map<bigint, SavedProducer>()
  const requestedMarkers = new PlaceSet()
  const retries = new Retries(scratch)
  const keys = tracksKeys ? scratch.filter() : null
  const tombstones = new KeyWrites(scratch)
  let hasCopies = false
  let oldest: Place | null = null
  for (const { saved } of sources) for (const { ranges } of saved.files) transactions.cover(ranges)
  for await (const { batch, holders } of savedHistory(sources)) {
    const place = placeOf(batch)
    const originOf = copies.originsIn(batch)
    hasCopies ||= copies.includes(batch)
    transactions.add(batch)
    if (batch.lastOffset >= lowestOffset) {
      const origin = originOf(batch.baseOffset)
      if (oldest === null || byPlace(origin, oldest) < 0) oldest = origin
    }
    if (batch.isTransactional && batch.producer !== null && batch.lastOffset >= lowestOffset) {
      const mayBeginEarlier = batch.producer.baseSequence !== 0
      const producer = producers.get(batch.producer.id) ?? {
        first: place,
        mayBeginEarlier,
        last: place,
        hasMarker: false,
      }
      producer.last = place
      producer.hasMarker ||= batch.isControl
      producers.set(batch.producer.id, producer)
    }
    if (batch.isControl) {
      if (holders.some(({ source }) => source?.isNamed || source?.wasProduced)) requestedMarkers.add(place)
      continue
    }
    retries.addSaved(batch)
    if (keys === null) continue
    for (const { keyName: name, isTombstone, offset } of decodable(batch)) {
      if (name === null) continue
      keys.add(name)
      if (isTombstone) tombstones.add([[name, originOf(offset)]])
    }
  }
  return { oldest, transactions, producers, requestedMarkers, retries, keys, tombstones, hasCopies }
}

/** Whether a saved key has no write among these. @throws InputFileError */
export async function hasKeyOutside(sources: readonly SavedSource[], writes: KeyWrites): Promise<boolean> {
  for await (const { batch } of savedHistory(sources)) {
    if (batch.isControl) continue
    for (const { keyName } of decodable(batch)) if (keyName !== null && !writes.has(keyName)) return true
  }
  return false
}

/** Adds the saved tombstones that were first written at one of these places. @throws InputFileError */
export async function addTombstones(
  writes: KeyWrites,
  { sources, savedCopies }: PartitionHistory,
  places: PlaceBits,
): Promise<void> {
  for await (const { batch } of savedHistory(sources)) {
    if (batch.isControl) continue
    const originOf = savedCopies.originsIn(batch)
    for (const { keyName, isTombstone, offset } of decodable(batch)) {
      if (keyName !== null && isTombstone && places.has(originOf(offset))) writes.add([[keyName, originOf(offset)]])
    }
  }
}
