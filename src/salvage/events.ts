import { z } from 'zod'
import type { TopicPartition } from '../kafka/cluster/snapshot.js'
import type { OffsetRange } from '../kafka/replication/ranges.js'
import type { ReadonlyData } from '../lib/readonly-data.js'
import { type SalvagedFile, timestamp } from './manifest.js'

/**
 * The progress of a take, which is one run that saves the records that an election would truncate. The folder of saved
 * records is called a salvage. Front ends only display these events.
 */
export type SalvageEvent =
  | {
      readonly type: 'started'
      readonly partitions: number
      /** The bytes to save, estimated from the sizes of the logs. Null if a size is unknown. */
      readonly bytes: number | null
    }
  | { readonly type: 'progress'; readonly partitions: number; readonly bytes: number }
  | { readonly type: 'partition'; readonly salvaged: SalvagedPartition }
  | { readonly type: 'notice'; readonly text: string }

const whole = z.int().min(0)

/** What was saved of one planned partition, over all replicas that lose something. */
const salvagedPartition = z.object({
  topic: z.string(),
  partition: whole,
  /** The number of offsets that the election truncates, according to the plan. */
  lost: whole,
  /** Set if the election truncates all records of the partition, whether or not `lost` counts them. */
  all: z.literal(true).exactOptional(),
  /** The number of `lost` offsets that the saved files cover. */
  saved: whole,
  records: whole,
  bytes: whole,
  firstTimestamp: timestamp,
  lastTimestamp: timestamp,
  /**
   * Replicas that could not be read for the plan, so their loss is unknown. They do not make the salvage incomplete.
   */
  notRead: z.array(whole),
  /** Stopped brokers whose disks hold the only copy of some `lost` offsets. They do not make the salvage incomplete. */
  onDisks: z.array(whole).exactOptional(),
  /** One line that says what is missing and why. Null if everything that the plan names was saved. */
  incomplete: z.string().nullable(),
})
export type SalvagedPartition = ReadonlyData<z.output<typeof salvagedPartition>>

/** Parses the report that `salvageToJson` wrote. It drops the totals, which are computed again from `partitions`. */
export const salvageFromJson = z.object({
  folder: z.string(),
  /** Further folders that `partitions` includes, since each recovery step saves into a new folder. */
  otherFolders: z.array(z.string()).exactOptional(),
  /**
   * Brokers that were not read because a log directory has failed, or may have. The operator must accept that risk
   * first.
   */
  failingBrokers: z.array(whole),
  partitions: z.array(salvagedPartition),
  durationMs: whole,
})
export type SalvageReport = ReadonlyData<z.output<typeof salvageFromJson>>

/** The offsets of one replica that `salvage take` wanted, and could not get from any replica. */
export interface UnsavedReplica extends TopicPartition {
  readonly broker: number
  /** Offsets that the replica holds in a form that cannot be saved. */
  readonly damaged: readonly OffsetRange[]
  /** Offsets that the replica has deleted since the plan was made. */
  readonly deleted: readonly OffsetRange[]
  /** The remaining unsaved offsets, which the replica may hold intact. */
  readonly unread: readonly OffsetRange[]
}

/** The report of a take that has just run. A report that is read back from JSON lacks `unsaved` and `files`. */
export interface TakeReport extends SalvageReport {
  readonly unsaved: readonly UnsavedReplica[]
  /** The files that the folder's manifest lists, including those of earlier takes. All are synced. */
  readonly files: readonly SalvagedFile[]
}
