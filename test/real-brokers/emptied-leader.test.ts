import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { startCluster, type TestCluster } from './harness/cluster.js'
import { untilReplicaOnline, untilSessionOver } from './harness/emptied-leader.js'
import { electedBeforeStart, openSteps, stopsAndStarts } from './harness/open-steps.js'
import { PartitionWriter } from './harness/partition-writer.js'

// One of two directories of broker 1 is emptied while 2 and 3 are down with their data (13 and 10 records of 15). Its empty
// logs lead. What the program prints is followed to the letter: nothing is lost that a replica holds.

const folder = ownFolder()
let kafka: TestCluster
let server: string[]
// One cluster for each: an emptied directory would hold what the test before wrote.
beforeEach(async () => {
  kafka = await startCluster({ version: '4.4.0' })
  server = ['--bootstrap-server', kafka.bootstrapServers]
  // Else it is taken for a new cluster, where empty logs are a doubt, no alarm.
  await kafka.createTopic('__consumer_offsets', [[3]])
})
afterEach(async () => {
  await kafka?.dispose()
})

interface Case {
  readonly topic: string
  /** Broker 1 is killed, and back before its session has run out: its empty logs lead at once. */
  readonly killed: boolean
  /** They are seen before they lead, and not while they do. */
  readonly seenBefore: boolean
}

test.each<Case>([
  { topic: 'leads', killed: true, seenBefore: false },
  { topic: 'led-for-a-moment', killed: false, seenBefore: true },
])('$topic: following what is printed loses nothing', async ({ topic, killed, seenBefore }) => {
  const [one, two, three] = [kafka.broker(1), kafka.broker(2), kafka.broker(3)]
  const all = [1, 2, 3, 4, 5, 6].map(() => [1, 2, 3])
  const writer = await PartitionWriter.onNew(kafka, [{ name: topic, assignment: all }])
  await writer.write(10, [1, 2, 3])
  await three.kill()
  await kafka.untilFenced(3)
  await writer.write(3, [1, 2])
  await two.kill()
  await kafka.untilFenced(2)
  await writer.write(2, [1])

  const emptiedDir = one.logDirOf(topic, 0)
  const emptied = writer.partitions.filter(({ partition }) => one.logDirOf(topic, partition) === emptiedDir)
  const names = emptied.map(({ partition }) => `${topic}-${partition}`)
  expect(names.length).toBeLessThan(all.length)
  await (killed ? one.kill() : one.stop())
  const stoppedAt = Date.now()
  await one.emptyLogDir(emptiedDir)
  if (!killed) await untilSessionOver(stoppedAt)
  await one.start({ format: true })
  await kafka.untilAlive([1])

  if (seenBefore) {
    const { alarms } = documentOf(await recovery('status', '--json', ...server))
    expect(alarms.map(({ broker }: { broker: number }) => broker)).toContain(1)
  }
  // Back before its session had run out, it leads at once; on a busy machine it comes too late for that, and leads after the first touch.
  await untilReplicaOnline(kafka, topic)
  for (const { partition } of emptied) await kafka.elect('preferred', topic, partition)
  await kafka.untilDescribed(topic, 'led by the emptied 1 alone', (views) =>
    emptied.every(({ partition }) => views.find((view) => view.partition === partition)?.leader === 1),
  )
  if (!seenBefore) {
    const standing = await recovery('status', '--all', ...server)
    expect(standing.stdout).toMatch(
      new RegExp(
        `^ALARM: Broker 1 .*leads ${names.length} partitions? with an EMPTY log \\(directory .*\\): ${names.join(' ')}\\.`,
        'm',
      ),
    )
    expect(stopsAndStarts(await openSteps(server))[0]).toBe('stop 1')
  }

  await one.stop()
  const none = await recovery('status', ...server)
  expect(none.exit).toBe(3)
  const whileDown = await openSteps(server)
  expect(stopsAndStarts(whileDown).slice(0, 2).sort()).toEqual(['start 2', 'start 3'])
  expect(whileDown.filter(({ kind }) => kind === 'start').slice(0, 2)).toMatchObject([{ disks: [] }, { disks: [] }])
  await three.start()
  await two.start()
  await kafka.untilAlive([2, 3])

  const toElect = electedBeforeStart(await openSteps(server), 1)
  expect(toElect).toEqual(names)
  const file = folder.path(`${topic}.json`)
  await recovery('plan', ...toElect, '--output', file, ...server)
  expect((await recovery('elect', '--plan', file, '--yes', ...server)).stdout).toMatch(`${names.length} elected`)

  const after = documentOf(await recovery('status', '--json', ...server))
  expect(after).toMatchObject({ seenEmpty: [], refills: [{ broker: 1 }] })
  const left = await openSteps(server)
  expect(stopsAndStarts(left)).toEqual(['start 1'])
  expect(left.find(({ kind }) => kind === 'start')?.reason).toMatch(
    `can bring ${all.length - names.length} partitions online`,
  )
  await one.start()
  await kafka.untilDescribed(topic, 'all in sync', (views) => views.every(({ isr }) => isr.length === 3))
  for (const { partition, logs } of writer.partitions) {
    const held = logs.get(names.includes(`${topic}-${partition}`) ? 2 : 1)
    expect(
      (await kafka.consume(topic, partition)).map(({ value }) => value),
      `${topic}-${partition}`,
    ).toEqual(held)
  }
  const { alarms, wiped } = documentOf(await recovery('status', '--json', ...server))
  expect({ alarms, wiped }).toEqual({ alarms: [], wiped: [] })
})

test('started in spite of the alarm, the others are cut to it: that is reported until it is acknowledged', async () => {
  const topic = 'wiped'
  const [one, two, three] = [kafka.broker(1), kafka.broker(2), kafka.broker(3)]
  const writer = await PartitionWriter.onNew(kafka, [{ name: topic, assignment: [[1, 2, 3]] }])
  await writer.write(10, [1, 2, 3])
  await three.kill()
  await kafka.untilFenced(3)
  await writer.write(3, [1, 2])
  await two.kill()
  await kafka.untilFenced(2)
  await writer.write(2, [1])
  await one.kill()
  await one.emptyLogDir(one.logDirOf(topic, 0))
  await one.start({ format: true })
  await kafka.untilAlive([1])
  await untilReplicaOnline(kafka, topic)
  await kafka.elect('preferred', topic, 0)
  await kafka.untilDescribed(topic, 'led by the emptied 1', ([view]) => view?.leader === 1)
  expect((await recovery('status', '--all', ...server)).stdout).toMatch(/^ALARM: Broker 1 .*EMPTY log/m)
  await kafka.start(2, 3)
  await kafka.untilDescribed(topic, 'all in sync', ([view]) => view?.isr.length === 3)
  const reported = await recovery('status', '--all', '--exit-code', ...server)
  expect(reported.exit).toBe(1)
  expect(reported.stdout).toMatch(/^ALARM: WIPED: 1 partition/m)
  // These logs had one segment: stopping the followers would be an outage for nothing.
  for (const follower of [two, three]) {
    const files = readdirSync(join(follower.logDirOf(topic, 0), `${topic}-0`))
    expect(files.filter((name) => name.endsWith('.log.deleted'))).toEqual([])
  }
  expect(reported.stdout).toMatch(/\*\.log\.deleted .* one segment from offset 0 leaves none/)
  expect(reported.stdout).not.toMatch(/\bstop (broker|those|every)|Stopping/i)
  const acknowledged = await recovery('status', '--exit-code', '--acknowledge-wiped', ...server)
  expect(acknowledged.exit).toBe(0)
  expect(acknowledged.stdout).toMatch(/^all is well/m)
})
