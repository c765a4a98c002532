import type { SecurityProtocol } from '../../../config/security-protocols.js'
import type { PendingMove } from '../../cluster.js'
import type { PartitionState, TopicConfig } from '../../snapshot.js'
import type { MetadataHistory } from '../facts.js'
import type { ReplayedConfigs } from './replayed-configs.js'

/** The cluster as the committed metadata log describes it. Immutable; unchanged partitions keep their objects. */
export interface MetadataImage {
  /** By id. A broker that is down stays registered. */
  readonly brokers: readonly RegisteredBroker[]
  /** By topic, then partition. */
  readonly partitions: readonly PartitionState[]
  /** Of every topic. A value that only the brokers' own files set is null. */
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  /** Gives the settings again for a reader that has the nodes' files. */
  readonly configs: Pick<ReplayedConfigs, 'uncleanOf' | 'topicConfigs'>
  /** The feature eligible.leader.replicas.version is above 0. */
  readonly elr: boolean
  /** The features show Kafka 4.0 or later. Earlier controllers fence a dead broker only once another one has registered. */
  readonly fencesUnasked: boolean
  /** By partitionName. */
  readonly pendingMoves: ReadonlyMap<string, PendingMove>
  readonly history: MetadataHistory
}

export interface RegisteredBroker {
  readonly id: number
  readonly listeners: readonly BrokerListener[]
  readonly rack: string | null
  readonly fenced: boolean
}

interface BrokerListener {
  readonly name: string
  readonly host: string
  readonly port: number
  /** Null: a protocol that this program does not know. */
  readonly securityProtocol: SecurityProtocol | null
}
