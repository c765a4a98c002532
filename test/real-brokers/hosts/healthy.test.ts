import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { BROKERS, type Operation, ordinaryOperations } from '../../recovery/ordinary-operations.js'
import type { Robot } from '../guided/robot.js'
import { type Stage, sharedCluster } from '../guided/stage.js'
import { BUSY_LOGS } from '../harness/busy-logs.js'
import type { TopicToCreate } from '../harness/cluster.js'
import { until } from '../harness/until.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'

const SEED = Number(process.env.FC_SEED ?? 1)
const VERSION = process.env.KAFKA_VERSION ?? '4.4.0'
const ROUNDS = 1
const FALSE_CLAIM = /ALARM|DANGER|WIPED|lost its disk|not intact|may have lost (their|records)/

/** Expects no alarm and no step that would change the cluster. Returns the open steps. */
async function quietSteps(robot: Robot): Promise<StepJson[]> {
  const status = JSON.parse(await robot.succeed('status', '--json'))
  expect.soft(status).toMatchObject({ alarms: [], wiped: [], seenEmpty: [], refills: [], unreadDisks: [] })
  const open = (status.steps as StepJson[]).filter(({ state }) => state !== 'done')
  expect.soft(open.filter(({ kind }) => !['declare', 'inspect', 'start', 'wait'].includes(kind))).toEqual([])
  return open
}

/**
 * A leader that stops cleanly can keep a few unacknowledged records, which its start truncates. The summary may report
 * those as saved, but only for a partition that Kafka has really truncated.
 */
async function expectNoLossInSummary({ kafka }: Stage, robot: Robot): Promise<void> {
  const { exit, stdout, stderr } = await robot.run('incident', 'show', '--json')
  if (exit !== 0) return expect(stdout + stderr).toContain('no incident')
  const { totals, partitions } = JSON.parse(stdout)
  expect.soft(totals).toMatchObject({ saved: totals.cut, produced: 0, unknown: 0, lostEntirely: [] })
  const logged = (await Promise.all(kafka.brokers.map((broker) => broker.log()))).join('\n')
  const truncated = [...logged.matchAll(/partition=(\S+), dir=\S+ Truncating to offset/g)].map(([, name]) => name)
  for (const { topic, partition } of partitions) expect.soft(truncated).toContain(`${topic}-${partition}`)
}

async function administer(
  { kafka, auditor }: Stage,
  topics: readonly TopicToCreate[],
  operation: Exclude<Operation, { kind: 'restart' }>,
): Promise<void> {
  if (operation.kind === 'electPreferred') {
    for (const { name, assignment } of topics)
      for (const partition of assignment.keys()) await kafka.elect('preferred', name, partition)
  } else if (operation.kind === 'reassign') {
    const { topic, replicas } = operation
    expect(await kafka.reorder(topic, 0, replicas)).toBe(0)
    await kafka.untilDescribed(topic, 'the move to end', (views) =>
      views.some((view) => view.partition === 0 && view.replicas.join() === replicas.join()),
    )
  } else {
    await auditor.deleteTopic(operation.topic)
    await kafka.createTopics(topics.filter(({ name }) => name === operation.topic))
  }
}

async function untilInSync({ kafka }: Stage, topics: readonly TopicToCreate[]): Promise<void> {
  for (const name of ['__consumer_offsets', ...topics.map((topic) => topic.name)]) {
    await until(`${name} to be in sync in the view of every broker`, async () => {
      const views = (await Promise.all(kafka.brokers.map((broker) => kafka.describe(name, broker)))).flat()
      return views.every(({ isr, replicas }) => isr.length === replicas.length) ? { done: undefined } : { seen: views }
    })
  }
}

describe(`a healthy cluster of ${VERSION} under a producer and a consumer group`, () => {
  const config = { ...BUSY_LOGS, 'offsets.topic.num.partitions': '3' }
  // With so many directories, some hold only logs that were never written to.
  const current = sharedCluster({ version: VERSION, brokers: 3, logDirsPerBroker: 6, uid: BROKER_USER, config })
  const operator = operatorsOverSsh()

  test(`ordinary operations raise no alarm and claim no loss (seed ${SEED})`, async () => {
    const stage = current()
    const { kafka } = stage
    const idle = [stage.topic('idle', [1, 2]), stage.topic('scratch', [3, 1])]
    await kafka.createTopics(idle)
    const load = await stage.load('orders', [BROKERS, [2, 3, 1]], 1)
    const topics = [...idle, ...load.topics]
    const withHosts = await operator(stage)
    const brokersOnly = await stage.robot()
    const servers = ['--bootstrap-server', kafka.bootstrapServers]
    const withControllers = await stage.robot([...servers, '--bootstrap-controller', kafka.bootstrapControllers])
    const robots = [withHosts, brokersOnly, withControllers]

    async function restart(broker: number): Promise<void> {
      await kafka.broker(broker).stop()
      await kafka.untilAlive(BROKERS.filter((id) => id !== broker))
      // Meanwhile the cleaner removes the first records of the new leader epoch, which this broker then never sees.
      await load.untilFlowing(100)
      const asked = (await quietSteps(withControllers)).filter(({ kind }) => kind === 'declare')
      expect.soft(asked.map((step) => step.broker)).toEqual([broker])
      await quietSteps(brokersOnly)
      expect.soft((await brokersOnly.run('recover', '--yes')).stdout).not.toMatch(FALSE_CLAIM)
      // It accepts no risk and answers no question, and it starts the broker.
      expect.soft(await withHosts.succeed('recover', '--yes')).not.toMatch(FALSE_CLAIM)
    }

    const names = topics.map(({ name }) => name)
    // Leadership first moves away from broker 1 and back: an empty log is suspected only from leader epoch 2 on.
    const awayAndBack: Operation[] = [{ kind: 'restart', broker: 1 }, { kind: 'electPreferred' }]
    for (const operation of [...awayAndBack, ...ordinaryOperations(SEED, ROUNDS, names, ['scratch'])]) {
      stage.log(JSON.stringify(operation))
      await (operation.kind === 'restart' ? restart(operation.broker) : administer(stage, topics, operation))
      await untilInSync(stage, topics)
      for (const robot of operation.kind === 'restart' ? robots : [withHosts])
        expect.soft(await quietSteps(robot)).toEqual([])
    }
    await Promise.all(robots.map((robot) => expectNoLossInSummary(stage, robot)))
    expect(await load.finish()).toMatchObject({ missing: 0, moved: 0, duplicated: 0, unprocessed: 0 })
  })

  test('a broker that pauses, as for a long garbage collection, is left running', async () => {
    const stage = current()
    const load = await stage.load('paused', [BROKERS], 1)
    const [robot, paused] = [await operator(stage), stage.kafka.broker(1)]
    paused.freeze()
    const { stdout } = await robot.run('recover', '--yes', '--json').finally(() => paused.thaw())
    expect([JSON.parse(stdout).performed, paused.isRunning]).toEqual([[], true])

    await untilInSync(stage, load.topics)
    expect(await quietSteps(robot)).toEqual([])
    expect(await load.finish()).toMatchObject({ missing: 0, moved: 0 })
  })
})
