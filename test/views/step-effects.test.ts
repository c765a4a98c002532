import { expect, test } from 'vitest'
import { ownFolder, recovery, simulators } from '../cli/harness.js'
import { scenarioOf } from '../simulator/client.js'

ownFolder()
const start = simulators()

test('a log that was read, but lacks leader epochs, is not called unread', async () => {
  const logs = {
    1: { logDir: '/a', logStartOffset: 0, logEndOffset: 500, highWatermark: 300, epochs: [[2, 0]] },
    2: { logDir: '/a', logStartOffset: 0, logEndOffset: 400, highWatermark: 300, epochs: [] },
  }
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/a'] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 5, isr: [], logs }]
  const { server } = await start(scenarioOf({ brokers, topics: [{ name: 't', partitions }] }))
  const said = (await recovery('recover', '--dry-run', '--all', ...server)).stdout.replaceAll(/\s+/g, ' ')
  expect(said).toContain("unknown: the log on broker 2 cannot be compared with the leader's")
  expect(said).not.toMatch(/not been read|[Uu]nread logs/)
})
