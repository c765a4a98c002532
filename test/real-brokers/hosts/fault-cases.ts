import { execFileSync } from 'node:child_process'
import { truncateSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { DescribeLogDirs } from '../../../src/kafka/protocol/rpc/describe-log-dirs.js'
import { type Fault, REMEDIED } from '../../hosts/faults.js'
import type { Robot } from '../guided/robot.js'
import { type Stage, sharedCluster } from '../guided/stage.js'
import { until } from '../harness/until.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

const toRoot = (dir: string): void => void execFileSync('chown', ['-R', '0:0', dir])

const FAULTS = Object.entries<Fault>({
  ...REMEDIED,
  'a checkpoint that is cut short': {
    code: 'checkpoint',
    reaction: 'offline',
    make: ({ b }) => truncateSync(join(b, 'recovery-point-offset-checkpoint'), 7),
  },
  'an epoch checkpoint that is cut short': {
    code: 'epochCheckpoint',
    reaction: 'offline',
    make: ({ b, log }) => truncateSync(join(b, log, 'leader-epoch-checkpoint'), 5),
  },
  'a directory of root': { code: 'denied', reaction: 'offline', make: ({ b }) => toRoot(b) },
  'a metadata directory of root': { code: 'denied', reaction: 'exits', make: ({ a }) => toRoot(a) },
})

export async function hasOfflineDir({ kafka }: Stage): Promise<boolean> {
  const { results } = await kafka.broker(1).ask(DescribeLogDirs, { topics: null })
  return results.some(({ errorCode }) => errorCode !== 0)
}

/** Starts the broker on its faults, and stops it again. */
export async function reactionOf(stage: Stage, log: string): Promise<Fault['reaction'] | 'starts'> {
  const { kafka } = stage
  const broker = kafka.broker(1)
  await broker.launch()
  const isUp = await until('the broker to start or to exit', async () => {
    if (!broker.isRunning) return { done: false }
    return (await broker.aliveBrokers()).includes(1) ? { done: true } : { seen: 'fenced' }
  })
  if (!isUp) return 'exits'
  const [, topic, partition] = /(.*)-(\d+)/.exec(log)!
  const isOffline = await hasOfflineDir(stage)
  const isEmpty = !isOffline && (await kafka.consume(topic!, Number(partition))).length === 0
  await broker.stop()
  return isOffline ? 'offline' : isEmpty ? 'empty' : 'starts'
}

export async function inspected(
  robot: Robot,
): Promise<{ faults: { code: string; remedy: string }[]; lastStart?: string }> {
  return JSON.parse(await robot.succeed('inspect', '--broker', '1', '--json'))
}

/**
 * Defines a test for each selected fault. The fault is diagnosed, Kafka is started on it to see that it reacts as
 * predicted, and the recovery keeps every record. The faults are divided between two files, because the check assigns
 * whole files to its shares, and one long file would make them uneven.
 */
export function testFaults(isSelected: (fault: Fault) => boolean): void {
  const current = sharedCluster({ brokers: 1, uid: BROKER_USER })
  const operator = operatorsOverSsh()
  const cases = FAULTS.map(([name, fault], index) => [name, fault, index] as const)

  test.each(cases.filter(([, fault]) => isSelected(fault)))('%s', async (_, fault, index) => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, `fault${index}`)
    const robot = await operator(stage, true)
    fault.make(disk)
    if (fault.code !== 'denied') execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, disk.a, disk.b])
    expect((await inspected(robot)).faults).toMatchObject([
      { code: fault.code, reaction: fault.verdict ?? fault.reaction },
    ])
    // Once Kafka has set a log with another id aside, it cannot be told from that of a deleted topic.
    if (fault.code !== 'otherTopicId') expect(await reactionOf(stage, disk.log)).toBe(fault.reaction)
    if (fault.reaction !== 'empty') expect((await inspected(robot)).lastStart).toMatch(/^Its log says: .*"\. [A-Z]/)
    // A stray that Kafka has made of a log without a topic id may be of a deleted topic.
    const isOffered = fault.code === 'otherTopicId' || fault.code === 'noTopicId'
    await robot.succeed('recover', '--yes', ...(isOffered ? ['--accept', 'unprovenRemedy'] : []))
    await expectRecords()
  })
}
