import { byPlace, type Place, placeName, type Span, toSpans } from '../reading/places.js'
import type { ChosenRecord } from './chosen-record.js'
import type { CoveredWrite, KeyStates } from './key-states.js'
import type { KeyWrite } from './key-writes.js'
import { holds } from './log-places.js'
import { type KeptValue, keptRecord, keptValue, type RaceFacts } from './race-facts.js'
import type { RaceLedger } from './race-ledger.js'
import type { MayHaveExpired } from './race-windows.js'
import type { Survey } from './survey.js'
import type { LeaderLog } from './target.js'

/**
 * Protects an application's newer values in a compacted topic. Example: it writes key k at offset 100, and the saved,
 * older value of k is replayed to 101. That replayed record (a copy) covers 100, which compaction may now remove. So
 * record 100 is kept in the journal, counts as part of the log even once it is gone, and is written again.
 */
export class NewerValues {
  /** The kept records at offsets that have not been read yet, in descending order. */
  private readonly ahead: KeptValue[]
  /** Kept records whose transaction marker may have been cleaned. */
  private readonly undecided = new Set<KeptValue>()

  constructor(
    private readonly ledger: RaceLedger,
    private readonly keys: KeyStates,
    private readonly survey: Survey,
    log: LeaderLog,
  ) {
    // An election that has truncated a record has truncated the copy after it, too.
    const survives = ({ origin }: KeptValue): boolean => holds(log, origin) || origin.offset < log.logStartOffset
    for (const value of ledger.kept.values()) if (value.open === null && survives(value)) keys.recall(writeOf(value))
    this.ahead = [...ledger.unsettled.values()].filter(survives).sort((a, b) => byPlace(b.origin, a.origin))
  }

  /** The covered writes, except those that are known to be unrecoverable. */
  get covered(): CoveredWrite[] {
    return this.keys.covered.filter(({ origin }) => !this.ledger.unverified.has(origin))
  }

  /** The places of the covered writes that are committed. */
  get overwritten(): Span[] {
    return spansOf(this.covered.filter(({ openBy }) => openBy === null))
  }

  /** The covered writes that are not in the journal yet. */
  get unkept(): CoveredWrite[] {
    return this.covered.filter(({ origin }) => !this.ledger.kept.has(placeName(origin)))
  }

  /** The records to write again. One whose key an open transaction has written since waits for that outcome. */
  get restorable(): ChosenRecord[] {
    return this.covered
      .filter(({ key, origin, openBy }) => openBy === null && !this.keys.hasNewerOpen(key, origin))
      .flatMap(({ origin }) => this.ledger.kept.get(placeName(origin)) ?? [])
      .sort((a, b) => byPlace(a.origin, b.origin))
      .map(keptRecord)
  }

  /** Call it before the log's record at this offset is added, so that the right marker ends each kept record. */
  reach(offset: number): void {
    for (let next = this.ahead.at(-1); next !== undefined && next.origin.offset <= offset; next = this.ahead.at(-1)) {
      this.ahead.pop()
      if (next.open !== null) this.keys.addOpen(BigInt(next.open.producerId), writeOf(next))
    }
  }

  /**
   * Call it for a cleaned offset that may have held a marker. The producer's next marker may end another transaction.
   */
  missMarker(offset: number, mayHaveExpired: MayHaveExpired): void {
    this.reach(offset)
    for (const value of this.ledger.unsettled.values()) {
      const { open, origin } = value
      if (open === null || origin.offset >= offset || !mayHaveExpired(open.atMs)) continue
      if (this.keys.dropOpen(BigInt(open.producerId), writeOf(value))) this.undecided.add(value)
    }
  }

  /**
   * Returns the facts that the ledger does not have yet.
   * @param read records of the log by placeName
   * @param atMs a time before the end of the log was read
   */
  news(read: ReadonlyMap<string, ChosenRecord>, atMs: number): Omit<RaceFacts, 'closed'> {
    const covered = new Map(this.covered.map((write) => [placeName(write.origin), write]))
    const kept = [...covered].flatMap(([name, { openBy }]) => {
      const [known, found] = [this.ledger.kept.get(name), read.get(name)]
      if (known !== undefined) return known.open !== null && openBy === null ? { ...known, open: null } : []
      return found === undefined ? [] : keptValue(found, openBy === null ? null : { producerId: String(openBy), atMs })
    })
    const ended = [...this.ledger.unsettled].flatMap(([name, value]) => (covered.has(name) ? [] : value))
    return { kept, settled: spansOf(ended), unverified: spansOf(ended.filter((value) => this.isInDoubt(value))) }
  }

  /**
   * Whether a kept value may have been lost. A key that has left the log was deleted, either by the application, which
   * is fine, or by a replayed tombstone, if there is one.
   */
  private isInDoubt(value: KeptValue): boolean {
    const [key, origin] = writeOf(value)
    if (this.keys.committed.hasNewer(key, origin)) return false
    if (this.undecided.has(value)) return true
    if (value.value === null || !this.keys.absent.has(key)) return false
    const isItsTombstone = (other: KeptValue): boolean => other.key === value.key && other.value === null
    return this.survey.tombstones.has(key) || [...this.ledger.kept.values()].some(isItsTombstone)
  }
}

function writeOf({ key, origin }: KeptValue): KeyWrite {
  return [Buffer.from(key, 'base64').toString('latin1'), origin]
}

export function spansOf(writes: readonly { readonly origin: Place }[]): Span[] {
  return toSpans(writes.map(({ origin }) => origin).sort(byPlace))
}
