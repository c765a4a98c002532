import { basename, join } from 'node:path'
import { type EpochStart, logTruncatedTo, type ReplicaLog, replicaLogOf } from '../../kafka/cluster/replica-log.js'
import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { epochAt } from '../../kafka/replication/truncation.js'
import { count } from '../../lib/text/wording.js'
import { appendAscending, fitsEpochs, isLastEpochDropped, type Run } from './batch-runs.js'
import type { Warn } from './checkpoints.js'
import { NO_EPOCH } from './intact-batches.js'
import { type LogFiles, listLogFiles } from './log-files.js'
import { type LogCheckpoints, type MountedLogDir, NO_CHECKPOINTS } from './mounted-log-dir.js'
import { type CheckDepth, planSegmentCheck, type SegmentFlaw, type SegmentToCheck } from './segment-flaws.js'
import type { SegmentScan } from './stored-segment.js'
import { type Damage, type Depth, StoredSegment } from './stored-segment.js'

/** A mounted log has no batch from the requested offset up to `end` (exclusive). */
export interface Gap {
  readonly kind: 'gap'
  readonly end: number
  /** Describes the damage in one line that names the file. It is null if compaction removed these offsets. */
  readonly damage: string | null
}

/** What is known about a log from outside its folder. */
export interface KnownLogProperties extends TopicPartition {
  /** Whether the cluster shows that the topic is, or was, compacted. */
  readonly isCompacted?: boolean | undefined
  readonly isTiered?: boolean | undefined
  /** The log end offset of the elected leader. It is the assumed log start if no checkpoint gives one. */
  readonly leaderEnd?: number
}

interface LogContext extends KnownLogProperties {
  readonly checkpoints: LogCheckpoints
}

/** What a log holds at an offset: either a gap, or a run of intact batches in a segment. */
export type ContentAtOffset = Gap | { readonly kind: 'run'; readonly segment: StoredSegment; readonly run: Run }

/** The damage that a starting broker finds in a log, and where the log ends afterwards. */
interface LogLoadOutcome {
  readonly damage: readonly string[]
  /** The log end offset if Kafka's recovery truncates the log. */
  readonly endOffset: number
  /** Whether the remaining batches are undamaged, although the log may once have been longer. */
  readonly isIntact: boolean
  /** Whether the last segment ends with an intact batch, and nothing shows that the log went further. */
  readonly isEndIntact: boolean
}

/** One partition's log in its folder. `log` describes it as it was before any damage, as far as the disk shows that. */
export class StoredLog {
  private constructor(
    readonly files: LogFiles,
    private readonly segments: readonly StoredSegment[],
    private readonly swaps: readonly StoredSegment[],
    readonly context: LogContext,
    readonly log: ReplicaLog,
    /** Why the log may have held offsets beyond the end of `log`, or null if its end is certain. */
    readonly doubt: string | null,
    /** The part of `log` up to its last intact batch, even if other files show that it was longer. */
    readonly intact: ReplicaLog,
    /** Whether the last intact batch is followed by unreadable bytes, or by bytes that a crash does not explain. */
    readonly hasDamagedTail: boolean,
  ) {}

  /**
   * Reads only the newest segment if that confirms the epoch checkpoint, and otherwise all of them.
   * @param depth how much of the newest segment is read
   * @throws the system's error if the folder cannot be listed
   */
  static async open(
    { dir, path: folder }: { readonly dir: MountedLogDir; readonly path: string },
    known: KnownLogProperties,
    depth: Depth,
    warn: Warn = () => {},
  ): Promise<StoredLog> {
    const [files, recorded] = [await listLogFiles(dir.files, folder, warn), dir.checkpointsOf(known)]
    // The directory's checkpoints describe the current log, and not a stray or future folder of the partition.
    const checkpoints = basename(folder) === partitionName(known) ? recorded : NO_CHECKPOINTS
    const isCompacted = known.isCompacted === true || recorded.cleanedTo !== null
    const context = { ...known, checkpoints, isCompacted }
    const stored = (names: LogFiles['segments'], epochs: readonly EpochStart[]) =>
      names.map((name) => new StoredSegment(name, { isCompacted: isCompacted || name.isSwap, epochs }, depth))
    const checked = stored(files.segments, files.epochs)
    const isConfirmed = (await newestRuns(checked)).every((run) => fitsEpochs(run, files.epochs))
    const checkpoint = isConfirmed ? files.epochs : []
    const segments = isConfirmed ? checked : stored(files.segments, checkpoint)
    const swaps = stored(files.swaps, checkpoint)
    const ending = await segments.at(-1)?.ending()
    const end = logEndOf(files, ending, checkpoints)
    if (end.warning !== null) warn(end.warning)
    const swapEnd = ((await newestRuns(swaps)).at(-1)?.to ?? -1) + 1
    const logEndOffset = Math.max(end.offset, swapEnd)
    const logStartOffset = Math.min(logEndOffset, logStartOf(files, context))
    const history = await epochHistoryOf(segments, checkpoint, logStartOffset)
    const historyStart = checkpoint[0]?.startOffset ?? 0
    const hasOlderBatches = history.some(({ epoch, startOffset }) => epoch !== NO_EPOCH && startOffset < historyStart)
    const epochs = history
      .map(({ epoch, startOffset }, index) => ({
        epoch,
        startOffset: index === 0 ? logStartOffset : Math.max(startOffset, logStartOffset),
      }))
      .filter(({ startOffset }, index, all) => startOffset < (all[index + 1]?.startOffset ?? logEndOffset))
      .filter(({ epoch }) => epoch !== NO_EPOCH)
    const log = replicaLogOf(dir.broker, folder, {
      logStartOffset,
      logEndOffset,
      epochs,
      ...(hasOlderBatches && { historyStart }),
      highWatermark: null,
      sizeBytes: files.bytes,
    })
    const doubt = end.doubt ?? (checkpoint.length === 0 ? await unknownLastEpoch(segments, log) : null)
    const intact = logTruncatedTo(log, Math.max(intactEndOf(files, ending), swapEnd))
    return new StoredLog(files, segments, swaps, context, log, doubt, intact, (ending?.tail ?? 'damaged') === 'damaged')
  }

  /** Returns what the segments hold at this offset. If that is a gap, it adds what a swap file holds there. */
  async find(offset: number): Promise<ContentAtOffset[]> {
    const found = await this.findInSegments(offset)
    const swap = this.swaps.findLast(({ name }) => name.baseOffset <= offset)
    if (found.kind === 'run' || swap === undefined) return [found]
    const { runs } = await swap.scan()
    return offset > (runs.at(-1)?.to ?? -1) ? [found] : [found, await this.findIn(swap, offset, undefined)]
  }

  /** Whether the log ends inside a batch, as after a power loss. Nothing then shows how many batches were lost. */
  async endsInsideBatch(): Promise<boolean> {
    return (await this.segments.at(-1)?.ending())?.tail === 'torn'
  }

  /** Whether Kafka has removed the leader epoch of the newest batches from the epoch checkpoint. */
  async hasDroppedEpoch(): Promise<boolean> {
    const last = (await newestRuns(this.segments)).at(-1)
    return last !== undefined && !fitsEpochs(last, this.files.epochs) && isLastEpochDropped(last, this.files.epochs)
  }

  /** Lists the damage that was skipped in the segments that have been read so far. */
  async skippedDamage(): Promise<Damage[]> {
    return (await Promise.all(this.segments.map((segment) => segment.skippedDamage()))).flat()
  }

  /**
   * Predicts how a starting broker loads the log, from the ends of its newest segments and the flaws that `checkSegments` has
   * found. After a crash, Kafka checks the segments above the recovery point, and truncates the log at the first bad
   * batch. Example: with recovery point 150, a bad batch at offset 180 makes the log end at 180, even if intact batches
   * follow up to offset 300.
   *
   * After a clean stop, the last segment counts as ending at its damage too. Kafka may load it whole, but it exits at
   * damage near the end of any log, and its next start then truncates the last segments of all logs in the directory.
   */
  async loading(flaws: readonly SegmentFlaw[]): Promise<LogLoadOutcome> {
    const { isCleanShutdown, recoveryPoint } = this.context.checkpoints
    const flushed = isCleanShutdown ? Number.POSITIVE_INFINITY : (recoveryPoint ?? 0)
    const inner = this.files.absent.map((path) => `${path} is missing`)
    const atEnd = this.doubt === null ? [] : [this.doubt]
    const truncations = [this.intact.logEndOffset, ...flaws.flatMap(truncationAt)]
    for (const [index, segment] of this.segments.entries()) {
      const next = this.segments[index + 1]
      if (next !== undefined && next.name.baseOffset <= flushed) continue
      const { runs, tail, damageText } = await segment.ending()
      const { end, to } = runs.at(-1) ?? { end: 0, to: segment.name.baseOffset - 1 }
      truncations.push(...(await segment.skippedDamage()).slice(0, 1).map(({ from }) => from))
      if (next === undefined && this.doubt !== null) continue
      if (next !== undefined && tail !== 'none') {
        inner.push(damageText(end))
        if (!this.files.absent.includes(segment.name.path)) truncations.push(to + 1)
      } else if (to + 1 < (next?.name.baseOffset ?? this.log.logEndOffset)) {
        const gap = (await this.find(to + 1)).at(-1)
        if (gap?.kind === 'gap' && gap.damage !== null) (next === undefined ? atEnd : inner).push(gap.damage)
      }
    }
    inner.push(...(await this.skippedDamage()).map(({ text }) => text))
    inner.push(...flaws.flatMap((flaw) => innerDamageOf(flaw, this.files.folder, [...atEnd, ...inner])))
    return {
      damage: [...new Set([...atEnd, ...inner])],
      endOffset: Math.max(this.log.logStartOffset, Math.min(...truncations)),
      isIntact: inner.length === 0 && !flaws.some(isInner) && !this.hasDamagedTail,
      isEndIntact: atEnd.length === 0 && (await this.segments.at(-1)?.ending())?.tail === 'none',
    }
  }

  /**
   * Decides which segments `checkSegments` reads, to find the flaws that a starting broker would meet.
   * @param checkpoints the partition's checkpoints, which Kafka applies to a stray folder too
   */
  segmentsToCheck(checkpoints: LogCheckpoints, depth: CheckDepth): SegmentToCheck[] {
    return planSegmentCheck(this.segments, this.files, checkpoints, depth)
  }

  private async findInSegments(offset: number): Promise<ContentAtOffset> {
    const index = this.segments.findLastIndex(({ name }) => name.baseOffset <= offset)
    const [segment, next] = [this.segments[index], this.segments[index + 1]]
    if (segment !== undefined) return this.findIn(segment, offset, next)
    const end = next?.name.baseOffset ?? this.log.logEndOffset
    return { kind: 'gap', end, damage: `${this.log.logDir} has no segment before offset ${count(end)}` }
  }

  private async findIn(
    segment: StoredSegment,
    offset: number,
    next: StoredSegment | undefined,
  ): Promise<ContentAtOffset> {
    const { path, isSwap } = segment.name
    const { runs, tail, indexed, damageText } = await segment.scanAround(offset)
    const index = runs.findLastIndex(({ to }) => to < offset)
    const [before, run] = [runs[index], runs[index + 1]]
    if (run !== undefined && run.from <= offset) {
      if (run.epoch === NO_EPOCH || epochAt(this.log.epochs, offset) === run.epoch) return { kind: 'run', segment, run }
      const damage = `${path} has leader epoch ${run.epoch} at byte ${run.at}, which contradicts the log's epoch history`
      return { kind: 'gap', end: run.to + 1, damage }
    }
    const at = before?.end ?? 0
    const end = Math.min(run?.from ?? Number.POSITIVE_INFINITY, next?.name.baseOffset ?? this.log.logEndOffset)
    const gap = (damage: string | null): Gap => ({ kind: 'gap', end, damage })
    // The bytes at which the offset should be are not a valid batch.
    if (run === undefined ? tail !== 'none' : run.at > at) return gap(damageText(at, run?.at))
    if (run !== undefined) {
      // Two adjacent batches skip the offset, which only compaction explains.
      if (this.context.isCompacted || isSwap) return gap(null)
      return gap(`${path} skips them at byte ${at}, and the topic is not known to be compacted`)
    }
    // The offset lies beyond the segment's last batch. An index entry beyond that batch proves that data was lost.
    const isTruncated = indexed.some(({ endOffset }) => endOffset > (before?.to ?? -1) + 1)
    if (!isTruncated && next !== undefined && (await this.isCleanedBetween(segment, next))) return gap(null)
    return gap(
      at === 0 ? `${path} is empty` : `${path} ends at byte ${at}: it is truncated, or the next segment is missing`,
    )
  }

  /** Whether compaction explains a gap between segments. A lost file leaves the same gap, so this needs evidence. */
  private async isCleanedBetween(segment: StoredSegment, next: StoredSegment): Promise<boolean> {
    const { isCompacted, checkpoints } = this.context
    if (!isCompacted) return false
    if (segment.name.isSwap || next.name.baseOffset <= (checkpoints.cleanedTo ?? 0)) return true
    // A follower copies the gaps of its leader, and has no cleaner checkpoint for them.
    for (const later of this.segments.slice(this.segments.indexOf(next))) {
      if ((await later.scan()).showsCompaction) return true
    }
    return false
  }
}

/** The offset at which Kafka's recovery ends the log for this flaw, if it does. */
function truncationAt({ file, rest, recovery, endOffset, leavesGap }: SegmentFlaw): number[] {
  const isLast = leavesGap === undefined
  if (rest === 'none' || (recovery !== 'log' && !isLast)) return []
  // If a batch repeats earlier offsets, Kafka empties the whole segment.
  return [rest === 'repeats' ? Number.parseInt(file, 10) : endOffset]
}

/** Whether the flaw lies inside the log, so that more records follow it. */
function isInner({ rest, leavesGap }: SegmentFlaw): boolean {
  return leavesGap === true || rest === 'records'
}

/** Describes a flaw inside the log, unless one of the `known` messages already names its file. */
function innerDamageOf(flaw: SegmentFlaw, folder: string, known: readonly string[]): string[] {
  const path = join(folder, flaw.file)
  if (!isInner(flaw) || known.some((line) => line.includes(path))) return []
  return [`${path} ${flaw.rest === 'none' ? 'ends too early,' : 'is damaged'} at byte ${flaw.intactBytes}`]
}

/**
 * Returns the offset at which the log should start. Retention moves the checkpoints when it deletes segments, so a
 * checkpoint below the first segment means lost files. Example: if the first epoch starts at 100 and the first segment
 * at 300, the log starts at 100, and offsets 100 to 299 are missing.
 */
function logStartOf({ segments, epochs, isHeadDeleted }: LogFiles, context: LogContext): number {
  const { checkpoints, isTiered, leaderEnd = Number.POSITIVE_INFINITY } = context
  const recorded = epochs[0]?.startOffset ?? checkpoints.logStart ?? leaderEnd
  const first = segments[0]?.baseOffset ?? recorded
  // The oldest segments of a tiered log are remote. They count as missing only beyond the elected leader's log end.
  const expected = isTiered ? Math.max(recorded, leaderEnd) : recorded
  return Math.max(checkpoints.logStart ?? 0, isHeadDeleted ? first : Math.min(first, expected))
}

/** Returns the runs of intact batches in the last segment that has any. */
async function newestRuns(segments: readonly StoredSegment[]): Promise<readonly Run[]> {
  for (const segment of [...segments].reverse()) {
    const { runs } = await segment.ending()
    if (runs.length > 0) return runs
  }
  return []
}

/** Builds the epoch history from the epoch checkpoint, and from the batches for any offsets before its first entry. */
async function epochHistoryOf(
  segments: readonly StoredSegment[],
  checkpoint: readonly EpochStart[],
  logStartOffset: number,
): Promise<readonly EpochStart[]> {
  const [first = { epoch: Number.POSITIVE_INFINITY, startOffset: Number.POSITIVE_INFINITY }] = checkpoint
  if (first.startOffset <= logStartOffset) return checkpoint
  const runs: Run[] = []
  for (const segment of segments.filter(({ name }) => name.baseOffset < first.startOffset)) {
    for (const run of await segment.runsBelow(first.startOffset)) {
      if (run.from < first.startOffset && run.epoch <= first.epoch) appendAscending(runs, run)
    }
  }
  // A gap between two epochs is assigned to the later one, so that a salvage includes it if the leader may lack it.
  const read = runs.map(({ epoch }, index) => ({ epoch, startOffset: (runs[index - 1]?.to ?? -1) + 1 }))
  return [...read, ...checkpoint].filter(({ epoch }, index, all) => epoch !== all[index - 1]?.epoch)
}

/** Describes unreadable offsets at the log end. Without an epoch checkpoint, their leader epoch is unknown too. */
async function unknownLastEpoch(segments: readonly StoredSegment[], log: ReplicaLog): Promise<string | null> {
  const from = Math.max(log.logStartOffset, ((await newestRuns(segments)).at(-1)?.to ?? -1) + 1)
  if (from >= log.logEndOffset) return null
  return `offsets from ${count(from)} on may be missing: ${log.logDir} has neither their batches nor their leader epochs`
}

interface LogEnd {
  /** The log end offset (exclusive). The log reached at least this far. */
  readonly offset: number
  /** Why the log may have reached further, or null if its end is certain. */
  readonly doubt: string | null
  /** A warning about bytes after the last batch that were treated as the remains of a crash. */
  readonly warning: string | null
}

/** The offset after the last intact batch, to which a starting broker lowers its checkpoints. */
function intactEndOf(files: LogFiles, scan: SegmentScan | undefined): number {
  const lastRun = scan?.runs.at(-1)
  return lastRun === undefined ? (files.segments.at(-1)?.baseOffset ?? 0) : lastRun.to + 1
}

/**
 * Determines where a log ended before any damage. Zeros or half a batch after the last intact batch are normal after a
 * crash. They are damage if the broker shut down cleanly, or if another file shows that the log went further. Example:
 * if the batches end at offset 90 and the high watermark checkpoint says 100, at least ten offsets are missing.
 * @param scan the scan of the last segment
 */
function logEndOf(files: LogFiles, scan: SegmentScan | undefined, checkpoints: LogCheckpoints): LogEnd {
  const segment = files.segments.at(-1)
  const lastRun = scan?.runs.at(-1)
  const intactEnd = intactEndOf(files, scan)
  const [further] = [...checkpoints.ends, ...files.ends, ...(scan?.indexed ?? [])]
    .filter(({ endOffset }) => endOffset > intactEnd)
    .sort((a, b) => b.endOffset - a.endOffset)
  const end = { offset: further?.endOffset ?? intactEnd, doubt: null, warning: null }
  const unknown = (cause: string) => ({
    ...end,
    doubt: `offsets from ${count(intactEnd)} on may be missing: ${cause}`,
  })
  if (segment === undefined || scan === undefined) return unknown(`${files.folder} has no segment`)
  const { isCleanShutdown, recoveryPoint } = checkpoints
  // A clean shutdown flushes the log and writes its end as the recovery point.
  if (isCleanShutdown && recoveryPoint === end.offset && (further !== undefined || scan.tail !== 'damaged')) return end
  const at = lastRun?.end ?? 0
  if (further !== undefined) {
    return unknown(
      `${segment.path} has no batch from byte ${at} on. ${basename(further.file)} shows that the log reached offset ${count(end.offset - 1)}; whether it went further is unknown`,
    )
  }
  if (scan.tail === 'none') return end
  if (scan.tail === 'damaged' || isCleanShutdown) return unknown(scan.damageText(at))
  const remains = scan.tail === 'zeros' ? 'zeros, as after a crash or preallocation' : 'half a batch, as after a crash'
  return {
    ...end,
    warning: `${segment.path} ends at byte ${at} with ${remains}. No checkpoint or index shows offsets from ${count(intactEnd)} on`,
  }
}
