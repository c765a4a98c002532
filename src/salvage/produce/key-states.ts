import type { RecordBatch } from '../../kafka/records/batch.js'
import { byPlace, type Place } from '../reading/places.js'
import { controlKind } from '../reading/transactions.js'
import type { Scratch } from '../scratch/scratch.js'
import { type KeyWrite, KeyWrites } from './key-writes.js'

/**
 * The newest write of a key, if a replayed record (a copy) with an older value follows it in the log and so covers it.
 * Example: an application writes k at offset 100, and the saved value of k is replayed to 101. Compaction would keep
 * only 101. `origin` is the leader epoch and offset at which the covered write was first stored.
 */
export interface CoveredWrite {
  readonly key: string
  readonly origin: Place
  /** The producer whose open transaction holds the write, or null if the write is committed. */
  readonly openBy: bigint | null
}

/** The last write of each key in an open transaction, and those of them that a copy covers. */
interface OpenWrites {
  readonly writes: Map<string, Place>
  readonly covered: Map<string, Place>
}

/**
 * The newest value of each key in the leader's log, as a read_committed consumer sees them. A copy has the age of its
 * original.
 */
export class KeyStates {
  readonly committed: KeyWrites
  /** Each key's write in the first aborted transaction that has it. */
  readonly aborted: KeyWrites
  /** The keys given to `recall` of which the log has shown no committed record. */
  readonly absent = new Set<string>()
  private readonly open = new Map<bigint, OpenWrites>()
  private readonly overwritten = new Map<string, Place>()

  constructor(scratch: Scratch) {
    this.committed = new KeyWrites(scratch)
    this.aborted = new KeyWrites(scratch)
  }

  get covered(): CoveredWrite[] {
    const open = [...this.open].flatMap(([openBy, { covered }]) =>
      [...covered].map(([key, origin]) => ({ key, origin, openBy })),
    )
    return [
      ...[...this.overwritten].map(([key, origin]) => ({ key, origin, openBy: null })),
      ...open.filter(({ key, origin }) => !this.committed.hasNewer(key, origin)),
    ]
  }

  hasNewerOpen(key: string, than: Place): boolean {
    for (const { writes } of this.open.values()) if (byPlace(writes.get(key) ?? than, than) > 0) return true
    return false
  }

  /** Adds a batch and its writes. Call it in the order of the log. */
  add(batch: RecordBatch, writes: readonly KeyWrite[]): void {
    if (!batch.isTransactional || batch.producer === null) for (const write of writes) this.addPlain(write)
    else if (batch.isControl) this.end(batch.producer.id, controlKind(batch) === 'commit')
    else for (const write of writes) this.addOpen(batch.producer.id, write)
  }

  /** Notes a committed write that the cleaner may have removed. Call it before the log is read. */
  recall(write: KeyWrite): void {
    this.committed.add([write])
    this.absent.add(write[0])
  }

  /**
   * Notes a copy whose original is unknown. It is taken to cover no newer value, because the replay that sent it has
   * compared it with the key's earlier records.
   */
  addUnexplained([key]: KeyWrite): void {
    this.overwritten.delete(key)
  }

  addOpen(producer: bigint, [key, origin]: KeyWrite): void {
    const open = this.open.get(producer) ?? { writes: new Map(), covered: new Map() }
    this.open.set(producer, open)
    open.writes.set(key, origin)
    open.covered.delete(key)
  }

  /** Keeps the producer's next marker from deciding on a write. @returns whether the write was still open */
  dropOpen(producer: bigint, [key, origin]: KeyWrite): boolean {
    const open = this.open.get(producer)
    if (open?.writes.get(key)?.offset !== origin.offset) return false
    open.covered.delete(key)
    return open.writes.delete(key)
  }

  private addPlain(write: KeyWrite): void {
    const [key, origin] = write
    this.commit(write, this.committed.hasNewer(key, origin))
    // Compaction keeps the last record of a key, even if an earlier one is committed later.
    for (const { writes, covered } of this.open.values()) {
      const pending = writes.get(key)
      if (pending !== undefined && byPlace(pending, origin) > 0) covered.set(key, pending)
    }
  }

  private end(producer: bigint, commits: boolean): void {
    const open = this.open.get(producer)
    if (open === undefined) return
    this.open.delete(producer)
    for (const write of open.writes) {
      if (commits && !this.committed.hasNewer(...write)) this.commit(write, open.covered.has(write[0]))
      if (!commits && !this.aborted.has(write[0])) this.aborted.add([write])
    }
  }

  private commit(write: KeyWrite, isOlderOnTop: boolean): void {
    const [key, origin] = write
    this.committed.add([write])
    if (this.absent.size > 0) this.absent.delete(key)
    if (isOlderOnTop) this.overwritten.set(key, this.committed.get(key) ?? origin)
    else if (this.overwritten.size > 0) this.overwritten.delete(key)
  }
}
