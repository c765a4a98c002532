import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, inject, it } from 'vitest'
import { ownFolder } from '../cli/harness.js'
import { type ScreenProgram, startProgram } from '../terminal/harness/screen-program.js'
import { acknowledge, moveTo } from '../terminal/harness/simulated-console.js'
import type { TestCluster } from './harness/cluster.js'
import { leaveTwoBehind } from './harness/diverge.js'
import type { DivergedPartition } from './harness/partition-writer.js'
import { reusedCluster } from './harness/reused-cluster.js'

// Proves: on real brokers the console, in a real pty, finds what is offline, compares the logs, plans, elects and reports; order and records are as before.

const TOPICS = [
  {
    name: 'lags',
    assignment: [
      [1, 2, 3],
      [3, 1, 2],
    ],
  },
  { name: 'lags-too', assignment: [[2, 3, 1]] },
]
/** A real read takes longer than a simulated one, on a machine that runs brokers as well. */
const LIMIT = 60_000

const folder = ownFolder()
let kafka: TestCluster
let partitions: DivergedPartition[]
let screen: ScreenProgram | null = null
beforeAll(async () => {
  kafka = await reusedCluster()
  partitions = await leaveTwoBehind(kafka, TOPICS)
})
afterAll(async () => {
  await screen?.dispose()
})

/** All that an election or a reassignment could change. */
const state = () => Promise.all(TOPICS.map(({ name }) => kafka.describe(name)))

it('sees, compares, plans and elects the best logs; the broker that was away comes back as a follower', async () => {
  const home = folder.path('home')
  const before = await state()
  const bin = join(inject('packageRoot'), 'bin/kafka-recovery.js')
  const opened = startProgram(process.execPath, [bin, '--bootstrap-server', kafka.bootstrapServers], {
    cwd: folder.path('.'),
    env: { KAFKA_RECOVERY_HOME: home },
  })
  screen = opened

  // 1 is in ELR and away: to wait for it is better, and that is what the first screen says.
  await opened.waitFor('3 OFFLINE of 3', LIMIT)
  opened.send('1')
  await opened.waitFor(/3 (partitions )?waiting for a broker to start/, LIMIT)
  expect(opened.text()).toContain('2/3 brokers up')
  expect(opened.text()).not.toContain('SIMULATED')
  await moveTo(opened, /^> +lags-0 /)

  // What the logs hold was written by this test: 10 to all, 5 more to 1 and 2, 3 more to 1 alone.
  opened.send('\r')
  await opened.waitFor(/IF ELECTED.*Verdict/s)
  const compared = opened.text()
  expect(compared).toMatch(/^ {3}1 +down, not read +\? +\? +cannot; may hold more/m)
  expect(compared).toMatch(/^> {2}2 \(best\) +\S+ +15 +\d+ +truncates 0 \+ \?/m)
  expect(compared).toMatch(/^ {3}3 +\S+ +10 +\d+ +truncates 5 \+ \?/m)
  opened.send('h')
  await opened.waitFor(/> +lags-0 /)

  opened.send('P')
  await opened.waitFor('"gone 1"')
  opened.send('gone 1\r')
  await opened.waitFor('3 to elect')
  for (const [name, method] of [
    ['lags-0', 're-ordered from [1, 2, 3]'],
    ['lags-1', 're-ordered from [3, 1, 2]'],
    ['lags-too-0', 'no reordering needed [2, 3, 1]'],
  ]) {
    await moveTo(opened, new RegExp(`^> +${name} +2 `))
    await opened.waitFor(`Broker 2 leads, ${method}`)
  }
  opened.send('a')
  await acknowledge(opened, `elect 3 partitions`)
  opened.send(`elect 3 partitions`)
  await opened.waitFor(`> elect 3 partitions`)
  expect(await state()).toEqual(before)

  opened.send('\r')
  await opened.waitFor('3 elected', LIMIT)
  await opened.waitFor('may have lost more (?): the log')
  const after = await state()
  expect(after.map((views) => views.map(({ replicas, leader }) => [replicas, leader]))).toEqual(
    TOPICS.map(({ assignment }) => assignment.map((replicas) => [replicas, 2])),
  )
  for (const { topic, partition, logs } of partitions) {
    const records = await kafka.consume(topic, partition)
    expect(records.map(({ value }) => value)).toEqual(logs.get(2))
  }
  const [report = ''] = readdirSync(join(home, 'reports'))
  expect(JSON.parse(readFileSync(join(home, 'reports', report), 'utf8')).summary).toEqual({ elected: 3 })
  await opened.waitFor((lines) => !lines[0]?.includes('OFFLINE'))

  // The one that led last is late: it follows, and what it alone had is what was said to be at stake.
  await kafka.start(1)
  await opened.waitFor('3/3 brokers up', LIMIT)
  for (const { name } of TOPICS) {
    await kafka.untilDescribed(name, 'led by 2, followed by all', (views) =>
      views.every(({ leader, isr }) => leader === 2 && isr.length === 3),
    )
  }
  opened.send('5')
  await opened.waitFor('Broker 1 is up, was down.')
  expect(opened.text()).toContain('Online again, elected here, on broker 2')
  expect(opened.text()).toContain('Elected 3 of 3')
  opened.send('q')
  expect((await opened.exited).code).toBe(0)
  expect(opened.state).toMatchObject({ alternateScreen: false, cursorVisible: true, bracketedPaste: false })
  expect(opened.text()).toContain('0 of 3 partitions offline')
  expect(opened.text()).toContain('last recovery: 3 elected')
})
