import { expect, test } from 'vitest'
import { ErrorCode } from '../../../src/kafka/protocol/error-codes.js'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import { logAsCoordinator } from '../../cli/internal-topics.js'
import { logTo } from '../../cli/one-partition.js'
import { type Played, played } from '../../cli/played.js'
import { connectTo } from '../../election/apply/simulated.js'
import { commitRecord } from '../../kafka/records/internal-bytes.js'

const TOPICS = ['regrown', 'short']
const OFFSETS = '__consumer_offsets'
const DENIED = ErrorCode.TOPIC_AUTHORIZATION_FAILED
const RECOVER = ['recover', '--yes', '--accept', 'committedLoss,unreadLog']

async function using<T>({ simulator }: Played, work: (cluster: Awaited<ReturnType<typeof connectTo>>) => Promise<T>) {
  const cluster = await connectTo(simulator.bootstrapServers)
  return work(cluster).finally(() => cluster.close())
}

async function offsetsOf(night: Played): Promise<number[]> {
  const partitions = TOPICS.map((topic) => ({ topic, partition: 0 }))
  return (await using(night, (cluster) => cluster.groupOffsets(partitions, 10_000))).offsets.map(({ offset }) => offset)
}

/**
 * A power loss has cut two logs to 40, and one has grown again. A stopped group is at 80 in both, so only the time of its
 * commit shows that it skips records in the longer one. The `killed` brokers were down for one reading.
 */
async function afterPowerLoss(more: object = {}, killed = [1]): Promise<Played> {
  const led = (name: string, broker: number, log: object) => ({
    name,
    partitions: [
      { partition: 0, assignment: [broker], leader: broker, leaderEpoch: 2, isr: [broker], logs: { [broker]: log } },
    ],
  })
  const night = await played({
    clusterId: 'SIMULATED-power-loss',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      led('regrown', 1, logTo(240, { 0: 0, 2: 40 })),
      led('short', 1, logTo(40)),
      led(OFFSETS, 2, logTo(0, { 2: 0 })),
    ],
    groups: [{ id: 'reader', offsets: TOPICS.map((topic) => ({ topic, partition: 0, offset: 80 })) }],
    ...more,
  })
  const [answer] = await using(night, ({ records }) =>
    records.fetch(1, [{ topic: 'regrown', partition: 0, offset: 40 }], { maxBytes: 1, timeoutMs: 10_000 }),
  )
  const [batch] = answer?.kind === 'records' ? batchesIn(answer.bytes) : []
  const [firstNew] = recordsOf(batch!)
  const commits = TOPICS.map((topic) => commitRecord('reader', topic, 80))
  await logAsCoordinator(night, OFFSETS, commits, firstNew!.timestamp!)
  for (const broker of killed) await night.simulator.apply({ brokerDown: { broker, kill: true } })
  await night.run('status')
  for (const broker of killed) await night.simulator.apply({ brokerUp: broker })
  return night
}

test('the time of its commit moves a group back in a log that has grown again', async () => {
  const night = await afterPowerLoss()
  expect([(await night.run(...RECOVER)).exit, await offsetsOf(night)]).toEqual([0, [40, 40]])
})

test.for([
  ['the commits may not be fetched', { api: 'Fetch', topic: OFFSETS, error: DENIED }],
  ['their log is not reported', { api: 'ListOffsets', topic: OFFSETS, error: DENIED }],
  ['the consumed log is not reported', { api: 'ListOffsets', topic: 'regrown', error: DENIED }],
  ['the truncated log is not reported', { api: 'ListOffsets', topic: 'short', error: DENIED }],
] as const)('every run fails while %s, and the next one moves the group', async ([, fault]) => {
  const night = await afterPowerLoss()
  night.simulator.addFault(fault)
  for (const words of [RECOVER, RECOVER, ['status', '--exit-code']]) expect((await night.run(...words)).exit).toBe(1)
  night.simulator.clearFaults()
  expect([(await night.run(...RECOVER)).exit, await offsetsOf(night)]).toEqual([0, [40, 40]])
})

test.for(['READ', 'DESCRIBE'])('a login without %s on __consumer_offsets does not succeed', async (operation) => {
  const night = await afterPowerLoss({ refuse: [{ resource: 'TOPIC', operation, name: OFFSETS }] })
  const { exit, stdout } = await night.run(...RECOVER, '--json')
  expect([exit, JSON.parse(stdout).totals.consumers.notRead.join()]).toEqual([1, expect.stringContaining(OFFSETS)])
})

test.for([0, 20])('groups that were unread in the outage are read after it and %i new records', async (records) => {
  const night = await afterPowerLoss({ faults: [{ api: 'ListGroups', error: ErrorCode.COORDINATOR_NOT_AVAILABLE }] })
  expect((await night.run(...RECOVER)).exit).toBe(1)
  if (records > 0) await night.simulator.apply({ appendRecords: { topic: 'short', partition: 0, records } })
  night.simulator.clearFaults()
  expect([(await night.run(...RECOVER)).exit, await offsetsOf(night)]).toEqual([0, [40, 40]])
})

test('a coordinator that was down with the partitions shows their loss after its return', async () => {
  const night = await afterPowerLoss({}, [2, 1])
  expect([(await night.run(...RECOVER)).exit, await offsetsOf(night)]).toEqual([0, [40, 40]])
})

test('an outage of the coordinator alone leaves nothing unchecked', async () => {
  const night = await afterPowerLoss({}, [2])
  expect([(await night.run(...RECOVER)).exit, await offsetsOf(night)]).toEqual([0, [80, 80]])
})

test('a coordinator that does not report the permissions may have left groups out', async () => {
  const night = await afterPowerLoss()
  night.simulator.addFault({ api: 'DescribeCluster', broker: 2, closeConnection: true })
  const { notRead } = await using(night, (cluster) => cluster.groupOffsets([{ topic: 'short', partition: 0 }], 10_000))
  expect(notRead).toHaveLength(1)
})
