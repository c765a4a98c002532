import { expect, test } from 'vitest'
import { repair } from '../../src/cli/commands/repair.js'
import { seenEmptyIn } from '../../src/cli/tasks/journals.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { scriptContext } from '../recovery/confirm/front-ends.js'
import { ownFolder, simulators } from './harness.js'

ownFolder()
const simulated = simulators()

/** What `repair --broker 1` prints. */
async function listed(scenario: object): Promise<string> {
  const { simulator } = await simulated(scenario)
  const lines: (string | { readonly text: string })[] = []
  const context = scriptContext(() => {})
  const output = { ...context.output, json: false, text: (some: readonly string[]) => void lines.push(...some) }
  const given = { broker: 1, maxBytesPerSecond: 0, timeLimitMs: 1000, bootstrapServer: simulator.bootstrapServers }
  await repair({ ...context, output } as typeof context, given, [])
  return lines.map((line) => (typeof line === 'string' ? line : line.text)).join('\n')
}

test('one failed directory whose gate is shut is named as one', async () => {
  expect(await listed(loadNamedScenario('failed-directory'))).toContain(
    'do NOT start broker 1 with /data/b emptied or missing: one start',
  )
})

const log = (logEndOffset: number, logDir = '/data/a') => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0]],
})

test.each([
  ['whose directory failed', { state: 'up', failedLogDirs: ['/data/b'] }, /^after that, broker 1 may be started: all/m],
  ['that is only down', { state: 'down' }, /^Nothing to repair: /m],
])('a broker %s, and whose disk an election left unread: it is saved before any start', async (_, broker, last) => {
  const clusterId = `SIMULATED-unread-${broker.state}`
  await seenEmptyIn([]).update(clusterId, () => ({
    servers: [],
    seenEmpty: [],
    wiped: [],
    unreadDisks: [
      { broker: 1, report: '/r.json', partitions: [{ topic: 'orders', topicId: null, partition: 0, leaderEpoch: 5 }] },
    ],
  }))
  const cluster = (first: object) => ({
    clusterId,
    brokers: [
      { id: 1, logDirs: ['/data/a', '/data/b'], ...first },
      ...[2, 3].map((id) => ({ id, logDirs: ['/data/a'] })),
    ],
    topics: [
      {
        name: 'orders',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2, 3],
            leader: 2,
            leaderEpoch: 6,
            isr: [2, 3],
            logs: { 1: log(100, '/data/b'), 2: log(90), 3: log(90) },
          },
        ],
      },
    ],
  })
  // Its directories are recorded while it is up.
  await listed(cluster({}))
  const text = await listed(cluster(broker))
  expect(text).toMatch(
    /Before broker 1 starts again, mount its disk and save what only it holds: starting deletes it\./,
  )
  expect(text).toContain('salvage take --log-dir MOUNTED_DIR --report /r.json')
  expect(text).toMatch(last)
})
