import type { ReadonlyDeep } from 'type-fest'
import { z } from 'zod'
import { partitionName, sameTopic } from '../kafka/cluster/snapshot.js'
import { isTopicName } from '../kafka/cluster/topic-name.js'
import { withoutRanges } from '../kafka/replication/ranges.js'
import { groupBy } from '../lib/groups.js'
import { isoTime } from '../lib/iso-time.js'

const id = z.int().min(0).max(2_147_483_647)
const offset = z.int().min(0)
/** Producers may send any number, also above 2^53. */
export const timestamp = z.number().nullable()

const replica = {
  // Nothing that leads out of the folder.
  topic: z.string().refine(isTopicName, 'is not the name of a topic'),
  /** Null: the cluster reports none (before Kafka 2.8). */
  topicId: z.string().nullable(),
  partition: id,
  broker: id,
  /** What the election truncates on this replica. A file's first and last batch may reach beyond. */
  ranges: z.array(z.strictObject({ from: offset, to: offset, epoch: id.nullable() })),
}

/** One file of record batches, byte for byte as the replica holds them: a Kafka segment. */
const file = z.strictObject({
  ...replica,
  /** Other replicas that hold exactly the same records of these ranges (equal epochs and offsets): saved once. */
  alsoOn: z.array(id),
  /** Relative to the folder: `<topic>-<partition>/broker-<id>/<20-digit base offset>.log`. */
  path: z.string(),
  batches: offset,
  /** Those in `ranges`, control records not counted. Fewer than offsets after compaction. */
  records: offset,
  bytes: offset,
  /** Of the records in `ranges`, ms since 1970; null: none, or they have no time. */
  firstTimestamp: timestamp,
  lastTimestamp: timestamp,
  sha256: z.string().regex(/^[0-9a-f]{64}$/, 'is not a SHA-256 in hexadecimal digits'),
  complete: z.boolean(),
  /** One line: why it is not complete; null: it is. */
  reason: z.string().nullable(),
})

/** `broker` holds them, or held them. `reason` is one line. */
const missingRecords = z.strictObject({ ...replica, reason: z.string() })

/** manifest.json of a salvage folder: what was saved of which replica. */
export const manifestSchema = z.strictObject({
  format: z.literal(1, 'is another format: use the version of this program that took the salvage'),
  clusterId: z.string().min(1),
  /** Null: taken from a mounted disk, with a report instead of a plan. */
  planId: z.string().nullable(),
  takenAt: isoTime,
  /** Of this program. */
  version: z.string(),
  files: z.array(file),
  /** What the election truncates and no file holds. While a salvage is taken, what is still to be read. Empty: all is saved. */
  missing: z.array(missingRecords),
})

export type SalvagedFile = ReadonlyDeep<z.output<typeof file>>
export type MissingRecords = ReadonlyDeep<z.output<typeof missingRecords>>
export type SalvageManifest = ReadonlyDeep<Omit<z.output<typeof manifestSchema>, 'takenAt'>> & {
  readonly takenAt: Date
}

/** Why records are missing that no take has come to yet. */
export const NOT_READ_YET = 'interrupted, or still running: run the same salvage again, it goes on where it stopped'

/** Leaves out the offsets that these files have supplied, from another replica or by another save. */
export function notInFiles(earlier: readonly MissingRecords[], files: readonly SalvagedFile[]): MissingRecords[] {
  const byPartition = groupBy(files, partitionName)
  return earlier.flatMap((missing) => {
    const saved = (byPartition.get(partitionName(missing)) ?? [])
      .filter((file) => sameTopic(file, missing.topicId))
      // Without a leader epoch, equal offsets on two replicas need not be the same records.
      .flatMap(({ broker, ranges }) => ranges.filter(({ epoch }) => epoch !== null || broker === missing.broker))
    const ranges = withoutRanges(missing.ranges, saved)
    return ranges.length === 0 && missing.ranges.length > 0 ? [] : { ...missing, ranges }
  })
}
