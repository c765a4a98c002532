import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { TestCluster } from './cluster.js'
import { libraryJars } from './jars.js'
import { type JavaClients, startJavaClients } from './java-clients.js'
import { until } from './until.js'

/** An application of java/Applications.java. Its name is also its group. */
export interface Application {
  readonly name: string
  /** The topic of one partition that it reads, or that the producer writes. */
  readonly topic: string
  readonly kind: 'producer' | 'withEpochs' | 'withoutEpochs' | 'streams'
}

export const PRODUCER: Application = { name: 'producer', topic: 'input', kind: 'producer' }

/** The topic that a Streams application writes. */
export function outputOf({ name }: Application): string {
  return `${name}-output`
}

/** Real Java applications. They share one JVM, which ends with the test. */
export class Applications {
  private constructor(
    private readonly java: JavaClients,
    private readonly kafka: TestCluster,
  ) {}

  static async on(kafka: TestCluster): Promise<Applications> {
    const streams = await libraryJars('org.apache.kafka', 'kafka-streams', kafka.version)
    const java = await startJavaClients(kafka.version, 'Applications', [streams])
    onTestFinished(() => java.stop())
    return new Applications(java, kafka)
  }

  async start(applications: readonly Application[]): Promise<void> {
    for (const one of applications) await this.#ask(one, `${one.kind} ${join(this.kafka.folder, 'streams')}`)
  }

  async stop(applications: readonly Application[]): Promise<void> {
    for (const one of applications) await this.#ask(one, 'stop')
  }

  /** The values that were acknowledged to the producer, or handed to a reader, over all its runs. */
  handled(application: Application): Promise<string[]> {
    return this.#ask(application, 'handled')
  }

  async committed(reader: Application): Promise<{ readonly offset: number; readonly hasEpoch: boolean }> {
    const [offset, epoch] = await this.#ask(reader, 'committed')
    return { offset: Number(offset), hasEpoch: epoch !== 'none' }
  }

  /** Until so many further records are acknowledged, and each reader has got the last of them. */
  async untilFlowing(readers: readonly Application[], records: number): Promise<void> {
    const last = (await this.handled(PRODUCER)).length + records - 1
    for (const one of [PRODUCER, ...readers]) {
      const probe = async () => {
        const values = await this.handled(one)
        return values.includes(String(last)) ? { done: undefined } : { seen: values.at(-1) }
      }
      await until(`${one.name} to reach the value ${last}`, probe, { everyMs: 200 })
    }
  }

  async #ask({ name, topic }: Application, command: string): Promise<string[]> {
    const answer = await this.java.ask(`${this.kafka.bootstrapServers} ${topic} ${name} ${command}`)
    const [outcome, ...results] = answer.split('\t')
    if (outcome !== 'ok') throw new Error(`${name}: ${command}: ${outcome}`)
    return results
  }
}
