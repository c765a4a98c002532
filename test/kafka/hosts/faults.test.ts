import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { DescribeLogDirs } from '../../../src/kafka/protocol/rpc/describe-log-dirs.js'
import { type Fault, makeHarmless, makeOtherCluster, REMEDIED } from '../../hosts/faults.js'
import type { Robot } from '../guided/robot.js'
import { type Stage, sharedCluster } from '../guided/stage.js'
import { until } from '../harness/until.js'
import { BROKER_USER, operatorsOverSsh } from './reached.js'
import { stoppedWithRecords } from './stopped.js'

// Each fault is diagnosed, Kafka is started on it to see that it reacts as predicted, and the recovery keeps every record.

const DENIED: Fault = {
  code: 'denied',
  reaction: 'offline',
  make: ({ b }) => void execFileSync('chown', ['-R', '0:0', b]),
}
const FAULTS = Object.entries({ ...REMEDIED, 'a directory of root': DENIED })

/** Starts the broker on its faults, and stops it again. */
async function reactionOf({ kafka }: Stage, log: string): Promise<Fault['reaction'] | 'starts'> {
  const broker = kafka.broker(1)
  await broker.launch()
  const isUp = await until('the broker to start or to exit', async () => {
    if (!broker.isRunning) return { done: false }
    return (await broker.aliveBrokers()).includes(1) ? { done: true } : { seen: 'fenced' }
  })
  if (!isUp) return 'exits'
  const { results } = await broker.ask(DescribeLogDirs, { topics: null })
  const [, topic, partition] = /(.*)-(\d+)/.exec(log)!
  const isOffline = results.some(({ errorCode }) => errorCode !== 0)
  const isEmpty = !isOffline && (await kafka.consume(topic!, Number(partition))).length === 0
  await broker.stop()
  return isOffline ? 'offline' : isEmpty ? 'empty' : 'starts'
}

async function inspected(robot: Robot): Promise<{ faults: { code: string; remedy: string }[]; lastStart?: string }> {
  return JSON.parse(await robot.succeed('inspect', '--broker', '1', '--json'))
}

describe('a broker that does not start', () => {
  const current = sharedCluster({ brokers: 1, uid: BROKER_USER })
  const operator = operatorsOverSsh()

  test.each(FAULTS.map(([name, fault], index) => [name, fault, index] as const))('with %s', async (_, fault, index) => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, `fault${index}`)
    const robot = await operator(stage, true)
    fault.make(disk)
    execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, disk.a, ...(fault === DENIED ? [] : [disk.b])])
    expect((await inspected(robot)).faults).toMatchObject([{ code: fault.code, reaction: fault.reaction }])
    // Once Kafka has set a log with another id aside, it cannot be told from that of a deleted topic.
    if (fault.code !== 'otherTopicId') expect(await reactionOf(stage, disk.log)).toBe(fault.reaction)
    if (fault.reaction !== 'empty') expect((await inspected(robot)).lastStart).toMatch(/^server\.log says: .*"\. [A-Z]/)
    await robot.succeed('recover', '--yes')
    await expectRecords()
  })

  test('is told from one whose files are only untidy', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'untidy')
    const robot = await operator(stage, true)
    makeHarmless(disk)
    execFileSync('chown', ['-R', `${BROKER_USER}:${BROKER_USER}`, disk.a, disk.b])
    expect((await inspected(robot)).faults).toMatchObject([{ code: 'setAside' }, { code: 'setAside' }])
    expect(await robot.succeed('recover', '--yes')).not.toContain('Remedy')
    await expectRecords()
  })

  test('with another cluster id waits for its own meta.properties', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'foreign')
    const robot = await operator(stage, true)
    const [path, own] = [join(disk.b, 'meta.properties'), readFileSync(join(disk.b, 'meta.properties'))]
    makeOtherCluster(disk)
    expect(await reactionOf(stage, disk.log)).toBe('exits')
    expect(await inspected(robot)).toMatchObject({
      faults: [{ code: 'otherCluster' }],
      lastStart: expect.stringContaining('Do not edit'),
    })
    await robot.run('declare', '--broker', '1', '--disks', 'intact')
    expect(JSON.parse((await robot.run('recover', '--yes', '--json')).stdout).stopped).toBe('byHand')
    writeFileSync(path, own)
    await robot.succeed('recover', '--yes')
    await expectRecords()
  })

  test('on a full disk waits for room', async () => {
    const stage = current()
    const { disk, expectRecords } = await stoppedWithRecords(stage, 'full')
    const robot = await operator(stage, true)
    const kept = `${disk.b}.kept`
    execFileSync('cp', ['-a', disk.b, kept])
    execFileSync('mount', ['-t', 'tmpfs', '-o', 'size=32m', 'tmpfs', disk.b])
    try {
      execFileSync('sh', [
        '-c',
        `cp -a --sparse=always ${kept}/. ${disk.b}; chown -R ${BROKER_USER}:${BROKER_USER} ${disk.b}; cat /dev/zero >${disk.b}/ballast 2>/dev/null; true`,
      ])
      expect((await inspected(robot)).faults).toMatchObject([
        { code: 'full', remedy: expect.stringContaining('Delete no segment') },
      ])
      expect(JSON.parse((await robot.run('recover', '--yes', '--json')).stdout).stopped).toBe('byHand')
      execFileSync('mount', ['-o', 'remount,size=200m', disk.b])
      await robot.succeed('recover', '--yes')
      await expectRecords()
    } finally {
      await stage.kafka.broker(1).stop()
      execFileSync('umount', [disk.b])
      rmSync(kept, { recursive: true })
    }
    await stage.kafka.start(1)
  })
})
