import { expect, test } from 'vitest'
import { elect } from '../../src/cli/commands/elect.js'
import { repair } from '../../src/cli/commands/repair.js'
import { RECOVERY_DEFAULTS } from '../../src/cli/options/recovery.js'
import { scriptContext } from '../assessment/plan/front-ends.js'
import { ownFolder, simulators } from './harness.js'

// Proves that a repair calls nothing wiped that an election of this program has chosen, also where another log was longer.

ownFolder()
const simulated = simulators()
const log = (logEndOffset: number, epochs: number[][], logDir = '/data/a') => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs,
})

test.each([
  [
    'the best log is of a newer epoch',
    'rank',
    [
      [0, 0],
      [4, 4000],
    ],
  ],
  ['a shorter one was chosen by hand', 'hand', [[0, 0]]],
])('%s', async (_, by, epochs) => {
  const { simulator } = await simulated({
    clusterId: `SIMULATED-elected-by-${by}`,
    brokers: [
      { id: 1, logDirs: ['/data/a', '/data/b'], failedLogDirs: ['/data/b'] },
      ...[2, 3].map((id) => ({ id, logDirs: ['/data/a'] })),
    ],
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2, 3],
            leader: -1,
            leaderEpoch: 4,
            isr: [],
            lastKnownElr: [1],
            logs: { 1: log(5000, [[0, 0]], '/data/b'), 2: log(4900, [[0, 0]]), 3: log(4800, epochs) },
          },
        ],
      },
    ],
  })
  const accept = ['committedLoss', 'betterMissing', 'contested'] as never
  const connection = { bootstrapServer: simulator.bootstrapServers, maxBytesPerSecond: 0, yes: true, accept }
  const target = { ...connection, broker: 1, logDir: '/data/b', timeLimitMs: 10_000 }
  let document: unknown = null
  const context = scriptContext((value) => {
    document = value
  })
  await repair(context, target, [])
  await simulator.apply({ brokerDown: 1 })
  const exit =
    by === 'rank'
      ? await repair(context, { ...target, method: 'replace', run: 'elect' }, [])
      : await elect(context, { ...RECOVERY_DEFAULTS, ...connection, leader: ['orders-0=3'] }, [])
  expect(exit).toBe(0)
  await repair(context, target, [])
  expect(document).toMatchObject({ repair: { wiped: [], partitions: [{ leader: 3 }] } })
})
