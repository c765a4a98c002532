import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { DescribeLogDirs } from '../../../src/kafka/protocol/rpc/describe-log-dirs.js'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import type { TestBroker } from './broker.js'
import { startCluster, type TestCluster } from './cluster.js'
import { DeleteTopics } from './rpcs.js'
import { until } from './until.js'

const LOG_DIRS = 2

let cluster: TestCluster | null = null

/**
 * Three running 4.4.0 brokers with default settings and no topic, for a file's `beforeAll`. Files share a process, and
 * each gets the cluster of the one before, so none may dispose of it or change its broker settings or quotas. It ends
 * with the process (leftovers.ts).
 */
export async function reusedCluster(): Promise<TestCluster> {
  if (cluster !== null) {
    try {
      await reset(cluster)
      return cluster
    } catch (error) {
      console.log(`The cluster is replaced: ${error}`)
      await cluster.dispose()
      cluster = null
    }
  }
  cluster = await startCluster({ version: '4.4.0', logDirsPerBroker: LOG_DIRS })
  return cluster
}

async function reset(used: TestCluster): Promise<void> {
  const { brokers } = used
  for (const broker of brokers) broker.thaw()
  await Promise.all(brokers.filter(({ isRunning }) => !isRunning).map((broker) => broker.start({ format: true })))
  await used.untilAlive(brokers.map(({ id }) => id))
  for (const broker of brokers) {
    const { results } = await broker.ask(DescribeLogDirs, { topics: [] })
    const working = results.filter(({ errorCode }) => errorCode === 0)
    if (working.length !== LOG_DIRS) throw new Error(`broker ${broker.id} has lost a log directory`)
  }
  const partitions = await partitionsKnownTo(used.anyBroker())
  const topicNames = [...new Set(partitions.map(({ topic }) => topic))]
  await used.anyBroker().ask(DeleteTopics, { topicNames, timeoutMs: 30_000 })
  // The logs have to leave the disks too: Kafka places new replicas by the number of logs in each directory.
  for (const broker of brokers) {
    const logs = broker.logDirs.flatMap((dir) => partitions.map(({ folder }) => join(dir, folder)))
    await until(`broker ${broker.id} to drop every topic`, async () => {
      const left = [...(await partitionsKnownTo(broker)), ...logs.filter((path) => existsSync(path))]
      return left.length === 0 ? { done: undefined } : { seen: left }
    })
  }
}

async function partitionsKnownTo(broker: TestBroker): Promise<{ topic: string; folder: string }[]> {
  const { topics } = await broker.ask(Metadata, { topics: null, allowAutoTopicCreation: false })
  return topics.flatMap(({ name, partitions }) =>
    partitions.map(({ partitionIndex }) => ({ topic: name ?? '', folder: `${name}-${partitionIndex}` })),
  )
}
