import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { BROKER_RESOURCE, DescribeConfigs, TOPIC_RESOURCE } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import { LATEST_TIMESTAMP, ListOffsets } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import { bytesText } from '../../../src/lib/text/bytes.js'
import { recovery, start } from '../../cli/harness.js'
import type { TestCluster } from '../harness/cluster.js'
import { FLAWLESS } from '../harness/ledger.js'
import { startLoad } from '../harness/live-load.js'
import {
  BULK,
  BULK_MIB,
  BULK_RECORDS,
  LIVE,
  LOST,
  loseRack,
  recoverArguments,
  SURVIVORS,
  startRacks,
} from '../harness/lost-rack.js'
import { until } from '../harness/until.js'

const TOPICS = [BULK, ...LIVE].map(({ name }) => name).concat('__consumer_offsets')
const THEIRS = [
  { resourceType: BROKER_RESOURCE, resourceName: '5', name: 'leader.replication.throttled.rate', value: '900000000' },
  {
    resourceType: TOPIC_RESOURCE,
    resourceName: 'bulk',
    name: 'follower.replication.throttled.replicas',
    value: '0:4,1:3',
  },
]

/** Every throttle that is set, as "NAME KEY=VALUE". It is read without the program's code. */
async function throttlesOf(kafka: TestCluster): Promise<string[]> {
  const found = new Set<string>()
  for (const id of SURVIVORS) {
    const resources = [
      { resourceType: BROKER_RESOURCE, resourceName: String(id), configurationKeys: null },
      ...TOPICS.map((resourceName) => ({ resourceType: TOPIC_RESOURCE, resourceName, configurationKeys: null })),
    ]
    for (const { resourceName, configs } of (await kafka.broker(id).ask(DescribeConfigs, { resources })).results)
      for (const { name, value, configSource } of configs)
        if (name.includes('.throttled.') && configSource <= 3) found.add(`${resourceName} ${name}=${value}`)
  }
  return [...found].sort()
}

/** The records of `bulk` that this broker's own logs hold. */
async function bulkRecordsOn(kafka: TestCluster, id: number): Promise<number> {
  const partitions = BULK.assignment.map((_, partitionIndex) => ({ partitionIndex, timestamp: LATEST_TIMESTAMP }))
  const { topics } = await kafka.broker(id).ask(ListOffsets, { replicaId: -2, topics: [{ name: 'bulk', partitions }] })
  return topics[0]!.partitions.reduce((sum, { offset }) => sum + Number(offset), 0)
}

/** Kills a slow run once Kafka is copying under its throttle. */
async function killDuringMoves(kafka: TestCluster, rate: number, theirs: readonly string[]): Promise<void> {
  const before = await bulkRecordsOn(kafka, 3)
  const run = start('kafka-recovery', recoverArguments(kafka, '--move-rate', String(rate)))
  await Promise.race([
    until(
      'throttled copies',
      async () => {
        const seen = { records: await bulkRecordsOn(kafka, 3), throttles: await throttlesOf(kafka) }
        return seen.records > before + BULK_RECORDS / 20 && seen.throttles.length > theirs.length
          ? { done: undefined }
          : { seen }
      },
      { everyMs: 500, deadlineMs: 180_000 },
    ),
    run.then(({ stdout, stderr }) => expect.unreachable(`The run has ended by itself: ${stdout}${stderr}`)),
  ])
  run.kill('SIGKILL')
  await run
  expect((await kafka.describe('bulk')).some(({ replicas }) => replicas.some((id) => LOST.includes(id)))).toBe(true)
  expect(await throttlesOf(kafka)).not.toEqual(theirs)
}

test.each([
  { mode: 'kraft', isKilled: false },
  { mode: 'kraft', isKilled: true },
  { mode: 'zookeeper', isKilled: true },
] as const)('a lost rack is replaced under running clients ($mode, killed: $isKilled)', async ({ mode, isKilled }) => {
  const kafka = await startRacks(mode)
  const load = await startLoad(kafka, LIVE, { slowdown: 5 })
  for (const { name, value, ...resource } of THEIRS) {
    const resources = [{ ...resource, configs: [{ name, value, configOperation: 0 }] }]
    await kafka.broker(5).ask(IncrementalAlterConfigs, { resources, validateOnly: false })
  }
  const theirs = THEIRS.map(({ resourceName, name, value }) => `${resourceName} ${name}=${value}`)
  await expect.poll(() => throttlesOf(kafka)).toEqual(theirs)
  await loseRack(kafka)

  if (isKilled) {
    vi.stubEnv('KAFKA_RECOVERY_HOME', join(kafka.folder, 'first-machine'))
    await killDuringMoves(kafka, Math.round((BULK_MIB * 2 ** 20) / 64), theirs)
  }
  vi.stubEnv('KAFKA_RECOVERY_HOME', join(kafka.folder, 'last-machine'))
  const { exit, stdout, stderr } = await recovery(...recoverArguments(kafka))
  const said = `${stdout}${stderr}`.replace(/\s+/g, ' ')
  expect([exit, said]).toEqual([0, expect.stringContaining('The cluster is whole')])
  if (isKilled) expect(said).toContain(`throttles each broker to ${bytesText((BULK_MIB * 2 ** 20) / 64)}/s`)

  for (const topic of TOPICS)
    for (const { replicas, isr } of await kafka.describe(topic))
      expect([replicas.toSorted(), isr.toSorted()]).toEqual([SURVIVORS, SURVIVORS])
  await expect.poll(() => throttlesOf(kafka)).toEqual(theirs)
  for (const id of SURVIVORS) expect(await bulkRecordsOn(kafka, id)).toBe(BULK_RECORDS)
  expect(await load.finish()).toEqual(FLAWLESS)

  for (const id of mode === 'kraft' ? LOST : [])
    expect((await recovery(...recoverArguments(kafka, '--step', `unregister-${id}`).toSpliced(2, 2))).exit).toBe(0)
  const status = () => recovery('status', '--exit-code', '--bootstrap-server', `127.0.0.1:${kafka.broker(3).port}`)
  await expect.poll(status).toMatchObject({ exit: 0 })
})
