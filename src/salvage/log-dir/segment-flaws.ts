import { basename } from 'node:path'
import { z } from 'zod'
import { AT } from '../../kafka/records/layout.js'
import { unusable } from '../files/files.js'
import { DiskFile } from './disk-file.js'
import { forEachIn } from './entries.js'
import { intactBatches, type Tail, tailFrom, WHOLE_FILE } from './intact-batches.js'
import type { LogFiles } from './log-files.js'
import type { LogCheckpoints } from './mounted-log-dir.js'
import { unsoundIndexes } from './segment-index.js'
import { oldFormatOf, type SegmentName, type SegmentScan, type StoredSegment } from './stored-segment.js'

export const segmentFlawSchema = z.strictObject({
  /** The name of the segment's file. */
  file: z.string().max(255),
  /** The intact batches at its beginning, with ascending offsets. Bytes. */
  intactBytes: z.int().min(0),
  /** The offset after them. */
  endOffset: z.int().min(0),
  /** What follows them. repeats: intact batches whose offsets go back. records: intact batches with later offsets. */
  rest: z.enum(['none', 'zeros', 'torn', 'damaged', 'repeats', 'records']),
  restBytes: z.int().min(0),
  /** Whether offsets lie between those batches and the next segment. Absent: it is the last segment. */
  leavesGap: z.boolean().exactOptional(),
  /**
   * What a starting broker does with it. segment: it truncates the segment after `intactBytes`. log: it also deletes
   * all later segments. none: it trusts the file.
   */
  recovery: z.enum(['none', 'segment', 'log']),
  /** The names of its index files that Kafka would trust, and that do not fit the batches. */
  unsoundIndexes: z.array(z.string().max(255)),
})

/** A segment that is neither as Kafka closes one, nor as a crash leaves one. */
export type SegmentFlaw = z.output<typeof segmentFlawSchema>

export interface SegmentsChecked {
  /** Ascending. */
  readonly flaws: readonly SegmentFlaw[]
  readonly unreadBytes: number
}

/** The intact batches at the beginning of a segment, or of its tail, and what follows them. */
interface Walk extends Pick<SegmentFlaw, 'intactBytes' | 'endOffset' | 'rest'> {
  /** The byte at which the reading began. */
  readonly from: number
  readonly showsCompaction: boolean
}

/** A segment in its log. */
interface Placed {
  readonly segment: StoredSegment
  /** The base offset of the next segment. Undefined: it is the last one. */
  readonly next: number | undefined
  /** Bytes. */
  readonly size: number
  /** Whether it reaches beyond the recovery point, after an unclean stop. */
  readonly isUnflushed: boolean
  /** Whether it may be read whole although nothing suggests damage. */
  readonly isAllowed: boolean
}

/** Opening a segment and its indexes costs about as much as reading this much. Bytes. */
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
): Promise<SegmentsChecked> {
  let left = allowance
  const newestFirst = [...segments.entries()].reverse().flatMap(([index, segment]): Placed[] => {
    const { path, isSwap } = segment.name
    if (isSwap || files.absent.includes(path)) return []
    const [next, size] = [segments[index + 1]?.name.baseOffset, files.sizes[index] ?? 0]
    const isUnflushed = !isCleanShutdown && (next === undefined || next > (recoveryPoint ?? 0))
    const isAllowed = size === 0 || size + OPENING_BYTES <= left
    if (isAllowed) left -= size + OPENING_BYTES
    return [{ segment, next, size, isUnflushed, isAllowed }]
  })
  const checked = await forEachIn(files.folder, newestFirst.reverse(), (one) => checkSegment(one, files, isCompacted))
  return {
    flaws: checked.flatMap(({ flaws }) => flaws),
    unreadBytes: checked.reduce((sum, { unreadBytes }) => sum + unreadBytes, 0),
  }
}

async function checkSegment(placed: Placed, { names }: LogFiles, isCompacted: boolean): Promise<SegmentsChecked> {
  const { segment, next, size, isUnflushed, isAllowed } = placed
  const { name } = segment
  const isEndRead = next === undefined || isUnflushed
  const unread = { flaws: [], unreadBytes: size }
  if (!isAllowed && !isEndRead) return unread
  const hasIndex = names.has(basename(name.path).replace(/log$/, 'index'))
  const recovery = !hasIndex ? 'segment' : isUnflushed ? 'log' : 'none'
  const isAsAfterCrash = next === undefined && recovery !== 'none'
  const isNormal = ({ rest }: Walk): boolean =>
    rest === 'none' || (isAsAfterCrash && rest !== 'repeats' && rest !== 'records')
  const ending = isEndRead ? walkOf(await segment.ending(), name) : null
  const isWhole = ending?.from === 0 && ending.rest === 'none'
  let walk = ending !== null && (isWhole || (!isAllowed && isNormal(ending))) ? ending : await walkWhole(name)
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

/** Null: the scan has found damage, which only a walk through the whole segment tells apart. */
function walkOf({ from, runs, tail, showsCompaction }: SegmentScan, { baseOffset }: SegmentName): Walk | null {
  if (tail === 'damaged' || runs.some((run, index) => run.at !== (runs[index - 1]?.end ?? from))) return null
  const { end, to } = runs.at(-1) ?? { end: from, to: baseOffset - 1 }
  return { from, intactBytes: end, endOffset: to + 1, rest: tail, showsCompaction }
}

/**
 * A file that cannot be opened counts as damaged from its first byte. Null: it begins with messages from before Kafka
 * 0.11, which Kafka loads and this program cannot check.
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
