import { expect, test } from 'vitest'
import { ownFolder, recovery, simulators, start } from './harness.js'

const folder = ownFolder()
const simulated = simulators()

/** A run that was killed when it had re-ordered, and whose elections were lost on their way: the partition is still without a leader. */
async function interruptedRun(...options: string[]) {
  const { server, simulator, requests } = await simulated('longer-log-older-epoch')
  const orders = () => [...simulator.inspect().partitions()].map(({ replicas }) => replicas)
  const before = orders()
  simulator.addFault({ api: 'ElectLeaders', closeConnection: true })
  const asked = ['--all-offline-partitions', '--automated-recovery', ...options]
  const interrupted = start('kafka-unclean-recovery', [...asked, ...server])
  await expect.poll(() => requests.includes('ElectLeaders')).toBe(true)
  interrupted.kill('SIGKILL')
  await interrupted
  expect(orders()).not.toEqual(before)
  return { server, simulator, requests, orders, before }
}

test('restore says that it waits, and goes on saying so, until it knows; then it puts back', async () => {
  const { server, simulator, orders, before } = await interruptedRun()
  const restoring = start('kafka-recovery', ['restore', '--yes', ...server])
  let said = ''
  restoring.stderr.on('data', (chunk) => {
    said += chunk
  })
  const waits = () =>
    [
      ...said.matchAll(/^Waiting up to (\d+) s: an election that the interrupted run sent may still take effect\.$/gm),
    ].map(([, seconds]) => Number(seconds))
  await expect.poll(() => waits().length).toBeGreaterThan(2)
  // What is left of it, not what is over.
  expect(waits()).toEqual([...waits()].sort((a, b) => b - a))
  expect(waits().at(-1)).toBeLessThan(waits()[0]!)
  // With a leader there is nothing to wait for any more.
  await simulator.apply({ brokerUp: 3 })
  expect((await restoring).exitCode).toBe(0)
  expect(orders()).toEqual(before)
  expect((await recovery('restore', ...server)).stdout).toContain('nothing to restore')
}, 60_000)

test('after a run that was killed status is not well, and the folder of its salvage is named until its orders are back', async () => {
  const saved = folder.path('saved')
  const { server, simulator } = await interruptedRun('--salvage', saved)
  await simulator.apply({ brokerUp: 3 })
  const status = await recovery('status', '--all', '--exit-code', ...server)
  expect(status.stderr).toContain(`the records that it truncated were saved in ${saved}`)
  expect(status.stdout).toMatch(/^summary: .*1 assignment re-ordered by an earlier run: kafka-recovery restore$/m)
  expect(status.stdout).toContain('Restore the assignments of an interrupted election.')
  expect(status.exit).toBe(1)
  const restored = await recovery('restore', '--yes', ...server)
  expect(restored.stderr).toContain(`salvage show ${saved}`)
  const after = await recovery('status', '--json', ...server)
  expect(after.stderr).not.toContain(saved)
  expect(JSON.parse(after.stdout).ordersLeft).toEqual([])
}, 60_000)

test.each([
  ['on the cluster', 31, 'CLUSTER_AUTHORIZATION_FAILED'],
  ['on the topic', 29, 'TOPIC_AUTHORIZATION_FAILED'],
])(
  'a right %s that is missing only when it is sent: nothing is forgotten, once it is granted it is put back',
  async (_, error, name) => {
    const { server, simulator, orders, before } = await interruptedRun()
    await simulator.apply({ brokerUp: 3 })
    simulator.clearFaults()
    simulator.addFault({ api: 'AlterPartitionReassignments', error })
    const refused = await recovery('restore', '--yes', ...server)
    expect(refused.exit).toBe(1)
    expect(refused.stderr).toMatch(
      new RegExp(`^orders-0: unknown: restoring it was refused: .*${name}.*run it again$`, 'm'),
    )
    expect((await recovery('status', ...server)).stderr).toContain('unfinished journal')
    simulator.clearFaults()
    expect((await recovery('restore', '--yes', ...server)).exit).toBe(0)
    expect(orders()).toEqual(before)
  },
  90_000,
)
