import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { kafkaJars } from './jars.js'

/** Kafka's own consumer and transactional producer, in one JVM. */
export interface JavaClients {
  /** One command of the Java program; resolves to its answer. */
  ask(command: string): Promise<string>
  stop(): Promise<void>
}

/** @param program ShareConsumers is apart because it does not compile against older versions of Kafka */
export async function startJavaClients(
  version: string,
  program:
    | 'ConsumersAndTransactions'
    | 'ShareConsumers'
    | 'KeyedClients'
    | 'Auditor'
    | 'Applications'
    | 'MixedWorkload' = 'ConsumersAndTransactions',
  moreJars: readonly string[] = [],
): Promise<JavaClients> {
  const source = fileURLToPath(new URL(`java/${program}.java`, import.meta.url))
  const classpath = [(await kafkaJars(version)).classpath, ...moreJars].join(':')
  const running = execa(
    'java',
    ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', '-cp', classpath, source],
    { buffer: false, reject: false },
  )
  const answers = createInterface({ input: running.stdout })[Symbol.asyncIterator]()
  return {
    async ask(command) {
      running.stdin.write(`${command}\n`)
      const { value, done } = await answers.next()
      if (done === true) throw new Error(`the Java clients ended at: ${command}`)
      return String(value)
    },
    async stop() {
      running.stdin.end()
      await running
    },
  }
}
