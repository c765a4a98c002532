import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, inject, it } from 'vitest'
import { ownFolder } from '../cli/harness.js'
import { answerQuestions, BARS, confirm, moveTo, press, readConfirmation } from '../terminal/harness/operate.js'
import { type ScreenProgram, startProgram } from '../terminal/harness/screen-program.js'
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

it('compares the logs, and elects the chosen broker; the broker that was away comes back as a follower', async () => {
  const home = folder.path('home')
  const before = await state()
  const bin = join(inject('packageRoot'), 'bin/kafka-recovery.js')
  const opened = startProgram(process.execPath, [bin, '--bootstrap-server', kafka.bootstrapServers], {
    cwd: folder.path('.'),
    env: { KAFKA_RECOVERY_HOME: home },
  })
  screen = opened

  // 1 is in ELR and away: to wait for it is better, and that is what the first screen says.
  await opened.waitFor(BARS, LIMIT)
  expect(opened.text()).toMatch(/2\/3 brokers.*3 offline.*> +lags-0 +offline +waits for broker 1/s)
  expect(opened.text()).not.toContain('SIMULATED')
  // What the logs hold was written by this test: 10 to all, 5 more to 1 and 2, 3 more to 1 alone.
  expect(opened.text()).toMatch(/^1 +down, not read +\? +\? +cannot; may hold more/m)
  expect(opened.text()).toMatch(/^2 \(best\) +\S+ +15 +\d+ +truncates 0 \+ \?/m)
  expect(opened.text()).toMatch(/^3 +\S+ +10 +\d+ +truncates 5 \+ \?/m)

  await press(opened, 'al', 'as recommended')
  await moveTo(opened, /broker 2 +3 partitions/)
  await press(opened, '\r', 'elect 2, by hand')
  opened.send('r')
  await answerQuestions(opened)
  expect((await readConfirmation(opened)).text.replace(/\s+/g, ' ')).toMatch(
    /Chosen by hand: broker 2 leads (lags[\w-]+, )+without waiting for broker 1/,
  )
  await confirm(opened, async () => expect(await state()).toEqual(before))
  await opened.waitFor('The marked partitions have a leader.', LIMIT)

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
  await opened.waitFor((lines) => !lines[0]?.includes('offline'))

  // The one that led last is late: it follows, and what it alone had is what was said to be at stake.
  await kafka.start(1)
  await opened.waitFor('3/3 brokers', LIMIT)
  for (const { name } of TOPICS) {
    await kafka.untilDescribed(name, 'led by 2, followed by all', (views) =>
      views.every(({ leader, isr }) => leader === 2 && isr.length === 3),
    )
  }
  await press(opened, 'i', 'Incident of cluster')
  const lastPage = () => {
    opened.send('\x1b[F')
    return opened.text()
  }
  await expect.poll(lastPage).toContain('Broker 1 is up.')
  opened.send('q')
  expect((await opened.exited).code).toBe(0)
  expect(opened.state).toMatchObject({ alternateScreen: false, cursorVisible: true, bracketedPaste: false })
  expect(opened.text()).toContain('0 of 3 partitions offline')
})
