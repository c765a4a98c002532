import type { TopicLimits } from '../../kafka/cluster/records.js'
import type { LostRange } from '../../kafka/replication/ranges.js'
import type { Copies } from './copies.js'
import type { RaceLedger } from './race-ledger.js'
import type { SavedSource } from './saved-history.js'
import type { Route } from './sent-batch.js'

/** All that is known of a saved partition before its target is read. */
export interface PartitionHistory {
  readonly route: Route
  readonly sources: readonly SavedSource[]
  /** Copies that were sent to the target. */
  readonly copies: Copies
  /** Copies that were sent to the saved partition itself: a later election may have cut and saved them. */
  readonly savedCopies: Copies
  /** The preview and the run both add to it. */
  readonly races: RaceLedger
  /** Whether the target is the saved partition. Another topic holds nothing of it but copies. */
  readonly isOwnTopic: boolean
  /** Null: the topic's configuration may not be read. */
  readonly limits: TopicLimits | null
  readonly includeUncommitted: boolean
  readonly includeDeleted: boolean
  /** The offsets that another replica than the leader had deleted. */
  readonly deleted: readonly LostRange[]
}
