import { expect, test } from 'vitest'
import { ErrorCode } from '../../src/kafka/protocol/error-codes.js'
import { played, unwrapped } from './played.js'

const HEALTHY = {
  clusterId: 'SIMULATED-service',
  brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data'] })),
  topics: ['orders', '__consumer_offsets'].map((name) => ({
    name,
    partitionCount: 6,
    replicationFactor: 3,
    offlineShare: 0,
    seed: 1,
  })),
}

test.each([
  ['a coordinator has not loaded', { api: 'OffsetFetch', error: ErrorCode.NOT_COORDINATOR }, 'Restart broker 1'],
  ['a leader does not answer for its logs', { api: 'ListOffsets', silent: true }, 'Wait for broker 1'],
])('nothing is well while %s, and the next action is named', async (_, fault, action) => {
  const { run, simulator, writes } = await played(HEALTHY)
  simulator.addFault({ broker: 1, ...fault })
  for (const words of [
    ['status', '--exit-code'],
    ['recover', '--yes', '--time-limit-ms', '1000'],
  ]) {
    const { exit, stdout } = await run(...words)
    expect(unwrapped(stdout)).toContain(action)
    expect(stdout).not.toContain('all is well')
    expect(exit).not.toBe(0)
  }
  expect(writes).toEqual([])

  simulator.clearFaults()
  expect((await run('status', '--exit-code')).exit).toBe(0)
})

test('recover waits for a coordinator that is loading', async () => {
  const { simulator, walk } = await played(HEALTHY)
  simulator.addFault({ broker: 1, api: 'OffsetFetch', error: ErrorCode.COORDINATOR_LOAD_IN_PROGRESS })
  const titles: string[] = []
  await walk(async ({ title }) => {
    titles.push(title)
    simulator.clearFaults()
    return true
  })
  expect(titles).toEqual([expect.stringContaining('Wait for the coordinators')])
})

test.each([
  ['a slow link', { api: '*', delayMs: 400 }],
  ['a coordinator that moves', { api: 'OffsetFetch', error: ErrorCode.NOT_COORDINATOR, times: 1 }],
])('%s raises no alarm', async (_, fault) => {
  const { run, simulator } = await played(HEALTHY)
  simulator.addFault({ broker: 1, ...fault })
  expect(await run('status', '--exit-code')).toMatchObject({ exit: 0, stdout: expect.stringContaining('all is well:') })
})

test('a missing permission is named, and is no fault', async () => {
  const { run, simulator } = await played(HEALTHY)
  simulator.addFault({ api: 'OffsetFetch', error: ErrorCode.GROUP_AUTHORIZATION_FAILED })
  const { exit, stdout } = await run('status', '--exit-code')
  expect(unwrapped(stdout)).toContain('Not checked: the group coordinators (needs Describe on all groups)')
  expect(exit).toBe(0)
})
