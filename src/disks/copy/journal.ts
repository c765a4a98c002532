import { readdir } from 'node:fs/promises'
import { isAbsolute, join } from 'node:path'
import { z } from 'zod'
import { byTopicPartition, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'
import { parseHostPath } from '../../lib/files/host-path.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { readJournal, writeJournal } from '../sealed-file.js'

export const HEADER_NAME = 'copy.json'
const ENTRY_NAME = 'journal.json'

const id = z.int().min(0).max(2_147_483_647)
const offset = z.int().min(0)
/** Format 2 adds paths on hosts, `id`, `keptIn`, and files that are known by their ends. */
const format = z.literal([1, 2], 'is another format: use the version of this program that made the copy')
const path = z.string().refine((text) => isAbsolute(parseHostPath(text)?.path ?? text), 'is not an absolute path')
const brokerDirs = z.strictObject({ broker: id, dirs: z.array(path).min(1) })

const header = z.strictObject({
  format,
  clusterId: z.string().min(1),
  /** Names the folders beside the log directories. */
  id: z
    .string()
    .regex(/^[0-9a-f]+$/, 'is not in hexadecimal digits')
    .optional(),
  startedAt: z.iso.datetime(),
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
  /** The last entry of its epoch checkpoint. */
  lastEpoch: id.nullable(),
  files: z.array(
    z.strictObject({
      name: z.string().regex(/^(?!\.\.?$)[^/\0]+$/, 'is not the name of a file'),
      bytes: offset,
      sha256: z.string().regex(/^[0-9a-f]{64}$/, 'is not a SHA-256 in hexadecimal digits'),
      /** Present: `sha256` covers only the first and the last 64 KiB. `modifiedAt`: seconds since 1970. */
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
  /** The folder beside `dir` that keeps the logs. Absent: the folder of the copy does. */
  keptIn: path.optional(),
  /** While `copying` or `undoing`, either log may be in place. */
  state: z.enum(['copying', 'copied', 'undoing', 'undone']),
  changedAt: z.iso.datetime(),
  /** Whether `dir` had its clean-shutdown marker before the copy. */
  wasCleanShutdown: z.boolean(),
  displaced: log,
  copied: log,
})

export type JournalHeader = z.infer<typeof header>
export type JournalEntry = z.infer<typeof entry>
export type JournalledLog = JournalEntry['copied']
export type JournalledFile = JournalledLog['files'][number]

/** Where a folder keeps a partition's log while the other one is in place. */
export function keptPath(folder: string, partition: TopicPartition, which: 'displaced' | 'copied'): string {
  return join(folder, partitionName(partition), which)
}

/** Null: the folder has none. @throws InputFileError */
export function readHeader(folder: string): Promise<JournalHeader | null> {
  return readJournal(join(folder, HEADER_NAME), header, 'copy')
}

/** Null: this folder's copy has not changed the partition. @throws InputFileError */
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
