import { expect, test } from 'vitest'
import { farewellOf } from '../../src/console/model/farewell.js'
import { ErrorCode } from '../../src/kafka/protocol/error-codes.js'
import { shownConsole } from '../console/shown-console.js'
import { press } from '../terminal/harness/operate.js'
import { played, unwrapped } from './played.js'

const BROKERS = [1, 2]
const LOG = { logDir: '/a', logStartOffset: 0, logEndOffset: 10, epochs: [[0, 0]] }

function topic(name: string, partitions: number): object {
  return {
    name,
    partitions: Array.from({ length: partitions }, (_, partition) => ({
      partition,
      assignment: BROKERS,
      leader: 1,
      isr: BROKERS,
      logs: { 1: LOG, 2: LOG },
    })),
  }
}

/** The metadata and the directories look healthy, and broker 1 leads everything. */
function clusterWith(fault: object, tolls = 1, others = 1): object {
  return {
    clusterId: 'SIMULATED-unserved',
    brokers: BROKERS.map((id) => ({ id, logDirs: ['/a'] })),
    faults: [{ broker: 1, api: 'ListOffsets', topic: 'tolls', error: ErrorCode.KAFKA_STORAGE_ERROR, ...fault }],
    topics: [topic('orders', others), topic('tolls', tolls)],
  }
}

test.each(['KAFKA_STORAGE_ERROR', 'UNKNOWN_SERVER_ERROR', 'NOT_LEADER_OR_FOLLOWER'] as const)(
  'a leader that answers %s is reported by status, recover and the console',
  async (reason) => {
    const scenario = clusterWith({ error: ErrorCode[reason] })
    const sentence = `LEADER CANNOT SERVE 1 partition (${reason}): tolls-0. Check the disks and the server log of broker 1.`
    const { run } = await played(scenario)
    for (const args of [['status', '--exit-code'], ['status', '--exit-code', '--all'], ['recover']]) {
      const { exit, stdout } = await run(...args)
      expect([exit, unwrapped(stdout)]).toEqual([1, expect.stringContaining(sentence)])
      expect(stdout).not.toContain('all is well')
    }
    expect(JSON.parse((await run('status', '--json')).stdout).leaderCannotServe).toEqual([
      { topic: 'tolls', partition: 0, leader: 1, reason },
    ])
    const screen = await shownConsole(await played(scenario), { columns: 160, rows: 40 })
    expect(unwrapped(screen.text())).toContain(sentence)
    expect(screen.text()).toMatch(/tolls-0 +not served .* check broker 1/)
    expect(screen.text()).toMatch(new RegExp(`Not served +its leader cannot serve it \\(${reason}\\)`))
    expect(screen.text()).not.toContain('In sync')
    expect(screen.lines()[0]).toMatch(/1 not served .*Online .* 1\/2/)
    expect(farewellOf(screen.model.current())[0]).toMatchObject({
      sentence: expect.stringMatching(/: 1 of 2 partitions not served$/),
    })
    await press(screen, '2', /No step can help|Next: /)
    const text = screen.text()
    expect(text).toContain('LEADER CANNOT SERVE 1 partition')
    expect(text).not.toContain('Nothing to recover')
  },
)

test('one refusal is found among hundreds of partitions that the leader serves', async () => {
  const { run } = await played(clusterWith({}, 1, 700))
  expect(JSON.parse((await run('status', '--json')).stdout).leaderCannotServe).toHaveLength(1)
})

test('a leader that does not answer leaves it unknown whether it serves', async () => {
  const { run } = await played(clusterWith({ error: undefined, delayMs: 60_000 }), '--request-timeout-ms', '500')
  const { exit, stdout, stderr } = await run('status', '--exit-code')
  expect([exit, stdout.includes('all is well')]).toEqual([1, false])
  expect(unwrapped(stderr)).toContain('whether broker 1 serves the partitions that it leads is unknown')
})

test.each([
  ['a follower refuses', { broker: 2 }],
  ['the user may not describe the topic', { error: ErrorCode.TOPIC_AUTHORIZATION_FAILED }],
  ['the partition is on its way to another broker', { error: ErrorCode.NOT_LEADER_OR_FOLLOWER, times: 3 }],
  ['the topic is just being created', { error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, times: 3 }],
])('the leader is not blamed if %s', async (_, fault) => {
  const { run } = await played(clusterWith(fault))
  const { exit, stdout } = await run('status', '--exit-code')
  expect([exit, stdout]).toEqual([0, expect.stringContaining('all is well')])
})

test('a leader that keeps saying that it knows no such partition is reported', async () => {
  const { run } = await played(clusterWith({ error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION }))
  expect(JSON.parse((await run('status', '--json')).stdout).leaderCannotServe).toMatchObject([{ topic: 'tolls' }])
})

test.each([
  ['has lost the partition to another broker', { brokerFenced: 1 }],
  ['refuses a topic that is being deleted', { deleteTopic: 'tolls' }],
])('a leader is not blamed that %s', async (_, event) => {
  const { run, simulator, beforeEachRequest } = await played(clusterWith({ error: ErrorCode.NOT_LEADER_OR_FOLLOWER }))
  const events = [event]
  beforeEachRequest(async (api) => {
    if (api === 'ListOffsets') for (const one of events.splice(0)) await simulator.apply(one)
  })
  expect(JSON.parse((await run('status', '--json')).stdout).leaderCannotServe ?? []).toEqual([])
})

test('a leader is not blamed while it creates the logs of a topic one after the other', async () => {
  const error = ErrorCode.NOT_LEADER_OR_FOLLOWER
  const faults = Array.from({ length: 20 }, (_, partition) => ({
    api: 'ListOffsets',
    topic: 'tolls',
    partition,
    error,
    times: 2 * (partition + 1),
  }))
  const { run } = await played({ ...clusterWith({}, 20), faults })
  expect((await run('status', '--exit-code')).exit).toBe(0)
})

test('a healthy leader is asked once', async () => {
  const { run, beforeEachRequest } = await played({ ...clusterWith({}), faults: [] })
  const asked: string[] = []
  beforeEachRequest(async (api) => void asked.push(api))
  await run('status')
  expect(asked.filter((api) => api === 'ListOffsets')).toHaveLength(1)
})
