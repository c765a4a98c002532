import { basename } from 'node:path'
import { z } from 'zod'
import { mapEntries } from './entries.js'
import type { LogFiles } from './log-files.js'
import type { LogCheckpoints } from './mounted-log-dir.js'
import { unsoundIndexes } from './segment-index.js'
import { type SegmentWalker, type Walk, walkSegment } from './segment-walk.js'
import { type SegmentName, type SegmentScan, type StoredSegment, TAIL_BYTES } from './stored-segment.js'

export const segmentFlawSchema = z.strictObject({
  /** The name of the segment's file. */
  file: z.string().max(255),
  /** The size of the intact batches with ascending offsets at the start of the file, in bytes. */
  intactBytes: z.int().min(0),
  /** The offset that follows the last of those intact batches. */
  endOffset: z.int().min(0),
  /** What follows the intact batches. `repeats` and `records` are more batches, with earlier or later offsets. */
  rest: z.enum(['none', 'zeros', 'torn', 'damaged', 'repeats', 'records']),
  restBytes: z.int().min(0),
  /** Whether offsets are missing between the intact batches and the next segment. Absent for the last segment. */
  leavesGap: z.boolean().exactOptional(),
  /**
   * What a starting broker does with the segment. With `segment`, it truncates the file after `intactBytes`. With
   * `log`, it also deletes all later segments. With `none`, it trusts the file without reading it.
   */
  recovery: z.enum(['none', 'segment', 'log']),
  /** The names of the index files that Kafka would trust, although they do not match the batches. */
  unsoundIndexes: z.array(z.string().max(255)),
})

/** A segment in a state that neither a clean shutdown nor a crash explains. */
export type SegmentFlaw = z.output<typeof segmentFlawSchema>

export interface SegmentCheckResult {
  /** The flaws in offset order. */
  readonly flaws: readonly SegmentFlaw[]
  readonly unreadBytes: number
  /** Whether every byte was read that a starting broker reads. */
  readonly isRecoveryChecked: boolean
}

/** A segment to check, with what its position in the log implies. */
export interface SegmentToCheck {
  readonly segment: StoredSegment
  /** The base offset of the next segment, or undefined for the last segment. */
  readonly next: number | undefined
  /** The size of the segment's file, in bytes. */
  readonly size: number
  readonly recovery: SegmentFlaw['recovery']
  /** Whether the broker stopped uncleanly and the segment reaches beyond the recovery point. */
  readonly isUnflushed: boolean
  /** Why the whole segment is read even without a sign of damage (see `CheckDepth`). Null if it is not. */
  readonly readWhole: 'allowance' | 'recovery' | null
}

/** How much of a log is read beyond its end. */
export interface CheckDepth {
  /** The newest segments are read whole until this many bytes are spent. That finds damage that a start would miss. */
  readonly allowance: number
  /** Whether to read all that a starting broker reads, however large it is. */
  readonly coversRecovery: boolean
}

/** Opening a segment and its indexes takes about as long as reading this many bytes. */
const OPENING_BYTES = 16 * 1024

/**
 * Decides how much of each segment to read, following Kafka's LogLoader. Kafka recovers a segment that has no offset
 * index, and after an unclean stop each one from the recovery point on. It keeps the batches up to the first bad one,
 * and trusts all other segments unread. Example: with segments 0, 100 and 200, recovery point 150 and a lost sector at
 * offset 120, a start truncates offsets 120 to 199 and deletes segment 200. A lost sector at offset 20 only stops
 * consumers there.
 *
 * Reading all of a broker's segments would take hours. So only the ends of the last segment and of the unflushed ones
 * are always read, and the `CheckDepth` decides which segments are read whole.
 */
export function planSegmentCheck(
  segments: readonly StoredSegment[],
  files: LogFiles,
  { isCleanShutdown, recoveryPoint }: LogCheckpoints,
  { allowance, coversRecovery }: CheckDepth,
): SegmentToCheck[] {
  let left = allowance
  const newestFirst = [...segments.entries()].reverse().flatMap(([index, segment]): SegmentToCheck[] => {
    const { path, isSwap } = segment.name
    if (isSwap || files.absent.includes(path)) return []
    const [next, size] = [segments[index + 1]?.name.baseOffset, files.sizes[index] ?? 0]
    const isUnflushed = !isCleanShutdown && (next === undefined || next > (recoveryPoint ?? 0))
    const recovery = recoveryAtStart(files.names.has(basename(path).replace(/log$/, 'index')), isUnflushed)
    const planned = { segment, next, size, recovery, isUnflushed }
    if (size > 0 && size + OPENING_BYTES > left)
      return [{ ...planned, readWhole: coversRecovery && recovery !== 'none' ? 'recovery' : null }]
    left -= size + OPENING_BYTES
    return [{ ...planned, readWhole: 'allowance' }]
  })
  return newestFirst.reverse()
}

/** Totals the segments that are read whole because Kafka recovers them. Small ones were read with the log's end. */
export function bytesToCheck(planned: readonly SegmentToCheck[]): number {
  return planned.reduce(
    (sum, { size, readWhole }) => (readWhole === 'recovery' && size > TAIL_BYTES ? sum + size : sum),
    0,
  )
}

/** Reads the planned segments of one log, and reports those whose state no shutdown or crash explains. */
export async function checkSegments(
  planned: readonly SegmentToCheck[],
  files: LogFiles,
  isCompacted: boolean,
  walker: SegmentWalker,
): Promise<SegmentCheckResult> {
  const checked = await mapEntries(files.folder, planned, (one) => checkSegment(one, files, isCompacted, walker))
  return {
    flaws: checked.flatMap(({ flaws }) => flaws),
    unreadBytes: checked.reduce((sum, { unreadBytes }) => sum + unreadBytes, 0),
    isRecoveryChecked: planned.every(({ recovery }, index) => recovery === 'none' || checked[index]?.unreadBytes === 0),
  }
}

async function checkSegment(
  { segment, next, size, recovery, isUnflushed, readWhole }: SegmentToCheck,
  { names }: LogFiles,
  isCompacted: boolean,
  walker: SegmentWalker,
): Promise<Omit<SegmentCheckResult, 'isRecoveryChecked'>> {
  const { name } = segment
  const isEndRead = next === undefined || isUnflushed
  const unread = { flaws: [], unreadBytes: size }
  if (readWhole === null && !isEndRead) return unread
  const walkWhole = () =>
    readWhole === 'allowance' || size <= TAIL_BYTES ? walkSegment(name) : walker.walk(name, size)
  // A crash can leave any bytes after the last batch of the last segment, and Kafka's recovery removes them.
  const isAsAfterCrash = next === undefined && recovery !== 'none'
  const isNormal = ({ rest }: Walk): boolean =>
    rest === 'none' || (isAsAfterCrash && rest !== 'repeats' && rest !== 'records')
  const ending = isEndRead ? walkOf(await segment.ending(), name) : null
  const isWhole = ending?.from === 0 && ending.rest === 'none'
  let walk = ending !== null && (isWhole || (readWhole === null && isNormal(ending))) ? ending : await walkWhole()
  if (walk === null) return unread
  const unsound = recovery === 'none' ? await unsoundIndexes(name, names, walk.endOffset) : []
  // Kafka reads the whole segment to rebuild an index, and truncates it at any damage.
  if (unsound.length > 0 && walk.from > 0) walk = (await walkWhole()) ?? walk
  const { from, intactBytes, endOffset, rest, showsCompaction } = walk
  const leavesGap = next !== undefined && endOffset < next
  const isShort = leavesGap && !isCompacted && !showsCompaction
  if (isNormal(walk) && unsound.length === 0 && !isShort) return { flaws: [], unreadBytes: from }
  const found = { file: basename(name.path), intactBytes, endOffset, rest, restBytes: size - intactBytes }
  const gap = next === undefined ? {} : { leavesGap }
  return { flaws: [{ ...found, ...gap, recovery, unsoundIndexes: unsound }], unreadBytes: from }
}

function recoveryAtStart(hasIndex: boolean, isUnflushed: boolean): SegmentFlaw['recovery'] {
  // Kafka rebuilds a missing index while it loads the segment, and truncates only that segment at a bad batch.
  if (!hasIndex) return 'segment'
  // In the recovery after an unclean stop, a bad batch also costs all later segments.
  return isUnflushed ? 'log' : 'none'
}

/** Converts a scan of a segment's end. Returns null if it found damage, which only a full read can classify. */
function walkOf({ from, runs, tail, showsCompaction }: SegmentScan, { baseOffset }: SegmentName): Walk | null {
  if (tail === 'damaged' || runs.some((run, index) => run.at !== (runs[index - 1]?.end ?? from))) return null
  const { end, to } = runs.at(-1) ?? { end: from, to: baseOffset - 1 }
  return { from, intactBytes: end, endOffset: to + 1, rest: tail, showsCompaction }
}
