import { basename, join } from 'node:path'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { count } from '../../lib/text/wording.js'
import { fitsEpochs } from '../log-dir/batch-runs.js'
import { epochsText } from '../log-dir/checkpoints.js'
import { partitionMetadataText, TOPIC_ID_FILE } from '../log-dir/log-copies.js'
import { EPOCH_CHECKPOINT } from '../log-dir/log-files.js'
import { StoredLog } from '../log-dir/stored-log.js'
import type { Depth, SegmentName, SegmentScan } from '../log-dir/stored-segment.js'
import { copySegment } from './copy-segment.js'
import type { JournalledLog } from './journal.js'
import { fingerprintFiles } from './kept-log.js'
import { readOffsets } from './offsets.js'
import { machineOf, type WriteOptions, writeText } from './owned-files.js'
import type { ReplicaFolder } from './replica-folder.js'
import { PartitionRefusal, type PartitionToCopy } from './request.js'

interface IntactSegment {
  readonly name: SegmentName
  readonly scan: SegmentScan
}

/**
 * Opens the source log. Only the part up to its last intact batch is copied.
 * @throws PartitionRefusal if its end is damaged, or if it is not the log that the caller saw
 */
export async function openSource(source: ReplicaFolder, wanted: PartitionToCopy, depth: Depth): Promise<StoredLog> {
  const stored = await StoredLog.open(source, wanted, depth)
  if (stored.doubt !== null && stored.hasDamagedTail) throw damagedSourceRefusal(stored.doubt)
  if (haveSameEnd(stored.intact, wanted.source) && stored.intact.logStartOffset === wanted.source.logStartOffset)
    return stored
  throw changedRefusal(source.path, stored.intact, wanted.source)
}

/**
 * Verifies every batch of the source while it fills `folder` with segments, the topic id and the epochs, and nothing
 * else. Kafka recovers each segment that has no offset index, even after a clean shutdown, and so rebuilds its indexes,
 * its aborted transactions and the producer state from the batches.
 * @throws PartitionRefusal
 */
export async function copySourceLog(
  source: ReplicaFolder,
  wanted: PartitionToCopy,
  writing: WriteOptions,
  folder: string,
): Promise<JournalledLog> {
  // Only the scans show which segments belong to the log, so each is written under a number first.
  const parts = new Map<SegmentScan, string>()
  const stored = await openSource(source, wanted, async (name, scan) => {
    const path = join(folder, `${parts.size}.part`)
    const scanned = await copySegment(writing, path, name, scan)
    parts.set(scanned, path)
    return scanned
  })
  const { logStartOffset, logEndOffset, epochs } = stored.intact
  const [segments, machine] = [await intactSegments(stored), machineOf(writing.disks, folder)]
  const add = (name: string, text: string) => writeText(writing, join(folder, name), text)
  // Where compaction or DeleteRecords left no batch at an end of the log, an empty segment marks it.
  const addEmpty = (offset: number) => add(`${String(offset).padStart(20, '0')}.log`, '')
  if ((segments[0]?.name.baseOffset ?? logEndOffset) > logStartOffset) await addEmpty(logStartOffset)
  for (const { name, scan } of segments) {
    const [part, end] = [parts.get(scan), scan.runs.at(-1)?.end ?? 0]
    if (part === undefined || (await writing.disks.stat(part)).size !== end)
      throw damagedSourceRefusal(scan.damageText(end))
    await machine.rename(part, join(folder, basename(name.path, '.swap')))
    parts.delete(scan)
  }
  for (const path of parts.values()) await machine.remove(path)
  if (segments.at(-1)?.scan.runs.at(-1)?.to !== logEndOffset - 1) await addEmpty(logEndOffset)
  await add(EPOCH_CHECKPOINT, epochsText(epochs))
  if (source.topicId !== null) await add(TOPIC_ID_FILE, partitionMetadataText(source.topicId))

  const { highWatermark, cleanedTo } = await readOffsets(source.dir.files, source.dir.path, partitionName(wanted))
  const withinLog = (offset: number): number => Math.min(Math.max(offset, logStartOffset), logEndOffset)
  return {
    files: await fingerprintFiles(writing.disks, folder),
    offsets: {
      // If the broker dies while it rebuilds the indexes, its next start must recover the whole log.
      recoveryPoint: 0,
      highWatermark: withinLog(highWatermark ?? 0),
      cleanedTo: cleanedTo === null ? null : withinLog(cleanedTo),
      logStart: logStartOffset,
    },
    lastEpoch: epochs.at(-1)?.epoch ?? null,
  }
}

/** The segments that hold the offsets of the log. A `.swap` file stands in for those that it was replacing. */
async function intactSegments(stored: StoredLog): Promise<IntactSegment[]> {
  const { logStartOffset, logEndOffset, epochs } = stored.intact
  const segments: IntactSegment[] = []
  for (let offset = logStartOffset; offset < logEndOffset;) {
    const found = (await stored.find(offset)).at(-1)
    if (found === undefined) break
    if (found.kind === 'gap') {
      if (found.damage !== null)
        throw damagedSourceRefusal(`offsets from ${count(offset)} on are missing: ${found.damage}`)
      offset = found.end
      continue
    }
    offset = found.run.to + 1
    const { name } = found.segment
    const before = segments.at(-1)
    const isReplaced = before?.name.isSwap === true && name.baseOffset <= (before.scan.runs.at(-1)?.to ?? -1)
    if (before?.name === name || isReplaced) continue
    if (before?.name.baseOffset === name.baseOffset)
      throw damagedSourceRefusal(`${before.name.path} ends before its swap file`)
    // Kafka's recovery truncates a segment at its first bad batch, even if that lies below the log start.
    const [[skipped], scan] = [await found.segment.skippedDamage(), await found.segment.scan()]
    if (skipped !== undefined) throw damagedSourceRefusal(skipped.text)
    const runOfOtherEpoch = scan.runs.find((run) => !fitsEpochs(run, epochs))
    if (runOfOtherEpoch !== undefined) throw damagedSourceRefusal(scan.damageText(runOfOtherEpoch.at))
    segments.push({ name, scan })
  }
  return segments
}

function damagedSourceRefusal(cause: string): PartitionRefusal {
  return new PartitionRefusal(`the source is damaged: ${cause}`)
}

/** In Kafka, two logs with the same end offset and last epoch have the same history. */
export function haveSameEnd(found: ReplicaLog, seen: ReplicaLog): boolean {
  const [last, seenLast] = [found.lastWrittenEpoch, seen.lastWrittenEpoch]
  const isOtherEpoch = last.kind === 'epoch' && seenLast.kind === 'epoch' && last.epoch !== seenLast.epoch
  return found.logEndOffset === seen.logEndOffset && !isOtherEpoch
}

export function changedRefusal(path: string, found: ReplicaLog, seen: ReplicaLog): PartitionRefusal {
  const text = ({ logStartOffset, logEndOffset, lastWrittenEpoch: last }: ReplicaLog): string =>
    `start ${count(logStartOffset)}, end ${count(logEndOffset)}${last.kind === 'epoch' ? `, epoch ${last.epoch}` : ''}`
  return new PartitionRefusal(`${path} has changed since it was read: ${text(found)} instead of ${text(seen)}`)
}
