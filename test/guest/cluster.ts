import { FetchRecords } from '../../src/kafka/protocol/rpc/fetch.js'
import { Metadata } from '../../src/kafka/protocol/rpc/metadata.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../../src/kafka/protocol/schema/rpc.js'
import { commonVersion } from '../../src/kafka/protocol/transport/versions.js'
import { type LiveLoad, startLoad } from '../real-brokers/harness/live-load.js'
import { type StoredRecord, storedRecords } from '../real-brokers/harness/records.js'
import { CreateTopics } from '../real-brokers/harness/rpcs.js'
import type { Settings } from '../real-brokers/harness/server-properties.js'
import { until } from '../real-brokers/harness/until.js'
import { WireClient } from '../real-brokers/harness/wire.js'
import { PATIENTLY } from './guest.js'
import { BOOTSTRAP_SERVERS, clientPort, NODES } from './nodes.js'

/** Node 2, which every incident damages, leads partition 0. */
const ASSIGNMENT = [
  [2, 3, 1],
  [1, 2, 3],
]
/** The clients write two records a second to each partition. */
const SLOWDOWN = 25

async function ask<R extends AnyRpc>(port: number, rpc: R, body: RequestInput<R>): Promise<ResponseOf<R>> {
  const client = await WireClient.connect(port)
  try {
    return await client.send(rpc, commonVersion(await client.versions(), rpc)!, body)
  } finally {
    client.close()
  }
}

/** Waits until every node reports all brokers, and a leader and a whole ISR for each partition. */
export async function untilHealthy(deadlineMs = PATIENTLY.deadlineMs): Promise<void> {
  for (const node of NODES) {
    const probe = async () => {
      const { brokers, topics } = await ask(clientPort(node), Metadata, { topics: null })
      const degraded = topics.filter(({ partitions }) =>
        partitions.some(({ leaderId, isrNodes }) => leaderId < 0 || isrNodes.length < NODES.length),
      )
      return brokers.length === NODES.length && degraded.length === 0 ? { done: null } : { seen: { brokers, degraded } }
    }
    await until(`node ${node} to report a healthy cluster`, probe, { ...PATIENTLY, deadlineMs })
  }
}

type Partition = ResponseOf<typeof Metadata>['topics'][number]['partitions'][number]

async function describePartition(topic: string, partition: number): Promise<Partition> {
  const { topics } = await ask(clientPort(1), Metadata, { topics: [{ name: topic }] })
  return topics[0]!.partitions.find(({ partitionIndex }) => partitionIndex === partition)!
}

/** Waits for a state of the topic's partition 0. */
export async function untilPartition(
  topic: string,
  what: string,
  holds: (partition: Partition) => boolean,
): Promise<void> {
  const probe = async () => {
    const seen = await describePartition(topic, 0)
    return holds(seen) ? { done: null } : { seen }
  }
  await until(what, probe, PATIENTLY)
}

export async function consume(topic: string, partition: number): Promise<StoredRecord[]> {
  const { leaderId } = await describePartition(topic, partition)
  return readLog(clientPort(leaderId), topic, partition)
}

/** Reads a partition from its leader, which listens on this port of loopback. */
export async function readLog(port: number, topic: string, partition: number): Promise<StoredRecord[]> {
  const found: StoredRecord[] = []
  for (;;) {
    const fetchOffset = BigInt((found.at(-1)?.offset ?? -1) + 1)
    const { responses } = await ask(port, FetchRecords, {
      maxWaitMs: 0,
      minBytes: 0,
      topics: [{ topic, partitions: [{ partition, fetchOffset, partitionMaxBytes: 1_000_000 }] }],
    })
    const { errorCode, records } = responses[0]!.partitions[0]!
    if (errorCode !== 0) throw new Error(`reading ${topic}-${partition} failed with error ${errorCode}`)
    if (records === null || records.length === 0) return found
    found.push(...(await storedRecords(records)))
  }
}

/** Creates the topic, and starts a producer and a consumer group on it outside the guest. */
export async function startClients(name: string, settings: Settings = {}): Promise<LiveLoad> {
  const configs = Object.entries(settings).map(([key, value]) => ({ name: key, value }))
  const assignments = ASSIGNMENT.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
  const { topics } = await ask(clientPort(1), CreateTopics, {
    topics: [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }],
  })
  if (topics[0]!.errorCode !== 0) throw new Error(`creating ${name} failed: ${topics[0]!.errorMessage}`)
  const cluster = { bootstrapServers: BOOTSTRAP_SERVERS, consume }
  const load = await startLoad(cluster, [{ name, assignment: ASSIGNMENT }], { slowdown: SLOWDOWN, patience: PATIENTLY })
  await untilHealthy()
  return load
}
