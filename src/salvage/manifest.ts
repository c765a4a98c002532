import { z } from 'zod'
import { partitionName, sameTopic } from '../kafka/cluster/snapshot.js'
import { isTopicName } from '../kafka/cluster/topic-name.js'
import { withoutRanges } from '../kafka/replication/ranges.js'
import { isoTime } from '../lib/iso-time.js'
import type { ReadonlyData } from '../lib/readonly-data.js'

const id = z.int().min(0).max(2_147_483_647)
const offset = z.int().min(0)
/** A producer may set any timestamp, even one above 2^53. */
export const timestamp = z.number().nullable()

const replica = {
  // The topic name becomes part of a path, so it must not be able to lead out of the folder.
  topic: z.string().refine(isTopicName, 'is not the name of a topic'),
  /** Null if the cluster reports no topic ids (before Kafka 2.8). */
  topicId: z.string().nullable(),
  partition: id,
  broker: id,
  /** The offsets that the election truncates on this replica. A file's first and last batch may extend beyond them. */
  ranges: z.array(z.strictObject({ from: offset, to: offset, epoch: id.nullable() })),
}

/** A saved file. It is a Kafka segment: record batches, byte for byte as the replica holds them. */
const file = z.strictObject({
  ...replica,
  /** Other replicas that hold the same records (equal epochs and offsets), which are saved only once. */
  alsoOn: z.array(id),
  /** Relative to the folder: `<topic>-<partition>/broker-<id>/<20-digit base offset>.log`. */
  path: z.string(),
  batches: offset,
  /** The number of records in `ranges`, without control records. After compaction it is below the number of offsets. */
  records: offset,
  bytes: offset,
  /** The earliest timestamp in `ranges`, in milliseconds since 1970. Null if no record has a timestamp. */
  firstTimestamp: timestamp,
  lastTimestamp: timestamp,
  sha256: z.string().regex(/^[0-9a-f]{64}$/, 'is not a SHA-256 in hexadecimal digits'),
  complete: z.boolean(),
  /** Why the save of this replica is incomplete, in one line. Null if it is complete. */
  reason: z.string().nullable(),
})

/** Records that `broker` holds or held, but that are not saved. `reason` says why, in one line. */
const missingRecords = z.strictObject({ ...replica, reason: z.string() })

/** The manifest.json of a salvage folder, which lists what was saved from each replica. */
export const manifestSchema = z.strictObject({
  format: z.literal(1, 'is another format: use the version of this program that took the salvage'),
  clusterId: z.string().min(1),
  /** Null for a salvage from a mounted disk, which follows an election's report instead of a plan. */
  planId: z.string().nullable(),
  takenAt: isoTime,
  /** The version of the program that took the salvage. */
  version: z.string(),
  files: z.array(file),
  /** Records that the election truncates and no file holds. During a save, this includes what is still to be read. */
  missing: z.array(missingRecords),
})

export type SalvagedFile = ReadonlyData<z.output<typeof file>>
export type MissingRecords = ReadonlyData<z.output<typeof missingRecords>>
export type SalvageManifest = ReadonlyData<Omit<z.output<typeof manifestSchema>, 'takenAt'>> & {
  readonly takenAt: Date
}

/** The reason given for missing records that no save has reached yet. */
export const NOT_READ_YET = 'interrupted, or still running: run the same salvage again, it goes on where it stopped'

/** Removes from the `earlier` missing records the offsets that these files hold, from any replica or save. */
export function notInFiles(earlier: readonly MissingRecords[], files: readonly SalvagedFile[]): MissingRecords[] {
  const byPartition = Map.groupBy(files, partitionName)
  return earlier.flatMap((missing) => {
    const saved = (byPartition.get(partitionName(missing)) ?? [])
      .filter((file) => sameTopic(file, missing.topicId))
      // Without a leader epoch, equal offsets on two replicas need not be the same records.
      .flatMap(({ broker, ranges }) => ranges.filter(({ epoch }) => epoch !== null || broker === missing.broker))
    const ranges = withoutRanges(missing.ranges, saved)
    return ranges.length === 0 && missing.ranges.length > 0 ? [] : { ...missing, ranges }
  })
}
