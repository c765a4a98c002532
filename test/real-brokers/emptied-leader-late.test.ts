import { randomUUID } from 'node:crypto'
import { afterEach, expect, test } from 'vitest'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { type ClusterOptions, startCluster, type TestCluster } from './harness/cluster.js'
import { untilReplicaOnline } from './harness/emptied-leader.js'
import { electedBeforeStart, openSteps, stopsAndStarts } from './harness/open-steps.js'
import { PartitionWriter } from './harness/partition-writer.js'

// Nights in which the program looks late, or where a start is the danger: 10 records on 1, 2 and 3, then 3 dies, 13 on 1 and 2, 2 dies, 15 on 1. Then
// disks are lost. What is printed is followed; what a disk still has afterwards is there in the end. Each was lost by following what was printed before.

const folder = ownFolder()
let kafka: TestCluster
let server: string[]
afterEach(async () => {
  await kafka?.dispose()
})

const TOPIC = 'late'
const PARTITIONS = [0, 1]

async function outage(options: Partial<ClusterOptions> = {}, minIsr = 1): Promise<PartitionWriter> {
  kafka = await startCluster({ version: '4.4.0', logDirsPerBroker: 1, ...options })
  server = ['--bootstrap-server', kafka.bootstrapServers]
  // Else it is taken for a new cluster, where empty logs are a doubt, no alarm.
  await kafka.createTopic('__consumer_offsets', [[3]])
  const assignment = PARTITIONS.map(() => [1, 2, 3])
  const config = { 'min.insync.replicas': String(minIsr) }
  const writer = await PartitionWriter.onNew(kafka, [{ name: TOPIC, assignment, config }])
  await writer.write(10, [1, 2, 3])
  await kafka.broker(3).kill()
  await kafka.untilFenced(3)
  await writer.write(3, [1, 2])
  await kafka.broker(2).kill()
  await kafka.untilFenced(2)
  return writer
}

/** With all of its directories empty. */
async function restartEmptied(...ids: readonly number[]): Promise<void> {
  for (const id of ids) {
    const broker = kafka.broker(id)
    for (const path of broker.logDirs) await broker.emptyLogDir(path)
  }
  for (const id of ids) await kafka.broker(id).launch({ format: true })
  for (const id of ids) await kafka.broker(id).untilStarted()
  await kafka.untilAlive([...ids])
}

/** Whatever touches a partition without a leader does this: a timer, too. */
async function untilLedByEmptied(): Promise<void> {
  // Before that an election passes it by.
  await untilReplicaOnline(kafka, TOPIC)
  for (const partition of PARTITIONS) await kafka.elect('preferred', TOPIC, partition)
  await kafka.untilDescribed(TOPIC, 'led by an emptied broker', (views) => views.every(({ leader }) => leader > 0))
}

const untilInSync = (...ids: readonly number[]) =>
  kafka.untilDescribed(TOPIC, `${ids.join(' and ')} in sync`, (views) =>
    views.every(({ isr }) => ids.every((id) => isr.includes(id))),
  )

/** Elects what status says is to be elected before a start; then that is all of them. */
async function electAsPrinted(): Promise<void> {
  expect(electedBeforeStart(await openSteps(server), 1)).toEqual(PARTITIONS.map((partition) => `${TOPIC}-${partition}`))
  const file = folder.path(`plan-${randomUUID()}.json`)
  await recovery('plan', ...PARTITIONS.map((partition) => `${TOPIC}-${partition}`), '--output', file, ...server)
  const elected = await recovery('elect', '--plan', file, '--yes', '--accept', 'committedLoss', ...server)
  expect(elected.stdout, elected.stderr).toMatch(`${PARTITIONS.length} elected`)
}

/** Everything that this broker held is there, and nothing alarms any more. */
async function expectKeptAs(writer: PartitionWriter, broker: number): Promise<void> {
  await untilInSync(1, 2, 3)
  for (const { partition, logs } of writer.partitions) {
    const kept = (await kafka.consume(TOPIC, partition)).map(({ value }) => value)
    expect(kept, `${TOPIC}-${partition}`).toEqual(logs.get(broker))
  }
  const { alarms, wiped } = documentOf(await recovery('status', '--json', ...server))
  expect({ alarms, wiped }).toEqual({ alarms: [], wiped: [] })
}

/** As the alarm says where 1 and 2 have nothing, and 3 is down with its records. */
async function rescueFrom3(writer: PartitionWriter): Promise<void> {
  await kafka.broker(1).stop()
  await kafka.broker(2).stop()
  await kafka.start(3)
  await electAsPrinted()
  await kafka.start(1, 2)
  await expectKeptAs(writer, 3)
}

test('a killed ELR member wakes the emptied last leader: that one is stopped first', async () => {
  // min.insync.replicas 2: 2 is in the ELR, 1 the last known leader.
  const writer = await outage({}, 2)
  await kafka.broker(1).kill()
  await restartEmptied(1)
  await kafka.untilDescribed(TOPIC, 'the last leader with an empty log', (views) =>
    views.every(({ leader, elr, lastKnownElr }) => leader < 0 && elr?.join() === '2' && lastKnownElr?.join() === '1'),
  )
  const standing = await recovery('status', '--all', ...server)
  expect(standing.stdout).toMatch(
    /^ALARM: Broker 1 .*EMPTY log of 2 partitions.* When broker 2 starts, broker 1 may become/m,
  )
  expect(stopsAndStarts(await openSteps(server))[0]).toBe('stop 1')
  // Its metadata directory is a new one, too: the old one's entry among the observers does not make its view an old one.
  expect(standing.stdout + standing.stderr).not.toMatch(/may be (old|stale)/)
  await kafka.broker(1).stop()
  // Broker 2 is in the ELR and may lead at once, so broker 3 is read before it.
  expect(stopsAndStarts(await openSteps(server)).slice(0, 2)).toEqual(['start 3', 'start 2'])
  await kafka.start(2, 3)
  await electAsPrinted()
  await kafka.start(1)
  await expectKeptAs(writer, 2)
})

test('two emptied brokers are in sync with each other: both are stopped before the third starts', async () => {
  const writer = await outage()
  await kafka.broker(1).kill()
  await kafka.untilFenced(1)
  await restartEmptied(1, 2)
  await untilLedByEmptied()
  await untilInSync(1, 2)
  const { alarms } = documentOf(await recovery('status', '--json', ...server))
  expect(new Set(alarms.map(({ code }: { code: string }) => code))).toEqual(new Set(['emptyLogLeads']))
  const toStop = new Set(
    alarms.flatMap(({ broker, alsoStop }: { broker: number; alsoStop: number[] }) => [broker, ...alsoStop]),
  )
  expect(toStop).toEqual(new Set([1, 2]))
  await rescueFrom3(writer)
})

test('an alarm goes on when a follower that was cut takes over', async () => {
  const writer = await outage()
  await kafka.broker(1).kill()
  await restartEmptied(1)
  await untilLedByEmptied()
  expect((await recovery('status', '--all', ...server)).stdout).toMatch(/^ALARM: Broker 1 .*EMPTY log/m)
  // Started in spite of it, and then 1 is restarted by what restarts it.
  await kafka.start(2)
  await untilInSync(1, 2)
  await kafka.broker(1).stop()
  await kafka.start(1)
  await untilInSync(1, 2)
  await kafka.untilDescribed(TOPIC, 'led by 2', (views) => views.every(({ leader }) => leader === 2))
  const { stdout } = await recovery('status', '--all', ...server)
  expect(stdout).toMatch(
    /^ALARM: Broker 2 .*leads 2 partitions with an EMPTY log.* on broker 3 are unavailable.*Broker 1 has truncated/m,
  )
  expect(stopsAndStarts(await openSteps(server)).slice(0, 3)).toEqual(['stop 1', 'stop 2', 'start 3'])
  await rescueFrom3(writer)
})

test('an emptied leader that was written to, or whose directory was taken out, is asked about before any start', async () => {
  const writer = await outage({ logDirsPerBroker: 2 })
  const one = kafka.broker(1)
  const gone = one.logDirOf(TOPIC, 0)
  const kept = one.logDirs.filter((path) => path !== gone)
  expect(one.logDirOf(TOPIC, 1)).not.toBe(gone)
  await one.kill()
  await kafka.untilFenced(1)
  await one.setLogDirs(`log.dirs=${kept.join(',')}`)
  await one.start()
  await kafka.untilAlive([1])
  await untilLedByEmptied()
  await kafka.produce(TOPIC, 0, ['new'], { acks: 1 })
  const { stdout } = await recovery('status', '--all', ...server)
  expect(stdout).not.toMatch(/^ALARM/m)
  // The leader's directory has old records of late-1, so its question waits for the answer about a stopped disk.
  expect((await openSteps(server))[0]).toMatchObject({ kind: 'declare', broker: 2 })
  await recovery('declare', '--broker', '2', '--disks', 'intact', ...server)
  const [question] = await openSteps(server)
  expect(question).toMatchObject({ kind: 'declare', broker: 1, partitions: [{ topic: TOPIC, partition: 0 }] })
  expect(question?.reason).toMatch(/no record from before the outage/)
  expect(stdout).toMatch(/^summary: .* 1 with a leader that may have lost its log/m)
  expect((await recovery('declare', '--broker', '1', '--disks', 'emptied', ...server)).exit).toBe(0)
  expect(stopsAndStarts(await openSteps(server)).slice(0, 3)).toEqual(['stop 1', 'start 3', 'start 2'])
  await one.stop()
  await kafka.start(2, 3)
  await kafka.untilAlive([2, 3])
  expect(electedBeforeStart(await openSteps(server), 1)).toEqual([`${TOPIC}-0`])
  const file = folder.path('note.json')
  await recovery('plan', `${TOPIC}-0`, '--output', file, ...server)
  const elected = await recovery('elect', '--plan', file, '--yes', '--accept', 'committedLoss', ...server)
  expect(elected.stdout, elected.stderr).toMatch('1 elected')
  await kafka.start(1)
  await expectKeptAs(writer, 2)
})

/** Broker 1 leads on a new disk, and broker 2 copies its log. Then they restart in this order, while broker 3 is down. */
async function copiedEpochsAgo(restarts: readonly number[], options: Partial<ClusterOptions> = {}) {
  const writer = await outage(options)
  await kafka.broker(1).kill()
  await restartEmptied(1)
  await untilLedByEmptied()
  for (const partition of PARTITIONS) await kafka.produce(TOPIC, partition, ['new'], { acks: 1 })
  await kafka.start(2)
  // Each restart moves the leadership, which raises the epoch. No run of the program sees any of this.
  for (const id of restarts) {
    await untilInSync(1, 2)
    await kafka.broker(id).stop()
    await kafka.start(id)
  }
  await untilInSync(1, 2)
  await recovery('declare', '--broker', '3', '--disks', 'intact', ...server)
  return writer
}

test('an emptied log that was copied several epochs ago is doubted once its broker is declared', async () => {
  await copiedEpochsAgo([1, 2, 1, 2])
  const ofBroker3 = async () => (await openSteps(server)).find(({ broker }) => broker === 3)
  expect(await ofBroker3()).toMatchObject({ kind: 'start' })
  await recovery('declare', '--broker', '1', '--disks', 'emptied', ...server)
  expect(await ofBroker3()).toMatchObject({
    kind: 'declare',
    partitions: PARTITIONS.map((partition) => ({ partition })),
  })
  const logDirs = kafka.broker(3).logDirs.flatMap((path) => ['--log-dir', path])
  await recovery('declare', '--broker', '3', '--disks', 'intact', ...logDirs, ...server)
  await recovery('recover', '--yes', '--step', 'inspect-3', ...server)
  expect(stopsAndStarts(await openSteps(server)).slice(0, 3)).toEqual(['stop 2', 'stop 1', 'start 3'])
})

test('if only another directory of the old replica can be mounted, the leader of a copied log is stopped', async () => {
  const writer = await copiedEpochsAgo([2, 1, 2, 1], { logDirsPerBroker: 3 })
  await kafka.untilDescribed(TOPIC, 'led by 2', (views) => views.every(({ leader }) => leader === 2))
  await recovery('declare', '--broker', '1', '--disks', 'refilled', ...server)
  await recovery('declare', '--broker', '2', '--disks', 'intact', ...server)
  const three = kafka.broker(3)
  const mounted = three.logDirOf('__consumer_offsets', 0)
  expect(PARTITIONS.map((partition) => three.logDirOf(TOPIC, partition))).not.toContain(mounted)
  await recovery('declare', '--broker', '3', '--disks', 'intact', '--log-dir', mounted, ...server)
  await recovery('recover', '--yes', '--step', 'inspect-3', ...server)
  const steps = await openSteps(server)
  expect(steps.map(({ kind }) => kind)).not.toContain('giveUp')
  expect(stopsAndStarts(steps).slice(0, 2)).toEqual(['stop 1', 'stop 2'])
  await rescueFrom3(writer)
})
