import { SharedLists } from '../../../../lib/shared-lists.js'
import type { MetadataRecord, RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import { ELR_FEATURE } from '../../../protocol/rpc/api-versions.js'
import { MalformedMessageError } from '../../../protocol/schema/bytes.js'
import type { RecordBatch } from '../../../records/batch.js'
import type { PendingMove } from '../../cluster.js'
import { type PartitionState, partitionName } from '../../snapshot.js'
import type { PartitionHistory, UncleanElection } from '../facts.js'
import { type QuorumEpochs, withEpochOf } from '../quorum-epochs.js'
import type { MetadataImage } from './image.js'
import { isRealDirectory, ReplayedBroker } from './replayed-broker.js'
import { isKeptConfig, ReplayedConfigs } from './replayed-configs.js'
import { ReplayedPartition } from './replayed-partition.js'
import { uncleanElectionOf } from './unclean-election.js'

/**
 * A broker reports a replica's new directory within seconds of being unfenced. After this long, no report is expected.
 */
const REPORTED_WITHIN_MS = 60_000
/** The first level of the feature metadata.version that only Kafka 4.0 has. */
const KAFKA_4_LEVEL = 22
const PARTITIONS_BETWEEN_PAUSES = 256

interface ReplayedTopic {
  readonly name: string
  readonly id: string
  readonly partitions: Map<number, ReplayedPartition>
}

/** Turns metadata records into an image of the cluster. Pure: it reads no socket and no clock. */
export class MetadataReplay {
  readonly configs = new ReplayedConfigs()
  readonly uncleanElections: UncleanElection[] = []
  /** The time of the snapshot's end, in ms since 1970. Null if the records go back to the cluster's creation. */
  since: number | null = null
  readonly #brokers = new Map<number, ReplayedBroker>()
  /** Keyed by topic id. */
  readonly #topics = new Map<string, ReplayedTopic>()
  readonly #directoryIndexes = new Map<string, number>()
  readonly #directoryLists = new SharedLists<string>((directory) => {
    const index = this.#directoryIndexes.get(directory) ?? this.#directoryIndexes.size
    this.#directoryIndexes.set(directory, index)
    return index
  })
  #epochs: QuorumEpochs = new Map()
  #elr = false
  #metadataVersion = 0
  /** The time of the last change. The changes of one batch share this object. */
  #changedAt = new Date(0)
  /** The records of an open metadata transaction (KIP-868). They are applied only when it ends. */
  #transaction: [MetadataRecord, number | null][] | null = null
  /**
   * The brokers that started with a new directory, each with the time at which it was unfenced, or null while fenced.
   */
  readonly #expectedToReport = new Map<number, number | null>()
  #last: { readonly image: MetadataImage; readonly unclean: boolean | null } | null = null

  /**
   * @param at when the record was written, in ms since 1970, or null for a record of the snapshot
   * @throws MalformedMessageError for a record about a topic or partition that does not exist
   */
  apply(record: MetadataRecord, at: number | null): void {
    if (record.type === 'Config' && !isKeptConfig(record.data)) return
    if (record.type === 'BeginTransaction') this.#transaction = []
    else if (record.type === 'AbortTransaction') this.#transaction = null
    else if (record.type === 'EndTransaction') {
      const records = this.#transaction ?? []
      this.#transaction = null
      for (const [held, heldAt] of records) this.apply(held, heldAt)
    } else if (this.#transaction !== null) this.#transaction.push([record, at])
    else {
      this.#last = null
      this.#change(record, at)
    }
  }

  /** Tracks the quorum's leader epochs. Must be called for each batch of the active controller's log. */
  noteEpoch(batch: RecordBatch): void {
    const epochs = withEpochOf(batch, this.#epochs)
    if (epochs !== this.#epochs) this.#last = null
    this.#epochs = epochs
  }

  /** Stops expecting directory reports that are overdue at this time of the log, in ms since 1970. */
  advanceTo(at: number): void {
    if (this.#expectedToReport.size === 0) return
    for (const [id, unfencedAt] of this.#expectedToReport) {
      if (unfencedAt === null || at - unfencedAt < REPORTED_WITHIN_MS) continue
      this.#expectedToReport.delete(id)
      this.#last = null
      for (const partition of this.#partitions()) partition.pastOf(id)?.notTakenIn()
    }
  }

  /** The partitions that are not fully in sync now. */
  degraded(): Set<ReplayedPartition> {
    const found = new Set<ReplayedPartition>()
    for (const partition of this.#partitions()) if (!partition.isInSync) found.add(partition)
    return found
  }

  /**
   * Builds the image, and yields where the caller may pause. No record may be applied until it returns. If nothing has
   * changed, it returns the previous object.
   * @param unclean `ControllerFacts.uncleanLeaderElection`, which applies to topics without an override
   */
  *image(unclean: boolean | null): Generator<void, MetadataImage> {
    if (this.#last?.unclean === unclean) return this.#last.image
    const partitions: PartitionState[] = []
    const pendingMoves = new Map<string, PendingMove>()
    const histories = new Map<string, PartitionHistory>()
    const topics = [...this.#topics.values()].sort((a, b) => (a.name < b.name ? -1 : 1))
    for (const topic of topics) {
      for (const partition of [...topic.partitions.values()].sort((a, b) => a.state.partition - b.state.partition)) {
        const state = partition.stateFor(this.#brokers)
        const move = partition.pendingMove
        if (move !== null) pendingMoves.set(partitionName(state), move)
        if (!partition.isInSync) histories.set(partitionName(state), partition.history(this.#brokers))
        if (partitions.push(state) % PARTITIONS_BETWEEN_PAUSES === 0) yield
      }
    }
    const brokers = [...this.#brokers].filter(([, { registration }]) => registration !== null).sort(([a], [b]) => a - b)
    const image: MetadataImage = {
      brokers: brokers.flatMap(([, { registration }]) => registration ?? []),
      partitions,
      topicConfigs: this.configs.topicConfigs(
        topics.map(({ name }) => name),
        unclean,
        brokers.map(([id]) => id),
      ),
      configs: new ReplayedConfigs(this.configs),
      elr: this.#elr,
      fencesWithoutBrokers: this.#elr || this.#metadataVersion >= KAFKA_4_LEVEL,
      pendingMoves,
      history: {
        since: this.since === null ? null : new Date(this.since),
        ...(this.#epochs.size > 0 && { epochs: this.#epochs }),
        brokers: new Map(brokers.map(([id, { history }]) => [id, history])),
        partitions: histories,
      },
    }
    this.#last = { image, unclean }
    return image
  }

  #change({ type, data }: MetadataRecord, at: number | null): void {
    switch (type) {
      case 'RegisterBroker':
        this.#register(data, at)
        break
      case 'UnregisterBroker':
        this.#broker(data.brokerId).registration = null
        this.#expectedToReport.delete(data.brokerId)
        break
      case 'BrokerRegistrationChange':
        if (data.fenced !== 0) this.#setFenced(data.brokerId, data.fenced > 0, at)
        if (data.logDirs.length > 0) this.#broker(data.brokerId).online = data.logDirs
        break
      case 'FenceBroker':
      case 'UnfenceBroker':
        this.#setFenced(data.id, type === 'FenceBroker', at)
        break
      case 'Topic':
        this.#topics.set(data.topicId, { name: data.name, id: data.topicId, partitions: new Map() })
        break
      case 'RemoveTopic':
        this.configs.removeTopic(this.#topic(data.topicId).name)
        this.#topics.delete(data.topicId)
        break
      case 'Partition':
        this.#addPartition(data)
        break
      case 'PartitionChange':
        this.#changePartition(data, at)
        break
      case 'ClearElr':
        for (const { name, partitions } of this.#topics.values()) {
          if (data.topicName === '' || data.topicName === name) for (const each of partitions.values()) each.clearElr()
        }
        break
      case 'Config':
        this.configs.set(data)
        break
      case 'FeatureLevel':
        if (data.name === ELR_FEATURE) this.#elr = data.featureLevel > 0
        if (data.name === 'metadata.version') this.#metadataVersion = data.featureLevel
    }
  }

  /**
   * Applies a broker's registration, and notes each replica whose log directory the broker has started without.
   *
   * Example: broker 1 had the directories A and B. If it registers with A and a new C, then C replaces B, and the
   * replicas of B begin again as empty logs. If it registers with A alone, B may only have failed, and still hold them.
   */
  #register(record: RecordData<'RegisterBroker'>, at: number | null): void {
    const { brokerId: id, logDirs } = record
    const broker = this.#broker(id)
    const missing = new Set(broker.history.directories.filter((directory) => !logDirs.includes(directory)))
    const fresh = broker.register(record, at)
    if (fresh === null || at === null || logDirs.length === 0) return
    const { registeredAt } = broker.history
    for (const { partition, from, to, leaderEpoch } of broker.earlyReports.take()) {
      if (partition.directoryOn(id) !== to || (logDirs.includes(from) && logDirs.includes(to))) continue
      partition.ensurePast(id).reassigned({ directory: from, at: registeredAt, leaderEpoch }, to)
    }
    const homeless: [ReplayedPartition, string][] = []
    for (const partition of this.#partitions()) {
      const directory = partition.directoryOn(id)
      if (!isRealDirectory(directory)) continue
      const past = partition.pastOf(id)
      if (past?.startedWith(logDirs, directory) ?? logDirs.includes(directory)) continue
      homeless.push([partition, directory])
      if (past?.emptied?.unreported !== true) missing.add(directory)
    }
    // If fewer directories are new than missing, a missing one may only have failed. Kafka then recreates no log.
    const isReplaced = fresh.length > 0 && fresh.length >= missing.size
    for (const directory of missing) broker.noteLeftOut(directory, registeredAt)
    for (const [partition, directory] of homeless) {
      const start = { directory, at: registeredAt, leaderEpoch: partition.state.leaderEpoch }
      partition.ensurePast(id).startedWithout(start, isReplaced)
    }
    if (isReplaced || this.#expectedToReport.has(id)) this.#expectedToReport.set(id, record.fenced ? null : at)
  }

  #setFenced(id: number, fenced: boolean, at: number | null): void {
    this.#broker(id).setFenced(fenced)
    if (this.#expectedToReport.has(id)) this.#expectedToReport.set(id, fenced ? null : at)
  }

  #addPartition(record: RecordData<'Partition'>): void {
    const { name, id, partitions } = this.#topic(record.topicId)
    const directories = this.#directoryLists.of(record.directories)
    for (const [index, broker] of record.replicas.entries()) {
      const directory = directories[index]
      if (directory !== undefined) this.#broker(broker).noteDirectory(directory)
    }
    partitions.set(record.partitionId, new ReplayedPartition(name, id, record, directories))
  }

  #changePartition(record: RecordData<'PartitionChange'>, at: number | null): void {
    const { name, partitions } = this.#topic(record.topicId)
    const partition = partitions.get(record.partitionId)
    if (partition === undefined || at === null) {
      throw new MalformedMessageError(`a record changes ${name}-${record.partitionId}, which no record created`)
    }
    const directories = record.directories === null ? null : this.#directoryLists.of(record.directories)
    if (this.#changedAt.getTime() !== at) this.#changedAt = new Date(at)
    partition.change(record, directories, this.#changedAt, this.#brokers)
    const election = uncleanElectionOf(record, at)
    if (election !== null) this.uncleanElections.push(election)
  }

  #broker(id: number): ReplayedBroker {
    const broker = this.#brokers.get(id) ?? new ReplayedBroker()
    this.#brokers.set(id, broker)
    return broker
  }

  #topic(id: string): ReplayedTopic {
    const topic = this.#topics.get(id)
    if (topic === undefined) throw new MalformedMessageError(`a record names topic id ${id}, which no record created`)
    return topic
  }

  *#partitions(): Generator<ReplayedPartition> {
    for (const { partitions } of this.#topics.values()) yield* partitions.values()
  }
}
