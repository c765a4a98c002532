import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import { ErrorCode } from '../protocol/error-codes.js'
import { Metadata } from '../protocol/rpc/metadata.js'
import type { ResponseOf } from '../protocol/schema/rpc.js'
import { ZERO_UUID } from '../protocol/schema/types.js'
import type { BrokerLink } from './broker-link.js'
import type { PartitionLeader, PartitionState } from './snapshot.js'

export interface MetadataRead {
  readonly clusterId: string
  readonly controller: number | null
  /** Unfenced brokers only (measured). */
  readonly brokers: readonly MetadataBroker[]
  /** Sorted by name, in UTF-16 code units. */
  readonly topics: readonly MetadataTopic[]
}

export interface MetadataBroker {
  readonly id: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
}

interface MetadataTopic {
  readonly name: string
  readonly errorCode: number
  readonly internal: boolean
  /** Sorted by partition. Their ELR is null, because Metadata does not report it. */
  readonly partitions: readonly PartitionState[]
}

/**
 * @param topics null: all; an empty list: none, just the brokers
 * @throws TransportError
 */
export async function readMetadata(
  link: BrokerLink,
  topics: readonly string[] | null,
  timeoutMs: number,
): Promise<MetadataRead> {
  const { body, version } = await link.request(
    Metadata,
    { topics: topics === null ? null : topics.map((name) => ({ name })), allowAutoTopicCreation: false },
    { timeoutMs },
  )
  const all: MetadataTopic[] = []
  await eachInSlices(body.topics, sharedSlices, 1, (topic) => void all.push(topicOf(topic, version)))
  return {
    clusterId: body.clusterId ?? '',
    controller: body.controllerId < 0 ? null : body.controllerId,
    brokers: body.brokers.map(({ nodeId, host, port, rack }) => ({ id: nodeId, host, port, rack })),
    topics: all.sort((a, b) => (a.name < b.name ? -1 : a.name > b.name ? 1 : 0)),
  }
}

type WireTopic = ResponseOf<typeof Metadata>['topics'][number]

function topicOf(topic: WireTopic, version: number): MetadataTopic {
  const name = topic.name ?? ''
  const topicId = topic.topicId === ZERO_UUID ? null : topic.topicId
  const partitions = topic.partitions.map(
    (partition): PartitionState => ({
      topic: name,
      topicId,
      partition: partition.partitionIndex,
      leader: leaderOf(partition, version),
      leaderEpoch: partition.leaderEpoch,
      replicas: partition.replicaNodes,
      isr: partition.isrNodes,
      elr: null,
      lastKnownElr: null,
      offlineReplicas: partition.offlineReplicas,
    }),
  )
  return { name, errorCode: topic.errorCode, internal: topic.isInternal, partitions: sortedByPartition(partitions) }
}

/**
 * Brokers with this as their newest version (2.4 to 2.7) also answer error 72 for an offline partition (measured on
 * 2.4.1).
 */
const VERSION_WITH_ONE_ERROR = 9

/**
 * Metadata reports leader -1 in two cases: the partition is offline (error 5), or its leader has no address on the
 * listener that was asked (error 72, from version 6 on; KRaftMetadataCache, measured on 4.4.0). Old brokers answer 72
 * for both. There the ISR decides, because all ISR members of an offline partition are offline.
 */
function leaderOf(
  { leaderId, errorCode, isrNodes, offlineReplicas }: WireTopic['partitions'][number],
  version: number,
): PartitionLeader {
  if (leaderId >= 0) return leaderId
  if (errorCode !== ErrorCode.LISTENER_NOT_FOUND) return null
  const mayBeLed = version > VERSION_WITH_ONE_ERROR || isrNodes.some((broker) => !offlineReplicas.includes(broker))
  return mayBeLed ? 'notOnListener' : null
}

function sortedByPartition(partitions: PartitionState[]): PartitionState[] {
  // Brokers mostly report the partitions in order already.
  const ordered = partitions.every(({ partition }, index) => partition >= (partitions[index - 1]?.partition ?? 0))
  return ordered ? partitions : partitions.sort((a, b) => a.partition - b.partition)
}
