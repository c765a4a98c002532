import { basename, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { count } from '../../lib/text/wording.js'
import { fitsEpochs, type Run } from '../log-dir/batch-runs.js'
import { checkpointText } from '../log-dir/checkpoints.js'
import { TOPIC_ID_FILE, topicIdText } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { StoredLog } from '../log-dir/stored-log.js'
import { type Depth, type SegmentName, StoredSegment } from '../log-dir/stored-segment.js'
import { type Offsets, readOffsets } from './offsets.js'
import { type PlannedFile, textFile } from './owned-files.js'
import type { ReplicaFolder } from './replica-folder.js'
import { PartitionRefusal, type PartitionToCopy } from './request.js'

/** A verified source, as the files and checkpoint entries that the target gets. */
export interface SourceLog {
  readonly files: readonly PlannedFile[]
  readonly offsets: Offsets
  readonly lastEpoch: number | null
  /** Verifies the batches again in a written folder: a failing disk can return other bytes on each read. */
  readonly verifyCopy: (folder: string) => Promise<void>
}

interface IntactSegment {
  readonly name: SegmentName
  readonly runs: readonly Run[]
}

export function openLog({ dir, path }: ReplicaFolder, wanted: PartitionToCopy, depth: Depth): Promise<StoredLog> {
  const checkpoints = dir.checkpointsOf(wanted)
  const context = {
    files: dir.files,
    broker: dir.broker,
    checkpoints,
    isTiered: false,
    leaderEnd: Number.POSITIVE_INFINITY,
  }
  return StoredLog.open(path, { ...context, isCompacted: isCompacted(dir, wanted) }, () => {}, depth)
}

/** The source counts up to its intact end. @throws PartitionRefusal if the end of the source is damaged, or it is not the log that the caller saw */
export async function openSource(source: ReplicaFolder, wanted: PartitionToCopy, depth: Depth): Promise<StoredLog> {
  const stored = await openLog(source, wanted, depth)
  if (stored.doubt !== null && stored.hasDamagedTail) throw damaged(stored.doubt)
  if (endsAlike(stored.intact, wanted.source) && stored.intact.logStartOffset === wanted.source.logStartOffset)
    return stored
  throw changedRefusal(source.path, stored.intact, wanted.source)
}

function isCompacted(dir: ReplicaFolder['dir'], wanted: PartitionToCopy): boolean {
  return wanted.isCompacted === true || dir.checkpointsOf(wanted).cleanedTo !== null
}

/**
 * Verifies every batch of the source, and plans a folder of segments, the topic id and the epochs, with nothing else.
 * Kafka recovers each segment that has no offset index, even after a clean shutdown, and so rebuilds its indexes,
 * its aborted transactions and the producer state from the batches.
 * @param checkStop throws to stop between two segments
 * @throws PartitionRefusal
 */
export async function readSourceLog(
  source: ReplicaFolder,
  wanted: PartitionToCopy,
  checkStop: () => void,
): Promise<SourceLog> {
  const stored = await openSource(source, wanted, 'whole')
  const { logStartOffset, logEndOffset, epochs } = stored.intact
  const segments = await intactSegments(stored, checkStop)
  const files = segments.map(
    ({ name, runs }): PlannedFile => ({ name: fileName(name), from: name.path, bytes: runs.at(-1)?.end ?? 0 }),
  )
  // Where compaction or DeleteRecords left no batch at an end of the log, an empty segment marks it.
  const emptyAt = (offset: number): PlannedFile => textFile(`${String(offset).padStart(20, '0')}.log`, '')
  if ((segments[0]?.name.baseOffset ?? logEndOffset) > logStartOffset) files.unshift(emptyAt(logStartOffset))
  if (segments.at(-1)?.runs.at(-1)?.to !== logEndOffset - 1) files.push(emptyAt(logEndOffset))
  files.push(textFile(EPOCH_CHECKPOINT, checkpointText(epochs.map((start) => `${start.epoch} ${start.startOffset}`))))
  if (source.topicId !== null) files.push(textFile(TOPIC_ID_FILE, topicIdText(source.topicId)))

  const { highWatermark, cleanedTo } = await readOffsets(source.dir.path, partitionName(wanted))
  const withinLog = (offset: number): number => Math.min(Math.max(offset, logStartOffset), logEndOffset)
  return {
    files,
    offsets: {
      // If the broker dies while it rebuilds the indexes, its next start must recover the whole log.
      recoveryPoint: 0,
      highWatermark: withinLog(highWatermark ?? 0),
      cleanedTo: cleanedTo === null ? null : withinLog(cleanedTo),
      logStart: logStartOffset,
    },
    lastEpoch: epochs.at(-1)?.epoch ?? null,
    async verifyCopy(folder) {
      for (const { name, runs } of segments) {
        checkStop()
        const rules = { isCompacted: isCompacted(source.dir, wanted) || name.isSwap, epochs: [] }
        const copy = await new StoredSegment({ ...name, path: join(folder, fileName(name)) }, rules).scan()
        if (!isDeepStrictEqual(copy.runs, runs)) throw damaged(`${name.path} gave other bytes when it was read again`)
      }
    },
  }
}

/** The segments that hold the offsets of the log. A `.swap` file stands in for those that it was replacing. */
async function intactSegments(stored: StoredLog, checkStop: () => void): Promise<IntactSegment[]> {
  const { logStartOffset, logEndOffset, epochs } = stored.intact
  const segments: IntactSegment[] = []
  for (let offset = logStartOffset; offset < logEndOffset; ) {
    checkStop()
    const found = (await stored.find(offset)).at(-1)
    if (found === undefined) break
    if (found.kind === 'gap') {
      if (found.damage !== null) throw damaged(`offsets from ${count(offset)} on are missing: ${found.damage}`)
      offset = found.end
      continue
    }
    offset = found.run.to + 1
    const { name } = found.segment
    const before = segments.at(-1)
    const isReplaced = before?.name.isSwap === true && name.baseOffset <= (before.runs.at(-1)?.to ?? -1)
    if (before?.name === name || isReplaced) continue
    if (before?.name.baseOffset === name.baseOffset) throw damaged(`${before.name.path} ends before its swap file`)
    // Kafka's recovery cuts a segment at its first bad batch, even if that lies below the log start.
    const [[skipped], { runs, damageText }] = [await found.segment.skippedDamage(), await found.segment.scan()]
    if (skipped !== undefined) throw damaged(skipped.text)
    const stranger = runs.find((run) => !fitsEpochs(run, epochs))
    if (stranger !== undefined) throw damaged(damageText(stranger.at))
    segments.push({ name, runs })
  }
  return segments
}

function fileName({ path }: SegmentName): string {
  return basename(path, '.swap')
}

function damaged(cause: string): PartitionRefusal {
  return new PartitionRefusal(`the source is damaged: ${cause}`)
}

/** In Kafka, two logs with the same end offset and last epoch have the same history. */
export function endsAlike(found: ReplicaLog, seen: ReplicaLog): boolean {
  const [last, seenLast] = [found.lastWrittenEpoch, seen.lastWrittenEpoch]
  const isOtherEpoch = last.kind === 'epoch' && seenLast.kind === 'epoch' && last.epoch !== seenLast.epoch
  return found.logEndOffset === seen.logEndOffset && !isOtherEpoch
}

export function changedRefusal(path: string, found: ReplicaLog, seen: ReplicaLog): PartitionRefusal {
  const text = ({ logStartOffset, logEndOffset, lastWrittenEpoch: last }: ReplicaLog): string =>
    `start ${count(logStartOffset)}, end ${count(logEndOffset)}${last.kind === 'epoch' ? `, epoch ${last.epoch}` : ''}`
  return new PartitionRefusal(`${path} has changed since it was read: ${text(found)} instead of ${text(seen)}`)
}
