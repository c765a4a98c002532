import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { logTo } from '../../cli/one-partition.js'
import { played } from '../../cli/played.js'

/** Broker 1 is down. Broker 2 runs and led last, with the unwritten topic idle and with orders-0, which ends at `end`. */
function outage(roles: object, end: number, error?: number) {
  const partitions = (count: number, log: object) =>
    Array.from({ length: count }, (_, partition) => ({
      partition,
      assignment: [2, 1],
      leader: -1,
      leaderEpoch: 6,
      logs: { 1: log, 2: log },
      ...roles,
    }))
  return played({
    clusterId: 'SIMULATED-unwritten',
    elr: 'elr' in roles,
    brokers: [
      { id: 1, logDirs: ['/d'], state: 'down', stopped: 'kill' },
      { id: 2, logDirs: ['/d'] },
    ],
    faults: error === undefined ? [] : [{ broker: 2, api: 'ListOffsets', error, topic: 'orders' }],
    topics: [
      { name: 'idle', partitions: partitions(5, logTo(0, {})) },
      { name: 'orders', partitions: partitions(1, logTo(end, end === 0 ? {} : { 0: 0 })) },
      { name: '__consumer_offsets', partitions: partitions(1, logTo(0, {})) },
    ],
  })
}

const ROLES = [
  ['is due', { isr: [2] }],
  ['follows a start', { isr: [], elr: [1], lastKnownElr: [2] }],
] as const

const WIPE_ALARM = /^(emptyLog|allLogsEmpty|wiped)/

async function wipeAlarms({ run }: Awaited<ReturnType<typeof outage>>): Promise<string[]> {
  const { alarms } = JSON.parse((await run('status', '--json')).stdout)
  return [...new Set<string>(alarms.map(({ code }: { code: string }) => code))].filter((code) => WIPE_ALARM.test(code))
}

test.each(ROLES)('a broker with only empty logs, whose election %s, was emptied', async (_, roles) => {
  expect(await wipeAlarms(await outage(roles, 0))).toEqual(['emptyLogMayLead'])
})

test.each(
  ROLES.flatMap(([when, roles]) =>
    [undefined, ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.TOPIC_AUTHORIZATION_FAILED].map(
      (error) => [when, error, roles] as const,
    ),
  ),
)('an intact disk is never called lost if its election %s, and a read gives error %s', async (_, error, roles) => {
  const night = await outage(roles, 250, error)
  expect(await wipeAlarms(night)).toEqual([])
  night.simulator.clearFaults()
  for (const event of [{ brokerDown: 2 }, { brokerUp: 2 }, { brokerUp: 1 }]) await night.simulator.apply(event)
  expect(await wipeAlarms(night)).toEqual([])
  expect((await night.run('incident', 'show')).stdout).not.toMatch(/lost its disk|disk lost/)
})
