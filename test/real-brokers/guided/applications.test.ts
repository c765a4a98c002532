import { expect, test } from 'vitest'
import type { ConsumerReport } from '../../../src/incident/consumers/consumer-report.js'
import { unwrapped } from '../../cli/played.js'
import { type Application, Applications, outputOf, PRODUCER } from '../harness/applications.js'
import type { Robot } from './robot.js'
import { type Stage, sharedCluster } from './stage.js'

// Real applications read a topic that is truncated and replayed, while their committed offsets survive.

const KINDS = ['withoutEpochs', 'withEpochs', 'streams'] as const
const readers = (prefix: string) =>
  KINDS.map((kind): Application => ({ name: `${prefix}-${kind}`, topic: PRODUCER.topic, kind }))
/** These stop before the outage, and start again once the log has grown past their offsets. */
const RESTARTED = readers('restarted')
const RUNNING = readers('running')
const BUSY = [...RESTARTED, ...RUNNING]
/** Its input and its output are truncated at the same record, so its output can be left out of the replay. */
const IDLE: Application = { name: 'idle-streams', topic: 'idle-input', kind: 'streams' }
const IDLE_VALUES = Array.from({ length: 40 }, (_, value) => String(value))
const OUTPUTS = [...BUSY, IDLE].filter(({ kind }) => kind === 'streams').map(outputOf)
/** One for the replay, one after an abort, and one after each group that the program says to stop. */
const MAX_RUNS = 2 + RUNNING.length
const PATIENTLY = { timeout: 60_000, interval: 500 }

// A coordinator that starts before its topic exists takes the number of partitions from this setting.
const current = sharedCluster({ logDirsPerBroker: 1, config: { 'transaction.state.log.num.partitions': '1' } })

/** Broker 2 falls behind, and broker 1 dies with a readable disk. Broker 3 is the coordinator, and keeps running. */
async function loseLeader({ kafka, site }: Stage, applications: Applications): Promise<void> {
  const config = { 'cleanup.policy': 'compact' }
  await kafka.createTopics([
    ...['__consumer_offsets', '__transaction_state'].map((name) => ({ name, assignment: [[3]], config })),
    ...[PRODUCER.topic, IDLE.topic, ...OUTPUTS].map((name) => ({ name, assignment: [[1, 2]] })),
  ])
  const feed = async (from: number, to: number): Promise<void> => {
    await kafka.produce(IDLE.topic, 0, IDLE_VALUES.slice(from, to), { acks: -1 })
    await expect.poll(() => applications.committed(IDLE), PATIENTLY).toMatchObject({ offset: to })
    await applications.untilFlowing(BUSY, 100)
  }
  await applications.start([PRODUCER, IDLE, ...BUSY])
  await feed(0, 20)
  await kafka.broker(2).stop()
  await feed(20, 40)
  await applications.stop([IDLE, ...RESTARTED])
  await site.kill(1)
  await site.condemn(1, 'readable')
  await site.start(2)
}

/** Runs `recover` until it succeeds, and does what each run says. Returns the applications that it had to stop. */
async function followRecover(stage: Stage, robot: Robot, applications: Applications): Promise<Application[]> {
  const stopped: Application[] = []
  const options = ['--accept', 'committedLoss,betterMissing,mayHaveCommitted', '--skip-replay', outputOf(IDLE)]
  for (let run = 1; run <= MAX_RUNS; run++) {
    const { exit, stdout, stderr } = await robot.run('recover', '--yes', ...options)
    if (exit === 0) return stopped
    const said = unwrapped(`${stdout} ${stderr}`)
    const named = RUNNING.filter((one) => !stopped.includes(one) && new RegExp(`Stop [^.]*${one.name}`).test(said))
    await applications.stop(named)
    stopped.push(...named)
    stage.log(`stopped [${named.map(({ name }) => name)}]`)
  }
  throw new Error(`the recovery has not finished after ${MAX_RUNS} runs`)
}

const duplicatesIn = (values: readonly string[]): number => values.length - new Set(values).size

test('no application skips a record, and every duplicate is announced', async () => {
  const stage = current()
  const applications = await Applications.on(stage.kafka)
  await loseLeader(stage, applications)
  for (const one of RESTARTED) expect((await applications.committed(one)).hasEpoch).toBe(one.kind !== 'withoutEpochs')

  const robot = await stage.robot()
  await robot.succeed('declare', '--broker', '1', '--disks', 'readable', '--log-dir', ...stage.kafka.broker(1).logDirs)
  // The robot declines the copy, which would truncate nothing.
  await robot.follow(({ kind }) => kind === 'elect')
  const dryRun = unwrapped(await robot.succeed('recover', '--dry-run', '--all'))
  const stopped = await followRecover(stage, robot, applications)
  const summary = JSON.parse(await robot.succeed('incident', 'show', '--json'))
  const { groups }: ConsumerReport = summary.totals.consumers
  stage.log(JSON.stringify(groups))

  await applications.start([IDLE, ...RESTARTED, ...stopped])
  await applications.untilFlowing(BUSY, 10)
  await applications.stop([PRODUCER])
  const acknowledged = await applications.handled(PRODUCER)
  // A Streams application is judged by what a read_committed consumer gets of its output.
  const resultsOf = (one: Application): Promise<string[]> =>
    one.kind === 'streams' ? stage.auditor.committedValues(outputOf(one), 0) : applications.handled(one)
  for (const one of BUSY) {
    await expect.poll(() => resultsOf(one), { ...PATIENTLY, message: one.name }).toContain(acknowledged.at(-1))
    const results = await resultsOf(one)
    const present = new Set(results)
    const repeats = groups.find(({ group }) => group === one.name)?.repeats ?? 0
    stage.log(`${one.name}: ${duplicatesIn(results)} duplicates, ${repeats} announced`)
    expect
      .soft(
        acknowledged.filter((value) => !present.has(value)),
        `skipped by ${one.name}`,
      )
      .toEqual([])
    expect.soft(duplicatesIn(results), `duplicates of ${one.name}`).toBeLessThanOrEqual(repeats)
    expect.soft(dryRun).toMatch(new RegExp(`${one.name}(?!-)`))
  }
  for (const topic of OUTPUTS)
    expect(dryRun).toMatch(new RegExp(`can duplicate the transactional output in [^;]*${topic}`))
  await expect.poll(() => resultsOf(IDLE), PATIENTLY).toEqual(IDLE_VALUES)
})
