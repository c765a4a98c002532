import { expect, test } from 'vitest'
import { ownFolder, recovery, simulators } from '../cli/harness.js'
import { scenarioOf } from '../simulator/client.js'

ownFolder()
const start = simulators()

test('records below an epoch history that were saved and replayed are not reported as missing', async () => {
  const log = { logDir: '/a', logStartOffset: 0, highWatermark: 5 }
  const logs = {
    1: {
      ...log,
      logEndOffset: 6,
      epochs: [
        [0, 0],
        [4, 5],
      ],
    },
    2: { ...log, logEndOffset: 15, epochs: [[2, 12]] },
  }
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/a'] }))
  const partitions = [{ partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 5, isr: [], logs }]
  const { server } = await start(scenarioOf({ brokers, topics: [{ name: 't', partitions }] }))
  const ran = await recovery('recover', '--yes', ...server)
  const said = `${ran.stdout} ${ran.stderr}`.replaceAll(/\s+/g, ' ')
  expect(said).toContain('Replayed: 10 records')
  expect(said).not.toContain('no folder at hand')
  expect(said).not.toContain('Not replayed')
})
