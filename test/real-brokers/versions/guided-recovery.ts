import { expect, onTestFinished } from 'vitest'
import { untilNext } from '../guided/robot.js'
import { Site } from '../guided/site.js'
import { Operated } from '../guided/stage.js'
import { expectTrueSummary } from '../guided/summary.js'
import { startCluster } from '../harness/cluster.js'
import { startLoad } from '../harness/live-load.js'
import { until } from '../harness/until.js'
import { startZookeeperCluster } from '../harness/zookeeper.js'
import { kindsDone, type OperatorOverSsh } from '../hosts/reached.js'
import type { KafkaLine } from './lines.js'

/** Without unsavedDisk, no disk may be given up. */
const RISKS = 'committedLoss,unread,unknownEpoch,contested,betterMissing,internalTopic,unreadLog'

function topic(name: string, replicas: readonly number[], minIsr: number) {
  return { name, assignment: [replicas, replicas], config: { 'min.insync.replicas': String(minIsr) } }
}

/**
 * One `recover` over ssh ends an incident with two traps, while a producer and a consumer group run.
 *
 * In `emptied`, broker 2 led last and has lost its disks, broker 3 has every acknowledged record, and broker 1 is stale.
 * A start of broker 2 would wipe the others, and Kafka's unclean election would take broker 1.
 * In `passed-over`, someone has elected the stale broker 1 already, so the start of broker 3 truncates its newer records.
 */
export async function recoverWithClients({ version, mode, disks }: KafkaLine, operator: OperatorOverSsh) {
  // In ZooKeeper mode broker 4 keeps the controller.
  const kafka = await (mode === 'zookeeper'
    ? startZookeeperCluster({ version, brokers: 4, logDirsPerBroker: disks })
    : startCluster({ version, brokers: 3, logDirsPerBroker: disks }))
  const site = new Site(kafka)
  const stage = new Operated(site)
  onTestFinished(async ({ task }) => {
    if (task.result?.state === 'fail' || process.env.SHOW_STEPS) console.log(stage.transcript.join('\n'))
    await kafka.dispose()
  })
  const emptied = topic('emptied', [2, 1, 3], 2)
  const passedOver = topic('passed-over', [3, 1], 1)
  await kafka.createTopic('__consumer_offsets', [[3]])
  await kafka.createTopics([emptied, passedOver])
  const load = await startLoad(kafka, [emptied, passedOver])

  await kafka.broker(1).stop()
  await load.untilFlowing(100)
  await site.kill(3)
  await site.kill(2)
  await site.empty(2, kafka.broker(2).logDirs)
  if (mode === 'kraft') await kafka.broker(2).formatMissingDirs()
  await kafka.start(1)
  // In ZooKeeper mode the answer sometimes comes only at the request's timeout, so the metadata shows the result.
  for (const partition of [0, 1]) await kafka.elect('unclean', 'passed-over', partition, 3_000)
  await kafka.untilDescribed('passed-over', 'led by broker 1', (all) => all.every(({ leader }) => leader === 1))
  const acknowledged = () => load.ledgers.get('passed-over-1')!.acknowledged.length
  const wanted = acknowledged() + 50
  await until('the stale leader to take records', () =>
    acknowledged() >= wanted ? { done: undefined } : { seen: acknowledged() },
  )

  const robot = await operator(stage)
  if (mode === 'zookeeper') {
    // No tool formats a disk in this mode, and a blank directory could be a volume that is not mounted.
    expect((await robot.run('recover', '--yes', '--accept', RISKS)).exit).toBe(1)
    await untilNext(
      robot,
      'the question about the blank disks',
      ({ kind, broker }) => kind === 'declare' && broker === 2,
    )
    await robot.succeed('declare', '--broker', '2', '--disks', 'emptied')
  }
  await robot.succeed('recover', '--yes', '--accept', RISKS)
  const verdict = await load.finish()
  await expectTrueSummary(robot, verdict, false)
  expect(verdict.moved).toBeGreaterThanOrEqual(200)
  expect(await kindsDone(robot)).toEqual(expect.arrayContaining(['inspect', 'save', 'start', 'produce']))
}
