import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { differencesAmong, offsetsToCompare } from '../../../src/incident/outcome/replica-checks.js'
import { newlyWatched } from '../../../src/incident/state/change-watched.js'
import { emptyLog } from '../../../src/kafka/replication/return-effect.js'
import { ACCEPT, logTo, onePartition, RECOVER } from '../../cli/one-partition.js'

const batch = (epoch: number, from: number, to: number) => ({ epoch, from, to })

test.each([
  ['the same batches', [batch(0, 0, 4), batch(2, 5, 9)], [], []],
  ['fewer batches after compaction', [batch(0, 1, 1), batch(2, 8, 8)], [], []],
  ['an older epoch at the same offsets', [batch(0, 0, 7)], [], [{ broker: 1, from: 5, to: 7 }]],
  ['an older epoch where the other has a gap', [batch(0, 12, 12)], [], [{ broker: 1, from: 5, to: 12 }]],
  ['truncated records of a newer epoch', [batch(3, 8, 9)], [batch(3, 8, 20)], [{ broker: 1, from: 8, to: 9 }]],
])('a replica with %s', (_, batches, cut, differences) => {
  const all = new Map([
    [1, batches],
    [2, [batch(0, 0, 4), batch(2, 5, 9)]],
  ])
  expect(differencesAmong({ cut }, all)).toEqual(differences)
})

test('the summary says that replicas agree which Kafka has truncated', async () => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const { run, text } = await onePartition({ 1: logTo(120), 2: newer, 3: newer })
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run(...RECOVER)
  expect(await text('incident', 'show')).toContain('the in-sync replicas of 1 partition agree')
})

test.each(['delete', 'compact,delete'])('a branch below an undone deletion is saved and named (%s)', async (policy) => {
  const newer = logTo(90, { 0: 0, 5: 30 })
  const { simulator, run, text, json } = await onePartition(
    { 1: logTo(50), 2: newer, 3: newer },
    {
      config: { 'cleanup.policy': policy },
      down: { 1: 'kill' },
      state: { leader: 3, isr: [2, 3], elr: [], lastKnownElr: [] },
    },
  )
  const purge = { deleteRecords: { topic: 't', partition: 0, offset: 80 } }
  for (const event of [
    purge,
    ...[2, 3].map((broker) => ({ brokerDown: { broker, kill: true } })),
    { brokerUp: 1 },
    { brokerUp: 2 },
  ])
    await simulator.apply(event)
  await run('declare', '--broker', '3', '--disks', 'gone')
  expect(await text(...RECOVER)).toContain('Elect broker 2')
  expect(await text('status')).toMatch(/REPLICAS DIFFER: .* t-0 on broker 1 \(offsets 30 to 49\).* t-0 below offset 80/)
  expect(await json('incident', 'show')).toMatchObject({ outcome: 'differs', totals: { cut: 20, saved: 20 } })
  expect(await text('status')).not.toContain('Not replayed')

  await simulator.apply(purge)
  expect(await text('status')).not.toMatch(/DIFFER|Old records/)
})

describe.each([
  ['checkpointed', logTo(90, { 0: 80 }, { logStartOffset: 80 })],
  ['undone by a kill', logTo(90, { 0: 80 })],
])("a dead leader's deletion that was %s", (_, log) => {
  test.each(['recover', 'salvage produce'])('is not replayed by %s, and is named', async (replayer) => {
    const { simulator, folder, run, text, json } = await onePartition({ 1: logTo(30), 2: logTo(30), 3: log })
    await simulator.writeDisk(3, '/d', join(folder, 'disk'))
    await run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', join(folder, 'disk'))
    await run('recover', '--step', 'inspect-3', '--yes')
    await run('recover', '--step', 'copyTarget', '--skip')
    await run(...RECOVER, ...(replayer === 'recover' ? [] : ['--skip-replay', 't']))
    await run('recover', '--step', 'repeatDeletion', '--skip')
    expect(await run(...RECOVER)).toMatchObject({ exit: 0 })
    if (replayer !== 'recover') await run('salvage', 'produce', ...(await json('incident', 'show')).folders, '--yes')
    expect(await json('incident', 'show')).toMatchObject({ totals: { produced: 10 } })
    const [{ saved, deleted, unreplayed }] = (await json('incident', 'show')).partitions
    expect([deleted ?? 0, unreplayed]).toEqual([saved - 10, undefined])
    expect(await text('status')).toContain('seem to have been deleted, in t-0 below offset 30')
    await run('recover', '--step', 'repeatDeletion', '--yes', '--accept', 'unprovenDeletion')
    expect(simulator.inspect().partition('t', 0)?.logs.get(1)?.logStartOffset).toBe(30)
  })
})

test.each([
  ['has no epoch of the leader is saved', { 0: 0 }, [{ offsets: 42, saved: 42 }]],
  ["has the leader's first epoch counts as deleted", { 0: 0, 3: 31 }, []],
])("a log below the leader's start that %s", async (_, epochs, leftBehind) => {
  const newer = logTo(175, { 3: 155 }, { logStartOffset: 155 })
  const { run, json } = await onePartition({ 1: logTo(42, epochs), 2: newer, 3: newer })
  await run('declare', '--broker', '3', '--disks', 'gone')
  expect(await run('recover', '--yes', '--accept', 'betterMissing')).toMatchObject({ exit: 0 })
  const { totals, folders } = await json('incident', 'show')
  expect([totals.ofUnknownBranch ?? [], totals.produced, folders.length]).toMatchObject([
    leftBehind,
    0,
    leftBehind.length,
  ])
})

test("a stopped disk is saved where it lies below the present leader's start", async () => {
  const newer = logTo(175, { 3: 155 }, { logStartOffset: 155 })
  const state = { leader: 1, isr: [1, 2], elr: [], lastKnownElr: [] }
  const { simulator, folder, run, text, json } = await onePartition({ 1: newer, 2: newer, 3: logTo(42) }, { state })
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', join(folder, 'disk'))
  expect(await run(...RECOVER)).toMatchObject({ exit: 0 })
  expect((await json('incident', 'show')).totals.ofUnknownBranch).toMatchObject([{ offsets: 42, saved: 42 }])
  expect(await text('status')).toContain('Left behind: 42 offsets of t-0')
})

test('replicas that end below the truncated offsets are compared at their last record', () => {
  const logs = [1, 2].map((broker) => ({
    ...emptyLog(broker),
    logEndOffset: 10,
    epochs: [{ epoch: 0, startOffset: 0 }],
  }))
  expect(offsetsToCompare({ ...newlyWatched({ topic: 't', partition: 0 }), cut: [batch(0, 10, 14)] }, logs)).toEqual([
    9,
  ])
})

test('incident show has the doubt of an election before any command has read the cluster again', async () => {
  const { run, json } = await onePartition({ 1: logTo(30), 2: logTo(30), 3: logTo(40) })
  await run('elect', '--leader', 't-0=1', '--yes', ...ACCEPT)
  const { outcome, partitions } = await json('incident', 'show')
  expect(outcome).toBe('unknown')
  await run('status')
  expect(await json('incident', 'show')).toMatchObject({ outcome, partitions })
})

test('the summary says "Unknown" once, and its advice settles the doubt', async () => {
  const { simulator, folder, run, text, json } = await onePartition({ 1: logTo(30), 2: logTo(30), 3: logTo(40) })
  await run('declare', '--broker', '3', '--disks', 'gone')
  const summary = (await text(...RECOVER)).split('No step is left')[1]!
  expect(summary.match(/Unknown:/g)).toHaveLength(1)
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run(.../(declare --broker .*?) PATH/.exec(summary)![1]!.split(/[\s\\]+/), join(folder, 'disk'))
  await run(...RECOVER)
  expect(await json('incident', 'show')).toMatchObject({ outcome: 'recovered', totals: { cut: 10, produced: 10 } })
})
