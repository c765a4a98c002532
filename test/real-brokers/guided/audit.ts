import type { TestCluster } from '../harness/cluster.js'
import type { JavaClients } from '../harness/java-clients.js'
import type { DivergedPartition } from '../harness/partition-writer.js'

/** The acknowledged records of a partition that were on a usable disk. */
export interface Owed {
  readonly topic: string
  readonly partition: number
  readonly values: readonly string[]
}

/** What these brokers hold of each partition. */
export function heldBy(partitions: readonly DivergedPartition[], brokers: readonly number[]): Owed[] {
  return partitions.map(({ topic, partition, logs }) => ({
    topic,
    partition,
    values: [...new Set(brokers.flatMap((id) => logs.get(id) ?? []))],
  }))
}

const PROBE = 'after-the-recovery'

/** Looks at a cluster through Kafka's own clients. */
export class Auditor {
  constructor(
    private readonly java: JavaClients,
    private readonly kafka: Pick<TestCluster, 'brokers' | 'describe'>,
  ) {}

  /** The topic's own settings as NAME=VALUE, sorted. */
  overrides(topic: string): Promise<string[]> {
    return this.#ask(topic, 'overrides')
  }

  async topicId(topic: string): Promise<string> {
    return (await this.#ask(topic, 'id'))[0]!
  }

  /** Commits for a group that has no members. */
  async commit(topic: string, partition: number, offset: number): Promise<void> {
    await this.#ask(topic, `commit ${partition} ${offset}`)
  }

  /** The offset of that group, or null if it has none. */
  async committed(topic: string, partition: number): Promise<number | null> {
    const [offset] = await this.#ask(topic, `committed ${partition}`)
    return offset === undefined ? null : Number(offset)
  }

  /** The values that a read_committed consumer gets. */
  committedValues(topic: string, partition: number): Promise<string[]> {
    return this.#ask(topic, `read ${partition}`)
  }

  /** Writes, reads and commits with new clients, and rejects if one of them cannot. Resolves to the values that were read. */
  probe(topic: string, partition: number): Promise<string[]> {
    return this.#ask(topic, `probe ${partition}`)
  }

  async deleteTopic(topic: string): Promise<void> {
    await this.#ask(topic, 'delete')
  }

  /** A topic of one partition. Unlike the cluster's own method, it does not wait for replicas on stopped brokers. */
  async createTopic(topic: string, replicas: readonly number[]): Promise<void> {
    await this.#ask(topic, `create ${replicas.join()}`)
  }

  /** Adds one partition, so that the topic has `total`. */
  async growTopic(topic: string, total: number, replicas: readonly number[]): Promise<void> {
    await this.#ask(topic, `grow ${total} ${replicas.join()}`)
  }

  /** Empty: every partition has a leader, takes a write with acks=all, and holds exactly its records, each once. */
  async faults(owed: readonly Owed[]): Promise<string[]> {
    const faults: string[] = []
    for (const { topic, partition, values } of owed) {
      const name = `${topic}-${partition}`
      const view = (await this.kafka.describe(topic)).find((one) => one.partition === partition)
      if (view === undefined || view.leader < 0) {
        faults.push(`${name} has no leader`)
        continue
      }
      // The write comes first: once it is acknowledged, the high watermark is past every earlier record.
      await this.#ask(topic, `write ${partition} ${PROBE}`)
      const read = await this.committedValues(topic, partition)
      const wanted = [...values, PROBE]
      const missing = wanted.filter((value) => !read.includes(value))
      const surplus = read.filter((value, at) => !wanted.includes(value) || read.indexOf(value) < at)
      if (missing.length > 0) faults.push(`${name} lacks ${missing.length} records, from "${missing[0]}" on`)
      if (surplus.length > 0) faults.push(`${name} has ${surplus.length} records too many, from "${surplus[0]}" on`)
    }
    return faults
  }

  async #ask(topic: string, command: string): Promise<string[]> {
    const servers = this.kafka.brokers.filter(({ isRunning }) => isRunning).map(({ port }) => `127.0.0.1:${port}`)
    const [outcome, ...results] = (await this.java.ask(`${servers.join()} ${topic} ${command}`)).split('\t')
    if (outcome !== 'ok') throw new Error(`${topic}: ${command}: ${outcome}`)
    return results
  }
}
