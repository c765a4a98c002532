import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import type { Compression } from '../../../src/kafka/records/batch.js'
import type { TestCluster } from './cluster.js'
import { kafkaJars } from './jars.js'

const SOURCE = fileURLToPath(new URL('java/ProduceRecords.java', import.meta.url))

export interface ProduceJob {
  readonly topic: string
  readonly compression: Compression
  /** Number of the first record; java/ProduceRecords.java says what is in record n. */
  readonly from: number
  readonly count: number
  readonly transaction?: 'commit' | 'abort'
}

/** Kafka's own producer writes to partition 0 of these topics, job after job, acknowledged by all in sync. */
export async function produceWithJava(cluster: TestCluster, jobs: readonly ProduceJob[]): Promise<void> {
  const { classpath } = await kafkaJars(cluster.version)
  const servers = cluster.brokers.filter(({ isRunning }) => isRunning).map(({ port }) => `127.0.0.1:${port}`)
  const lines = jobs.map(({ topic, compression, from, count, transaction = 'plain' }) =>
    [servers.join(','), topic, compression, from, count, transaction].join(' '),
  )
  await execa(
    'java',
    ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-Dorg.slf4j.simpleLogger.defaultLogLevel=warn', '-cp', classpath, SOURCE],
    { input: `${lines.join('\n')}\n`, all: true },
  )
}

/** What ProduceRecords.java writes as record n. */
export function javaRecord(topic: string, n: number) {
  const text = `${topic} ${n}`
  const value = n % 10 === 0 ? `${text}, `.repeat(Math.floor(200_000 / text.length)).slice(0, 200_000) : text
  return { timestamp: 1_700_000_000_000 + n, key: `key ${n}`, value, headers: [['n', String(n)]] }
}
