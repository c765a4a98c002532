import { expect, test } from 'vitest'
import { repair } from '../../src/cli/commands/repair.js'
import { seenEmptyIn } from '../../src/cli/tasks/journals.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { scriptContext } from '../assessment/plan/front-ends.js'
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
    'Not safe to start broker 1 with an empty /data/b: clicks-0 would get a leader with fewer records than broker 2; the only copy of notes-0',
  )
})

const log = (logEndOffset: number, logDir = '/data/a') => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0]],
})

test.each([
  [
    'whose directory failed',
    { state: 'up', failedLogDirs: ['/data/b'] },
    /^Not safe to start broker 1 with its old disks: the disk of broker 1 may hold records of orders-0/m,
  ],
  ['that is only down', { state: 'down' }, /^Nothing to repair: /m],
])('a broker %s, and whose disk an election left unread: no start is advised', async (_, broker, last) => {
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
  expect(text).toMatch(/^DO NOW +Declare the state of/m)
  expect(text).not.toMatch(/may be started|Start broker 1/)
  expect(text).toMatch(last)
})
