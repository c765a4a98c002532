import type { EpochStart } from '../../kafka/cluster/replica-log.js'
import { readIfThere } from '../../lib/files/cluster-file.js'
import { errorCode } from './disk-file.js'

/** Receives one line about a problem that does not stop the salvage. */
export type Warn = (text: string) => void

/** Offsets by partitionName (Kafka's OffsetCheckpointFile). Empty if the file is missing or damaged. */
export async function readOffsetCheckpoint(path: string, warn: Warn): Promise<ReadonlyMap<string, number>> {
  const entries = await readEntries(path, /^\S+\s+\d+\s+-?\d{1,15}$/, warn)
  return new Map(entries.map(([topic, partition, offset]) => [`${topic}-${partition}`, Number(offset)]))
}

/** Kafka's LeaderEpochCheckpointFile. Empty if the file is missing or damaged. */
export async function readEpochCheckpoint(path: string, warn: Warn): Promise<readonly EpochStart[]> {
  const entries = await readEntries(path, /^\d{1,9}\s+\d{1,15}$/, warn)
  const epochs = entries.map(([epoch, offset]) => ({ epoch: Number(epoch), startOffset: Number(offset) }))
  const isAscending = epochs.every(({ epoch, startOffset }, index) => {
    const before = epochs[index - 1]
    return before === undefined || (before.epoch < epoch && before.startOffset <= startOffset)
  })
  return isAscending ? epochs : ignored(path, 'is damaged', warn)
}

/** A checkpoint has a version, a count, and one line for each entry. */
async function readEntries(path: string, entry: RegExp, warn: Warn): Promise<string[][]> {
  const bytes = await readIfThere(path).catch(errorCode)
  if (typeof bytes === 'string') return ignored(path, `cannot be read (${bytes})`, warn)
  // Kafka creates its checkpoints as empty files.
  if (bytes === null || bytes.length === 0) return []
  const [, count, ...lines] = String(bytes)
    .trim()
    .split(/\s*[\r\n]\s*/)
  const isWhole = Number(count) === lines.length && lines.every((line) => entry.test(line))
  return isWhole ? lines.map((line) => line.split(/\s+/)) : ignored(path, 'is damaged', warn)
}

function ignored(path: string, problem: string, warn: Warn): never[] {
  warn(`${path} ${problem}: the segments are not checked against it`)
  return []
}
