import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { contentsOf } from '../../cli/harness.js'
import { runInProcess } from '../../cli/in-process.js'
import { ACCEPT, logTo, type OnePartition, onePartition, RECOVER } from '../../cli/one-partition.js'
import { unwrapped } from '../../cli/played.js'

const lastElection = async () =>
  JSON.parse((await runInProcess(['kafka-recovery', 'history', '--json'])).stdout).runs[0]

/** Recovers, and returns the truncated offsets according to each command. */
async function figuresOf({ run, json }: OnePartition) {
  const plan = (await json('plan', 't-0', ...ACCEPT)).partitions[0].loss.atLeast
  const dryRun = (await json('recover', '--dry-run')).dryRun.truncated
  await run(...RECOVER)
  const { truncated } = await lastElection()
  return [plan, dryRun, truncated.atLeast, (await json('incident', 'show')).totals.cut]
}

test('all commands count the records that were saved from a broker that is gone since', async () => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const night = await onePartition({ 1: logTo(120), 2: newer, 3: newer })
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  await night.run(...RECOVER, '--step', 'save')
  await night.simulator.apply({ brokerDown: 1 })
  await night.run('declare', '--broker', '1', '--disks', 'gone')
  expect(await figuresOf(night)).toEqual([20, 20, 20, 20])
})

test.each([
  [120, 20],
  [105, 5],
  [90, 0],
])('a plan and the dry run count the same committed offsets below %i', async (highWatermark, committed) => {
  const newer = logTo(110, { 0: 0, 5: 100 })
  const { run, json, simulator } = await onePartition({
    1: logTo(120, { 0: 0 }, { highWatermark }),
    2: newer,
    3: newer,
  })
  const planned = async () => (await json('plan', 't-0', ...ACCEPT)).partitions[0].committedAtLeast
  await run('declare', '--broker', '3', '--disks', 'gone')
  const figures = [(await json('recover', '--dry-run')).dryRun.committed, await planned()]
  // The offsets stay committed when the only replica that shows it stops.
  await simulator.apply({ brokerDown: 1 })
  expect([...figures, await planned()]).toEqual([committed, committed, committed])
})

test.each([
  ['has returned empty', logTo(0, {}), 'truncates 0 + ?', 1],
  ['has its log', logTo(50), 'truncates nothing', 0],
])('replicas knows the loss only where the dry run does, if the last leader %s', async (_, log, loss, unknown) => {
  const state = { elr: [], lastKnownElr: [3] }
  const { json, text } = await onePartition({ 1: logTo(50), 2: logTo(50), 3: log }, { state, down: {} })
  expect(await text('replicas', 't-0')).toContain(loss)
  expect((await json('recover', '--dry-run')).dryRun.unknown).toHaveLength(unknown)
})

test("KIP-1275's command and an earlier version's plan know that an only replica on a new disk has lost all", async () => {
  const state = { elr: [], lastKnownElr: [3] }
  const { run, text, folder, server } = await onePartition({ 3: logTo(0, {}) }, { state, down: {} })
  const [accept, lost] = [['--accept', 'empty'], 'ALL records of t-0 are lost'] as const
  const kip = ['kafka-unclean-recovery', ...server, '--all-offline-partitions', '--automated-recovery', '--dry-run']
  expect(unwrapped((await runInProcess([...kip, ...accept])).stdout)).toContain(lost)

  const file = join(folder, 'plan.json')
  await run('plan', 't-0', '--output', file, ...accept)
  const plan = JSON.parse(readFileSync(file, 'utf8'))
  expect(plan.partitions[0].evidence.unknownOn).toEqual([
    { leader: 3, replicas: [{ broker: 3, cause: 'maybeEmptied' }] },
  ])
  delete plan.partitions[0].evidence.unknownOn
  writeFileSync(file, JSON.stringify(plan))
  expect(await text('elect', '--plan', file, '--dry-run', ...accept)).toContain(lost)
})

test.each([
  ['gone', false],
  ['emptied', false],
  ['intact', true],
])('elect wants betterMissing about a last leader that is %s only if the steps do', async (disks, wanted) => {
  const { run, text, writes, folder } = await onePartition({ 1: logTo(50), 2: logTo(50), 3: logTo(60) })
  const file = join(folder, 'plan.json')
  await run('declare', '--broker', '3', '--disks', disks)
  await run('plan', 't-0', '--output', file)
  const said = await text('elect', '--plan', file, '--yes').catch(String)
  expect([said.includes('--accept betterMissing'), writes.length === 0], said).toEqual([wanted, wanted])
})

test('replicas calls no empty log the best if its election wipes the partition', async () => {
  const { text } = await onePartition({ 1: logTo(0, {}), 3: logTo(50) })
  const shown = await text('replicas', 't-0')
  expect(shown).toMatch(/WIPES ALL|may wipe all/)
  expect(shown).not.toContain('(best)')
})

test('no command counts again what an earlier incident has replayed from a disk', async () => {
  const night = await onePartition({ 1: logTo(30), 2: logTo(30), 3: logTo(40) })
  const { simulator, folder, run } = night
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run(...RECOVER)
  await simulator.writeDisk(3, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', join(folder, 'disk'))
  await run(...RECOVER)
  await expect.poll(() => contentsOf(simulator)[0]?.isr.length).toBe(2)
  for (const event of [{ brokerDown: 1 }, { brokerDown: 2 }, { brokerUp: 1 }]) await simulator.apply(event)
  await run('declare', '--broker', '2', '--disks', 'gone')
  expect(await figuresOf(night)).toEqual([0, 0, 0, 0])
})

test('the history reports no total loss of a partition that the steps take for unwritten', async () => {
  const { run } = await onePartition({ 1: logTo(0, {}), 2: logTo(0, {}), 3: logTo(0, {}) })
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run(...RECOVER)
  expect((await lastElection()).truncated).toEqual({ known: null, atLeast: 0 })
})

test('a plan wants no acknowledgement for a partition that the steps take for unwritten', async () => {
  const { run, json } = await onePartition({ 1: logTo(0, {}), 2: logTo(0, {}), 3: logTo(0, {}) })
  expect((await json('plan', 't-0')).skipped).toMatchObject([{ code: 'empty' }])
  await run('declare', '--broker', '3', '--disks', 'gone')
  expect((await json('plan', 't-0')).partitions).toHaveLength(1)
})

test('the summary does not blame the emptied broker on which a lost partition was recreated', async () => {
  const { run, json, simulator } = await onePartition({ 3: logTo(30) }, { brokers: [1, 3] })
  await run('declare', '--broker', '3', '--disks', 'gone')
  await run('declare', '--broker', '1', '--disks', 'emptied')
  await run('recover', '--yes', '--accept', 'recreateEmpty')
  await expect.poll(() => contentsOf(simulator)[0]?.isr).toEqual([1])
  await run('status')
  expect((await json('incident', 'show')).partitions).toMatchObject([{ unknownOn: [3], lostOn: [3] }])
})
