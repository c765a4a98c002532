import { expect, test } from 'vitest'
import { played, unwrapped } from '../played.js'

const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Broker 3 led both partitions last and is down. It has the only replica of `single`. */
const LAST_LEADER_DOWN = {
  clusterId: 'SIMULATED-plan',
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [
    { name: 'orders', assignment: [3, 1, 2], logs: { 1: log(50), 2: log(40), 3: log(90) } },
    { name: 'single', assignment: [3], logs: { 3: log(90) } },
  ].map(({ name, ...partition }) => ({
    name,
    partitions: [{ partition: 0, leader: -1, leaderEpoch: 1, elr: [3], lastKnownElr: [3], ...partition }],
  })),
}

async function planAfter(disks: string) {
  const { run } = await played(LAST_LEADER_DOWN)
  await run('declare', '--broker', '3', '--disks', disks)
  const { partitions, skipped } = JSON.parse((await run('plan', '--all-offline-partitions', '--json')).stdout)
  const text = unwrapped((await run('plan', '--all-offline-partitions')).stdout)
  return { planned: partitions[0], skipped: skipped[0], text }
}

test('plan says that the steps wait for a broker that is declared intact', async () => {
  const { planned, skipped, text } = await planAfter('intact')
  expect([planned.verdict, skipped.verdict]).toEqual(['waiting', 'waiting'])
  expect(text).toContain('1 waiting for a broker, 0 awaiting your decision')
  expect(text).toContain('The recovery steps would not elect these now.')
  expect(text).toContain('broker 3 cannot be elected now (down) and probably holds more')
})

test.each(['gone', 'emptied'])(
  'plan does not suggest waiting for a broker whose disks are declared %s',
  async (disks) => {
    const { planned, text } = await planAfter(disks)
    expect(planned).toMatchObject({ verdict: 'ready', designatedLeader: 1 })
    expect(planned.warnings).toContainEqual({
      code: 'betterMissing',
      text: expect.stringContaining('waiting does not help'),
    })
    expect(text).not.toMatch(/probably holds more|would not elect/)
  },
)
