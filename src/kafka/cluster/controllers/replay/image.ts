import type { SecurityProtocol } from '../../../config/security-protocols.js'
import type { PendingMove } from '../../cluster.js'
import type { PartitionState, TopicConfig } from '../../snapshot.js'
import type { MetadataHistory } from '../facts.js'
import type { ReplayedConfigs } from './replayed-configs.js'

/** The cluster as the committed metadata log describes it. Immutable; unchanged partitions keep their objects. */
export interface MetadataImage {
  /** Sorted by id. A broker that is down stays registered. */
  readonly brokers: readonly RegisteredBroker[]
  /** Sorted by topic, then partition. */
  readonly partitions: readonly PartitionState[]
  /** The settings of every topic. A value that is set only in the brokers' server.properties is null. */
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  /** Lets a caller that has read the nodes' server.properties work out the settings with those static values. */
  readonly configs: Pick<ReplayedConfigs, 'uncleanOf' | 'topicConfigs'>
  /** Whether the feature eligible.leader.replicas.version is above 0. */
  readonly elr: boolean
  /**
   * Whether the controllers fence a dead broker even while no broker runs. They do from Kafka 4.0 on, which the feature
   * levels show. Older controllers fence it only after another broker has registered.
   */
  readonly fencesWithoutBrokers: boolean
  /** The reassignments in progress, keyed by `partitionName`. */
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
  /** Null if this program does not know the protocol. */
  readonly securityProtocol: SecurityProtocol | null
}
