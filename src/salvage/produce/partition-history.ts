import type { TopicLimits } from '../../kafka/cluster/records.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'
import type { Copies } from './copies.js'
import type { RaceLedger } from './race-ledger.js'
import type { SavedSource } from './saved-history.js'
import type { Route } from './sent-batch.js'

/** All that is known of a saved partition before the partition that receives its records (the target) is read. */
export interface PartitionHistory {
  readonly route: Route
  readonly sources: readonly SavedSource[]
  /** The batches that earlier replays have sent to the target. */
  readonly copies: Copies
  /**
   * The batches that earlier replays have sent to the saved partition itself. If an election has truncated them, they
   * may be among the saved records.
   */
  readonly savedCopies: Copies
  /**
   * The newer values that replays may have overwritten in a compacted topic. The preview and the run both add to them.
   */
  readonly races: RaceLedger
  /** Whether the target is the saved partition itself. Another topic can hold only copies of its records. */
  readonly isOwnTopic: boolean
  /** Null if this user may not read the topic's configuration. */
  readonly limits: TopicLimits | null
  readonly includeUncommitted: boolean
  readonly includeDeleted: boolean
  /** The offsets that a replica other than the leader had deleted. */
  readonly deleted: readonly OffsetRange[]
}
