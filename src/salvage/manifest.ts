import { partitionName, sameTopic } from '../kafka/cluster/snapshot.js'
import { type LostRange, withoutRanges } from '../kafka/replication/ranges.js'
import { groupBy } from '../lib/groups.js'

/** manifest.json of a salvage folder: what was saved of which replica. */
export interface SalvageManifest {
  readonly format: 1
  readonly clusterId: string
  /** Null: taken from a mounted disk, with a report instead of a plan. */
  readonly planId: string | null
  readonly takenAt: Date
  /** Of this program. */
  readonly version: string
  readonly files: readonly SalvagedFile[]
  /** What the election cuts and no file holds. While a salvage is taken, what is still to be read. Empty: all is saved. */
  readonly missing: readonly MissingRecords[]
}

/** Why records are missing that no take has come to yet. */
export const NOT_READ_YET = 'interrupted, or still running: run the same salvage again, it goes on where it stopped'

export interface MissingRecords {
  readonly topic: string
  readonly topicId: string | null
  readonly partition: number
  /** The replica that holds them, or held them. */
  readonly broker: number
  readonly ranges: readonly LostRange[]
  /** One line: why they are missing. */
  readonly reason: string
}

/** One file of record batches, byte for byte as the replica holds them: a Kafka segment. */
export interface SalvagedFile {
  readonly topic: string
  /** Null: the cluster reports none (before Kafka 2.8). */
  readonly topicId: string | null
  readonly partition: number
  readonly broker: number
  /** Other replicas that hold exactly the same records of these ranges (equal epochs and offsets): saved once. */
  readonly alsoOn: readonly number[]
  /** Relative to the folder: `<topic>-<partition>/broker-<id>/<20-digit base offset>.log`. */
  readonly path: string
  /** What the election cuts from this replica and this file holds; its first and last batch may reach beyond. */
  readonly ranges: readonly LostRange[]
  readonly batches: number
  /** Those in `ranges`, control records not counted. Fewer than offsets after compaction. */
  readonly records: number
  readonly bytes: number
  /** Of the records in `ranges`, ms since 1970; null: none, or they have no time. */
  readonly firstTimestamp: number | null
  readonly lastTimestamp: number | null
  /** Hex, of the whole file. */
  readonly sha256: string
  readonly complete: boolean
  /** One line: why it is not complete; null: it is. */
  readonly reason: string | null
}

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
