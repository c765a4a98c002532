import { chunks } from '../../lib/groups.js'
import { ElectLeaders } from '../protocol/rpc/elect-leaders.js'
import { GetReplicaLogInfo } from '../protocol/rpc/get-replica-log-info.js'
import { nullIfUnanswered, TransportError } from '../protocol/transport/transport-error.js'
import type { ReplicaLogInfoState } from './answers.js'
import type { BrokerLink } from './broker-link.js'
import type { TopicPartition } from './snapshot.js'
import { groupByTopic } from './snapshot.js'

/** The version of ElectLeaders that has designated leaders (KIP-1275). */
export const DESIGNATED_VERSION = 3
/** GetReplicaLogInfo serves only the first 1,000 (KIP-1275). */
const REPLICA_LOG_INFO_LIMIT = 1_000
/** A broker that does not answer the first GetReplicaLogInfo within this time is taken not to support it. */
const PROOF_TIMEOUT_MS = 3_000

export interface IdentifiedPartition extends TopicPartition {
  readonly topicId: string
}

interface KnownBroker {
  readonly link: BrokerLink
  state: 'unknown' | 'proven' | 'refused'
  proof: Promise<void> | null
}

type Answers = ReadonlyMap<string, ReadonlyMap<number, number>>

/**
 * Asks brokers for the last written leader epoch of their logs with GetReplicaLogInfo (KIP-1275). No Kafka release has
 * that request, so the operator configures its API key, and each broker has to prove it with a valid answer. An
 * advertised key proves nothing: 4.4.0 released the draft's key 93 as StreamsGroupTopologyDescriptionUpdate.
 *
 * A broker that uses the key for another request closes the connection, so the request gets connections of its own.
 */
export class ReplicaLogInfo {
  readonly #rpc: typeof GetReplicaLogInfo | null
  readonly #open: (broker: number) => BrokerLink | null
  readonly #known = new Map<number, KnownBroker>()

  /**
   * @param apiKey the configured API key. If it is null, the request is never sent.
   * @param open opens a separate connection to a broker, or returns null if its address is unknown
   */
  constructor(apiKey: number | null, open: (broker: number) => BrokerLink | null) {
    this.#rpc = apiKey === null ? null : { ...GetReplicaLogInfo, apiKey }
    this.#open = open
  }

  /** The configured API key, or null if there is none. */
  get apiKey(): number | null {
    return this.#rpc?.apiKey ?? null
  }

  /**
   * Whether the broker supports the request, as far as that is known without sending it.
   * @param link the broker's ordinary connection, which shows the APIs that it advertises
   * @throws TransportError
   */
  async state(broker: number, link: BrokerLink, timeoutMs: number): Promise<ReplicaLogInfoState> {
    if (this.#rpc === null) return 'notConfigured'
    const designated = await link.versionFor(ElectLeaders, timeoutMs)
    const offered = await link.versionFor(this.#rpc, timeoutMs)
    if (designated === null || designated < DESIGNATED_VERSION || offered === null) return 'notOffered'
    return this.#known.get(broker)?.state ?? 'unknown'
  }

  /** Tests a broker once, with a partition that is known to exist, and returns the resulting state. Never throws. */
  async prove(
    broker: number,
    link: BrokerLink,
    partition: IdentifiedPartition,
    timeoutMs: number,
  ): Promise<ReplicaLogInfoState> {
    const state = await this.state(broker, link, timeoutMs).catch(nullIfUnanswered)
    if (state !== 'unknown') return state ?? 'unknown'
    const known = this.#brokerOf(broker)
    if (known === null) return 'unknown'
    known.proof ??= this.#askFor(known, [partition], Math.min(timeoutMs, PROOF_TIMEOUT_MS)).then((answers) => {
      known.proof = null
      if (known.state === 'refused' || answers === null) return
      if (answers.get(partition.topicId)?.has(partition.partition)) known.state = 'proven'
      else this.#refuse(known)
    })
    await known.proof
    return known.state
  }

  /**
   * The last written leader epochs that this broker reports, by topic id and partition. The epoch search with Fetch
   * makes up for any that are missing or wrong. Never throws.
   */
  async lastWrittenEpochs(
    broker: number,
    link: BrokerLink,
    partitions: readonly IdentifiedPartition[],
    timeoutMs: number,
  ): Promise<Answers> {
    const all = new Map<string, Map<number, number>>()
    const [first] = partitions
    if (first === undefined) return all
    if ((await this.prove(broker, link, first, timeoutMs)) !== 'proven') return all
    const known = this.#brokerOf(broker)
    if (known === null) return all
    const requests = [...chunks(partitions, REPLICA_LOG_INFO_LIMIT)].map(async (chunk) => {
      const answers = await this.#askFor(known, chunk, timeoutMs)
      for (const [topicId, epochs] of answers ?? []) {
        const reported = all.get(topicId) ?? new Map<number, number>()
        all.set(topicId, reported)
        for (const [partition, epoch] of epochs) if (epoch >= 0) reported.set(partition, epoch)
      }
    })
    await Promise.all(requests)
    return all
  }

  #brokerOf(broker: number): KnownBroker | null {
    const known = this.#known.get(broker)
    if (known !== undefined) return known
    const link = this.#open(broker)
    if (link === null) return null
    const added: KnownBroker = { link, state: 'unknown', proof: null }
    this.#known.set(broker, added)
    return added
  }

  /**
   * Sends one request, and returns the last written epoch of each partition in the answer. The epoch is -1 if there is
   * none, or if the partition has an error. Returns null if the broker does not answer.
   */
  async #askFor(
    known: KnownBroker,
    partitions: readonly IdentifiedPartition[],
    timeoutMs: number,
  ): Promise<Answers | null> {
    if (this.#rpc === null || known.state === 'refused') return null
    const topicPartitions = [...groupByTopic(partitions).values()].map((group) => ({
      topicId: group[0]?.topicId ?? '',
      partitions: group.map(({ partition }) => partition),
    }))
    try {
      const { body } = await known.link.request(this.#rpc, { topicPartitions }, { timeoutMs })
      return new Map(
        body.topicPartitionLogInfoList.map(({ topicId, partitionLogInfo }) => [
          topicId,
          new Map(
            partitionLogInfo.map(({ partition, errorCode, lastWrittenLeaderEpoch }) => [
              partition,
              errorCode === 0 ? lastWrittenLeaderEpoch : -1,
            ]),
          ),
        ]),
      )
    } catch (error) {
      if (!(error instanceof TransportError)) throw error
      // A request that was never sent, or was throttled by a quota, does not show that the broker lacks the API.
      if (error.sent && !error.throttled) this.#refuse(known)
      return null
    }
  }

  #refuse(known: KnownBroker): void {
    known.state = 'refused'
    void known.link.close()
  }
}
