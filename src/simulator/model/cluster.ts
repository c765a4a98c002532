import { createHash } from 'node:crypto'
import type { DecodedMetadataLog } from '../../kafka/protocol/metadata-log/record-schemas.js'
import type { Timers } from '../../lib/clock.js'
import type { Authorizer } from './authorizer.js'
import type { SimulatedBroker } from './broker.js'
import type { SimulatedGroup, SimulatedTransaction } from './coordinated.js'
import { History } from './history.js'
import { MetadataLog } from './metadata-log.js'
import type { SimulatedPartition, SimulatedTopic } from './partition.js'
import type { Registration } from './registration.js'

export const PERSONALITIES = ['stock', 'kip1275', 'kip1275Moved', 'zookeeper'] as const
/**
 * The kind of Kafka that is simulated.
 * - `stock`: the newest released broker.
 * - `kip1275`: adds ElectLeaders version 3, and GetReplicaLogInfo at the draft's API key, 93.
 * - `kip1275Moved`: the same with GetReplicaLogInfo at key 95, because 4.4.0 uses 93 for another request.
 * - `zookeeper`: 3.9 in ZooKeeper mode, where a broker is the controller.
 */
export type Personality = (typeof PERSONALITIES)[number]

export interface SimulatedQuorum {
  readonly voters: readonly number[]
  /** The voters whose process runs. One with a broker's id is a combined node, and stops with that broker. */
  readonly running: Set<number>
  /**
   * The active controller, or -1. Without one, forwarded requests fail with REQUEST_TIMED_OUT after `requestTimeoutMs`.
   */
  leader: number
  leaderEpoch: number
  readonly requestTimeoutMs: number
  /** unclean.leader.election.enable in the controllers' own files, which no broker reports. */
  readonly uncleanElection: boolean
}

/** Picks the quorum leader: `wanted` if it runs, or else the first running voter. Returns -1 without a majority. */
export function quorumLeader({ voters, running }: Pick<SimulatedQuorum, 'voters' | 'running'>, wanted: number): number {
  if (running.size * 2 <= voters.length) return -1
  return running.has(wanted) ? wanted : (voters.find((id) => running.has(id)) ?? -1)
}

/** The whole state of a simulated cluster. Only the controller, the replicas and the events change it. */
export class SimulatedCluster {
  readonly clusterId: string
  readonly personality: Personality
  readonly elrEnabled: boolean
  readonly authorizer: Authorizer
  readonly clock: Timers
  readonly brokers: ReadonlyMap<number, SimulatedBroker>
  /** Consumer groups by group id. */
  readonly groups: Map<string, SimulatedGroup>
  transactions: readonly SimulatedTransaction[]
  readonly topics = new Map<string, SimulatedTopic>()
  /** Dynamic broker configs by broker id. The key '' holds the cluster-wide defaults. */
  readonly brokerConfigs = new Map<string, Map<string, string>>()
  readonly quorum: SimulatedQuorum
  /** The listener of each voter. It answers while the voter runs. Empty in ZooKeeper mode. */
  readonly controllerNodes: readonly SimulatedBroker[]
  readonly metadataLog: MetadataLog
  /** The broker that is the controller in ZooKeeper mode. Null in KRaft mode, or if no broker is up. */
  controllerBroker: number | null = null
  /** The end offset of the metadata log, with its recent past for brokers whose metadata lags. */
  readonly metadataEnd: History<number>
  readonly #keepMs: number
  #producerIds = 0n
  #sortedNames: readonly string[] | null = null
  /** The cache of `partitionsOn`, or null when it must be rebuilt. */
  #hosted: ReadonlyMap<number, readonly SimulatedPartition[]> | null = null

  constructor(init: {
    readonly clusterId: string
    readonly personality: Personality
    readonly elrEnabled: boolean
    readonly authorizer: Authorizer
    readonly clock: Timers
    readonly brokers: readonly SimulatedBroker[]
    readonly quorum: SimulatedQuorum
    readonly controllerNodes: readonly SimulatedBroker[]
    readonly groups: readonly SimulatedGroup[]
    readonly transactions: readonly SimulatedTransaction[]
  }) {
    this.clusterId = init.clusterId
    this.personality = init.personality
    this.elrEnabled = init.elrEnabled
    this.authorizer = init.authorizer
    this.clock = init.clock
    this.brokers = new Map([...init.brokers].sort((a, b) => a.id - b.id).map((broker) => [broker.id, broker]))
    this.quorum = init.quorum
    this.groups = new Map(init.groups.map((group) => [group.id, group]))
    this.transactions = init.transactions
    this.#keepMs = Math.max(0, ...init.brokers.map((broker) => broker.metadataDelayMs))
    this.controllerNodes = init.controllerNodes
    this.metadataLog = new MetadataLog(this, (end) => this.metadataEnd.set(end, this.clock.now(), this.#keptMs))
    this.metadataEnd = new History(this.metadataLog.end)
  }

  get usesZookeeper(): boolean {
    return this.personality === 'zookeeper'
  }

  newProducerId(): bigint {
    this.#producerIds += 1n
    return this.#producerIds
  }

  /** The topic names in Kafka's order, which compares UTF-16 code units. */
  topicNames(): readonly string[] {
    this.#sortedNames ??= [...this.topics.keys()].sort((a, b) => (a < b ? -1 : a > b ? 1 : 0))
    return this.#sortedNames
  }

  addTopic(topic: SimulatedTopic): void {
    this.topics.set(topic.name, topic)
    this.#sortedNames = null
    this.#hosted = null
  }

  removeTopic(name: string): void {
    const topic = this.topics.get(name)
    if (topic !== undefined) this.metadataLog.topicRemoved(topic)
    this.topics.delete(name)
    this.#sortedNames = null
    this.#hosted = null
  }

  *partitions(): Iterable<SimulatedPartition> {
    for (const topic of this.topics.values()) yield* topic.partitions
  }

  /** The partitions with a replica on this broker. Cached, because scanning 200,000 for each broker takes a second. */
  partitionsOn(broker: number): readonly SimulatedPartition[] {
    if (this.#hosted === null) {
      const hosted = new Map<number, SimulatedPartition[]>([...this.brokers.keys()].map((id) => [id, []]))
      for (const partition of this.partitions()) {
        for (const id of partition.registration.current.replicas) hosted.get(id)?.push(partition)
      }
      this.#hosted = hosted
    }
    return this.#hosted.get(broker) ?? []
  }

  partition(topic: string, index: number): SimulatedPartition | null {
    return this.topics.get(topic)?.partitions[index] ?? null
  }

  topicById(id: string): SimulatedTopic | null {
    for (const topic of this.topics.values()) if (topic.id === id) return topic
    return null
  }

  /** Changes a partition's registration. Brokers whose metadata lags see the change later. */
  register(partition: SimulatedPartition, next: Registration): void {
    if (next.replicas !== partition.registration.current.replicas) this.#hosted = null
    this.metadataLog.partitionChanging(partition, next)
    partition.registration.set(next, this.clock.now(), this.#keptMs)
  }

  setBrokerState(broker: SimulatedBroker, state: 'up' | 'fenced' | 'down'): void {
    broker.state.set(state, this.clock.now(), this.#keptMs)
    this.metadataLog.fencingChanged(broker)
  }

  /**
   * The metadata log for callers in this process, or null in ZooKeeper mode. It first records any configs that were
   * changed in place.
   */
  decodedMetadataLog(): DecodedMetadataLog | null {
    this.metadataLog.settingsChanged()
    return this.usesZookeeper ? null : this.metadataLog.read()
  }

  /** The point in time that this broker's metadata reflects. */
  viewTime(broker: SimulatedBroker): number {
    // Subtract 1, because a change in the millisecond of the cut-off did not reach the broker.
    if (broker.cutOffAt !== null) return broker.cutOffAt - broker.metadataDelayMs - 1
    return this.clock.now() - broker.metadataDelayMs
  }

  /** How long old values must be kept. A broker that is cut off serves its old metadata indefinitely. */
  get #keptMs(): number {
    return [...this.brokers.values()].some(({ cutOffAt }) => cutOffAt !== null)
      ? Number.POSITIVE_INFINITY
      : this.#keepMs
  }

  /**
   * Whether the controller considers a replica online: its broker is unfenced, and its log directory has not failed.
   */
  isReplicaOnline(partition: SimulatedPartition, broker: number): boolean {
    const host = this.brokers.get(broker)
    if (host === undefined || !host.isUp) return false
    const log = partition.log(broker)
    return log === null || host.isOnline(log.logDir)
  }

  /**
   * Whether the replica can really serve. A killed broker stays unfenced until its session expires, and may even be
   * elected meanwhile: in measurements, 12 of 12 elections chose a last known leader that had been killed. But no
   * follower can fetch from it, so none truncates its log to match.
   */
  isReplicaServing(partition: SimulatedPartition, broker: number): boolean {
    return this.isReplicaOnline(partition, broker) && this.brokers.get(broker)?.stoppedAt === null
  }

  /** The min ISR that a leader applies to writes and to its high watermark. It is capped by the partition's replicas. */
  minIsr({ topic, registration }: SimulatedPartition): number {
    return Math.min(Number(this.topicConfig(topic, 'min.insync.replicas') ?? '1'), registration.current.replicas.length)
  }

  /** The min ISR that the controller applies to the ELR. It uses that of partition 0 for the whole topic. */
  controllerMinIsr(partition: SimulatedPartition): number {
    return this.minIsr(partition.topic.partitions[0] ?? partition)
  }

  uncleanElectionEnabled(topic: SimulatedTopic): boolean {
    const set = this.topicConfig(topic, 'unclean.leader.election.enable')
    return set === null ? this.quorum.uncleanElection : set === 'true'
  }

  /** The topic's override, or else the cluster-wide default. Null means that Kafka's built-in default applies. */
  topicConfig(topic: SimulatedTopic, name: string): string | null {
    return topic.config.get(name) ?? this.brokerConfigs.get('')?.get(name) ?? null
  }

  newTopicId(name: string, generation: number): string {
    const digest = createHash('sha256').update(`${this.clusterId}/${name}/${generation}`).digest()
    return digest.subarray(0, 16).toString('base64url')
  }
}
