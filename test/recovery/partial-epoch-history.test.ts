import { expect, test } from 'vitest'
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
  const { stdout, stderr } = await recovery('recover', '--yes', ...server)
  return `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ')
}

const SHORTENED = { logEndOffset: 15, epochs: [[2, 12]] }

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
  ['cannot be compared', { logEndOffset: 8, epochs: [[0, 0]] }, true],
  ['have a record in common', { logEndOffset: 14, epochs: [[2, 11]] }, false],
])('the summary says whether replicas may differ if their logs %s', async (_, follower, mayDiffer) => {
  const said = await recovered(follower, SHORTENED)
  expect(said).toContain('No step is left')
  expect(said.includes('the replicas of t-0 may hold different records')).toBe(mayDiffer)
})
