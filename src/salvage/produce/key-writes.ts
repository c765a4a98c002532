import { createHash } from 'node:crypto'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { byPlace, type Place } from '../reading/places.js'
import type { Copies } from './copies.js'
import { decodable } from './saved-history.js'

/** Keys up to this many bytes are kept as they are; longer ones as a hash. */
const LONGEST_OWN_NAME = 32

export function keyName(key: Buffer): string {
  // Prefixed, so that no short key is taken for the hash of a long one.
  if (key.length <= LONGEST_OWN_NAME) return `=${key.toString('latin1')}`
  return `#${createHash('sha256').update(key).digest('base64')}`
}

/** A key by keyName, and where its record was first written. */
export type KeyWrite = readonly [key: string, origin: Place]

/** The newest write of each key. */
export class KeyWrites {
  private readonly newest = new Map<string, Place>()

  add(writes: Iterable<KeyWrite>): void {
    for (const [key, origin] of writes) if (!this.hasNewer(key, origin)) this.newest.set(key, origin)
  }

  has(key: string): boolean {
    return this.newest.has(key)
  }

  get(key: string): Place | undefined {
    return this.newest.get(key)
  }

  hasNewer(key: string, than: Place): boolean {
    const newest = this.newest.get(key)
    return newest !== undefined && byPlace(newest, than) > 0
  }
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
