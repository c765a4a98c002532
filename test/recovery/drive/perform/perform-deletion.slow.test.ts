import { expect, test } from 'vitest'
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.js'
import { logTo, type OnePartition, onePartition, RECOVER } from '../../../cli/one-partition.js'

const ELECT = ['elect', '--leader', 't-0=1', '--yes', '--accept', 'committedLoss,contested,betterMissing']
const outage = (first: object, second: object, config = {}) =>
  onePartition({ 1: first, 2: second }, { config, down: {}, brokers: [1, 2], state: { elr: [], lastKnownElr: [] } })
const startOf = ({ simulator }: OnePartition) => simulator.inspect().partition('t', 0)?.logs.get(1)?.logStartOffset
const deleted = (end: number, epochs: Record<number, number>, start: number) =>
  logTo(end, epochs, { logStartOffset: start })

test.each([
  ['in the same epoch', logTo(50), deleted(49, { 0: 30 }, 30), 30],
  ['after an older epoch', logTo(50, { 0: 0, 2: 10 }), deleted(49, { 2: 30 }, 30), 30],
  ['up to where the leader has diverged', logTo(50, { 0: 0, 4: 20 }), deleted(40, { 0: 30 }, 30), 20],
  ['not if no epoch shows the branch', logTo(50), deleted(60, { 3: 55 }, 55), 0],
  ['not if the other log is empty', logTo(50), deleted(55, {}, 55), 0],
])('a deletion on another replica is repeated: %s', async (_, leader, other, start) => {
  const night = await outage(leader, other)
  await night.run('status')
  expect(await night.run(...ELECT)).toMatchObject({ exit: 0 })
  await night.run(...RECOVER)
  expect(startOf(night)).toBe(start)
  expect(night.writes.includes('DeleteRecords')).toBe(start > 0)
})

test.each([
  ['from epoch 0', { 0: 0 }, 0, true],
  ['of several epochs', { 0: 0, 2: 20 }, 0, true],
  ['in a log that was first written after one change of leader', { 1: 0 }, 0, true],
  ['after retention', { 2: 10 }, 10, true],
  ['but not in a log that has begun again', { 5: 0 }, 0, false],
])('a replica that has deleted all its records shows the deletion of those %s', async (_, epochs, start, isDeleted) => {
  const night = await onePartition(
    { 1: deleted(40, epochs, start), 2: deleted(50, epochs, start), 3: deleted(60, {}, 60) },
    { down: {}, state: { elr: [], lastKnownElr: [] } },
  )
  await night.run('status')
  expect(await night.run(...ELECT)).toMatchObject({ exit: 0 })
  const text = await night.text(...RECOVER)
  expect(text.includes('records again that seem to have been deleted')).toBe(isDeleted)
  expect(night.simulator.inspect().partition('t', 0)?.logs.get(1)?.logEndOffset).toBe(isDeleted ? 40 : 50)
})

test('a proven deletion fails every run until it is done, also if it is skipped', async () => {
  const night = await outage(logTo(50), deleted(49, { 0: 30 }, 30))
  const exits = async () => [(await night.run('status', '--exit-code')).exit, (await night.run('recover')).exit]
  await night.run('recover', '--yes', '--step', 'elect')
  expect(await exits()).toEqual([1, 1])
  await expect(night.run(...RECOVER, '--read-only')).rejects.toMatchObject({ reason: 'readOnly' })
  await night.run('recover', '--step', 'repeatDeletion', '--skip')
  expect([await exits(), startOf(night)]).toEqual([[1, 1], 0])
  expect(await night.text('recover', '--step', 'repeatDeletion', '--yes')).toContain('0 to 29')
  expect([await exits(), startOf(night)]).toEqual([[0, 0], 30])
})

test.each([
  ['without retention', { 'retention.ms': '-1' }, 29_999],
  ['but not those that retention.ms has passed', { 'retention.ms': '3600000' }, 14_400],
  ['but not those beyond retention.bytes', { 'retention.ms': '-1', 'retention.bytes': '1' }, 0],
])('the records are saved before they are deleted, %s', async (_, config, saved) => {
  // The simulator writes four records a second.
  const leader = logTo(30_001, { 0: 0 }, { lastTimestamp: Date.now() })
  const night = await outage(leader, deleted(30_000, { 0: 29_999 }, 29_999), config)
  const records = Number(/Saved ([\d,]+) records? to/.exec(await night.text(...RECOVER))?.[1]?.replace(',', '') ?? 0)
  expect(records).toBeCloseTo(saved, -3)
  expect(startOf(night)).toBe(29_999)
})

test('records that cannot be saved are not deleted', async () => {
  const night = await outage(logTo(50), deleted(49, { 0: 30 }, 30), { 'retention.ms': '-1' })
  await night.run('recover', '--yes', '--step', 'elect')
  night.simulator.addFault({ api: 'Fetch', records: 'damaged' })
  expect(await night.text(...RECOVER)).toContain('its records below offset 30 are not all saved')
  expect(startOf(night)).toBe(0)
})

test('a refused deletion names the permission, and is not called done', async () => {
  const night = await outage(logTo(50), deleted(49, { 0: 30 }, 30))
  night.simulator.addFault({ api: 'DeleteRecords', error: ErrorCode.TOPIC_AUTHORIZATION_FAILED })
  const { exit, stdout, stderr } = await night.run(...RECOVER)
  expect([exit, startOf(night)]).toEqual([1, 0])
  expect(stdout + stderr).toContain('permission Delete')
})

test('a deletion that a kill has undone is a risk, and follows the replay of the records below it', async () => {
  const newer = logTo(90, { 0: 0, 5: 30 })
  const night = await onePartition(
    { 2: logTo(50), 1: newer, 3: newer },
    { down: { 2: 'kill' }, state: { leader: 3, isr: [1, 3], elr: [], lastKnownElr: [] } },
  )
  await night.simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset: 80 } })
  for (const broker of [1, 3]) await night.simulator.apply({ brokerDown: { broker, kill: true } })
  for (const broker of [2, 1]) await night.simulator.apply({ brokerUp: broker })
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  const { steps, totals } = await night.json(...RECOVER)
  expect(steps).toContainEqual(expect.objectContaining({ id: 'repeatDeletion', accept: ['unprovenDeletion'] }))
  expect([totals.produced, startOf(night)]).toEqual([20, 0])
  await night.run('recover', '--yes', '--accept', 'unprovenDeletion')
  expect(startOf(night)).toBe(80)
})

test.each([0, 20])('an undone deletion is found in an online partition whose log starts at %d', async (start) => {
  const log = deleted(90, { 3: start }, start)
  const night = await onePartition(
    { 1: log, 2: log, 3: log },
    { down: {}, state: { leader: 1, isr: [1, 2, 3], elr: [], lastKnownElr: [] } },
  )
  await night.simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset: 80 } })
  for (const broker of [3, 2, 1]) await night.simulator.apply({ brokerDown: { broker, kill: true } })
  for (const broker of [1, 2]) await night.simulator.apply({ brokerUp: broker })
  expect([night.simulator.inspect().partition('t', 0)?.isr.length, startOf(night)]).toEqual([2, start])
  await night.run('recover', '--disks', '3=gone', '--yes', '--accept', 'unprovenDeletion')
  expect(startOf(night)).toBe(80)
})

test('an undone deletion is found in a partition whose replicas have all returned during the incident', async () => {
  const log = deleted(90, { 3: 0 }, 0)
  const night = await onePartition(
    { 1: log, 2: log, 3: log },
    { down: {}, state: { leader: 1, isr: [1, 2, 3], elr: [], lastKnownElr: [] } },
  )
  await night.simulator.apply({ deleteRecords: { topic: 't', partition: 0, offset: 80 } })
  await night.simulator.apply({ brokerDown: { broker: 3, kill: true } })
  await night.run('declare', '--broker', '3', '--disks', 'intact')
  for (const broker of [2, 1]) await night.simulator.apply({ brokerDown: { broker, kill: true } })
  for (const broker of [1, 2, 3]) await night.simulator.apply({ brokerUp: broker })
  expect([night.simulator.inspect().partition('t', 0)?.isr.length, startOf(night)]).toEqual([3, 0])
  await night.run('recover', '--yes', '--accept', 'unprovenDeletion')
  expect(startOf(night)).toBe(80)
})
