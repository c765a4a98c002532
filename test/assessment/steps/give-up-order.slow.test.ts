import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { played } from '../../cli/played.js'

const log = (end: number, logDir = '/a') => ({ logDir, logStartOffset: 0, logEndOffset: end, epochs: [[0, 0]] })

/** Broker 1 led t-0 alone, until /b failed on each of the `failing` brokers. `other` is the topic's second partition. */
async function outage(logs: Readonly<Record<number, object>>, failing = [1], other?: object) {
  const led = { partition: 0, assignment: Object.keys(logs).map(Number), leader: 1, leaderEpoch: 2, isr: [1], logs }
  const night = await played({
    clusterId: 'SIMULATED-give-up',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a', '/b'] })),
    topics: [{ name: 't', config: { 'retention.ms': '-1' }, partitions: other ? [led, other] : [led] }],
  })
  const image = (broker: number) => join(night.folder, `disk-${broker}`)
  for (const broker of failing) {
    await night.simulator.writeDisk(broker, '/b', image(broker))
    await night.simulator.apply({ failLogDir: { broker, path: '/b' } })
  }
  const json = async (...args: string[]) => JSON.parse((await night.run(...args, '--json')).stdout)
  const declare = (broker: number, disks: string, ...paths: string[]) =>
    night.run('declare', '--broker', `${broker}`, '--disks', disks, ...paths.flatMap((path) => ['--log-dir', path]))
  return {
    ...night,
    json,
    declare,
    /**
     * Follows the steps, accepts every risk, and lists what they were. A disk can be mounted only while its broker is
     * stopped, and only if it is `mountable`.
     */
    async follow(disks: string, mountable: readonly number[]) {
      const taken: string[] = []
      const stopped = new Set<number>()
      while (taken.length < 30) {
        const step: StepJson | undefined = (await json('status')).steps.find(({ state }: StepJson) => state === 'ready')
        if (step === undefined || step.kind === 'produce') return taken
        const { id, kind, question, accept } = step
        const broker = step.broker ?? 0
        taken.push(
          accept.includes('salvageIncomplete') ? 'giveUp damaged' : `${question ?? kind} ${broker || ''}`.trim(),
        )
        if (question === 'copy') await night.run('recover', '--step', id, '--skip')
        else if (kind === 'declare')
          await declare(broker, disks, ...(stopped.has(broker) && mountable.includes(broker) ? [image(broker)] : []))
        else if (kind === 'stop' || kind === 'start') {
          await night.run(
            'recover',
            '--step',
            id,
            '--yes',
            '--time-limit-ms',
            '1',
            ...accept.flatMap((code) => ['--accept', code]),
          )
          if (kind === 'stop') stopped.add(broker)
          else
            await night.simulator.apply({
              [disks === 'intact' ? 'repairLogDir' : 'replaceLogDir']: { broker, path: '/b' },
            })
          await night.simulator.apply(kind === 'stop' ? { brokerDown: broker } : { brokerUp: broker })
        } else await night.run('recover', '--step', id, '--yes', ...accept.flatMap((code) => ['--accept', code]))
      }
      return taken
    },
    electByHand: () => night.run('elect', '--leader', 't-0=3', '--yes', '--accept', 'betterMissing,committedLoss'),
  }
}

const only = (taken: readonly string[], wanted: RegExp) => taken.filter((step) => wanted.test(step))

describe.each(['intact', 'readable'])('the failed directory of a running broker that is declared %s', (disks) => {
  test.each([true, false])('is asked for again after the stop, and only then given up (mountable: %s)', async (is) => {
    const night = await outage({ 1: log(70, '/b'), 2: log(50), 3: log(50) })
    await night.electByHand()
    const taken = await night.follow(disks, is ? [1] : [])
    const fromStop = taken.slice(taken.indexOf('stop 1'))
    expect(only(taken, /^giveUp/)).toEqual(is ? [] : ['giveUp 1'])
    expect(fromStop).toEqual(['stop 1', 'mount 1', ...(is ? ['inspect 1', 'save 1'] : ['giveUp 1']), 'start 1'])
    if (is) expect((await night.json('recover', '--yes')).totals).toMatchObject({ cut: 20, saved: 20, produced: 20 })
  })
})

test('the disk of another running broker that may have the records is read before they are given up', async () => {
  const night = await outage({ 1: log(70, '/b'), 2: log(70, '/b'), 3: log(50) }, [])
  await night.simulator.writeDisk(2, '/b', join(night.folder, 'disk-2'))
  await night.simulator.apply({ failLogDir: { broker: 1, path: '/b' } })
  await night.run('status')
  await night.simulator.apply({ failLogDir: { broker: 2, path: '/b' } })
  await night.electByHand()
  const taken = await night.follow('intact', [2])
  expect(only(taken, /^(save|giveUp)/), taken.join()).toEqual(['save 2', 'giveUp 1'])
})

test('damaged offsets are saved from a failed directory that a stop frees, and not given up', async () => {
  const night = await outage({
    1: log(70, '/b'),
    2: log(70),
    3: {
      ...log(55),
      epochs: [
        [0, 0],
        [1, 50],
      ],
    },
  })
  night.simulator.addFault({ broker: 2, api: 'Fetch', records: 'damaged' })
  const taken = await night.follow('readable', [1])
  expect(only(taken, /^(stop|giveUp|save 1)/), taken.join()).toEqual(['stop 1', 'save 1'])
})
