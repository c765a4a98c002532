import { onTestFinished } from 'vitest'
import type { TestCluster } from '../harness/cluster.js'
import { type JavaClients, startJavaClients } from '../harness/java-clients.js'
import { isCleaned, type Partition, TRANSACTIONAL_TOPIC } from './topics.js'

/** How far the group has got in one partition. */
export interface Progress {
  /** The offset at which it would go on. */
  readonly committed: number
  /** The values that it was handed before its stop. */
  readonly processed: readonly number[]
}

/** The consumer of java/StoppedGroup.java. It reads during an outage, and is stopped when the operator comes. */
export class StoppedGroup {
  private constructor(
    private readonly java: JavaClients,
    /** The servers and the partitions, with which each command begins. */
    private readonly subject: string,
  ) {}

  /** It reads only the partitions in which a consumer is owed every record. It ends with the test. */
  static async of(kafka: TestCluster, partitions: readonly Partition[]): Promise<StoppedGroup> {
    const java = await startJavaClients('4.4.0', 'StoppedGroup')
    onTestFinished(() => java.stop())
    const read = partitions.filter((one) => !isCleaned(one) && one.topic !== TRANSACTIONAL_TOPIC)
    return new StoppedGroup(java, `${kafka.bootstrapServers} ${read.map(({ name }) => name).join()}`)
  }

  async start(): Promise<void> {
    await this.#ask('start')
  }

  async stop(): Promise<void> {
    await this.#ask('stop')
  }

  /** By partition name. It needs the group's coordinator. */
  async progress(): Promise<Map<string, Progress>> {
    const partitions = (await this.#ask('progress')).map((line) => line.trim().split(' '))
    return new Map(
      partitions.map(([name = '', committed, ...values]) => [
        name,
        { committed: Number(committed), processed: values.map(Number) },
      ]),
    )
  }

  async #ask(command: string): Promise<string[]> {
    const [outcome, ...results] = (await this.java.ask(`${this.subject} ${command}`)).split('\t')
    if (outcome !== 'ok') throw new Error(`the stopped group: ${command}: ${outcome}`)
    return results
  }
}
