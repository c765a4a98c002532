import { errorCode, type Files, readEnd } from '../../hosts/files.js'
import type { EpochStart } from '../../kafka/cluster/replica-log.js'

/** Receives one line about a problem that does not stop the reading of a log directory. */
export type Warn = (text: string) => void

export const OFFSET_ENTRY = /^\S+\s+\d+\s+-?\d{1,15}$/
export const EPOCH_ENTRY = /^\d{1,9}\s+\d{1,15}$/

/** Reads an OffsetCheckpointFile into offsets by partition name. The map is empty if the file is missing or damaged. */
export async function readOffsetCheckpoint(
  files: Files,
  path: string,
  warn: Warn,
): Promise<ReadonlyMap<string, number>> {
  const entries =
    parseCheckpoint(await readText(files, path, warn), OFFSET_ENTRY) ?? warnAndIgnore(path, 'is damaged', warn)
  return new Map(entries.map(([topic, partition, offset]) => [`${topic}-${partition}`, Number(offset)]))
}

/** Reads a LeaderEpochCheckpointFile. The list is empty if the file is missing or damaged. */
export async function readEpochCheckpoint(files: Files, path: string, warn: Warn): Promise<readonly EpochStart[]> {
  const text = await readText(files, path, warn)
  const parsed = parseCheckpoint(text, EPOCH_ENTRY)
  // Kafka uses the entries of a file that was cut off, so they are returned here as well.
  if (stateOfParsed(text, parsed) === 'odd') warn(`${path} ends early, so its last entry may be wrong`)
  const entries = parsed ?? warnAndIgnore(path, 'is damaged', warn)
  const epochs = entries.map(([epoch, offset]) => ({ epoch: Number(epoch), startOffset: Number(offset) }))
  const isAscending = epochs.every(({ epoch, startOffset }, index) => {
    const before = epochs[index - 1]
    return before === undefined || (before.epoch < epoch && before.startOffset <= startOffset)
  })
  return isAscending ? epochs : warnAndIgnore(path, 'is damaged', warn)
}

/** The text of a checkpoint. It is empty if the file is missing or cannot be read. */
async function readText(files: Files, path: string, warn: Warn): Promise<string> {
  const bytes = await readEnd(files, path).catch(errorCode)
  if (typeof bytes !== 'string') return String(bytes ?? '')
  warnAndIgnore(path, `cannot be read (${bytes})`, warn)
  return ''
}

/** Parses a checkpoint, which has a version, a count, and one line for each entry. Returns null if it is damaged. */
export function parseCheckpoint(text: string, entry: RegExp): string[][] | null {
  // Kafka creates its checkpoints as empty files.
  if (text === '') return []
  const [version, count, ...lines] = text
    .replace(/\r?\n$/, '')
    .split(/\r?\n/)
    .map((line) => line.trimEnd())
  const isWhole = version === '0' && count === String(lines.length) && lines.every((line) => entry.test(line))
  return isWhole ? lines.map((line) => line.split(/\s+/)) : null
}

/**
 * How Kafka treats a checkpoint file. A `refused` file makes Kafka fail. An `odd` file is one that Kafka cannot have
 * written, such as one that was cut off. Kafka may read it without an error, and miss some of its contents.
 */
export type CheckpointState = 'sound' | 'empty' | 'refused' | 'odd'

/** Classifies the text of a checkpoint. A file without a readable text counts as `odd`. */
export function checkpointState(text: string | null | undefined, entry: RegExp): CheckpointState {
  return text == null ? 'odd' : stateOfParsed(text, parseCheckpoint(text, entry))
}

function stateOfParsed(text: string, entries: readonly string[][] | null): CheckpointState {
  if (text === '') return 'empty'
  // Kafka takes a file that ends after its version for an empty one, and does not notice a last number that is cut off.
  if (/^0\s*$/.test(text)) return 'odd'
  if (entries === null) return 'refused'
  return text.endsWith('\n') ? 'sound' : 'odd'
}

/** Kafka's checkpoint format: a version, a count, and one line for each entry. */
export function checkpointText(lines: readonly string[]): string {
  return `${[0, lines.length, ...lines].join('\n')}\n`
}

export function epochsText(epochs: readonly EpochStart[]): string {
  return checkpointText(epochs.map(({ epoch, startOffset }) => `${epoch} ${startOffset}`))
}

function warnAndIgnore(path: string, problem: string, warn: Warn): never[] {
  warn(`${path} ${problem}: the segments are not checked against it`)
  return []
}

export const LOG_START_CHECKPOINT = 'log-start-offset-checkpoint'

/** Kafka reads an empty file as one without entries. */
export function isDamagedCheckpoint(state: CheckpointState): boolean {
  return state !== 'sound' && state !== 'empty'
}
