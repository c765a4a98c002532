import { expect, test } from 'vitest'
import { shownConsole } from '../console/shown-console.js'
import { documentOf, ownFolder, recovery, simulators } from './harness.js'
import { played } from './played.js'

ownFolder()
const simulated = simulators()
const BROKERS = [1, 2, 3]

/** All brokers are up; those outside the ISR are days behind. */
function clusterWith(isr: readonly number[], minIsr: number): object {
  const logs = BROKERS.map((id) => [
    id,
    { logDir: '/a', logStartOffset: 0, logEndOffset: isr.includes(id) ? 900_000 : 10, epochs: [[0, 0]] },
  ])
  const partition = { partition: 0, assignment: BROKERS, leader: 1, isr, elr: [], lastKnownElr: [] }
  return {
    clusterId: 'SIMULATED-lagging',
    catchUpOffsetsPerSecond: 1,
    brokers: BROKERS.map((id) => ({ id, state: 'up', logDirs: ['/a'] })),
    topics: [
      {
        name: 'orders',
        config: { 'min.insync.replicas': String(minIsr) },
        partitions: [{ ...partition, logs: Object.fromEntries(logs) }],
      },
    ],
  }
}

test.each([
  { isr: [1], minIsr: 1, behind: 'brokers 2 and 3', exit: 0 },
  { isr: [1, 3], minIsr: 3, behind: 'broker 2', exit: 1 },
])('ISR $isr with min ISR $minIsr is under-replicated, and exits $exit', async ({ isr, minIsr, behind, exit }) => {
  const scenario = clusterWith(isr, minIsr)
  const { server } = await simulated(scenario)
  expect((await recovery('status', ...server)).stdout).toMatch(
    /^Partitions .*1 under-replicated\nState +online, but not fully replicated$/m,
  )
  const text = await recovery('status', '--all', '--exit-code', ...server)
  expect(text.exit).toBe(exit)
  expect(text.stdout).not.toContain('all is well')
  expect(text.stdout).toContain(`under-replicated: 1 online partition, out of sync on ${behind}: orders-0`)
  expect(text.stdout).toMatch(/^summary: .*1 partition under-replicated/m)
  expect(documentOf(await recovery('status', '--json', ...server)).underReplicated).toEqual([
    { topic: 'orders', partition: 0, replicas: BROKERS, isr },
  ])
  const screen = await shownConsole(await played(scenario))
  expect(screen.text()).toMatch(/> +orders-0 +(under-replicated|refuses writes).*In sync +[12] of 3/s)
})

test('all is well when every replica is in sync', async () => {
  const { server } = await simulated(clusterWith(BROKERS, 1))
  const { stdout } = await recovery('status', ...server)
  expect(stdout).toMatch(/^State +whole$.*^all is well/ms)
  expect(stdout).not.toContain('under-replicated')
})
