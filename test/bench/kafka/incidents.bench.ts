import { mkdir, readdir, rm } from 'node:fs/promises'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { execa } from 'execa'
import { afterAll, afterEach, describe, it } from 'vitest'
import { count } from '../../../src/lib/text/wording.js'
import { bin } from '../../cli/harness.js'
import { Site } from '../../real-brokers/guided/site.js'
import { Operated } from '../../real-brokers/guided/stage.js'
import { startCluster, type TestCluster } from '../../real-brokers/harness/cluster.js'
import { type LiveLoad, launchLoad, startLoad } from '../../real-brokers/harness/live-load.js'
import { tear } from '../../real-brokers/harness/torn-segment.js'
import { until } from '../../real-brokers/harness/until.js'
import { BROKER_USER, operatorsOverSsh } from '../../real-brokers/hosts/reached.js'
import { PATIENT, VERSION } from './usual-incident.js'

// Prints the acknowledged records lost and the time offline, with a plain start and with `recover` (docs/performance.md).
// Three brokers have six partitions with three replicas and min ISR 2. A producer sends 50 records a second to each with
// acks=all, and a consumer group reads them. A record is lost if it was acknowledged, and is not in the topic at the end.
//
// Each incident is caused once, and both methods begin with a copy of its disks, and with new clients. A plain start
// starts every broker that can start, and runs Kafka's unclean election wherever that brings no leader, so its loss
// depends on which replica Kafka elects. The time runs from the first command, which may be the operator's declaration
// about broker 1, until every partition has acknowledged a write.
//
// `-t NAME` chooses an incident, and SHOW_STEPS=1 prints each line of `recover` with its time.

const ALL = [1, 2, 3]
/** Every order of the replicas, since an unclean election takes the first one that is alive. */
const ASSIGNMENT = ['123', '132', '213', '231', '312', '321'].map((order) => [...order].map(Number))
const TOPIC = { name: 'orders', assignment: ASSIGNMENT, config: { 'min.insync.replicas': '2' } }
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'
/** The harness shortens Kafka's timeouts, for which both methods wait. These are the defaults. */
const DEFAULTS = {
  'broker.session.timeout.ms': '9000',
  'broker.heartbeat.interval.ms': '2000',
  'offsets.topic.replication.factor': '3',
}
/** What the producer sends to each partition in five seconds. */
const RECORDS = 250

interface Incident {
  readonly combined?: boolean
  /** Leaves every broker down. */
  cause(kafka: TestCluster, load: LiveLoad): Promise<void>
  /** The brokers that run again when the operator arrives. */
  readonly running: readonly number[]
  /** What the operator knows about the disk of broker 1. */
  readonly declared?: 'emptied' | 'gone'
}

const INCIDENTS: Readonly<Record<string, Incident>> = {
  'intact-disks': { cause: failInTurn, running: [2, 3] },
  'replaced-disk': { cause: loseLastLeadersDisk, running: [2, 3], declared: 'emptied' },
  'dead-broker': { cause: loseLastLeadersDisk, running: [2, 3], declared: 'gone' },
  'power-loss': { cause: losePower, running: [], combined: true },
}

/** Broker 3 stops and falls behind. Then broker 2 is killed, and then broker 1, which is the last leader. */
async function failInTurn(kafka: TestCluster, load: LiveLoad): Promise<void> {
  await kafka.broker(3).stop()
  await load.untilFlowing(RECORDS)
  for (const id of [2, 1]) await new Site(kafka).kill(id)
}

async function loseLastLeadersDisk(kafka: TestCluster, load: LiveLoad): Promise<void> {
  await failInTurn(kafka, load)
  await new Site(kafka).empty(1, kafka.broker(1).logDirs)
  await kafka.broker(1).formatMissingDirs()
}

/** Two replicas of each partition lose their last second. Each node has a third of the whole logs. */
async function losePower(kafka: TestCluster): Promise<void> {
  for (const node of kafka.brokers) node.freeze()
  await killAll(kafka)
  for (const partition of ASSIGNMENT.keys()) {
    const torn = kafka.brokers.filter((_, index) => index !== partition % ALL.length)
    for (const node of torn) tear(node, { topic: TOPIC.name, partition, share: 0 })
  }
}

async function killAll({ brokers, controllers }: TestCluster): Promise<void> {
  await Promise.all([
    ...brokers.map((node) => node.kill()),
    ...controllers.map(({ process }) => process.end('SIGKILL')),
  ])
}

async function copyNodes(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true })
  for (const node of (await readdir(from)).filter((name) => /^(broker\d|controller)$/.test(name))) {
    await rm(join(to, node), { recursive: true, force: true })
    await execa('cp', ['-a', join(from, node), to])
  }
}

/** Starts every broker that can start, and asks Kafka for an unclean election wherever that brings no leader. */
async function plainStart(kafka: TestCluster, { running, declared }: Incident): Promise<void> {
  const usable = declared === 'gone' ? running : ALL
  await kafka.start(...usable.filter((id) => !running.includes(id)))
  for (const topic of [TOPIC.name, '__consumer_offsets']) {
    const partitions = await kafka.untilDescribed(topic, 'the replicas to be online', (all) =>
      all.every(({ offlineReplicas }) => !offlineReplicas.some((id) => usable.includes(id))),
    )
    for (const { partition, leader } of partitions) if (leader < 0) await kafka.elect('unclean', topic, partition)
  }
}

const operator = operatorsOverSsh()
const secondsSince = (startedAt: number): string => ((performance.now() - startedAt) / 1000).toFixed(1)

async function recover(kafka: TestCluster, { declared }: Incident): Promise<void> {
  const startedAt = performance.now()
  const robot = await operator(new Operated(new Site(kafka)))
  if (declared !== undefined) await robot.succeed('declare', '--broker', '1', '--disks', declared)
  const args = [bin('kafka-recovery'), 'recover', '--profile', 'site', '--yes', '--accept', RISKS]
  const env = { KAFKA_RECOVERY_HOME: robot.home, KAFKA_RECOVERY_HOLD_MS: undefined }
  for await (const line of execa(process.execPath, args, { env, stdin: 'ignore' })) {
    if (process.env.SHOW_STEPS) process.stdout.write(`${secondsSince(startedAt)} ${line}\n`)
  }
}

/** The seconds from now until every partition has acknowledged a record. */
function timeOffline({ ledgers }: LiveLoad): Promise<string> {
  const startedAt = performance.now()
  const probe = () => {
    const silent = [...ledgers].filter(([, { acknowledged }]) => acknowledged.length === 0).map(([name]) => name)
    return silent.length === 0 ? { done: secondsSince(startedAt) } : { seen: silent }
  }
  return until('every partition to take writes', probe, PATIENT)
}

/**
 * Counts the acknowledged records that the topic lacks, without waiting for the producer to end. It may never do so: if
 * a new producer's first batch is refused and its second is accepted, the first stays out of sequence, and is retried.
 */
async function countMissing(kafka: TestCluster, { ledgers }: LiveLoad): Promise<number> {
  let missing = 0
  for (const [partition, { acknowledged }] of [...ledgers.values()].entries()) {
    const soFar = [...acknowledged]
    const stored = new Set((await kafka.consume(TOPIC.name, partition)).map(({ value }) => Number(value)))
    missing += soFar.filter(({ value }) => !stored.has(value)).length
  }
  return missing
}

const HEADINGS = ['incident', 'acknowledged before', 'plain start', '`recover`']
const rows = [HEADINGS, HEADINGS.map(() => '---')]

afterAll(() => {
  const table = rows.map((cells) => `| ${cells.join(' | ')} |\n`).join('')
  process.stdout.write(`Kafka ${VERSION}, load ${loadavg()[0]?.toFixed(1)}\n${table}`)
})

describe.each(Object.entries(INCIDENTS))('%s', (name, incident) => {
  const row = [name, 'failed', 'failed', 'failed']
  let kafka: TestCluster
  let before: LiveLoad
  afterEach(() => killAll(kafka))
  afterAll(() => kafka?.dispose(), 120_000)

  it('is caused while clients run', async () => {
    rows.push(row)
    const layout = { combined: incident.combined ?? false, metadataInLogDir: true, logDirsPerBroker: 1 }
    kafka = await startCluster({ version: VERSION, ...layout, uid: BROKER_USER, config: DEFAULTS })
    await kafka.createTopics([TOPIC])
    before = await startLoad(kafka, [TOPIC])
    await before.untilFlowing(RECORDS)
    await incident.cause(kafka, before)
    await killAll(kafka)
    await copyNodes(kafka.folder, join(kafka.folder, 'damaged'))
    row[1] = count([...before.ledgers.values()].flatMap(({ acknowledged }) => acknowledged).length)
  })

  it.each([
    ['plain start', plainStart],
    ['`recover`', recover],
  ])('%s', async (method, bringBack) => {
    await copyNodes(join(kafka.folder, 'damaged'), kafka.folder)
    const load = await launchLoad(kafka, [TOPIC], { firstValue: 1_000_000 })
    for (const { process } of kafka.controllers) await process.launch('start')
    for (const { process } of kafka.controllers) await process.untilAnswering()
    await kafka.start(...incident.running)
    const [seconds] = await Promise.all([timeOffline(load), bringBack(kafka, incident)])
    const lost = (await countMissing(kafka, load)) + (await countMissing(kafka, before))
    row[HEADINGS.indexOf(method)] = `${count(lost)} lost, ${seconds} s offline`
  })
})
