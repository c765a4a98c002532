import { createInterface } from 'node:readline'
import { execa } from 'execa'
import { javaProgram } from './jars.js'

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
    | 'ClusterContents'
    | 'StoppedGroup'
    | 'Applications'
    | 'MixedWorkload' = 'ConsumersAndTransactions',
  moreJars: readonly string[] = [],
): Promise<JavaClients> {
  const main = await javaProgram(version, program, moreJars)
  const running = execa(
    'java',
    ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=off', ...main],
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
