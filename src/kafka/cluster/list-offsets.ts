import { chunks } from '../../lib/groups.js'
import { DEBUGGING_REPLICA_ID, EARLIEST_LOCAL_TIMESTAMP, ListOffsets } from '../protocol/rpc/list-offsets.js'
import type { BrokerLink } from './broker-link.js'
import { PARTITIONS_PER_REQUEST } from './log-reading.js'
import type { TopicPartition } from './snapshot.js'
import { groupByTopic } from './snapshot.js'

/** Version 7 was measured to answer from the broker's local log. */
const VERSION = 7
const VERSION_WITH_LOCAL_START = 8

/** One partition of a ListOffsets response, with its values as they were on the wire. */
export interface ListedOffset {
  readonly partition: TopicPartition
  readonly errorCode: number
  readonly offset: bigint
  /** The timestamp of the record at that offset if a time was asked for, and otherwise negative. */
  readonly timestamp: bigint
  /** The leader epoch of the record at that offset. Negative if the broker keeps none. */
  readonly leaderEpoch: number
}

/**
 * Asks one broker for the start or the end of its logs (EARLIEST_TIMESTAMP, LATEST_TIMESTAMP), with at most 2,000
 * partitions in one request. `onAnswer` is called for each partition that was answered. By default, followers answer
 * too. With CONSUMER_REPLICA_ID, a broker refuses the partitions that it does not lead.
 * @throws TransportError
 */
export async function listOffsets(
  link: BrokerLink,
  partitions: readonly TopicPartition[],
  timestamp: bigint,
  timeoutMs: () => number,
  onAnswer: (answer: ListedOffset) => void,
  replicaId: number = DEBUGGING_REPLICA_ID,
): Promise<void> {
  const requests = [...chunks(partitions, PARTITIONS_PER_REQUEST)].map(async (chunk) => {
    const topics = [...groupByTopic(chunk)].map(([name, group]) => ({
      name,
      partitions: group.map(({ partition }) => ({ partitionIndex: partition, timestamp })),
    }))
    const { body } = await link.request(
      ListOffsets,
      { replicaId, topics },
      {
        timeoutMs: timeoutMs(),
        maxVersion: timestamp === EARLIEST_LOCAL_TIMESTAMP ? VERSION_WITH_LOCAL_START : VERSION,
      },
    )
    for (const topic of body.topics) {
      for (const { partitionIndex: partition, errorCode, offset, timestamp, leaderEpoch } of topic.partitions) {
        onAnswer({ partition: { topic: topic.name, partition }, errorCode, offset, timestamp, leaderEpoch })
      }
    }
  })
  await Promise.all(requests)
}
