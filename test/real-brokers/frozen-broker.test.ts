import { writeFile } from 'node:fs/promises'
import { beforeAll, expect, it } from 'vitest'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery } from '../cli/harness.js'
import type { TestCluster } from './harness/cluster.js'
import { leaveTwoBehind } from './harness/diverge.js'
import { reusedCluster } from './harness/reused-cluster.js'
import { until } from './harness/until.js'

// A broker that freezes (SIGSTOP) between the plan and the election holds the worse log: nothing of the plan depends on it.

const folder = ownFolder()
let kafka: TestCluster
beforeAll(async () => {
  kafka = await reusedCluster()
})

const PARTITIONS = 6
const ASSIGNMENT = Array.from({ length: PARTITIONS }, (_, n) => (n % 2 === 0 ? [1, 3, 2] : [1, 2, 3]))

it('a broker that freezes after the plan stops no election of others', async () => {
  const server = ['--bootstrap-server', `127.0.0.1:${kafka.broker(2).port}`, '--recovery-duration-ms', '2000']
  const topics = ['noticed', 'fenced']
  const diverged = await leaveTwoBehind(
    kafka,
    topics.map((name) => ({ name, assignment: ASSIGNMENT })),
  )
  for (const topic of topics) {
    const file = folder.path(`${topic}.json`)
    await writeFile(file, JSON.stringify({ partitions: [{ topic, partitions: [...ASSIGNMENT.keys()] }] }))
    const ran = await recovery('plan', ...server, '--path-to-json-file', file, '--output', folder.path(`${topic}.plan`))
    expect(ran.exit, ran.stderr).toBe(0)
  }
  const elect = (topic: string) =>
    recovery(
      'elect',
      ...server,
      '--plan',
      folder.path(`${topic}.plan`),
      '--yes',
      '--json',
      '--request-timeout-ms',
      '2000',
      ...ACCEPT_LOSS,
    )

  kafka.broker(3).freeze()
  // At first the controller still counts on it: it is up, and its logs are late.
  const noticed = await elect('noticed')
  expect(noticed.exit, noticed.stdout + noticed.stderr).toBe(0)
  await until('broker 3 to be fenced', async () => {
    const alive = await kafka.broker(2).aliveBrokers()
    return alive.includes(3) ? { seen: alive } : { done: undefined }
  })
  const fenced = await elect('fenced')
  expect(fenced.exit, fenced.stdout + fenced.stderr).toBe(0)

  for (const ran of [noticed, fenced]) expect(documentOf(ran).summary).toEqual({ elected: PARTITIONS })
  for (const topic of topics) {
    const views = await kafka.describe(topic, kafka.broker(2))
    expect(views.map(({ leader }) => leader)).toEqual(ASSIGNMENT.map(() => 2))
    expect(views.map(({ replicas }) => replicas)).toEqual(ASSIGNMENT)
  }
  kafka.broker(3).thaw()
  await kafka.untilAlive([2, 3])
  for (const { topic, partition, logs } of diverged) {
    const records = await kafka.consume(topic, partition)
    expect(records.map(({ value }) => value)).toEqual(logs.get(2))
  }
})
