import { expect, onTestFinished, test, vi } from 'vitest'
import { bin } from '../cli/harness.js'
import { played, unwrapped } from '../cli/played.js'
import { logOn } from '../hosts/on-hosts.js'
import { startProgram } from './harness/screen-program.js'

const PROGRESS = /offsets behind, gaining [\d,]+\/s, .* left/

/** Writes fail until broker 2 has caught up, which takes hours. */
function catchingUp() {
  const logs = { 1: logOn('/a', 1_000_000), 2: logOn('/a', 1) }
  const partitions = [{ partition: 0, assignment: [1, 2], leader: 1, isr: [1], logs }]
  return played({
    clusterId: 'SIMULATED-catching-up',
    catchUpOffsetsPerSecond: 100,
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/a'] })),
    topics: [{ name: 'orders', config: { 'min.insync.replicas': '2' }, partitions }],
  })
}

async function onScreen(...args: readonly string[]) {
  const { server, folder, simulator } = await catchingUp()
  // A simulated follower begins to copy at the first write.
  await simulator.apply({ appendRecords: { topic: 'orders', partition: 0, records: 1 } })
  const env = { KAFKA_RECOVERY_HOME: `${folder}/home` }
  const screen = startProgram(process.execPath, [bin('kafka-recovery'), ...args, ...server], { env })
  onTestFinished(() => screen.dispose())
  if (args.length === 0) await screen.waitFor('refuses writes').then(() => screen.send('2'))
  await expect.poll(() => screen.text()).toMatch(PROGRESS)
  return screen
}

test("a terminal shows a follower's lag, rate and time left beside a bar", async () => {
  const screen = await onScreen('recover')
  expect(screen.text()).toMatch(/wait +#*-+ /)
})

test('the console shows them before and during a run', async () => {
  const screen = await onScreen()
  screen.send('r')
  await screen.waitFor('RUNNING')
  await expect.poll(() => screen.text()).toMatch(PROGRESS)
  expect(screen.text()).toContain('▁▁▁▁')
})

test('a follower that falls ever further behind ends an unattended run', async () => {
  const night = await catchingUp()
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '500')
  night.beforeEachRequest(async (api) => {
    if (api === 'Metadata')
      await night.simulator.apply({ appendRecords: { topic: 'orders', partition: 0, records: 5_000 } })
  })
  const { exit, stdout } = await night.run('recover', '--yes')
  expect([exit, unwrapped(stdout)]).toEqual([1, expect.stringMatching(/No progress was seen .* The lag has grown/)])
})
