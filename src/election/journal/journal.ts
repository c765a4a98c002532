import { randomBytes } from 'node:crypto'
import type { ProcessTable } from '../../lib/files/process-table.js'
import { RefusedError } from '../../lib/refused.js'
import { errorText } from '../../lib/text/error-text.js'
import { JOURNAL_FORMAT, type JournalEntry } from './entry.js'
import {
  CLOSED_SUFFIX,
  describeUnfinished,
  type FoundJournal,
  isUnfinished,
  LEFT_SUFFIX,
  OPEN_SUFFIX,
  openJournals,
} from './found.js'
import { encodeLine } from './line.js'
import type { JournalFile, JournalStorage } from './storage.js'

export interface JournalPlace {
  readonly storage: JournalStorage
  readonly processes: ProcessTable
  /** The wall clock. Its times are for people who read the file. */
  readonly now: () => Date
}

export interface JournalHeader {
  readonly purpose: 'apply' | 'restore'
  readonly planId: string | null
  readonly clusterId: string
  /** The folder of the salvage that was taken before the election, if any. */
  readonly salvage?: string | null
  /** The journal's estimated final size. This much free space is required before the first write. */
  readonly bytes: number
}

/** An open journal. It has one writer, which appends one entry at a time. */
export class Journal {
  private failed: string | null = null

  constructor(
    private readonly storage: JournalStorage,
    private readonly file: JournalFile,
    readonly name: string,
    private readonly now: () => Date,
    private seq: number,
  ) {}

  get path(): string {
    return this.storage.pathOf(this.name)
  }

  /** Why an entry could not be written, or null. After a failure, no new change may start under this journal. */
  get failure(): string | null {
    return this.failed
  }

  /** Resolves when the entry is on the disk. */
  async append(entry: JournalEntry): Promise<void> {
    try {
      await this.file.append(encodeLine({ seq: this.seq, at: this.now().toISOString(), entry }))
    } catch (error) {
      this.failed ??= errorText(error)
      throw error
    }
    this.seq += 1
  }

  /** Closes a journal that leaves nothing for `restore`. */
  close(): Promise<void> {
    return this.end({ type: 'closed' }, CLOSED_SUFFIX)
  }

  /**
   * Closes a journal in which some orders were reported as not restored. `restore` finds it, but it blocks no election.
   */
  closeWithOrdersLeft(): Promise<void> {
    return this.end({ type: 'suspended', reason: 'some orders were reported as not restored' }, LEFT_SUFFIX)
  }

  private async end(last: JournalEntry, suffix: string): Promise<void> {
    try {
      await this.append(last)
    } finally {
      await this.file.close()
    }
    await this.storage.rename(this.name, this.name.slice(0, -OPEN_SUFFIX.length) + suffix)
  }

  /** Hands the journal to `restore`, which then need not wait for this process to exit. */
  async suspend(reason: string): Promise<void> {
    try {
      await this.append({ type: 'suspended', reason })
    } finally {
      await this.file.close()
    }
  }
}

/**
 * Starts a journal. Throws RefusedError if an interrupted run has left a journal for this cluster (unless the purpose
 * is to restore it), if another process is changing the cluster, or if the journal cannot be written.
 *
 * The journal doubles as a lock between processes on one machine. Each process first writes its own file, and then
 * looks for others. If two start at once, at least one sees the other and refuses, and perhaps both do. So there is no
 * lock file that could go stale.
 */
export async function startJournal(place: JournalPlace, header: JournalHeader): Promise<Journal> {
  const { storage, processes, now } = place
  refuseIfTaken(await attempt(place, header, () => openJournals(storage, processes)), header)
  const started = now().toISOString()
  const name = `${started.replaceAll(':', '')}-${randomBytes(4).toString('hex')}${OPEN_SUFFIX}`
  return attempt(place, header, async () => {
    await storage.probe(header.bytes)
    const journal = new Journal(storage, await storage.create(name), name, now, 0)
    try {
      await journal.append({
        type: 'opened',
        format: JOURNAL_FORMAT,
        purpose: header.purpose,
        planId: header.planId,
        clusterId: header.clusterId,
        startedAt: started,
        owner: processes.self(),
        ...(header.salvage == null ? {} : { salvage: header.salvage }),
      })
      const others = (await openJournals(storage, processes)).filter((other) => other.name !== name)
      refuseIfTaken(others, header)
    } catch (error) {
      await journal.close().catch(() => {})
      throw error
    }
    return journal
  })
}

/** Throws the RefusedError of `startJournal` if not even a small journal can be written. */
export function assertJournalWritable({ storage }: Pick<JournalPlace, 'storage'>): Promise<void> {
  return attempt({ storage }, { purpose: 'apply' }, () => storage.probe(4096))
}

function refuseIfTaken(journals: readonly FoundJournal[], { clusterId, purpose }: JournalHeader): void {
  for (const journal of journals) {
    const of = journal.contents?.clusterId ?? null
    if (of !== null && of !== clusterId) continue
    if (journal.holder === 'running') {
      const pid = journal.contents?.owner?.pid ?? 'unknown'
      throw new RefusedError(
        'running',
        `another kafka-recovery (process ${pid}) is changing this cluster now: wait until it has finished (${journal.path})`,
      )
    }
    if (purpose === 'apply' && isUnfinished(journal)) {
      throw new RefusedError('unfinishedJournal', describeUnfinished(journal))
    }
  }
}

async function attempt<T>(
  { storage }: Pick<JournalPlace, 'storage'>,
  { purpose }: Pick<JournalHeader, 'purpose'>,
  action: () => Promise<T>,
): Promise<T> {
  try {
    return await action()
  } catch (error) {
    if (error instanceof RefusedError) throw error
    const why = errorText(error)
    // Another folder would not help `restore`, because the journals to restore are in this one.
    const advice =
      purpose === 'restore' ? 'free space in it' : 'free space or name another folder in KAFKA_RECOVERY_HOME'
    throw new RefusedError(
      'journalUnavailable',
      `cannot write the journal in ${storage.pathOf('')}: ${why}; nothing was sent; ${advice}`,
      { cause: error },
    )
  }
}

/** Reopens the journal of an interrupted run, to record how its orders are restored. */
export async function takeOverJournal(place: JournalPlace, found: FoundJournal): Promise<Journal> {
  let { name } = found
  if (name.endsWith(LEFT_SUFFIX)) {
    // While it is being restored, the journal must block elections again.
    name = name.slice(0, -LEFT_SUFFIX.length) + OPEN_SUFFIX
    await place.storage.rename(found.name, name)
  }
  const file = await place.storage.open(name)
  const journal = new Journal(place.storage, file, name, place.now, found.contents?.nextSeq ?? 0)
  try {
    await journal.append({ type: 'taken-over' })
  } catch (error) {
    await file.close()
    throw error
  }
  return journal
}
