import { describe, expect, test } from 'vitest'
import { ownFolder, recovery, simulators } from '../cli/harness.js'
import { scenarioOf } from '../simulator/client.js'

ownFolder()
const start = simulators()
let clusters = 0

/** What `recover` prints for one offline partition with these logs on brokers 1 and 2. */
async function recovered(first: object, second: object): Promise<string> {
  const log = { logDir: '/a', logStartOffset: 0, highWatermark: 5 }
  const logs = { 1: { ...log, ...first }, 2: { ...log, ...second } }
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/a'] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 5, isr: [], logs }]
  // Each case has its own cluster, because the incident state is kept by cluster id.
  const clusterId = `SIMULATED-${++clusters}`
  const { server } = await start(scenarioOf({ clusterId, brokers, topics: [{ name: 't', partitions }] }))
  const { stdout, stderr } = await recovery('recover', '--yes', '--accept', 'unknownEpoch,contested', ...server)
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
}

// The simulator gives the batches below a history the epoch before its first.
const SHORTENED = { logEndOffset: 15, epochs: [[1, 12]] }

test('records below an epoch history that were saved and replayed are not reported as missing', async () => {
  const said = await recovered(
    {
      logEndOffset: 6,
      epochs: [
        [0, 0],
        [4, 5],
      ],
    },
    SHORTENED,
  )
  expect(said).toContain('Replayed: 10 records')
  expect(said).not.toContain('no folder at hand')
  expect(said).not.toContain('Not replayed')
})

test.each([
  ['ends below the epoch history', { logEndOffset: 8, epochs: [[0, 0]] }],
  ['has a record in that history', { logEndOffset: 14, epochs: [[1, 12]] }],
])('nothing is in doubt about a follower of the same branch that %s', async (_, follower) => {
  const said = await recovered(follower, SHORTENED)
  expect(said).toContain('Truncated nothing Saved')
  expect(said).not.toMatch(/Unknown|DIFFER/)
})

test('truncated records without any epoch are saved, and count in the summary', async () => {
  const said = await recovered({ logEndOffset: 10, epochs: [[0, 0]] }, { logEndOffset: 15, epochs: [] })
  expect(said).toMatch(
    /5 offsets in 1 partition Saved all 5 Lost nothing since .* Not read nothing Offline .* Replayed: 5 records/,
  )
})

describe('beside a broker that is declared emptied', () => {
  /** The dry run for an old log on broker 1, a newer one on broker 2 with epoch 3 from `from`, and none on broker 3. */
  async function dryRun(leader: number, policy: string, from: number): Promise<string> {
    const log = { logDir: '/a', logStartOffset: 0, highWatermark: 5 }
    const logs = {
      1: { ...log, logEndOffset: 8, epochs: [[0, 0]] },
      2: { ...log, logEndOffset: 15, highWatermark: 15, epochs: [[3, from]] },
      3: { ...log, logEndOffset: 0, highWatermark: 0, epochs: [] },
    }
    const isLed = leader === 2
    const brokers = [1, 2, 3].map((id) => ({ id, logDirs: ['/a'], ...(isLed && id !== 2 && { state: 'down' }) }))
    const partitions = [{ partition: 0, assignment: [1, 2, 3], leader, leaderEpoch: 5, isr: isLed ? [2] : [], logs }]
    const topics = [{ name: 't', config: { 'cleanup.policy': policy }, partitions }]
    const { server } = await start(scenarioOf({ clusterId: `SIMULATED-${++clusters}`, brokers, topics }))
    await recovery('declare', '--broker', '3', '--disks', 'emptied', ...server)
    return (await recovery('recover', '--dry-run', '--all', ...server)).stdout
  }

  test.each([
    ['was shortened', 'delete', 12, false],
    ['begins at offset 0', 'delete', 0, true],
    ['begins at offset 0', 'compact', 0, true],
    ['was shortened', 'compact,delete', 12, false],
  ])('a log whose epoch history %s (%s, from %i) counts as refilled: %s', async (_, policy, from, isRefilled) => {
    expect.soft(await dryRun(-1, policy, from)).toContain(`Elect broker ${isRefilled ? 1 : 2} for t-0`)
    const led = await dryRun(2, policy, from)
    expect(led).toContain('Start broker 1')
    expect(led.includes('Stop broker 2')).toBe(isRefilled)
  })
})
