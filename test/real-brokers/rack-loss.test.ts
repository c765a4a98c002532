import { expect, onTestFinished, test } from 'vitest'
import { STEP_RISK_CODES } from '../../src/assessment/steps/step.js'
import type { failureCostsToJson } from '../../src/cli/json/check-json.js'
import type { timesToJson } from '../../src/cli/json/outcome-json.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { readPrintedSummary } from '../views/printed-summary.js'
import { startCluster } from './harness/cluster.js'
import { startLoad } from './harness/live-load.js'
import { until } from './harness/until.js'

ownFolder()

const RACKS = ['a', 'a', 'b', 'b', 'c']
const topic = (name: string, minIsr: number, ...assignment: number[][]) => ({
  name,
  assignment,
  config: { 'min.insync.replicas': String(minIsr) },
})
const TOPICS = [
  topic('ledger', 1, [1, 5]),
  topic('logs', 1, [1, 2], [2, 3]),
  topic('orders', 2, [1, 2, 3], [1, 3, 4], [4, 2, 1]),
]

test('check predicts the loss of a rack, and the summary dates its outage and its lost records', async () => {
  const kafka = await startCluster({
    version: '4.4.0',
    brokers: RACKS.length,
    brokerConfig: ({ id }) => ({ 'broker.rack': RACKS[id - 1]! }),
  })
  onTestFinished(() => kafka.dispose())
  const offsets = { name: '__consumer_offsets', assignment: [[3, 4]], config: { 'cleanup.policy': 'compact' } }
  await kafka.createTopics([...TOPICS, offsets])
  const load = await startLoad(kafka, TOPICS, { slowdown: 2 })
  const run = (...args: string[]) => recovery(...args, '--bootstrap-server', kafka.bootstrapServers)
  await kafka.broker(5).stop()
  await kafka.untilFenced(5)
  await load.untilFlowing(50)

  const checked = await run('check', '--json')
  const [controller, worst]: ReturnType<typeof failureCostsToJson>['failures'] =
    documentOf(checked).failureCosts.failures
  expect(controller).toMatchObject({ kind: 'controller', quorum: 'lost' })
  expect([checked.exit, worst]).toMatchObject([0, { kind: 'rack', rack: 'a', brokers: [1, 2], unknown: [] }])
  const [offline, refusing] = [worst!.offline, worst!.refusingWrites].map((topics) =>
    topics.flatMap(({ topic: name, partitions }) => partitions.map((index) => `${name}-${index}`)),
  )

  const killedAt = Date.now()
  await Promise.all([1, 2].map((id) => kafka.broker(id).kill()))
  await kafka.untilAlive([3, 4])
  const acknowledged = (name: string) => load.ledgers.get(name)!.acknowledged
  const before = new Map([...load.ledgers.keys()].map((name) => [name, acknowledged(name).length]))
  const spared = [...before.keys()].filter((name) => ![...offline!, ...refusing!].includes(name))
  await until('the spared partitions to take writes', () =>
    spared.every((name) => acknowledged(name).length > before.get(name)! + 50)
      ? { done: undefined }
      : { seen: load.complaints() },
  )
  const stalled = [...before].flatMap(([name, records]) => (acknowledged(name).length === records ? name : []))
  const leaderless: string[] = []
  for (const { name } of TOPICS)
    for (const { partition, leader } of await kafka.describe(name))
      if (leader < 0) leaderless.push(`${name}-${partition}`)
  expect({ offline, refusing }).toEqual({
    offline: leaderless,
    refusing: stalled.filter((name) => !leaderless.includes(name)),
  })
  expect([spared.length, offline!.length, refusing!.length]).toEqual([2, 2, 2])

  await run('status')
  const seenAt = Date.now()
  await kafka.start(5)
  const recovered = await run(
    'recover',
    '--yes',
    '--disks',
    '1=gone',
    '--disks',
    '2=gone',
    '--accept',
    STEP_RISK_CODES.join(),
  )
  const endedAt = Date.now()
  expect(readPrintedSummary(recovered.stdout), recovered.stdout + recovered.stderr).not.toBeNull()
  expect(recovered.stdout).toMatch(
    /^Offline +ledger, logs: .*^No writes +orders: .*^To resend +ledger-0: records written from .*^To resend +logs-\d: /ms,
  )

  const { outages, recordWindows }: ReturnType<typeof timesToJson> = documentOf(await run('incident', 'show', '--json'))
  expect(outages.map(({ state, topic: name, partitions }) => `${state} ${name} ${partitions}`)).toEqual([
    'offline ledger 1',
    'offline logs 1',
    'refusingWrites orders 2',
  ])
  for (const { beganAfter, beganBy, endedBy } of outages) {
    const times = [killedAt, Date.parse(beganBy), seenAt, Date.parse(endedBy!), endedAt]
    expect([beganAfter, times]).toEqual([null, times.toSorted((a, b) => a - b)])
  }
  const kept = new Set((await kafka.consume('ledger', 0)).map(({ value }) => value))
  const written = acknowledged('ledger-0').slice(0, before.get('ledger-0'))
  const lost = written.filter(({ value }) => !kept.has(String(value)))
  const [ofLedger, ofLogs] = recordWindows
  expect(ofLogs).toMatchObject({ topic: 'logs', fate: 'lost', partitions: [0], from: null })
  expect(Date.parse(ofLedger!.from!)).toBe(written[written.indexOf(lost[0]!) - 1]!.timestamp)
  expect(Date.parse(ofLedger!.to!)).toBeGreaterThanOrEqual(lost.at(-1)!.timestamp!)
  expect(Date.parse(ofLedger!.to!)).toBeLessThanOrEqual(seenAt)
})
