import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { startCluster, type TestCluster, type TopicToCreate } from './cluster.js'
import { runWithTools } from './tools-in-path.js'
import { startZookeeperCluster } from './zookeeper.js'

/** The records of the topic `bulk`, before replication. All of them are copied once more when the rack is lost. */
export const BULK_MIB = Number(process.env.BULK_MIB ?? 2_048)
const RECORD_BYTES = 64 * 1_024
export const BULK_RECORDS = (BULK_MIB * 2 ** 20) / RECORD_BYTES

/** Brokers 1 and 2 are in the rack that is lost. */
const RACKS = ['a', 'a', 'b', 'b', 'c']
export const [LOST, SURVIVORS] = [
  [1, 2],
  [3, 4, 5],
]

function topicOf(name: string, partitions: number, replicasOf: (index: number) => number[]): TopicToCreate {
  const rotated = (index: number) => [0, 1, 2].map((place) => replicasOf(index)[(place + index) % 3]!)
  return {
    name,
    assignment: Array.from({ length: partitions }, (_, index) => rotated(index)),
    config: { 'min.insync.replicas': '2' },
  }
}

const acrossRacks = (index: number): number[] => [1 + (index % 2), 3 + (Math.floor(index / 2) % 2), 5]

export const BULK = topicOf('bulk', 290, acrossRacks)
/** ledger has two replicas in the lost rack, and so refuses writes afterwards. */
export const LIVE = [topicOf('orders', 6, acrossRacks), topicOf('ledger', 4, (index) => [1, 2, 3 + (index % 3)])]

/** Runs a line of shell with Kafka's tools, and expects it to succeed. */
export async function runTool({ folder }: TestCluster, line: string): Promise<string> {
  writeFileSync(join(folder, 'tool.sh'), line)
  const { exit, said } = await runWithTools(folder, join(folder, 'tool.sh'))
  expect(exit, said).toBe(0)
  return said
}

/** Starts five brokers in three racks, with 300 partitions and the records of `bulk`. They end with the test. */
export async function startRacks(mode: 'kraft' | 'zookeeper'): Promise<TestCluster> {
  const kafka = await (mode === 'kraft' ? startCluster : startZookeeperCluster)({
    version: mode === 'kraft' ? '4.4.0' : '3.9.2',
    brokers: RACKS.length,
    logDirsPerBroker: 1,
    // Five busy brokers on two cores miss the harness's short sessions.
    config: {
      'offsets.topic.replication.factor': '3',
      'broker.session.timeout.ms': '9000',
      'zookeeper.session.timeout.ms': '9000',
    },
    brokerConfig: ({ id }) => ({ 'broker.rack': RACKS[id - 1]! }),
  })
  onTestFinished(() => kafka.dispose())
  await kafka.createTopics([BULK, ...LIVE])
  const producer = `bootstrap.servers=${kafka.bootstrapServers} acks=all batch.size=300000 partitioner.adaptive.partitioning.enable=false`
  // The tool is much slower if it makes up each record itself.
  const payload = join(kafka.folder, 'payload')
  writeFileSync(payload, 'x'.repeat(RECORD_BYTES))
  const records = `--topic bulk --num-records ${BULK_RECORDS} --payload-file ${payload} --throughput -1`
  await runTool(
    kafka,
    `kafka-run-class.sh org.apache.kafka.tools.ProducerPerformance ${records} --producer-props ${producer}`,
  )
  return kafka
}

export async function loseRack(kafka: TestCluster): Promise<void> {
  await Promise.all(LOST.map((id) => kafka.broker(id).kill()))
  await kafka.untilAlive(SURVIVORS)
}

export function recoverArguments(kafka: TestCluster, ...more: readonly string[]): string[] {
  const servers = SURVIVORS.map((id) => `127.0.0.1:${kafka.broker(id).port}`).join()
  return ['recover', '--yes', '--disks', LOST.map((id) => `${id}=gone`).join(), '--bootstrap-server', servers, ...more]
}
