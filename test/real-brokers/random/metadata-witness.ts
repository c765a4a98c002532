import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { DescribeQuorum, METADATA_TOPIC } from '../../../src/kafka/protocol/rpc/describe-quorum.js'
import { Auditor } from '../guided/audit.js'
import type { JavaClients } from '../harness/java-clients.js'
import { until } from '../harness/until.js'
import type { QuorumEvidence, TopicFacts } from './evidence.js'
import type { Machines } from './machines.js'
import { metadataFilesIn } from './metadata-damage.js'
import { unlessMissing } from './segments.js'

/** A group commits this offset before the outage. No event and no step truncates a log that far. */
const MARK = { topic: 'orders', partition: 0, offset: 1 }
/** A working quorum appends twice a second, and each voter has fetched that long before this time is over. */
const VOTING_MS = 10_000

/** Notes what the metadata has before the voters fail, and looks for it afterwards through Kafka's own clients. */
export class MetadataWitness {
  readonly #topics = new Map<string, TopicFacts>()
  readonly #auditor: Auditor
  #downAtFirst: readonly number[] = []

  constructor(
    private readonly machines: Machines,
    java: JavaClients,
  ) {
    this.#auditor = new Auditor(java, machines.kafka)
  }

  async noteTopics(topics: readonly string[]): Promise<void> {
    for (const topic of topics) this.#topics.set(topic, await this.#factsOf(topic))
  }

  commit(): Promise<void> {
    return this.#auditor.commit(MARK.topic, MARK.partition, MARK.offset)
  }

  noteArrival(): void {
    this.#downAtFirst = this.machines.voters.flatMap(({ id, isRunning }) => (isRunning ? [] : id))
  }

  /** @param doClientsWork false: no client is tried, because it would only time out */
  async testify(doClientsWork: boolean): Promise<QuorumEvidence> {
    const { nodes, voters, lost } = this.machines
    const copies = nodes
      .flatMap(({ id }) => (lost.has(id) ? [] : metadataFilesIn(this.machines.metadataDirOf(id))))
      .flatMap((path) => unlessMissing(() => readFileSync(path)) ?? [])
    const isOnDisk = ({ id }: TopicFacts) => copies.some((bytes) => bytes.includes(Buffer.from(id, 'base64url')))
    return {
      before: { topics: this.#topics, committed: MARK.offset },
      after: doClientsWork ? await this.#readAgain() : null,
      onNoDisk: [...this.#topics].flatMap(([topic, facts]) => (isOnDisk(facts) ? [] : topic)),
      downAtFirst: this.#downAtFirst,
      controllers: voters.flatMap(({ id }) => (lost.has(id) ? [] : id)),
      voters: await this.#readVotes(),
    }
  }

  async #factsOf(topic: string): Promise<TopicFacts> {
    return { id: await this.#auditor.topicId(topic), settings: (await this.#auditor.overrides(topic)).join(', ') }
  }

  async #readAgain(): Promise<QuorumEvidence['before']> {
    const topics = new Map<string, TopicFacts>()
    for (const topic of this.#topics.keys()) {
      const facts = await this.#factsOf(topic).catch(() => null)
      if (facts !== null) topics.set(topic, facts)
    }
    return { topics, committed: await this.#auditor.committed(MARK.topic, MARK.partition).catch(() => null) }
  }

  /** A voter votes if it fetches what the leader appends after the first reading. */
  async #readVotes(): Promise<QuorumEvidence['voters']> {
    const first = await this.#describeQuorum()
    if (first === null) return null
    let votes = new Map<number, boolean>()
    const probe = async () => {
      const { currentVoters } = (await this.#describeQuorum()) ?? first
      votes = new Map(currentVoters.map((one) => [one.replicaId, one.logEndOffset > first.highWatermark]))
      return [...votes].every(([id, does]) => does || this.machines.lost.has(id))
        ? { done: undefined }
        : { seen: votes }
    }
    await until('every voter to vote', probe, { deadlineMs: VOTING_MS, everyMs: 250 }).catch(() => {})
    return votes
  }

  /** Null: no broker serves, or the quorum has no leader. */
  async #describeQuorum() {
    const [id] = (await this.machines.view()).serving.keys()
    if (id === undefined) return null
    const topics = [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }]
    const request = this.machines.kafka.broker(id).ask(DescribeQuorum, { topics })
    const answer = await Promise.race([request.catch(() => null), sleep(VOTING_MS, null, { ref: false })])
    const partition = answer?.topics[0]?.partitions[0]
    return partition?.errorCode === 0 ? partition : null
  }
}
