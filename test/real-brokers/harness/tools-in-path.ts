import { chmodSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { kafkaJars } from './jars.js'

/** Kafka's scripts, by the class that each starts; kafka-run-class.sh starts what it is given. */
const TOOLS = {
  'kafka-topics.sh': 'org.apache.kafka.tools.TopicCommand',
  'kafka-broker-api-versions.sh': 'org.apache.kafka.tools.BrokerApiVersionsCommand',
  'kafka-leader-election.sh': 'org.apache.kafka.tools.LeaderElectionCommand',
  'kafka-reassign-partitions.sh': 'org.apache.kafka.tools.reassign.ReassignPartitionsCommand',
  'kafka-share-groups.sh': 'org.apache.kafka.tools.consumer.group.ShareGroupCommand',
  'kafka-transactions.sh': 'org.apache.kafka.tools.TransactionsCommand',
  'kafka-run-class.sh': '',
}

/** Runs a shell script with the tools of 4.4.0 in PATH, as Kafka's download has them. `folder`: theirs, of this test. */
export async function runWithTools(folder: string, script: string) {
  const { classpath } = await kafkaJars('4.4.0')
  const java = `java -Xmx200m -XX:TieredStopAtLevel=1 -Dorg.slf4j.simpleLogger.defaultLogLevel=off -cp '${classpath}'`
  for (const [name, main] of Object.entries(TOOLS)) {
    writeFileSync(join(folder, name), `#!/bin/sh\nexec ${java} ${main} "$@"\n`)
    chmodSync(join(folder, name), 0o755)
  }
  const env = { PATH: `${folder}:${process.env.PATH ?? ''}` }
  const { exitCode, all } = await execa('sh', [script], { env, all: true, reject: false, stdin: 'ignore' })
  return { exit: exitCode, said: all }
}
