import type { Gap } from '../../disks/log-dir/stored-log.js'
import type { FetchedRecords, FetchLimits, WantedRecords } from '../../kafka/cluster/records.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { OffsetRange } from '../../kafka/replication/ranges.js'

export interface LogRequest extends WantedRecords {
  /** The wanted range that contains `offset`. A disk can hold several copies of a log, with different epochs. */
  readonly range: OffsetRange
}

/** A mounted log was not read from the requested offset up to `end` (exclusive). A later attempt may succeed. */
export interface Unread {
  readonly kind: 'unread'
  readonly end: number
  readonly reason: string
}

export type LogAnswer = FetchedRecords | (TopicPartition & (Gap | Unread))

/** The source of a save: brokers, or their mounted disks. */
export interface LogSource {
  /** Maximum logs per request. The default suits a broker. */
  readonly logsPerRequest?: number
  fetch(broker: number, wanted: readonly LogRequest[], limits: FetchLimits): Promise<readonly LogAnswer[]>
}
