import { readdirSync, readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { isOfEarlierIncident, withEarlierTears } from '../../../src/incident/losses/torn-logs.js'
import { NO_PROGRESS, type Progress, truncatedBrokersOf } from '../../../src/incident/state/progress.js'
import { logTo, onePartition } from '../../cli/one-partition.js'
import type { Played } from '../../cli/played.js'

/** Where the last batch of a simulated log with 300 offsets begins. */
const INTACT_END = 200

test.each([
  ['an unclean election has passed it over', logTo(40, { 0: 0, 6: 30 }), [3]],
  ['the leader was torn at the same place', logTo(400, { 0: 0, 6: INTACT_END }), [3]],
  ['the leader has all of it', logTo(400, { 0: 0, 6: 300 }), []],
])('the loss of a log that ends inside a batch, if %s', async (_, leader, unknownOn) => {
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const logs = { 1: leader, 2: leader, 3: logTo(300, { 0: 0 }, { highWatermark: 0 }) }
  const { simulator, folder, run, walk, json } = await onePartition(logs, { state })
  const disk = join(folder, 'disk')
  await simulator.writeDisk(3, '/d', disk)
  const segment = join(disk, 't-0', readdirSync(join(disk, 't-0')).find((name) => name.endsWith('.log'))!)
  truncateSync(segment, statSync(segment).size - 9)
  await run('declare', '--broker', '3', '--disks', 'intact', '--log-dir', disk)
  expect(await walk()).toContain('half a batch, as after a crash')
  expect((await json('incident', 'show')).partitions[0]?.unknownOn ?? []).toEqual(unknownOn)
})

test.each([
  [9, [3]],
  [0, []],
])('an inspection from before the start of a leader shows a tear of %i bytes', async (bytes, unknownOn) => {
  const { simulator, folder, run, json } = await onePartition(
    { 1: logTo(30), 3: logTo(300, { 0: 0 }, { highWatermark: 0 }) },
    { down: { 1: 'kill', 3: 'kill' } },
  )
  const [disk, file] = [join(folder, 'disk'), join(folder, 'inspection.json')]
  await simulator.writeDisk(3, '/d', disk)
  const segment = join(disk, 't-0', readdirSync(join(disk, 't-0')).find((name) => name.endsWith('.log'))!)
  truncateSync(segment, statSync(segment).size - bytes)
  await run('inspect', '--log-dir', disk, '--output', file)
  await simulator.apply({ brokerUp: 3 })
  const said = await run('incident', 'import', file).then(
    ({ stdout }) => stdout,
    (error: Error) => error.message,
  )
  expect(said).toMatch(bytes === 0 ? /is outdated/ : /torn logs of t-0/)
  expect((await json('incident', 'show')).partitions[0]?.unknownOn ?? []).toEqual(unknownOn)
})

test.each([
  ['the leader has all of it', logTo(400, { 0: 0, 6: 300 }), 0, { unknown: 0, cut: 0 }],
  ['the leader lacks only later offsets', logTo(400, { 0: 0, 6: 250 }), 0, { unknown: 0, cut: 50, saved: 50 }],
  ['its end is torn too', logTo(400, { 0: 0, 6: 250 }), 9, { unknown: 1 }],
])('the loss of a log with a bad sector in its middle, if %s', async (_, leader, tornBytes, totals) => {
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const logs = { 1: leader, 2: leader, 3: logTo(300, { 0: 0 }, { highWatermark: 0 }) }
  const { simulator, folder, run, walk, json } = await onePartition(logs, { state })
  await run(
    'declare',
    '--broker',
    '3',
    '--disks',
    'intact',
    '--log-dir',
    await spoiltDisk(simulator, folder, tornBytes),
  )
  expect(await walk()).toContain('is damaged')
  expect((await json('incident', 'show')).totals).toMatchObject(totals)
})

test('the loss of a log with a bad sector stays unknown if that log leads', async () => {
  const { simulator, folder, run, json } = await onePartition({ 3: logTo(300, { 0: 0 }, { highWatermark: 0 }) })
  await run('declare', '--broker', '3', '--disks', 'intact', '--log-dir', await spoiltDisk(simulator, folder, 0))
  await run('recover', '--step', 'inspect-3', '--yes')
  await simulator.apply({ brokerUp: 3 })
  await run('status')
  expect((await json('incident', 'show')).partitions).toMatchObject([{ unknownOn: [3] }])
})

/** The disk of broker 3, with zeros in the second of its three batches. */
async function spoiltDisk(simulator: Played['simulator'], folder: string, tornBytes: number): Promise<string> {
  const disk = join(folder, 'disk')
  await simulator.writeDisk(3, '/d', disk)
  const segment = join(disk, 't-0', readdirSync(join(disk, 't-0')).find((name) => name.endsWith('.log'))!)
  const bytes = readFileSync(segment)
  const middle = Math.floor(bytes.length / 2)
  writeFileSync(segment, bytes.fill(0, middle, middle + 512).subarray(0, bytes.length - tornBytes))
  return disk
}

const withBrokers = (progress: Progress, ...states: string[]) =>
  ({ ...progress, brokers: states.map((state, index) => ({ id: index + 1, state })) }) as unknown as Progress
const tornOn = (...brokers: number[]) => brokers.map((broker) => ({ topic: 't', partition: 0, broker }))

test('only a running broker whose tear is news counts as having returned unread', () => {
  const found = withEarlierTears(withBrokers(NO_PROGRESS, 'up', 'down', 'up'), tornOn(1, 2))
  expect(found.partitions[0]?.unknownLosses).toEqual([1, 2].map((broker) => ({ broker, cause: 'damaged' })))
  expect(truncatedBrokersOf(found)).toEqual([1])
  expect(truncatedBrokersOf(withEarlierTears(withBrokers(found, 'up', 'up', 'up'), tornOn(2)))).toEqual([1])
})

test('a tear belongs to an earlier incident only if that has seen a later leader epoch', () => {
  const { partitions } = withEarlierTears(NO_PROGRESS, tornOn(1))
  const earlier = [{ partitions: partitions.map((watched) => ({ ...watched, state: { leaderEpoch: 2 } })) }]
  const isEarlier = (leaderEpoch: number) =>
    isOfEarlierIncident({ ...NO_PROGRESS, earlier } as never, { topic: 't', partition: 0, leaderEpoch } as never)
  expect([isEarlier(1), isEarlier(2)]).toEqual([true, false])
})
