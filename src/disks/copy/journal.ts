import { readdir } from 'node:fs/promises'
import { isAbsolute, join } from 'node:path'
import { z } from 'zod'
import { byTopicPartition, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { isoTime } from '../../lib/iso-time.js'
import { readJournal, writeJournal } from '../sealed-file.js'

// The journal of a copy, which replaces one broker's logs (the target) with another's. The copy's folder has one
// header, and one entry for each partition. An entry describes both the replaced (displaced) log and the copied one, so
// that a later run can recognise which of them is in place, and finish or undo the copy.

export const HEADER_NAME = 'copy.json'
const ENTRY_NAME = 'journal.json'

const id = z.int().min(0).max(2_147_483_647)
const offset = z.int().min(0)
/** Format 2 adds paths on hosts, `id`, `keptIn`, and files of which only the ends are hashed. */
const format = z.literal([1, 2], 'is another format: use the version of this program that made the copy')
const path = z.string().refine((text) => isAbsolute(parseHostPath(text)?.path ?? text), 'is not an absolute path')
const brokerDirs = z.strictObject({ broker: id, dirs: z.array(path).min(1) })

const header = z.strictObject({
  format,
  clusterId: z.string().min(1),
  /** The suffix of the folders that keep displaced logs beside the log directories. */
  id: z
    .string()
    .regex(/^[0-9a-f]+$/, 'is not in hexadecimal digits')
    .optional(),
  startedAt: isoTime,
  source: brokerDirs,
  target: brokerDirs,
})

const checkpointed = z.int().nullable()
const log = z.strictObject({
  offsets: z.strictObject({
    recoveryPoint: checkpointed,
    highWatermark: checkpointed,
    cleanedTo: checkpointed,
    logStart: checkpointed,
  }),
  /** The last epoch in the log's leader-epoch-checkpoint. */
  lastEpoch: id.nullable(),
  files: z.array(
    z.strictObject({
      name: z.string().regex(/^(?!\.\.?$)[^/\0]+$/, 'is not the name of a file'),
      bytes: offset,
      sha256: z.string().regex(/^[0-9a-f]{64}$/, 'is not a SHA-256 in hexadecimal digits'),
      /** Set if `sha256` covers only the first and the last 64 KiB. `modifiedAt` is in seconds since 1970. */
      ends: z.strictObject({ modifiedAt: z.int() }).optional(),
    }),
  ),
})

const entry = z.strictObject({
  format,
  topic: z.string().refine(isTopicName, 'is not the name of a topic'),
  partition: id,
  topicId: z.string().nullable(),
  /** The target's log directory that holds the partition. */
  dir: path,
  /** The folder beside `dir` that keeps the logs. It is absent if the copy's own folder keeps them. */
  keptIn: path.optional(),
  /** While `copying` or `undoing`, either log may be in place. */
  state: z.enum(['copying', 'copied', 'undoing', 'undone']),
  changedAt: isoTime,
  /** Whether `dir` had its clean-shutdown marker before the copy. */
  wasCleanShutdown: z.boolean(),
  displaced: log,
  copied: log,
})

export type JournalHeader = z.infer<typeof header>
export type JournalEntry = z.infer<typeof entry>
export type JournalledLog = JournalEntry['copied']
export type JournalledFile = JournalledLog['files'][number]

/** The path at which the displaced or the copied log is kept while the other one is in the log directory. */
export function keptPath(folder: string, partition: TopicPartition, which: 'displaced' | 'copied'): string {
  return join(folder, partitionName(partition), which)
}

/** Reads the header of a copy's journal, or returns null if the folder has none. @throws InputFileError */
export function readHeader(folder: string): Promise<JournalHeader | null> {
  return readJournal(join(folder, HEADER_NAME), header, 'copy')
}

/** Reads a partition's journal, or returns null if the copy has not changed that partition. @throws InputFileError */
export function readEntry(folder: string, partition: TopicPartition): Promise<JournalEntry | null> {
  return readEntryOf(folder, partitionName(partition))
}

/** @throws InputFileError */
export async function readEntries(folder: string): Promise<JournalEntry[]> {
  const entries: (JournalEntry | null)[] = []
  for (const name of await readdir(folder)) entries.push(await readEntryOf(folder, name))
  return entries.filter((found) => found !== null).sort(byTopicPartition)
}

export function entryPath(folder: string, partition: TopicPartition): string {
  return join(folder, partitionName(partition), ENTRY_NAME)
}

export function writeEntry(folder: string, written: JournalEntry): Promise<void> {
  return writeJournal(entryPath(folder, written), written)
}

async function readEntryOf(folder: string, name: string): Promise<JournalEntry | null> {
  const file = join(folder, name, ENTRY_NAME)
  const found = await readJournal(file, entry, 'copy')
  if (found === null || partitionName(found) === name) return found
  throw new InputFileError(`${file}: is the journal of ${partitionName(found)}, not of ${name}`)
}
