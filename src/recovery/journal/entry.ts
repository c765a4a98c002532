import type { TopicPartition } from '../../cluster/snapshot.js'

/** The format of the files that this program writes. A reader refuses what is newer. */
export const JOURNAL_FORMAT = 1

/** Enough to tell whether the process that wrote a journal still runs: a pid alone is used again, also after a restart. */
export interface ProcessIdentity {
  readonly pid: number
  readonly host: string
  /** Linux: /proc/sys/kernel/random/boot_id. Null: not reported here. */
  readonly bootId: string | null
  /** Linux: start time in clock ticks since boot (/proc/PID/stat, field 22); elsewhere as ps shows it. Null: not reported here. */
  readonly startTicks: string | null
  /** Linux: the namespace that the pid counts in (/proc/self/ns/pid): a container has its own. Null: not reported here. */
  readonly pidNamespace: string | null
}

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
