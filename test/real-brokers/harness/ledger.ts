/** A record of java/LiveLoad.java. The values of a partition count up from 0, in the order of sending. */
export interface Entry {
  readonly offset: number
  readonly value: number
  /** Only an acknowledgement has it. In ms since the epoch. */
  readonly timestamp?: number
}

/** The key of a record is its value modulo this number. */
const KEYS = 5

/** Numbers of records. */
export interface Verdict {
  /** Acknowledged, and not in the log. */
  readonly missing: number
  /** Acknowledged and in the log, but not at the acknowledged offset. */
  readonly moved: number
  /** Further copies of a record in the log. */
  readonly duplicated: number
  /** In the log after a later record of the same key. */
  readonly outOfOrder: number
  /** Acknowledged, and never handed to the consumer group. */
  readonly unprocessed: number
  /** Further deliveries of a record to the consumer group. */
  readonly processedTwice: number
}

export const FLAWLESS: Verdict = {
  missing: 0,
  moved: 0,
  duplicated: 0,
  outOfOrder: 0,
  unprocessed: 0,
  processedTwice: 0,
}

/** What the clients were told about one partition. */
export interface Ledger {
  readonly acknowledged: Entry[]
  readonly processed: Entry[]
}

export interface FinishedLedger extends Ledger {
  /** The leader's log at the end. */
  readonly log: readonly Entry[]
  /** What removes records from this log by design. Absent: it keeps them all. */
  readonly cleanup?: 'compaction' | 'retention'
}

/** The acknowledged records that neither the cleaner nor retention may have removed. */
function owedRecords({ acknowledged, log, cleanup }: FinishedLedger): readonly Entry[] {
  if (cleanup === undefined) return acknowledged
  if (cleanup === 'compaction') return [...new Map(acknowledged.map((entry) => [entry.value % KEYS, entry])).values()]
  return acknowledged.slice(acknowledged.findLastIndex(({ offset }) => offset < (log[0]?.offset ?? 0)) + 1)
}

/** Compares what the clients were told with what the logs hold, summed over the partitions. */
export function judge(ledgers: readonly FinishedLedger[]): Verdict {
  const verdict = { ...FLAWLESS }
  for (const ledger of ledgers) {
    const { processed, log } = ledger
    const stored = new Set(log.map(({ value }) => value))
    const storedAt = new Map(log.map(({ offset, value }) => [offset, value]))
    const delivered = new Set(processed.map(({ value }) => value))
    for (const { offset, value } of owedRecords(ledger)) {
      if (!stored.has(value)) verdict.missing++
      else if (storedAt.get(offset) !== value) verdict.moved++
      if (!delivered.has(value)) verdict.unprocessed++
    }
    const latest = new Map<number, number>()
    for (const { value } of log) {
      const key = value % KEYS
      if (value < (latest.get(key) ?? 0)) verdict.outOfOrder++
      else latest.set(key, value)
    }
    verdict.duplicated += log.length - stored.size
    verdict.processedTwice += processed.length - delivered.size
  }
  return verdict
}
