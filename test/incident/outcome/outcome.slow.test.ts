import { readdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { contentsOf } from '../../cli/harness.js'
import { runInProcess } from '../../cli/in-process.js'
import { type Played, played, unwrapped } from '../../cli/played.js'

const RECOVER = ['recover', '--yes', '--accept', 'committedLoss,betterMissing,contested']

function logTo(logEndOffset: number, epochs = [[0, 0]]) {
  return { logDir: '/d', logStartOffset: 0, logEndOffset, highWatermark: logEndOffset, epochs }
}

/** Broker 3 led orders-0 last, and is down. Broker 1 alone has 20 offsets of it. Brokers 4 and 5 serve payments-0. */
function outage(): Promise<Played> {
  const newer = logTo(110, [
    [0, 0],
    [5, 100],
  ])
  const orders = { assignment: [1, 2, 3], leader: -1, isr: [], elr: [3], lastKnownElr: [3] }
  const payments = { assignment: [4, 5], leader: 4, isr: [4, 5] }
  const topic = (name: string, state: object, logs: object) => ({
    name,
    partitions: [{ partition: 0, leaderEpoch: 6, ...state, logs }],
  })
  return played({
    clusterId: 'SIMULATED-outcome',
    brokers: [1, 2, 3, 4, 5].map((id) => ({
      id,
      logDirs: ['/d'],
      ...(id === 3 && { state: 'down', stopped: 'kill' }),
    })),
    topics: [
      topic('orders', orders, { 1: logTo(120), 2: newer, 3: newer }),
      topic('payments', payments, { 4: logTo(10), 5: logTo(10) }),
    ],
  })
}

const json = async ({ run }: Played, ...args: string[]) => JSON.parse((await run(...args, '--json')).stdout)
const text = async ({ run }: Played, ...args: string[]) => unwrapped((await run(...args)).stdout)
const summary = (night: Played) => json(night, 'incident', 'show')

async function start(night: Played, broker: number): Promise<void> {
  await night.simulator.apply({ brokerUp: broker })
  const isInSync = ({ logs, isr }: ReturnType<typeof contentsOf>[number]) =>
    logs.every((log) => log.broker !== broker) || isr.length === logs.length
  await expect.poll(() => contentsOf(night.simulator).every(isInSync)).toBe(true)
}

/** Broker 3 returns by itself and leads, so broker 1 truncates 20 offsets that were read and not saved. */
async function afterLoss(): Promise<Played> {
  const night = await outage()
  await night.run('status')
  await start(night, 3)
  return night
}

/** Broker 3 is gone, and the 20 offsets are saved in `folder` and truncated. */
async function afterElection(): Promise<Played & { readonly salvage: string }> {
  const night = await outage()
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  for (const step of ['save', 'elect']) expect(await night.run(...RECOVER, '--step', step)).toMatchObject({ exit: 0 })
  return { ...night, salvage: (await summary(night)).folders[0] }
}

/** Broker 4 dies with 5 offsets of payments-0 that broker 5 lacks, and its disk can be read. `third` answers again for broker 3. */
async function secondOutage(night: Played, third?: readonly string[]): Promise<void> {
  const disk = join(night.folder, 'disk-4')
  await night.simulator.apply({ brokerDown: 5 })
  await night.simulator.apply({ appendRecords: { topic: 'payments', partition: 0, records: 5 } })
  await night.simulator.apply({ brokerDown: 4 })
  await night.simulator.apply({ brokerUp: 5 })
  await night.simulator.writeDisk(4, '/d', disk)
  await night.run('declare', '--broker', '4', '--disks', 'readable', '--log-dir', disk)
  if (third) await night.run('declare', '--broker', '3', ...third)
  await night.run('recover', '--step', 'inspect-4', '--yes')
  expect(await night.run('recover', '--step', 'copyTarget', '--skip')).toMatchObject({ exit: 0 })
}

describe('a loss that no one gave up', () => {
  const LOOKS = [['status'], ['status', '--all'], ['recover', '--dry-run'], ['replicas', 'orders-0'], ['log-dirs']]

  test.each([[[]], ...LOOKS.map((look) => [[look]]), [LOOKS]])('fails recover once, after %j', async (looks) => {
    const night = await afterLoss()
    for (const look of looks) expect(await night.run(...look)).toMatchObject({ exit: 0 })
    expect([(await night.run(...RECOVER)).exit, (await night.run(...RECOVER)).exit]).toEqual([1, 0])
  })

  test('stays in every view, with the same figure', async () => {
    const night = await afterLoss()
    for (const view of [['status'], ['status', '--all'], RECOVER, ['status'], ['incident', 'show']]) {
      const shown = await text(night, ...view)
      expect(shown).toMatch(/NOT SAVED:? 20 offsets of orders-0/)
      expect(shown).not.toContain('all is well:')
    }
    const { partitions, outcome } = await summary(night)
    expect(await json(night, 'status')).toMatchObject({ incidents: [{ outcome, partitions }] })
    expect([outcome, (await night.run('status', '--exit-code')).exit]).toEqual(['failed', 0])
  })

  test('is shown during a restart, which leaves the incident as it was', async () => {
    const night = await afterLoss()
    await night.run(...RECOVER)
    const before = await summary(night)
    for (const broker of [2, 5]) {
      await night.simulator.apply({ brokerDown: broker })
      expect(await text(night, 'status')).toMatch(/earlier incident .* NOT SAVED: 20 offsets/)
      await start(night, broker)
      expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
      expect(await summary(night)).toEqual(before)
    }
    expect(readdirSync(join(night.folder, 'home', 'seen')).filter((name) => /^incident-.*Z/.test(name))).toHaveLength(1)
  })

  test('fails the recovery of the next outage, if only status has seen it', async () => {
    const night = await afterLoss()
    await night.run('status')
    await secondOutage(night)
    const { exit, stdout } = await night.run(...RECOVER)
    expect([exit, unwrapped(stdout)]).toEqual([1, expect.stringMatching(/No step is left.* earlier .* NOT SAVED: 20/)])
    expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
  })
})

describe('saved records', () => {
  test('do not count as saved while their folder is missing', async () => {
    const night = await afterElection()
    renameSync(night.salvage, `${night.salvage}.away`)
    const { exit, stdout } = await night.run(...RECOVER)
    expect([exit, stdout]).toEqual([1, expect.stringContaining('SALVAGE MISSING: 20 offsets of orders-0')])
    expect(await summary(night)).toMatchObject({ outcome: 'failed', totals: { cut: 20, saved: 0 } })

    renameSync(`${night.salvage}.away`, night.salvage)
    expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
    renameSync(night.salvage, `${night.salvage}.away`)
    expect(await summary(night)).toMatchObject({ totals: { cut: 20, saved: 20, produced: 20 } })
  })

  test.each([
    ['a step', () => RECOVER],
    ['salvage produce', (folder: string) => ['salvage', 'produce', folder, '--yes']],
  ])('count as replayed after %s, and are advised no more', async (_, replay) => {
    const night = await afterElection()
    const history = async () => (await runInProcess(['kafka-recovery', 'history', 'show', 'last'])).stdout
    expect(await history()).toContain('Replay them')
    expect(await night.run(...replay(night.salvage))).toMatchObject({ exit: 0 })
    expect(await summary(night)).toMatchObject({ totals: { cut: 20, saved: 20, produced: 20 } })
    expect(await text(night, 'status')).not.toMatch(/Not replayed|Replay /)
    expect(await history()).not.toMatch(/Replay them|mount its disk/)
  })

  test('still await their replay after one into another topic', async () => {
    const night = await afterElection()
    expect(await night.run('salvage', 'produce', night.salvage, '--to', 'payments', '--yes')).toMatchObject({ exit: 0 })
    expect(await summary(night)).toMatchObject({ partitions: [{ topic: 'orders', unreplayed: 20 }] })
  })
})

test('what an election without a save truncates counts as given up in every view', async () => {
  const night = await outage()
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  expect(await night.run('elect', '--leader', 'orders-0=2', '--no-salvage', ...RECOVER.slice(1))).toMatchObject({
    exit: 0,
  })
  for (const view of [['status'], RECOVER]) expect(await text(night, ...view)).toContain('Given up: 20 offsets')
  expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
})

test.each([
  ['skipped', ['recover', '--step', 'produce', '--skip']],
  ['left out', [...RECOVER, '--skip-replay', 'orders,payments']],
])('a new outage is a new incident, and lists a replay that the last one has %s', async (_, skip) => {
  const night = await afterElection()
  await night.run(...skip)
  await night.run(...RECOVER)
  const first = await summary(night)
  await secondOutage(night, ['--disks', 'gone'])
  expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
  const second = await summary(night)
  expect(second.startedAt > first.finishedAt).toBe(true)
  expect(second).toMatchObject({
    totals: { cut: 5, saved: 5, produced: 5 },
    earlier: [{ finishedAt: first.finishedAt, partitions: [{ topic: 'orders', unreplayed: 20 }] }],
  })

  expect(await text(night, 'status')).toContain(night.salvage)
  await night.run('salvage', 'produce', night.salvage, '--yes')
  expect(await summary(night)).toMatchObject({ totals: second.totals })
  expect(await text(night, 'status')).not.toContain('Not replayed')
})

test('what a mounted disk has lost in one incident is not counted, saved or replayed in the next', async () => {
  const night = await afterLoss()
  await night.run(...RECOVER)
  await secondOutage(night)
  await night.run(...RECOVER)
  const writes = night.writes.length
  await night.simulator.apply({ brokerDown: 5 })
  await night.run('declare', '--broker', '5', '--disks', 'intact')
  expect((await json(night, 'recover', '--dry-run')).dryRun).toMatchObject({ truncated: 0 })
  await night.simulator.apply({ brokerUp: 5 })
  expect(await night.run(...RECOVER)).toMatchObject({ exit: 0 })
  expect(await summary(night)).toMatchObject({ totals: { cut: 0, saved: 0, produced: 0 }, folders: [] })
  expect(night.writes).toHaveLength(writes)
})

test.each([
  ['saves them again', false, 5],
  ['needs no save if they were replayed meanwhile', true, 0],
])('if an earlier salvage is removed while a disk has its records, recover %s', async (_, isReplayed, again) => {
  const night = await afterLoss()
  await night.run(...RECOVER)
  await secondOutage(night)
  await night.run(...RECOVER, '--skip-replay', 'payments')
  const [salvage] = (await summary(night)).folders
  await night.simulator.apply({ brokerDown: 2 })
  await night.run('declare', '--broker', '2', '--disks', 'gone')
  if (isReplayed) await night.run('salvage', 'produce', salvage, '--yes')
  rmSync(salvage, { recursive: true })
  await night.run(...RECOVER)
  expect(await summary(night)).toMatchObject({ totals: { cut: again, saved: again, produced: again } })
  expect(await text(night, 'status')).not.toContain('SALVAGE MISSING')
})
