import { existsSync } from 'node:fs'
import { type JournalEntry, keptPath, readEntries, readHeader } from '../../../disks/copy/journal.js'
import type { Precaution } from '../../../incident/ledger/needless-saves.js'
import { newlyWatched } from '../../../incident/state/change-watched.js'
import { mayReplicasDiffer, type Progress } from '../../../incident/state/progress.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { type ClusterSnapshot, sameTopic } from '../../../kafka/cluster/snapshot.js'
import { isIntact } from '../../../kafka/records/read-batches.js'
import { mergeRanges, type OffsetRange } from '../../../kafka/replication/ranges.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { spanOf } from '../../../salvage/reading/places.js'
import { savedBatches } from '../../../salvage/reading/saved-partition.js'

// A copy of logs keeps each log that it replaces (the displaced log), for an undo. Once the target is an in-sync
// replica, no undo is possible, and the displaced log is only another copy of customer data.

/** A displaced log in the copy's own folder. `save.folder` is the log's folder. */
export interface DisplacedLog extends Precaution {
  readonly copyFolder: string
  readonly records: number
  readonly bytes: number
}

/**
 * The displaced logs on this machine that no undo needs, with the offsets that their segments hold. A damaged log is
 * left out, since it may hold any record. So is one beside its broker's log directory, because nothing is deleted from
 * a broker's disk without a confirmed step.
 */
export async function displacedLogsOf(progress: Progress, snapshot: ClusterSnapshot): Promise<DisplacedLog[]> {
  const found: DisplacedLog[] = []
  for (const folder of new Set(progress.copies?.flatMap((copy) => copy.folder ?? []))) {
    const header = await readHeader(folder)
    if (header?.clusterId !== snapshot.clusterId) continue
    for (const entry of await readEntries(folder)) {
      const [path, state] = [keptPath(folder, entry, 'displaced'), findPartition(snapshot.partitions, entry)]
      if (entry.state !== 'copied' || !existsSync(path) || !state?.isr.includes(header.target.broker)) continue
      const watched = { ...(findPartition(progress.partitions, entry) ?? newlyWatched(entry)), state }
      const contents = sameTopic(entry, state.topicId) && !mayReplicasDiffer(watched) && (await contentsOf(path, entry))
      if (!contents) continue
      // An epoch that the copied log had not reached may have been used again since, for other records.
      const save = { folder: path, ranges: contents.ranges, leaderEpoch: entry.copied.lastEpoch ?? -1 }
      found.push({ watched, save, copyFolder: folder, records: contents.records, bytes: contents.bytes })
    }
  }
  return found
}

interface Contents extends Pick<DisplacedLog, 'records' | 'bytes'> {
  readonly ranges: readonly OffsetRange[]
}

/** Reads every segment of a displaced log, also one that Kafka was deleting or compacting. Null if one is damaged. */
async function contentsOf(folder: string, { displaced }: JournalEntry): Promise<Contents | null> {
  const segments = displaced.files.filter(({ name }) => name.includes('.log'))
  const ranges: OffsetRange[] = []
  let records = 0
  try {
    for (const { name, bytes } of segments) {
      for await (const batches of savedBatches(folder, { path: name, bytes })) {
        if (!batches.every(isIntact)) return null
        ranges.push(...mergeRanges(batches.map(spanOf)))
        for (const batch of batches) records += batch.records
      }
    }
  } catch (error) {
    if (error instanceof InputFileError) return null
    throw error
  }
  return { ranges, records, bytes: segments.reduce((sum, { bytes }) => sum + bytes, 0) }
}
