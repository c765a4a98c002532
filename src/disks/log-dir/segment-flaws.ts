import { basename } from 'node:path'
import { z } from 'zod'
import { unusable } from '../../hosts/files.js'
import { AT } from '../../kafka/records/layout.js'
import { DiskFile } from './disk-file.js'
import { mapEntries } from './entries.js'
import { intactBatches, type Tail, tailFrom, WHOLE_FILE } from './intact-batches.js'
import type { LogFiles } from './log-files.js'
import type { LogCheckpoints } from './mounted-log-dir.js'
import { unsoundIndexes } from './segment-index.js'
import { oldFormatOf, type SegmentName, type SegmentScan, type StoredSegment } from './stored-segment.js'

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
}

/** The intact batches at the beginning of a segment, or of its tail, and what follows them. */
interface Walk extends Pick<SegmentFlaw, 'intactBytes' | 'endOffset' | 'rest'> {
  /** The byte at which the reading began. */
  readonly from: number
  readonly showsCompaction: boolean
}

/** A segment to check, with what its position in the log implies. */
interface SegmentToCheck {
  readonly segment: StoredSegment
  /** The base offset of the next segment, or undefined for the last segment. */
  readonly next: number | undefined
  /** The size of the segment's file, in bytes. */
  readonly size: number
  /** Whether the broker stopped uncleanly and the segment reaches beyond the recovery point. */
  readonly isUnflushed: boolean
  /** Whether the read allowance covers the whole segment, so that it is read even without a sign of damage. */
  readonly isWithinAllowance: boolean
}

/** Opening a segment and its indexes takes about as long as reading this many bytes. */
const OPENING_BYTES = 16 * 1024

/**
 * Checks segments the way Kafka's LogLoader reads them. Kafka recovers a segment that has no offset index, and after an
 * unclean stop each one from the recovery point on. It keeps the batches up to the first bad one, and trusts all other
 * segments unread. Example: with segments 0, 100 and 200, recovery point 150 and a lost sector at offset 120, a start
 * truncates offsets 120 to 199 and deletes segment 200. A lost sector at offset 20 only stops consumers there.
 *
 * Reading all of a broker's segments would take hours. So only the ends of the last one and of the recovered ones are
 * always read, and the newest segments are read whole as far as `allowance` bytes reach.
 */
export async function checkSegments(
  segments: readonly StoredSegment[],
  files: LogFiles,
  { isCleanShutdown, recoveryPoint }: LogCheckpoints,
  isCompacted: boolean,
  allowance: number,
): Promise<SegmentCheckResult> {
  let left = allowance
  const newestFirst = [...segments.entries()].reverse().flatMap(([index, segment]): SegmentToCheck[] => {
    const { path, isSwap } = segment.name
    if (isSwap || files.absent.includes(path)) return []
    const [next, size] = [segments[index + 1]?.name.baseOffset, files.sizes[index] ?? 0]
    const isUnflushed = !isCleanShutdown && (next === undefined || next > (recoveryPoint ?? 0))
    const isWithinAllowance = size === 0 || size + OPENING_BYTES <= left
    if (isWithinAllowance) left -= size + OPENING_BYTES
    return [{ segment, next, size, isUnflushed, isWithinAllowance }]
  })
  const checked = await mapEntries(files.folder, newestFirst.reverse(), (one) => checkSegment(one, files, isCompacted))
  return {
    flaws: checked.flatMap(({ flaws }) => flaws),
    unreadBytes: checked.reduce((sum, { unreadBytes }) => sum + unreadBytes, 0),
  }
}

async function checkSegment(
  placed: SegmentToCheck,
  { names }: LogFiles,
  isCompacted: boolean,
): Promise<SegmentCheckResult> {
  const { segment, next, size, isUnflushed, isWithinAllowance } = placed
  const { name } = segment
  const isEndRead = next === undefined || isUnflushed
  const unread = { flaws: [], unreadBytes: size }
  if (!isWithinAllowance && !isEndRead) return unread
  const hasIndex = names.has(basename(name.path).replace(/log$/, 'index'))
  const recovery = recoveryAtStart(hasIndex, isUnflushed)
  // A crash can leave any bytes after the last batch of the last segment, and Kafka's recovery removes them.
  const isAsAfterCrash = next === undefined && recovery !== 'none'
  const isNormal = ({ rest }: Walk): boolean =>
    rest === 'none' || (isAsAfterCrash && rest !== 'repeats' && rest !== 'records')
  const ending = isEndRead ? walkOf(await segment.ending(), name) : null
  const isWhole = ending?.from === 0 && ending.rest === 'none'
  let walk = ending !== null && (isWhole || (!isWithinAllowance && isNormal(ending))) ? ending : await walkWhole(name)
  if (walk === null) return unread
  const unsound = recovery === 'none' ? await unsoundIndexes(name, names, walk.endOffset) : []
  // Kafka reads the whole segment to rebuild an index, and truncates it at any damage.
  if (unsound.length > 0 && walk.from > 0) walk = (await walkWhole(name)) ?? walk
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

/**
 * Reads a whole segment. A file that cannot be opened counts as damaged from its first byte. Returns null if it begins
 * with messages from before Kafka 0.11, which Kafka loads but this program cannot check.
 */
async function walkWhole(name: SegmentName): Promise<Walk | null> {
  const start = { from: 0, intactBytes: 0, endOffset: name.baseOffset, showsCompaction: false }
  const read = async (file: DiskFile): Promise<Walk | null> => {
    if (oldFormatOf(await file.bytes(0, AT.records)) !== null) return null
    const walk = { ...start }
    let rest: Tail | 'repeats' | null = null
    for await (const { at, end, from, to, records } of intactBatches(file, name, WHOLE_FILE)) {
      if (from < walk.endOffset) rest = 'repeats'
      if (to < walk.endOffset) continue
      if (rest !== null || at !== walk.intactBytes) return { ...walk, rest: 'records' }
      walk.showsCompaction ||= from > walk.endOffset || records <= to - from
      walk.intactBytes = end
      walk.endOffset = to + 1
    }
    return { ...walk, rest: rest ?? (await tailFrom(file, walk.intactBytes)) }
  }
  return DiskFile.use(name.files, name.path, read).catch(
    (error: unknown) => unusable(error) ?? { ...start, rest: 'damaged' },
  )
}
