import { OffsetCommit } from '../protocol/rpc/offset-commit.js'
import type { BrokerLink } from './broker-link.js'
import { type PartitionAnswer, RequestFailedError } from './cluster.js'
import { coordinatingPartition, OFFSETS_TOPIC, type PartitionOffset } from './consumers.js'
import { readMetadata } from './read-metadata.js'
import type { ClusterSession } from './session.js'
import { groupByTopic } from './snapshot.js'
import { answersIn, identified, write } from './write.js'

/**
 * Sets offsets of a group that has no members. As with kafka-consumer-groups.sh, the commit has no leader epoch and no
 * metadata, since both describe the old position. @throws RequestFailedError
 */
export async function commitOffsets(
  session: ClusterSession,
  groupId: string,
  offsets: readonly PartitionOffset[],
  timeoutMs: number,
): Promise<PartitionAnswer[]> {
  const topics = [...groupByTopic(offsets)].map(([name, some]) => ({
    name,
    partitions: some.map(({ partition, offset }) => ({
      partitionIndex: partition,
      committedOffset: BigInt(offset),
      committedMetadata: '',
    })),
  }))
  const coordinator = (): Promise<BrokerLink> => coordinatorOf(session, groupId)
  const { body } = await write(session, OffsetCommit, timeoutMs, () => ({ groupId, topics }), coordinator)
  return answersIn(body.topics)
}

async function coordinatorOf(session: ClusterSession, group: string): Promise<BrokerLink> {
  const { topics } = await readMetadata((await session.freshView()).link, [OFFSETS_TOPIC], session.requestTimeoutMs)
  const partitions = topics[0]?.partitions ?? []
  const index = coordinatingPartition(group, partitions.length)
  const leader = partitions.find(({ partition }) => partition === index)?.leader
  const link = typeof leader === 'number' ? session.connections.link(leader) : null
  if (typeof leader === 'number' && link !== null) return identified(session, leader, link)
  throw new RequestFailedError("the group's coordinator is unavailable", false, 'connection', true)
}
