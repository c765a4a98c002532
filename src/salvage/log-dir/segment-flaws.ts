import { basename } from 'node:path'
import { z } from 'zod'
import { AT } from '../../kafka/records/layout.js'
import { unusable } from '../files/files.js'
import { DiskFile } from './disk-file.js'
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

/** As `Walk.from`: the segment begins with messages from before Kafka 0.11, which Kafka loads and this program does not. */
const OLD_FORMAT = Number.POSITIVE_INFINITY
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
  const flaws: SegmentFlaw[] = []
  let [left, unreadBytes] = [allowance, 0]
  for (const [index, segment] of [...segments.entries()].reverse()) {
    const { name } = segment
    if (name.isSwap || files.absent.includes(name.path)) continue
    const [next, size] = [segments[index + 1]?.name.baseOffset, files.sizes[index] ?? 0]
    const isUnflushed = !isCleanShutdown && (next === undefined || next > (recoveryPoint ?? 0))
    const hasIndex = files.names.has(basename(name.path).replace(/log$/, 'index'))
    const recovery = !hasIndex ? 'segment' : isUnflushed ? 'log' : 'none'
    const isNormal = ({ rest }: Walk): boolean =>
      rest === 'none' || (next === undefined && recovery !== 'none' && ['zeros', 'torn', 'damaged'].includes(rest))
    const isAllowed = size === 0 || size + OPENING_BYTES <= left
    if (isAllowed) left -= size + OPENING_BYTES
    else if (next !== undefined && !isUnflushed) {
      unreadBytes += size
      continue
    }
    const ending = next === undefined || isUnflushed ? walkOf(await segment.ending(), name) : null
    const isEnough = ending?.from === 0 ? ending.rest === 'none' : !isAllowed && ending !== null && isNormal(ending)
    let walk = isEnough && ending !== null ? ending : await walkWhole(name)
    if (walk.from === OLD_FORMAT) {
      unreadBytes += size
      continue
    }
    const unsound = recovery === 'none' ? await unsoundIndexes(name, files.names, walk.endOffset, next) : []
    // Kafka reads the whole segment to rebuild an index, and truncates it at any damage.
    if (unsound.length > 0 && walk.from > 0) walk = await walkWhole(name)
    unreadBytes += walk.from
    const leavesGap = next !== undefined && walk.endOffset < next
    const isShort = leavesGap && !isCompacted && !walk.showsCompaction
    if (isNormal(walk) && unsound.length === 0 && !isShort) continue
    const { intactBytes, endOffset, rest } = walk
    const gap = next === undefined ? {} : { leavesGap }
    flaws.unshift({
      file: basename(name.path),
      intactBytes,
      endOffset,
      rest,
      restBytes: size - intactBytes,
      ...gap,
      recovery,
      unsoundIndexes: unsound,
    })
  }
  return { flaws, unreadBytes }
}

/** Null: the scan has found damage, which only a walk through the whole segment tells apart. */
function walkOf({ from, runs, tail, showsCompaction }: SegmentScan, { baseOffset }: SegmentName): Walk | null {
  if (tail === 'damaged' || runs.some((run, index) => run.at !== (runs[index - 1]?.end ?? from))) return null
  const { end, to } = runs.at(-1) ?? { end: from, to: baseOffset - 1 }
  return { from, intactBytes: end, endOffset: to + 1, rest: tail, showsCompaction }
}

/** A file that cannot be opened counts as damaged from its first byte. */
async function walkWhole(name: SegmentName): Promise<Walk> {
  const start = { from: 0, intactBytes: 0, endOffset: name.baseOffset, showsCompaction: false }
  const read = async (file: DiskFile): Promise<Walk> => {
    if (oldFormatOf(await file.bytes(0, AT.records)) !== null) return { ...start, from: OLD_FORMAT, rest: 'none' }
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
  return (await DiskFile.use(name.files, name.path, read).catch(unusable)) ?? { ...start, rest: 'damaged' }
}
