import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { ProcessIdentity } from '../../lib/files/process-table.js'

/** The format of the files that this program writes. A reader refuses what is newer. */
export const JOURNAL_FORMAT = 1

/**
 * An assignment that is about to be re-ordered: all that restoring it needs. `election` has every replica. During a
 * reassignment `original` is its target, and lacks the replicas that are being removed.
 */
export interface JournalledOrder extends TopicPartition {
  readonly topicId: string | null
  readonly original: readonly number[]
  readonly election: readonly number[]
}

/** One line of a journal. Each is on the disk before the request that it announces is sent. */
export type JournalEntry =
  | {
      readonly type: 'opened'
      readonly format: number
      readonly purpose: 'apply' | 'restore'
      readonly planId: string | null
      readonly clusterId: string
      readonly startedAt: string
      readonly owner: ProcessIdentity
      /** The folder in which the records that it cuts were saved before. Absent: none. */
      readonly salvage?: string
    }
  | {
      readonly type: 'about-to-reorder'
      /** Here again: this line alone suffices for restoring, should the first one be damaged. */
      readonly clusterId: string
      readonly batch: number
      readonly orders: readonly JournalledOrder[]
    }
  | { readonly type: 'reordered'; readonly batch: number; readonly partitions: readonly TopicPartition[] }
  | {
      readonly type: 'about-to-elect'
      readonly batch: number
      readonly attempt: number
      readonly kind: 'unclean' | 'designated'
      readonly partitions: readonly TopicPartition[]
    }
  | {
      readonly type: 'elected'
      readonly batch: number
      readonly partitions: readonly (TopicPartition & { readonly leader: number })[]
    }
  | { readonly type: 'about-to-put-back'; readonly partitions: readonly TopicPartition[] }
  /** The original order was seen in place (also where the re-ordering was never carried out). */
  | { readonly type: 'put-back'; readonly partitions: readonly TopicPartition[] }
  /**
   * Not restored, and reported to the operator. `stands`: our order is still in place, or may be again: `restore` finds it. No
   * election waits for it.
   */
  | {
      readonly type: 'left'
      readonly partitions: readonly (TopicPartition & { readonly reason: string; readonly stands: boolean })[]
    }
  /** The process that wrote it gave up on it, alive: `restore` may take over. */
  | { readonly type: 'suspended'; readonly reason: string }
  /** `restore` takes over. What stands on a damaged line just before it was a write that a crash cut off. */
  | { readonly type: 'taken-over' }
  | { readonly type: 'closed' }
