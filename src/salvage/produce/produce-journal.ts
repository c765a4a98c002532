import { createHash } from 'node:crypto'
import { join } from 'node:path'
import { z } from 'zod'
import { InputFileError } from '../../lib/input-file-error.js'
import { readIfThere } from '../../recovery/files/cluster-file.js'
import { checkedLine, intactText } from '../../recovery/journal/line.js'
import { nodeJournalStorage } from '../../recovery/journal/node-storage.js'
import type { JournalFile } from '../../recovery/journal/storage.js'
import { errorText } from '../../text/error-text.js'
import { folderFault } from '../folder/folder-error.js'
import type { SavedPartition } from '../reading/saved-partition.js'
import type { Place } from '../reading/transactions.js'

/**
 * produced.jsonl of a salvage folder: which records were sent. A batch's line is on the disk before the batch is sent, so after a kill at most one
 * batch of each partition may be stored without that being known; it is looked for in the topic.
 */
export const JOURNAL_NAME = 'produced.jsonl'

const place = z.object({ epoch: z.int(), offset: z.int() })
/** Which of a partition's records: those of committed transactions and of none; the others, after these; or all at once. */
const choice = z.enum(['committed', 'uncommitted', 'all'])
/** Which partition's records go where. */
const route = z.object({ clusterId: z.string(), from: z.string(), to: z.string(), choice })

const entry = z.discriminatedUnion('type', [
  z.object({
    type: z.literal('begun'),
    route,
    /** Of the saved files: another run has to go on with the same. */
    contents: z.string(),
    producer: z.object({ id: z.string().regex(/^\d+$/), epoch: z.int() }),
    /** Where the topic's log ended: all that is sent comes after it, whatever elections cut meanwhile. */
    since: place,
  }),
  z.object({
    type: z.literal('sending'),
    route,
    /** Of the first record (KIP-98). */
    sequence: z.int(),
    records: z.int(),
    /** The last record, where it was saved. */
    last: place,
  }),
  /** The topic has only the first `kept` batches: it goes on behind them, with the next epoch of its producer, whose sequence begins at 0. */
  z.object({ type: z.literal('renewed'), route, kept: z.int().min(0) }),
  z.object({
    type: z.literal('done'),
    route,
    /** Batches. */
    kept: z.int().min(0),
    /** Where the last record stands in the topic, or the topic's last one if none was sent; absent: not known. */
    last: place.exactOptional(),
  }),
])

/** Numbered from 0 without gaps: a write that was cut off uses up no number, a line that got lost shows. */
const numbered = z.object({ seq: z.int().min(0), entry })

type Entry = z.output<typeof entry>
export type Route = z.output<typeof route>

export interface SentBatch {
  /** Of its producer. */
  readonly epoch: number
  readonly sequence: number
  readonly records: number
  /** The last record, where it was saved. */
  readonly last: Place
}

/** How far a partition was produced. */
export interface Produced {
  readonly contents: string
  readonly producer: { readonly id: bigint; readonly epoch: number }
  readonly since: Place
  /** In their order. */
  readonly batches: readonly SentBatch[]
  /** So many of them were stored at their time: all, or all but the last. */
  readonly acknowledged: number
  readonly isDone: boolean
  /** Of what is done: where its last record stands in the topic. A log that has it has all of them. Null: not known. */
  readonly last: Place | null
}

export function recordsIn(batches: readonly Pick<SentBatch, 'records'>[]): number {
  return batches.reduce((sum, { records }) => sum + records, 0)
}

/** The saved files of a partition, as one text. */
export function contentsOf({ files }: SavedPartition): string {
  const hash = createHash('sha256')
  for (const { sha256, ranges } of files) hash.update(JSON.stringify([sha256, ranges]))
  return hash.digest('hex')
}

/** What earlier runs have produced of this folder. */
export class ProducedBefore {
  private readonly routes = new Map<string, MutableProduced>()
  private entries = 0

  private constructor() {}

  /** Of the next entry. */
  get nextSeq(): number {
    return this.entries
  }

  /** @throws InputFileError where a line is lost: what was sent is not known then */
  static async read(folder: string): Promise<ProducedBefore> {
    const path = join(folder, JOURNAL_NAME)
    const bytes = (await readIfThere(path)) ?? Buffer.alloc(0)
    const before = new ProducedBefore()
    for (let start = 0; start < bytes.length; ) {
      const newline = bytes.indexOf(NEWLINE, start)
      const end = newline === -1 ? bytes.length : newline
      const text = intactText(bytes.subarray(start, end))
      start = end + 1
      // Cut off by a kill: what it announces was never sent.
      if (text === null) continue
      const parsed = numbered.safeParse(JSON.parse(text))
      if (!parsed.success || parsed.data.seq !== before.nextSeq || !before.add(parsed.data.entry)) {
        throw new InputFileError(
          `${path}: line ${before.nextSeq + 1} is damaged or of another version: what was produced before is not known; produce to another topic with --to, from a copy of the folder without this file`,
        )
      }
    }
    return before
  }

  /** Null: nothing was. */
  of(route: Route): Produced | null {
    return this.routes.get(keyOf(route)) ?? null
  }

  /** False: it does not follow from those before it. */
  add(next: Entry): boolean {
    const key = keyOf(next.route)
    const before = this.routes.get(key)
    if (next.type === 'begun') {
      const { contents, since, producer } = next
      const begun = { contents, since, producer: { id: BigInt(producer.id), epoch: producer.epoch } }
      this.routes.set(key, { ...begun, batches: [], acknowledged: 0, isDone: false, last: null })
    } else if (before === undefined) return false
    else if (next.type === 'sending') {
      const { sequence, records, last } = next
      const { epoch } = before.producer
      const previous = before.batches.at(-1)
      // The same one again: it had not been stored.
      if (previous?.epoch === epoch && previous.sequence === sequence) before.batches.pop()
      before.acknowledged = before.batches.length
      before.batches.push({ epoch, sequence, records, last })
    } else {
      if (next.kept > before.batches.length) return false
      before.batches.length = next.kept
      before.acknowledged = next.kept
      before.isDone = next.type === 'done'
      before.last = next.type === 'done' ? (next.last ?? null) : null
      if (next.type === 'renewed') before.producer = { ...before.producer, epoch: before.producer.epoch + 1 }
    }
    this.entries += 1
    return true
  }
}

type MutableProduced = { -readonly [Key in keyof Produced]: Key extends 'batches' ? SentBatch[] : Produced[Key] }

const NEWLINE = 10

/** Writes what is about to be sent. Partitions that announce a batch at the same time share a sync of the disk. */
export class ProduceJournal {
  private waiting: { readonly entry: Entry; readonly done: (error: Error | null) => void }[] = []
  private writing: Promise<void> | null = null
  private failure: Error | null = null

  private constructor(
    private readonly folder: string,
    private readonly file: JournalFile,
    private readonly produced: ProducedBefore,
  ) {}

  /** @throws the system's error */
  static async open(folder: string, produced: ProducedBefore): Promise<ProduceJournal> {
    const storage = nodeJournalStorage(folder)
    const isThere = (await storage.list()).includes(JOURNAL_NAME)
    const file = await (isThere ? storage.open(JOURNAL_NAME) : storage.create(JOURNAL_NAME))
    return new ProduceJournal(folder, file, produced)
  }

  /** What is on the disk; null: nothing. */
  of(route: Route): Produced | null {
    return this.produced.of(route)
  }

  /** Resolves when the entry is on the disk. @throws the system's error; nothing may be sent on the strength of it, then or later */
  append(written: Entry): Promise<void> {
    return new Promise((resolve, reject) => {
      this.waiting.push({ entry: written, done: (error) => (error === null ? resolve() : reject(error)) })
      this.writing ??= this.write()
    })
  }

  async close(): Promise<void> {
    await this.writing
    await this.file.close()
  }

  private async write(): Promise<void> {
    // Those that are announced in the same turn go together.
    await Promise.resolve()
    while (this.waiting.length > 0) {
      const some = this.waiting
      this.waiting = []
      const lines = some.map(({ entry }, index) => checkedLine({ seq: this.produced.nextSeq + index, entry }))
      this.failure ??= await this.file.append(Buffer.concat(lines)).then(
        () => null,
        (error: unknown) => {
          const fault = folderFault(error)
          return new Error(
            fault === null
              ? `${JOURNAL_NAME} cannot be written: ${errorText(error)}`
              : `${this.folder}: ${fault.cause}: ${fault.remedy}`,
          )
        },
      )
      if (this.failure === null) for (const { entry } of some) this.produced.add(entry)
      for (const { done } of some) done(this.failure)
    }
    this.writing = null
  }
}

function keyOf({ clusterId, from, to, choice }: Route): string {
  return JSON.stringify([clusterId, from, to, choice])
}
