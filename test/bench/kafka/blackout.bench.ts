import { loadavg } from 'node:os'
import { execa } from 'execa'
import { expect, it, onTestFinished } from 'vitest'
import { bin } from '../../cli/harness.js'
import { Site } from '../../real-brokers/guided/site.js'
import { Operated } from '../../real-brokers/guided/stage.js'
import { startCluster } from '../../real-brokers/harness/cluster.js'
import { startLoad } from '../../real-brokers/harness/live-load.js'
import { BROKER_USER, operatorsOverSsh } from '../../real-brokers/hosts/reached.js'
import { untilInSync, VERSION } from './usual-incident.js'

// `recover` beside a plain start of all nodes, after a power loss of three combined nodes (npm run bench:kafka).
// The time runs until all replicas are in sync. `recover` starts the controllers first, waits until the brokers are fenced,
// and then restarts the nodes as brokers one after the other.
// BENCH_BASELINE names the executable of another build to time as well. SHOW_STEPS=1 prints each line with its time.

const ALL = [1, 2, 3]
const TOPIC = { name: 'orders', assignment: Array(30).fill(ALL), config: { 'min.insync.replicas': '2' } }
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic'
/** The harness shortens Kafka's timeouts, for which both sides wait. These are the defaults. */
const DEFAULTS = {
  'broker.session.timeout.ms': '9000',
  'broker.heartbeat.interval.ms': '2000',
  'offsets.topic.replication.factor': '3',
}

const operator = operatorsOverSsh()
const secondsSince = (startedAt: number): number => (performance.now() - startedAt) / 1000

async function recover(stage: Operated, program: string): Promise<void> {
  const env = { KAFKA_RECOVERY_HOME: (await operator(stage)).home }
  const args = [program, 'recover', '--profile', 'site', '--yes', '--accept', RISKS]
  const startedAt = performance.now()
  for await (const line of execa(process.execPath, args, { env, stdin: 'ignore' })) {
    if (process.env.SHOW_STEPS) process.stdout.write(`${secondsSince(startedAt).toFixed(1)} ${line}\n`)
  }
}

it('recovers from a blackout beside a plain start', { timeout: 600_000 }, async () => {
  const layout = { combined: true, metadataInLogDir: true, logDirsPerBroker: 1, uid: BROKER_USER }
  const kafka = await startCluster({ version: VERSION, ...layout, config: DEFAULTS })
  onTestFinished(() => kafka.dispose())
  const stage = new Operated(new Site(kafka))
  await kafka.createTopics([TOPIC])
  const load = await startLoad(kafka, [TOPIC])
  const timed = async (bringBack: () => Promise<void>): Promise<number> => {
    await load.untilFlowing(100)
    for (const node of kafka.brokers) node.freeze()
    await Promise.all(kafka.brokers.map((node) => node.kill()))
    const startedAt = performance.now()
    await bringBack()
    await untilInSync(kafka, [TOPIC.name], ALL.length)
    return secondsSince(startedAt)
  }
  const plain = await timed(() => kafka.start(...ALL))
  const times = new Map([['plain start', plain]])
  for (const [name, program] of Object.entries({
    recover: bin('kafka-recovery'),
    baseline: process.env.BENCH_BASELINE,
  })) {
    if (program !== undefined) times.set(name, await timed(() => recover(stage, program)))
  }
  const lines = [...times].map(([name, s]) => `  ${name.padEnd(12)} ${s.toFixed(1)} s  ${(s / plain).toFixed(2)}\n`)
  const title = `From a power loss until all replicas are in sync; Kafka ${VERSION}, load ${loadavg()[0]?.toFixed(1)}`
  process.stdout.write(`${title}; time, ratio\n${lines.join('')}`)
  expect(await load.finish()).toMatchObject({ missing: 0 })
})
