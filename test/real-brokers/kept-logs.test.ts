import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Cluster, takeSnapshot } from '../../src/kafka/cluster/cluster.js'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import { BUSY_LOGS } from './harness/busy-logs.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { setConfig } from './harness/set-config.js'

// The log of an offline partition can change while its leader epoch stays. Broker 2 has the only live replicas here.

const TOPIC = 'kept'
const TOPIC_RESOURCE = 2
const VALUES = [['a', 'b'], ['123456789']]

let kafka: TestCluster
let cluster: Cluster
let listings = 0

beforeAll(async () => {
  kafka = await startCluster({ version: '4.4.0', config: BUSY_LOGS })
  await kafka.createTopic(TOPIC, [
    [2, 1],
    [2, 1],
  ])
  for (const [partition, values] of VALUES.entries()) await kafka.produce(TOPIC, partition, values, { acks: -1 })
  // Retention deletes only below the high watermark, which a leader stores as it stops cleanly.
  await kafka.broker(2).stop()
  await kafka.untilFenced(2)
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await kafka.start(2)
  cluster = await connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: kafka.broker(3).port }],
    endpoints: new Map(),
    transport: {
      clientId: 'test',
      tls: null,
      sasl: null,
      readOnly: true,
      onExchange: ({ api }) => {
        if (api === 'ListOffsets') listings += 1
      },
    },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
  })
  await kafka.untilAlive([2, 3])
})

afterAll(async () => {
  await cluster?.close()
  await kafka?.dispose()
})

async function read() {
  listings = 0
  const { partitions, offlinePlacements } = await takeSnapshot(cluster, true)
  const offline = partitions.filter(({ leader }) => leader === null)
  const options = { durationMs: 10_000, history: true, offlinePlacements, reusesLogs: true }
  const logs = (await cluster.readReplicaLogs(offline, options)).map(({ replicas }) => replicas[0])
  return { logs, epochs: offline.map(({ leaderEpoch }) => leaderEpoch), isAsked: listings > 0 }
}

it('reads a log again after a restart of its broker and after retention, and otherwise reuses it', async () => {
  await expect.poll(async () => (await read()).logs).toMatchObject([{ logEndOffset: 2 }, { logEndOffset: 1 }])
  const first = await read()
  expect(first.isAsked).toBe(false)
  const [sizeBytes, ...others] = new Set(first.logs.map((log) => (log?.kind === 'read' ? log.sizeBytes : null)))
  expect(others).toEqual([])

  await kafka.broker(2).kill()
  const segmentOf = (partition: number) =>
    join(kafka.broker(2).logDirOf(TOPIC, partition), `${TOPIC}-${partition}`, `${'0'.repeat(20)}.log`)
  const aside = join(kafka.folder, 'aside')
  renameSync(segmentOf(0), aside)
  renameSync(segmentOf(1), segmentOf(0))
  renameSync(aside, segmentOf(1))
  await kafka.start(2)
  await kafka.untilAlive([2, 3])
  const swapped = [1, 2].map((logEndOffset) => ({ logEndOffset, sizeBytes }))
  expect(await read()).toMatchObject({ logs: swapped, epochs: first.epochs })

  await setConfig(kafka, TOPIC_RESOURCE, TOPIC, 'retention.ms', '1')
  const expired = [{ logStartOffset: 1 }, { logStartOffset: 0 }]
  await expect.poll(read, { timeout: 30_000 }).toMatchObject({ logs: expired, epochs: first.epochs })
})
