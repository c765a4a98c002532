import type { ReadonlyDeep } from 'type-fest'
import { z } from 'zod'
import type { TopicPartition } from '../kafka/cluster/snapshot.js'
import type { LostRange } from '../kafka/replication/ranges.js'
import { timestamp } from './manifest.js'

/** What taking a salvage reports while it runs; front ends only render it. */
export type SalvageEvent =
  | {
      readonly type: 'started'
      readonly partitions: number /** Estimated from the sizes of the logs; null: unknown. */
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
  /** Offsets that the election cuts, as the plan has it. */
  lost: whole,
  /** The election cuts all its records, counted in `lost` or not. */
  all: z.literal(true).exactOptional(),
  /** Of these, offsets that the saved files cover. */
  saved: whole,
  records: whole,
  bytes: whole,
  firstTimestamp: timestamp,
  lastTimestamp: timestamp,
  /** Replicas whose logs could not be read for the plan: what they lose is unknown. No reason to call the salvage incomplete. */
  notRead: z.array(whole),
  /** Stopped brokers whose disks alone hold some of `lost`. No reason to call the salvage incomplete. Absent: none. */
  onDisks: z.array(whole).exactOptional(),
  /** Null: all that the plan names was saved. Else one line: what is missing, and why. */
  incomplete: z.string().nullable(),
})
export type SalvagedPartition = ReadonlyDeep<z.output<typeof salvagedPartition>>

/** Reads back what salvageToJson wrote; the totals are worked out again. */
export const salvageFromJson = z.object({
  folder: z.string(),
  /** Guided steps save into a new folder each time: the further ones that `partitions` sums up. Absent: none. */
  otherFolders: z.array(z.string()).exactOptional(),
  /** Brokers that were not read because a log directory of theirs has failed, or may have: reading them has to be accepted. */
  failingBrokers: z.array(whole),
  partitions: z.array(salvagedPartition),
  durationMs: whole,
})
export type SalvageReport = ReadonlyDeep<z.output<typeof salvageFromJson>>

/** What a take wanted of one replica, and got from none. */
export interface UnsavedReplica extends TopicPartition {
  readonly broker: number
  /** Offsets that the replica holds in a form that cannot be saved. */
  readonly damaged: readonly LostRange[]
  /** Offsets that the replica has deleted since the plan was made. */
  readonly deleted: readonly LostRange[]
  /** All the others. The replica may hold them intact. */
  readonly unread: readonly LostRange[]
}

/** The report of a take that has just run. Kept reports do not have `unsaved`. */
export interface TakeReport extends SalvageReport {
  readonly unsaved: readonly UnsavedReplica[]
}
