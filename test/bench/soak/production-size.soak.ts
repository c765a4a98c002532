import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test } from 'vitest'
import { configuredStallMs } from '../../../src/kafka/config/hold-time.js'
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../../src/kafka/protocol/rpc/describe-configs.js'
import { bin } from '../../cli/harness.js'
import { unwrapped } from '../../cli/played.js'
import { saveProfile } from '../../real-brokers/guided/host-commands.js'
import { Site } from '../../real-brokers/guided/site.js'
import { Operated } from '../../real-brokers/guided/stage.js'
import { startCluster, type TestCluster } from '../../real-brokers/harness/cluster.js'
import { kafkaJars } from '../../real-brokers/harness/jars.js'
import { type Entry, judge } from '../../real-brokers/harness/ledger.js'
import { startLoad } from '../../real-brokers/harness/live-load.js'
import { setConfig } from '../../real-brokers/harness/set-config.js'
import { startSlowly } from './slow-start.js'

// A small run: AT_STAKE_MIB=10 KAFKA_RECOVERY_STALL_MS=25000.
const AT_STAKE_MIB = Number(process.env.AT_STAKE_MIB ?? 1024)
const START_MS = configuredStallMs() + 5_000
const RECORD_BYTES = 8_192
const BATCH_RECORDS = 120
const PACED_LOGS = 60
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'

const recordOf = (number: number): string => ''.padEnd(RECORD_BYTES, `${number} `)

/** Writes numbered records until `acknowledged` has this size. */
async function write(
  kafka: TestCluster,
  topic: string,
  mebibytes: number,
  acknowledged: Entry[] = [],
): Promise<Entry[]> {
  while (acknowledged.length * RECORD_BYTES < mebibytes * 2 ** 20) {
    const values = Array.from({ length: BATCH_RECORDS }, (_, index) => acknowledged.length + index)
    const first = await kafka.produce(topic, 0, values.map(recordOf), { acks: -1 })
    acknowledged.push(...values.map((value, index) => ({ offset: first + index, value })))
  }
  return acknowledged
}

async function verdictOf(kafka: TestCluster, topic: string, acknowledged: Entry[]) {
  const log = (await kafka.consume(topic, 0)).flatMap(({ offset, value: text }) => {
    const value = Number.parseInt(text, 10)
    return text === recordOf(value) ? { offset, value } : []
  })
  return judge([{ acknowledged, processed: log, log }])
}

test('one unattended run saves a gigabyte, and outlasts a long start and a throttled follower', async () => {
  const config = {
    'offsets.topic.replication.factor': '2',
    'broker.session.timeout.ms': '9000',
    'initial.broker.registration.timeout.ms': '3600000',
  }
  const kafka = await startCluster({ version: '4.4.0', brokers: 2, config })
  onTestFinished(() => kafka.dispose())
  const stage = new Operated(new Site(kafka))
  const live = {
    name: 'live',
    assignment: [
      [1, 2],
      [1, 2],
    ],
  }
  await kafka.createTopics([live])
  await kafka.createTopics([
    { name: 'bulk', assignment: [[1, 2]], config: { 'segment.bytes': String(2 ** 27) } },
    { name: 'throttled', assignment: [[1, 2]], config: { 'leader.replication.throttled.replicas': '0:2' } },
    { name: 'idle', assignment: Array(PACED_LOGS).fill([1, 2]) },
  ])
  const load = await startLoad(kafka, [live])
  const [bulk, throttled] = [await write(kafka, 'bulk', 1), await write(kafka, 'throttled', 1)]

  // Only broker 1 has the gigabyte, and someone elects broker 2. The start of broker 1 will truncate it all.
  await kafka.broker(2).stop()
  await write(kafka, 'bulk', 2 + AT_STAKE_MIB, bulk)
  await load.untilFlowing(100)
  await stage.site.kill(1)
  await kafka.start(2)
  for (const topic of ['live', 'bulk', 'throttled', 'idle', '__consumer_offsets'])
    for (const { partition } of await kafka.describe(topic)) await kafka.elect('unclean', topic, partition)
  await load.untilFlowing(50)
  await write(kafka, 'throttled', 64, throttled)
  await setConfig(kafka, TOPIC_RESOURCE, 'throttled', 'min.insync.replicas', '2')
  await setConfig(kafka, BROKER_RESOURCE, '2', 'leader.replication.throttled.rate', '204800')

  const robot = await stage.robot(['--profile', 'site'])
  const [starts, statuses]: [Promise<void>[], Promise<string>[]] = [[], []]
  const askStatus = () => statuses.push(robot.run('status').then(({ stdout }) => unwrapped(stdout)))
  const handlers = {
    stop: (id: number) => kafka.broker(id).stop(),
    start: async (id: number) => void starts.push(startSlowly(kafka.broker(id), PACED_LOGS, START_MS, askStatus)),
  }
  const home = join(kafka.folder, 'broker{broker}')
  const hosts = {
    hostPrefix: ['env'],
    serverProperties: join(home, 'server.properties'),
    serverLog: join(home, 'server.log'),
  }
  await saveProfile(robot.home, 'site', kafka.bootstrapServers, handlers, hosts)

  const running = execa(
    process.execPath,
    [bin('kafka-recovery'), 'recover', '--profile', 'site', '--yes', '--accept', RISKS],
    { env: { KAFKA_RECOVERY_HOME: robot.home }, stdin: 'ignore', all: true, reject: false },
  )
  onTestFinished(() => void running.kill('SIGKILL'))
  let printed = ''
  let lifted: Promise<unknown> | null = null
  const { classpath } = await kafkaJars(kafka.version)
  for await (const line of running.iterable({ from: 'all' })) {
    console.log(`${new Date().toISOString().slice(11, 19)} ${line}`)
    printed += `${line}\n`
    // Once the operator has seen the time left, they run the printed command with Kafka's own tool.
    const words = /kafka-configs\.sh (.*?\.rate)/s.exec(printed)?.[1]?.split(/[\s\\]+/)
    if (words !== undefined && /offsets behind, gaining .* left/.test(line))
      lifted ??= execa('java', ['-cp', classpath, 'org.apache.kafka.tools.ConfigCommand', ...words], { reject: false })
  }

  expect((await running).exitCode).toBe(0)
  const whole = { missing: 0, duplicated: 0 }
  expect(await load.finish()).toMatchObject(whole)
  expect(await verdictOf(kafka, 'bulk', bulk)).toMatchObject({ ...whole, outOfOrder: 0 })
  expect(await verdictOf(kafka, 'throttled', throttled)).toMatchObject({ ...whole, moved: 0 })
  const { totals } = JSON.parse(await robot.succeed('incident', 'show', '--json'))
  expect(totals.produced).toBeGreaterThanOrEqual((AT_STAKE_MIB * 2 ** 20) / RECORD_BYTES)
  expect(await Promise.all(starts)).toHaveLength(1)
  expect(printed).toMatch(/\d+ of \d+ logs, .* left/)
  expect(unwrapped(printed)).toMatch(/leader.replication.throttled.rate is 200 KiB\/s on broker 2/)
  expect(await lifted).toMatchObject({ exitCode: 0 })
  const [status] = await Promise.all(statuses)
  expect(status).toContain('Wait for broker 1, which is starting.')
  expect(status).not.toContain('Start broker 1')
}, 1_800_000)
