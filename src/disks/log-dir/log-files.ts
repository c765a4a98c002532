import { join } from 'node:path'
import { type Files, unusable } from '../../hosts/files.js'
import type { EpochStart } from '../../kafka/cluster/replica-log.js'
import { readEpochCheckpoint, type Warn } from './checkpoints.js'
import type { EndEvidence } from './segment-index.js'
import type { SegmentName } from './stored-segment.js'

/** What the file names and the epoch checkpoint in a partition's folder show, before any segment is read. */
export interface LogFiles {
  readonly folder: string
  /** The segments in offset order, including those of which only an index or a swap file is left. */
  readonly segments: readonly SegmentName[]
  readonly swaps: readonly SegmentName[]
  /** The entries of leader-epoch-checkpoint, or none if that file is unusable. */
  readonly epochs: readonly EpochStart[]
  /** Offsets that the log must once have reached, according to files other than its segments. */
  readonly ends: readonly EndEvidence[]
  /** Whether Kafka was deleting the oldest segments, in which case the checkpoints may still name their offsets. */
  readonly isHeadDeleted: boolean
  /** The paths of the missing `.log` files whose indexes still exist. */
  readonly absent: readonly string[]
  /** The names of the files that belong to segments. */
  readonly names: ReadonlySet<string>
  /** The size of each entry of `segments`, in bytes. */
  readonly sizes: readonly number[]
  readonly bytes: number
}

export const EPOCH_CHECKPOINT = 'leader-epoch-checkpoint'

/** Maximum offsets in one segment: Kafka indexes them as int32 values relative to the base offset. */
const SEGMENT_OFFSETS = 2 ** 31

/**
 * Lists the segments of a partition's folder without changing it. A broker that stops while it deletes or compacts
 * segments leaves temporary files, which Kafka's LogLoader resolves in passes at the next start:
 * 1. It removes `.deleted` files, and the `.cleaned` files of an unfinished compaction. Neither is listed here.
 * 2. It deletes the segments that a `.swap` file, the finished result of a compaction, replaces.
 * 3. It renames each `.swap` file to a normal segment.
 * 4. It loads the segments, and deletes any index that has no segment.
 * 5. After an unclean stop, it recovers the segments from the recovery point on (see `checkSegments`).
 *
 * This listing keeps what passes 2 and 4 discard. Replaced segments can still be read, and an index without a segment
 * is evidence of lost records. Example: 0.log, 100.index and 200.log mean that offsets 100 to 199 are missing.
 * @throws the system's error if the folder cannot be listed
 */
export async function listLogFiles(files: Files, folder: string, warn: Warn): Promise<LogFiles> {
  const names = (await files.list(folder)).filter((name) => /^\d{20}\./.test(name)).sort()
  const offsetsOf = (...suffixes: string[]) =>
    new Set(names.filter((name) => suffixes.includes(name.slice(20))).map((name) => Number(name.slice(0, 20))))
  const pathOf = (offset: number, suffix: string) => join(folder, String(offset).padStart(20, '0') + suffix)
  const [logs, swaps, deleted] = [offsetsOf('.log'), offsetsOf('.log.swap'), offsetsOf('.log.deleted')]
  // An index beside a `.log.deleted` file is left over from a deletion, and does not mean that a segment is lost.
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
  // A swap file stands in for a segment that is already deleted. It may replace several segments, so the next base
  // offset does not limit its offsets.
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
    // Kafka notes the current log end when an epoch begins, and in the name of each producer snapshot.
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
