import { type Place, PlaceSet, placeName, sizeOf } from '../reading/places.js'
import type { LoadedEntry, LoadedSending } from './produce-journal.js'
import type { Comparison, KeptValue, RaceFacts } from './race-facts.js'
import { COPY_EPOCH, sentKey } from './sent-batch.js'

/**
 * The offsets between the last read of the leader's log and a replayed batch. In a compacted topic, an application may
 * have written one of the batch's keys there. The older, replayed value then covers the newer one, which compaction may
 * remove. A window is closed once it was read, and each covered record is kept in the journal or reported as
 * unverified.
 */
export interface RaceWindow {
  readonly id: string
  /** The batch, by sentKey. */
  readonly batch: string
  readonly records: number
  readonly start: Place
  /** Null if the batch was sent by a release that did not follow the log. */
  readonly compared: Comparison | null
}

/** What is known about races between replays and the application on one partition, from the journals and this run. */
export class RaceLedger {
  /** The covered records that were journalled, by placeName. */
  readonly kept = new Map<string, KeptValue>()
  /** The kept records that may still have to be written again, by placeName. */
  readonly unsettled = new Map<string, KeptValue>()
  readonly unverified = new PlaceSet()
  /** The windows that are not closed, by their batch. */
  readonly windows = new Map<string, RaceWindow>()
  private readonly settled = new PlaceSet()
  private readonly unwritten: RaceFacts[] = []
  private write: ((facts: RaceFacts) => Promise<void>) | null = null

  constructor(journals: readonly { readonly entries: readonly LoadedEntry[]; readonly isNamed: boolean }[]) {
    for (const { entries } of journals) {
      const unfinished = entries.slice(entries.findLastIndex(({ type }) => type === 'done') + 1)
      for (const entry of unfinished) if (entry.type === 'sending') this.open(entry)
    }
    for (const { entries, isNamed } of journals) {
      // The unverified offsets of a folder that was not named belong to that folder's replay, not to this one.
      for (const entry of entries)
        if (entry.type === 'followed') this.apply(isNamed ? entry : { ...entry, unverified: [] })
    }
  }

  /** Opens the race window of a batch that the journal announces. */
  open({ producerId, sequence, origins, since, compared }: LoadedSending): RaceWindow {
    const batch = sentKey({ producer: { id: BigInt(producerId), epoch: COPY_EPOCH }, sequence })
    const start = compared?.end ?? since
    const records = sizeOf(origins)
    const window = { id: `${batch}@${placeName(start)}`, batch, records, start, compared: compared ?? null }
    this.windows.set(batch, window)
    return window
  }

  /** A preview writes nothing, so what it has read waits in memory until the run calls this. */
  async journalTo(write: (facts: RaceFacts) => Promise<void>): Promise<void> {
    this.write = write
    for (const facts of this.unwritten.splice(0)) await write(facts)
  }

  /** Adds facts. In a run, it resolves when they are on the disk. */
  async record(given: Partial<RaceFacts>): Promise<void> {
    const facts = { kept: [], settled: [], unverified: [], closed: [], ...given }
    if (Object.values(facts).every(({ length }) => length === 0)) return
    this.apply(facts)
    if (this.write === null) this.unwritten.push(facts)
    else await this.write(facts)
  }

  private apply({ kept, settled, unverified, closed }: RaceFacts): void {
    for (const value of kept) {
      const name = placeName(value.origin)
      if (this.kept.get(name)?.open === null) continue
      this.kept.set(name, value)
      this.unsettled.set(name, value)
    }
    for (const span of settled) this.settled.addSpan(span)
    for (const [name, { origin }] of this.unsettled) if (this.settled.has(origin)) this.unsettled.delete(name)
    for (const span of unverified) this.unverified.addSpan(span)
    for (const id of closed) {
      const [batch = ''] = id.split('@')
      if (this.windows.get(batch)?.id === id) this.windows.delete(batch)
    }
  }
}
