import { expect, test } from 'vitest'
import { ownFolder, recovery, simulators } from '../cli/harness.js'
import { scenarioOf } from '../simulator/client.js'

ownFolder()
const start = simulators()

test.each([
  [300, / 124 +0 \+ \? /],
  [400, / 124 +100 \+ \? /],
  [424, / 124 +(all|124) (?!\+)/],
])('with a checkpoint at %i of 424, the committed count is exact only if it covers all', async (highWatermark, row) => {
  const logs = {
    1: { logDir: '/a', logStartOffset: 0, logEndOffset: 424, highWatermark, epochs: [[0, 0]] },
    2: {
      logDir: '/a',
      logStartOffset: 0,
      logEndOffset: 500,
      highWatermark: 300,
      epochs: [
        [0, 0],
        [2, 300],
      ],
    },
  }
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/a'] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 5, isr: [], logs }]
  const clusterId = `SIMULATED-${highWatermark}`
  const { server } = await start(scenarioOf({ clusterId, brokers, topics: [{ name: 't', partitions }] }))
  expect((await recovery('plan', '--all-offline-partitions', '--accept', 'contested', ...server)).stdout).toMatch(row)
  expect((await recovery('recover', '--dry-run', '--all', ...server)).stdout).toMatch(row)
})
