import type { RecordBatch } from '../../kafka/records/batch.js'
import { byPlace, type Place } from '../reading/places.js'
import type { KeyFilter, Scratch, ScratchTable } from '../scratch/scratch.js'
import { type Copies, UNKNOWN_EPOCH } from './copies.js'
import { decodable } from './saved-history.js'

/** A record's key, and the leader epoch and offset at which it was first written. A replay does not change those. */
export type KeyWrite = readonly [key: string, origin: Place]

/** The newest write of each key, in a table that moves to a temporary file if it outgrows the memory. */
export class KeyWrites {
  isEmpty = true
  private readonly newest: ScratchTable<readonly [epoch: number, offset: number]>

  constructor(scratch: Scratch) {
    this.newest = scratch.table(2)
  }

  add(writes: Iterable<KeyWrite>): void {
    for (const [key, origin] of writes) {
      if (!this.hasNewer(key, origin)) this.newest.set(key, [origin.epoch, origin.offset])
      this.isEmpty = false
    }
  }

  has(key: string): boolean {
    return this.newest.get(key) !== undefined
  }

  get(key: string): Place | undefined {
    const row = this.newest.get(key)
    return row && { epoch: row[0], offset: row[1] }
  }

  hasNewer(key: string, than: Place): boolean {
    const newest = this.get(key)
    return newest !== undefined && byPlace(newest, than) > 0
  }
}

/**
 * Returns a batch's writes to the tracked keys. A false positive of the filter is tracked too, which only costs space.
 * @param mayBeProduced whether the batch itself may be replayed, so that its keys are tracked from here on
 */
export function keyWrites(
  batch: RecordBatch,
  copies: Copies,
  tracked: KeyFilter | null,
  mayBeProduced: boolean,
): KeyWrite[] {
  if (tracked === null || batch.isControl) return []
  const originOf = copies.isUnexplained(batch)
    ? (offset: number): Place => ({ epoch: UNKNOWN_EPOCH, offset })
    : copies.originsIn(batch)
  const writes: KeyWrite[] = []
  for (const { keyName: name, offset } of decodable(batch)) {
    if (name === null) continue
    if (mayBeProduced) tracked.add(name)
    if (tracked.mayHave(name)) writes.push([name, originOf(offset)])
  }
  return writes
}
