import { join } from 'node:path'
import type { EpochStart } from '../../kafka/cluster/replica-log.js'
import { type Files, unusable } from '../files/files.js'
import { readEpochCheckpoint, type Warn } from './checkpoints.js'
import type { EndEvidence } from './segment-index.js'
import type { SegmentName } from './stored-segment.js'

/** What a partition's folder shows before any segment is read. */
export interface LogFiles {
  readonly folder: string
  /** Ascending. Includes segments of which only an index or a swap file is left. */
  readonly segments: readonly SegmentName[]
  readonly swaps: readonly SegmentName[]
  /** From leader-epoch-checkpoint; empty if it is unusable. */
  readonly epochs: readonly EpochStart[]
  readonly ends: readonly EndEvidence[]
  /** Kafka was deleting the segments before the first one, so its checkpoints may still name them. */
  readonly isHeadDeleted: boolean
  /** The paths of the segments whose file is missing. */
  readonly absent: readonly string[]
  /** The names of the files that belong to segments. */
  readonly names: ReadonlySet<string>
  /** Of each segment. Bytes. */
  readonly sizes: readonly number[]
  readonly bytes: number
}

export const EPOCH_CHECKPOINT = 'leader-epoch-checkpoint'

/** Offsets in a segment are int32 relative to its base offset. */
const SEGMENT_OFFSETS = 2 ** 31

/** @throws the system's error if the folder cannot be listed */
export async function listLogFiles(files: Files, folder: string, warn: Warn): Promise<LogFiles> {
  const names = (await files.list(folder)).filter((name) => /^\d{20}\./.test(name)).sort()
  const offsetsOf = (...suffixes: string[]) =>
    new Set(names.filter((name) => suffixes.includes(name.slice(20))).map((name) => Number(name.slice(0, 20))))
  const pathOf = (offset: number, suffix: string) => join(folder, String(offset).padStart(20, '0') + suffix)
  const [logs, swaps, deleted] = [offsetsOf('.log'), offsetsOf('.log.swap'), offsetsOf('.log.deleted')]
  const bases = [...offsetsOf('.log', '.log.swap', '.index', '.timeindex')].filter(
    (base) => logs.has(base) || swaps.has(base) || !deleted.has(base),
  )
  const named = (baseOffset: number, isSwap: boolean, endOffset = baseOffset + SEGMENT_OFFSETS): SegmentName => ({
    files,
    path: pathOf(baseOffset, isSwap ? '.log.swap' : '.log'),
    baseOffset,
    endOffset,
    isSwap,
  })
  // A swap file replaces several segments, so the next name does not bound its offsets.
  const segments = bases.map((base, index) =>
    swaps.has(base) && !logs.has(base) ? named(base, true) : named(base, false, bases[index + 1]),
  )
  const checkpoint = join(folder, EPOCH_CHECKPOINT)
  const sizeOf = async ({ path }: SegmentName) => (await files.stat(path).catch(unusable))?.size ?? 0
  const [epochs, ...sizes] = await Promise.all([readEpochCheckpoint(files, checkpoint, warn), ...segments.map(sizeOf)])
  return {
    folder,
    segments,
    swaps: [...swaps].map((base) => named(base, true)),
    epochs,
    ends: [
      ...epochs.slice(-1).map(({ startOffset }) => ({ file: checkpoint, endOffset: startOffset })),
      ...[...offsetsOf('.snapshot')]
        .slice(-1)
        .map((endOffset) => ({ file: pathOf(endOffset, '.snapshot'), endOffset })),
    ],
    isHeadDeleted: [...deleted].some((base) => base < (bases[0] ?? 0)),
    absent: segments.filter(({ baseOffset, isSwap }) => !isSwap && !logs.has(baseOffset)).map(({ path }) => path),
    names: new Set(names),
    sizes,
    bytes: sizes.reduce((sum, size) => sum + size, 0),
  }
}
