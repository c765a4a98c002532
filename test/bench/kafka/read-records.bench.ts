import { loadavg } from 'node:os'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { batchesIn, isIntact } from '../../../src/kafka/records/read-batches.js'
import { startCluster, type TestCluster } from '../../real-brokers/harness/cluster.js'
import { kafkaJars } from '../../real-brokers/harness/jars.js'
import { connectTo } from '../../real-brokers/harness/replica-records.js'

// How fast the records of a replica are read and checked, beside kafka-consumer-perf-test, which reads the same as a consumer.

const VERSION = '4.4.0'
const RECORD_BYTES = 1_000
const RECORDS = Number(process.env.BENCH_RECORDS ?? 1_073_742)
const RUNS = 3

let kafka: TestCluster
beforeAll(async () => {
  kafka = await startCluster({ version: VERSION, brokers: 1, config: { 'offsets.topic.replication.factor': '1' } })
  await kafka.createTopic('filled', [[1]])
  const props = ['--producer-props', `bootstrap.servers=${kafka.bootstrapServers}`, 'acks=1', 'batch.size=262144']
  const size = ['--num-records', String(RECORDS), '--record-size', String(RECORD_BYTES), '--throughput', '-1']
  await tool('ProducerPerformance', '--topic', 'filled', ...size, ...props, 'linger.ms=20')
}, 600_000)
afterAll(() => kafka?.dispose())

async function tool(name: string, ...args: string[]): Promise<string> {
  const { classpath } = await kafkaJars(VERSION)
  const { stdout } = await execa('java', ['-Xmx512M', '-cp', classpath, `org.apache.kafka.tools.${name}`, ...args], {
    stderr: 'ignore',
  })
  return stdout
}

it('is measured beside kafka-consumer-perf-test', { timeout: 600_000 }, async () => {
  const cluster = await connectTo(kafka)
  let largest = 0
  const read = async () => {
    const fetch = (offset: number) =>
      cluster.records.fetch(1, [{ topic: 'filled', partition: 0, offset }], { maxBytes: 8 << 20, timeoutMs: 60_000 })
    let records = 0
    for (let next = fetch(0); ;) {
      const [answer] = await next
      const batches = answer?.kind === 'records' ? [...batchesIn(answer.bytes)] : []
      const last = batches.at(-1)
      if (last === undefined) break
      // The broker reads on while these are checked.
      next = fetch(last.lastOffset + 1)
      for (const batch of batches) {
        if (!isIntact(batch)) throw new Error(`a wrong checksum at ${batch.baseOffset}`)
        records += batch.records
      }
      largest = Math.max(largest, process.memoryUsage.rss())
    }
    expect(records).toBe(RECORDS)
  }
  const consume = async () => {
    const server = ['--bootstrap-server', kafka.bootstrapServers]
    const told = await tool('ConsumerPerformance', ...server, '--topic', 'filled', '--messages', String(RECORDS))
    expect(told).toContain(String(RECORDS))
  }
  const seconds: Record<'read' | 'consume', number[]> = { read: [], consume: [] }
  try {
    for (let run = 0; run < RUNS; run++) {
      for (const [name, work] of [
        ['read', read],
        ['consume', consume],
      ] as const) {
        const started = performance.now()
        await work()
        seconds[name].push((performance.now() - started) / 1000)
      }
    }
  } finally {
    await cluster.close()
  }
  const median = (values: number[]) => values.toSorted((a, b) => a - b)[Math.floor(RUNS / 2)] ?? Number.NaN
  const [ours, consumed] = [median(seconds.read), median(seconds.consume)]
  process.stdout.write(
    `Kafka ${VERSION}, ${((RECORDS * RECORD_BYTES) / 2 ** 30).toFixed(2)} GiB, medians of ${RUNS} runs (load ${loadavg()[0]?.toFixed(1)}):\n` +
      `  kafka-consumer-perf-test ${consumed.toFixed(1)} s\n` +
      `  read and checked         ${ours.toFixed(1)} s, ${(ours / consumed).toFixed(2)} of it; at most ${Math.round(largest / 1e6)} MB of memory\n`,
  )
})
