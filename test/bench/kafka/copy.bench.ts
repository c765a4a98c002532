import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { copyLogs } from '../../../src/disks/copy/copy-logs.js'
import { LATEST_TIMESTAMP } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import { encodeBatch } from '../../../src/kafka/records/encode-batch.js'
import { outcomes, seenLog, segmentName } from '../../disks/copy/disks.js'
import { startCluster } from '../../real-brokers/harness/cluster.js'
import { listOffset } from '../../real-brokers/harness/raw-reads.js'

// How long a copy of one gigabyte takes, and what the recovery of its segments adds to the broker's start.

const [SEGMENTS, BATCHES, RECORDS, VALUE_BYTES] = [4, 15_625, 16, 1_000]
const END = SEGMENTS * BATCHES * RECORDS

function writeSource(dir: string, clusterId: string): void {
  mkdirSync(join(dir, 'large-0'), { recursive: true })
  writeFileSync(join(dir, 'meta.properties'), `node.id=2\ncluster.id=${clusterId}\n`)
  const record = { timestamp: Date.now(), key: null, value: Buffer.alloc(VALUE_BYTES, 'v'), headers: [] }
  const records = Array.from({ length: RECORDS }, (_, offset) => ({ ...record, offset }))
  const batch = encodeBatch({ records, leaderEpoch: 0 })
  for (let offset = 0; offset < END; offset += RECORDS) {
    batch.writeBigInt64BE(BigInt(offset))
    appendFileSync(join(dir, 'large-0', segmentName(offset - (offset % (BATCHES * RECORDS)))), batch)
  }
  writeFileSync(join(dir, 'large-0', 'leader-epoch-checkpoint'), '0\n1\n0 0\n')
}

async function seconds(run: () => Promise<unknown>): Promise<string> {
  const start = performance.now()
  await run()
  return ((performance.now() - start) / 1000).toFixed(1)
}

it('copies 1 GB and starts the broker on it', async () => {
  const kafka = await startCluster({ version: '4.4.0', brokers: 1 })
  onTestFinished(() => kafka.dispose())
  const [broker, source, clusterId] = [kafka.broker(1), join(kafka.folder, 'source'), kafka.clusterId!]
  await kafka.createTopic('large', [[1]])
  writeSource(source, clusterId)
  await broker.stop()
  const logs = { source: { ...seenLog(2, [0, 1]), logEndOffset: END }, target: seenLog(1, [0, 0]) }
  const before = process.cpuUsage()
  const copy = await seconds(async () => {
    const result = await copyLogs({
      clusterId,
      source: { broker: 2, dirs: [source] },
      target: { broker: 1, dirs: broker.logDirs },
      partitions: [{ topic: 'large', partition: 0, topicId: null, ...logs }],
      folder: join(kafka.folder, 'kept'),
    })
    expect(outcomes(result)).toEqual(['copied'])
  })
  const { user, system } = process.cpuUsage(before)
  const first = await seconds(() => broker.start())
  await expect.poll(async () => (await listOffset(broker, 'large', 0, LATEST_TIMESTAMP)).offset).toBe(END)
  await broker.stop()
  const second = await seconds(() => broker.start())
  process.stdout.write(
    `copy ${copy} s (${((user + system) / 1e6).toFixed(1)} processor s), first start ${first} s, next start ${second} s, load ${loadavg()[0]}\n`,
  )
}, 600_000)
