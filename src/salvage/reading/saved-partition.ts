import { createHash } from 'node:crypto'
import { closeSync, constants, openSync, read, readSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { byTopicPartition, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn } from '../../kafka/records/read-batches.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { errorText } from '../../lib/text/error-text.js'
import { SMALL_PIECE_BYTES } from '../folder/segment-file.js'
import { NOT_READ_YET, type SalvagedFile, type SalvageManifest } from '../manifest.js'
import type { OpenedSalvage } from './open-salvage.js'
import { Transactions } from './transactions.js'

/** What was saved of one partition. */
export interface SavedPartition extends TopicPartition {
  readonly topicId: string | null
  /** By broker, then offset. */
  readonly files: readonly SalvagedFile[]
}

/** Which partitions of a salvage; what is absent chooses all. */
export interface SavedSelection {
  readonly topic?: readonly string[]
  readonly partition?: readonly number[]
}

function isChosen({ topic, partition }: SavedSelection, one: TopicPartition): boolean {
  return topic?.includes(one.topic) !== false && partition?.includes(one.partition) !== false
}

/** Explains in one line why no saved record matches the selection. */
export function nothingSaved({ folder, manifest }: OpenedSalvage, selection: SavedSelection): string {
  const reasons = manifest.missing.filter((one) => isChosen(selection, one)).map(({ reason }) => reason)
  if (reasons.includes(NOT_READ_YET)) return `${folder}: ${NOT_READ_YET}`
  const [reason] = reasons
  return `${folder}: nothing was saved of what was asked for${reason === undefined ? '' : `: ${reason}`}`
}

/** By topic, then partition. */
export function savedPartitions({ files }: SalvageManifest, selection: SavedSelection): SavedPartition[] {
  const found = new Map<string, SalvagedFile[]>()
  for (const file of files) {
    if (!isChosen(selection, file)) continue
    const name = partitionName(file)
    const some = found.get(name)
    if (some === undefined) found.set(name, [file])
    else some.push(file)
  }
  return [...found.values()]
    .flatMap((some) => {
      const [first] = some
      if (first === undefined) return []
      const { topic, topicId, partition } = first
      return { topic, topicId, partition, files: some.sort((a, b) => a.broker - b.broker || byPath(a, b)) }
    })
    .sort(byTopicPartition)
}

/** Whether the files of these partitions are there, in the sizes that the manifest names. Reads none of them. @throws InputFileError in one line */
export async function checkFiles(salvage: OpenedSalvage, partitions: readonly SavedPartition[]): Promise<void> {
  for (const partition of partitions) {
    const fault = await firstSizeFault(salvage.folder, partition)
    if (fault !== null) throw damaged(salvage, partition, fault)
  }
}

/** Why the files of a partition cannot be produced, one line; null: they are as they were saved. Reads all of them, and never rejects. */
export async function damageOf(folder: string, partition: SavedPartition): Promise<string | null> {
  return (await firstSizeFault(folder, partition)) ?? survey(folder, partition).then(() => null, errorText)
}

async function firstSizeFault(folder: string, { files }: SavedPartition): Promise<string | null> {
  for (const file of files) {
    const path = join(folder, file.path)
    const fault = await sizeFault(path, file)
    if (fault !== null) return `${path}: ${fault}`
  }
  return null
}

async function sizeFault(path: string, { bytes, complete }: SalvagedFile): Promise<string | null> {
  const found = await stat(path).catch((error: NodeJS.ErrnoException) => error.code ?? 'unknown error')
  if (typeof found === 'string') return found === 'ENOENT' ? 'is missing' : `cannot be read (${found})`
  if (!found.isFile()) return 'is no regular file, one is expected'
  // A take that was interrupted may have written more than it noted.
  if (found.size === bytes || (!complete && found.size > bytes)) return null
  const how = found.size < bytes ? 'shorter' : 'longer'
  return `is ${how} than its manifest says: ${found.size} bytes instead of ${bytes}`
}

/** One damaged partition, and how to get at the others. */
function damaged({ manifest }: OpenedSalvage, partition: TopicPartition, message: string): InputFileError {
  const name = partitionName(partition)
  const isAlone = manifest.files.every((file) => partitionName(file) === name)
  return new InputFileError(
    isAlone
      ? message
      : `${message}; the other partitions can be shown or produced: choose them with --topic and --partition`,
  )
}

/**
 * Reads all files of a partition once: their contents have to be what was saved, and the markers in them tell how transactions ended.
 * @throws InputFileError in one line: the first file that was changed or cannot be read
 */
export async function surveyPartition(salvage: OpenedSalvage, partition: SavedPartition): Promise<Transactions> {
  return survey(salvage.folder, partition).catch((error: unknown) => {
    throw error instanceof InputFileError ? damaged(salvage, partition, error.message) : error
  })
}

async function survey(folder: string, { files }: SavedPartition): Promise<Transactions> {
  const transactions = new Transactions()
  for (const file of files) {
    transactions.cover(file.ranges)
    const hash = createHash('sha256')
    for await (const batches of savedBatches(folder, file, (bytes) => hash.update(bytes))) {
      for (const batch of batches) transactions.add(batch)
    }
    if (hash.digest('hex') !== file.sha256) {
      throw new InputFileError(`${join(folder, file.path)}: was changed or damaged after the salvage`)
    }
  }
  return transactions
}

/** Base offsets in them have the same number of digits. */
function byPath(a: SalvagedFile, b: SalvagedFile): number {
  return a.path < b.path ? -1 : a.path > b.path ? 1 : 0
}

/** Read at once; more only for a batch that is larger. Bytes. */
const PIECE_BYTES = 1024 * 1024
const readInPool = promisify(read)

/** Fills `into` from this position of the file, and returns the number of bytes read. */
async function readPiece(file: number, into: Buffer, at: number): Promise<number> {
  if (into.length > SMALL_PIECE_BYTES) return (await readInPool(file, into, 0, into.length, at)).bytesRead
  return readSync(file, into, 0, into.length, at)
}

/**
 * The record batches of one saved file in their order, some at a time: memory does not grow with the file. They are views on memory that is not used
 * again.
 *
 * @param onBytes gets the file's bytes in their order
 * @throws InputFileError in one line
 */
export async function* savedBatches(
  folder: string,
  { path, bytes }: Pick<SalvagedFile, 'path' | 'bytes'>,
  onBytes: (bytes: Buffer) => void = () => {},
): AsyncGenerator<readonly RecordBatch[], void, undefined> {
  const whole = join(folder, path)
  try {
    // A replay opens each file many times, and the thread pool costs more than that. A named pipe must not block it.
    const file = openSync(whole, constants.O_RDONLY | constants.O_NONBLOCK)
    try {
      let rest: Buffer = Buffer.alloc(0)
      let pieceBytes = PIECE_BYTES
      // What is behind the manifest's size was not saved for good (an interrupted take).
      for (let at = 0; at < bytes; ) {
        const buffer = Buffer.allocUnsafe(rest.length + Math.min(pieceBytes, bytes - at))
        rest.copy(buffer)
        const bytesRead = await readPiece(file, buffer.subarray(rest.length), at)
        if (bytesRead === 0) throw new InputFileError(`${whole}: is shorter than its manifest says`)
        const read = buffer.subarray(0, rest.length + bytesRead)
        onBytes(read.subarray(rest.length))
        at += bytesRead
        const batches = [...batchesIn(read)]
        rest = read.subarray(batches.reduce((sum, batch) => sum + batch.bytes.length, 0))
        // A batch larger than a piece is not copied for each further one.
        pieceBytes = batches.length === 0 ? pieceBytes * 2 : PIECE_BYTES
        if (batches.length > 0) yield batches
      }
      if (rest.length > 0) throw new InputFileError(`${whole}: ends in the middle of a record batch`)
    } finally {
      closeSync(file)
    }
  } catch (error) {
    if (error instanceof InputFileError) throw error
    if (error instanceof MalformedBatchError) {
      throw new InputFileError(`${whole}: holds no records that this program reads: ${error.message}`)
    }
    throw new InputFileError(`${whole}: cannot be read (${errorText(error)})`)
  }
}
