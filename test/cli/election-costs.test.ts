import { readFile, writeFile } from 'node:fs/promises'
import { expect, it } from 'vitest'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery, reportPathOf, simulators } from './harness.js'

const own = ownFolder()
const simulate = simulators()

/** One offline partition with these log ends by broker; the first broker led last. */
function offlineTopic(
  name: string,
  ends: Record<number, number>,
  config: Record<string, string> = {},
  lastLeaders?: number[],
): object {
  const assignment = Object.keys(ends).map(Number)
  const logs = Object.fromEntries(
    Object.entries(ends).map(([broker, logEndOffset]) => [
      broker,
      { logDir: '/data', logStartOffset: 0, logEndOffset, epochs: logEndOffset === 0 ? [] : [[0, 0]] },
    ]),
  )
  const lastKnownElr = lastLeaders ?? assignment.slice(0, 1)
  return { name, config, partitions: [{ partition: 0, assignment, leader: -1, leaderEpoch: 4, lastKnownElr, logs }] }
}

/** Broker 1 is down. Returns the options that connect to the cluster. */
async function outage(topics: readonly object[]): Promise<string[]> {
  const brokers = [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/data'] }))
  return (await simulate({ clusterId: 'SIMULATED-costs', brokers, topics })).server
}

it('requires an acknowledgement for reserved topic names, and only warns about conventional ones', async () => {
  const ends = { 1: 9, 2: 5 }
  const server = await outage([
    ...['_confluent-quotas', '_schemas', 'app-changelog', 'connect-offsets'].map((name) => offlineTopic(name, ends)),
    offlineTopic('plain', ends, { 'confluent.tier.enable': 'false' }),
    offlineTopic('remote', ends, { 'confluent.tier.enable': 'true' }),
  ])
  const plan = own.path('system.json')
  const planned = documentOf(await recovery('plan', '--all-offline-partitions', '--output', plan, '--json', ...server))
  expect(planned.partitions).toMatchObject(
    [['internalTopic'], ['internalTopic'], ['applicationState'], ['applicationState'], [], ['tiered']].map((codes) => ({
      warnings: ['betterMissing', ...codes].map((code) => ({ code })),
    })),
  )
  const elected = await recovery('elect', '--plan', plan, '--yes', '--accept', 'betterMissing', '--json', ...server)
  expect(documentOf(elected).summary).toEqual({ skipped: 2, elected: 4 })
  expect(documentOf(elected).outcome.slice(0, 2)).toMatchObject([{ code: 'internalTopic' }, { code: 'internalTopic' }])
})

it('shows a lost only copy as ALL in the plan, the confirmation, the report and the history', async () => {
  const server = await outage([
    offlineTopic('lagging', { 1: 9, 2: 5, 3: 5 }),
    offlineTopic('replaced', { 3: 0 }),
    offlineTopic('unread', { 1: 50, 2: 0 }),
  ])
  const plan = own.path('total.json')
  const planned = await recovery('plan', '--all-offline-partitions', '--accept', 'empty', '--output', plan, ...server)
  const elected = await recovery(
    'elect',
    '--plan',
    plan,
    '--yes',
    '--salvage',
    own.path('saved'),
    ...ACCEPT_LOSS,
    ...server,
  )
  expect(elected.exit, elected.stderr).toBe(0)
  expect(elected.stdout).toContain('the plan truncates ALL records of 2 partitions')
  expect(elected.stdout).toContain('1 partition may have lost more (?): the log on broker 1 was not read')

  const stored = await readFile(reportPathOf(elected), 'utf8')
  const report = JSON.parse(stored)
  for (const entries of [report.outcome, report.plan.partitions]) {
    expect(entries.map(({ loss }: { loss: { all?: true } }) => loss.all)).toEqual([undefined, true, true])
  }
  // Earlier versions stored no mark.
  await writeFile(reportPathOf(elected), stored.replaceAll(',"all":true', ''))
  const history = await recovery('history', 'show', 'last')
  expect(history.stdout).toContain('the plan truncates ALL records of 2 partitions')
  expect((await recovery('history')).stdout).toContain('ALL in 2')

  for (const text of [planned.stdout, elected.stderr, elected.stdout, history.stdout]) {
    expect(text).toMatch(/ALL records of replaced-0, unread-0 are lost.* disks of brokers 1 and 3:/)
    expect(text).not.toMatch(/^(replaced|unread)-0 .* 0 \+ \?|at least 0\b/m)
  }
  for (const text of [planned.stdout, elected.stdout, history.stdout]) {
    expect(text.match(/^\w+-0(?= .* ALL\b)/gm)).toEqual(['replaced-0', 'unread-0'])
  }
})

it('reports no wipe after an empty log was elected on purpose', async () => {
  const server = await outage([offlineTopic('chosen', { 2: 5, 3: 0 }, {}, [])])
  await recovery('plan', 'chosen-0', ...server)
  const elected = await recovery(
    'elect',
    '--leader',
    'chosen-0=3',
    '--yes',
    '--accept',
    'empty,contested',
    ...ACCEPT_LOSS,
    ...server,
  )
  expect(elected.exit, elected.stderr).toBe(0)
  expect(JSON.parse((await recovery('status', '--json', ...server)).stdout).wiped).toEqual([])
})
