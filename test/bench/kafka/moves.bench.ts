import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { recovery } from '../../cli/harness.js'
import type { TestCluster } from '../../real-brokers/harness/cluster.js'
import { startLoad } from '../../real-brokers/harness/live-load.js'
import {
  BULK,
  BULK_MIB,
  LIVE,
  LOST,
  loseRack,
  recoverArguments,
  runTool,
  startRacks,
} from '../../real-brokers/harness/lost-rack.js'
import { until } from '../../real-brokers/harness/until.js'

// Prints how long the moves after a lost rack take without a throttle, through `recover` and through Kafka's own tool.
// `recover` goes first, on cold brokers. The new replicas are then removed, and Kafka's tool adds the same ones again.

const TOPICS = [BULK, ...LIVE]

interface Assignment {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
}

async function assignmentsOf(kafka: TestCluster): Promise<Assignment[]> {
  const described = await Promise.all(TOPICS.map(({ name }) => kafka.describe(name)))
  return TOPICS.flatMap(({ name: topic }, index) =>
    described[index]!.map(({ partition, replicas }) => ({ topic, partition, replicas })),
  )
}

/** Runs kafka-reassign-partitions, and waits until each partition has its replicas in sync. */
async function reassign(kafka: TestCluster, partitions: readonly Assignment[]): Promise<void> {
  const file = join(kafka.folder, 'reassignment.json')
  writeFileSync(file, JSON.stringify({ version: 1, partitions }))
  await runTool(
    kafka,
    `kafka-reassign-partitions.sh --bootstrap-server 127.0.0.1:${kafka.broker(3).port} --execute --reassignment-json-file ${file}`,
  )
  for (const { name } of TOPICS) {
    const sizeOf = (index: number) =>
      partitions.find(({ topic, partition }) => topic === name && partition === index)!.replicas.length
    await until(
      'the reassignment',
      async () => {
        const open = (await kafka.describe(name)).filter(
          ({ partition, isr, replicas }) => isr.length !== sizeOf(partition) || replicas.length !== isr.length,
        )
        return open.length === 0 ? { done: undefined } : { seen: open.length }
      },
      { everyMs: 250, deadlineMs: 600_000 },
    )
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const begunMs = performance.now()
  await work()
  return (performance.now() - begunMs) / 1_000
}

it('moves after a lost rack', async () => {
  const kafka = await startRacks('kraft')
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(kafka.folder, 'home'))
  await startLoad(kafka, LIVE, { slowdown: 5 })
  await loseRack(kafka)
  const survivors = (await assignmentsOf(kafka)).map((one) => ({
    ...one,
    replicas: one.replicas.filter((id) => !LOST.includes(id)),
  }))
  const own = await secondsOf(async () =>
    expect(await recovery(...recoverArguments(kafka, '--move-rate', '0'))).toMatchObject({ exit: 0 }),
  )
  const targets = await assignmentsOf(kafka)
  await reassign(kafka, survivors)
  const kafkas = await secondsOf(() => reassign(kafka, targets))
  console.log(
    `${BULK_MIB} MiB: recover ${own.toFixed(1)} s, kafka-reassign-partitions ${kafkas.toFixed(1)} s, ratio ${(own / kafkas).toFixed(2)}`,
  )
})
