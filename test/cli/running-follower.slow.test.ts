import { expect, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { played } from './played.js'

// Broker 3 runs, but has not reached the new leader. It truncates its tail as soon as it does.

const log = (end: number, epochs = [[0, 0]]) => ({ logDir: '/a', logStartOffset: 0, logEndOffset: end, epochs })
const LEADER = log(105, [
  [0, 0],
  [1, 100],
])

async function cutOff({ isr = [1, 2], down = [] as number[], follower = log(120) }) {
  const logs = { 1: LEADER, 2: isr.includes(2) ? LEADER : log(90), 3: follower }
  const night = await played({
    clusterId: 'SIMULATED-follower',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a', '/b'], ...(down.includes(id) && { state: 'down' }) })),
    topics: [
      {
        name: 't',
        config: { 'retention.ms': '-1' },
        partitions: [{ partition: 0, assignment: [3, 1, 2], leader: 1, leaderEpoch: 1, isr, logs }],
      },
    ],
  })
  const json = async (...args: string[]) => JSON.parse((await night.run(...args, '--json')).stdout)
  const ready = async (): Promise<StepJson[]> =>
    (await json('status')).steps.filter(({ state }: StepJson) => state === 'ready')
  return { ...night, json, ready }
}

test.each([
  ['while nothing else is wrong', {}],
  ['beside a replica that is only behind', { isr: [1] }],
  ['before any question about a broker that is down', { isr: [1], down: [2] }],
])('the diverged records of a running follower are saved %s', async (_, shape) => {
  const night = await cutOff(shape)
  expect(await night.ready()).toMatchObject([{ kind: 'save' }])
  expect((await night.run('incident', 'show')).stdout).toMatch(/Not saved yet:? +20 offsets/)
  expect((await night.json('recover', '--step', 'save', '--yes')).totals).toMatchObject({ cut: 20, saved: 20 })
})

test('they are replayed once, and nothing is lost', async () => {
  const night = await cutOff({})
  const { exit, stdout } = await night.run('recover', '--yes', '--json')
  expect([exit, JSON.parse(stdout).totals]).toMatchObject([0, { cut: 20, saved: 20, produced: 20 }])
  expect(await night.ready()).toEqual([])
})

test('they count as lost if the follower truncates them before the save', async () => {
  const night = await cutOff({})
  await night.ready()
  await night.simulator.apply({ brokerRestart: 3 })
  const { exit, stdout } = await night.run('recover', '--yes', '--json')
  expect([exit, JSON.parse(stdout).totals]).toMatchObject([1, { cut: 20, saved: 0 }])
})

test('a follower that is only behind needs no step', async () => {
  const night = await cutOff({ follower: log(90) })
  expect(await night.ready()).toEqual([])
})
