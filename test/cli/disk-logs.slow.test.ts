import { appendFileSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test } from 'vitest'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery, simulators, unclean } from './harness.js'

const folder = ownFolder()
const simulated = simulators()
const ALL = '--all-offline-partitions'

afterEach(() => {
  for (const name of readdirSync(folder.path(''))) rmSync(folder.path(name), { recursive: true })
})

const log = (logEndOffset: number, epochs = [[0, 0]]) => ({
  logDir: '/d',
  logStartOffset: 0,
  logEndOffset,
  highWatermark: logEndOffset,
  epochs,
})

/**
 * Broker 1 led both partitions last and is dead. Of t-0 its disk has 20 offsets beyond broker 2's log, and broker 3 has
 * a stale tail of 5. Of t-1 it has what the others have.
 */
async function outage(change: (disk: string) => void = () => {}, stale = log(55)) {
  const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 3, isr: [], elr: [1], lastKnownElr: [1] }
  const newer = [
    [0, 0],
    [2, 50],
  ]
  const { simulator, server } = await simulated({
    clusterId: 'SIMULATED-disk-logs',
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
    topics: [
      {
        name: 't',
        config: { 'retention.ms': '-1', 'unclean.leader.election.enable': 'false' },
        partitions: [
          { ...offline, partition: 0, logs: { 1: log(100, newer), 2: log(80, newer), 3: stale } },
          { ...offline, partition: 1, logs: { 1: log(30), 2: log(30), 3: log(30) } },
        ],
      },
    ],
  })
  const disk = folder.path('disk')
  await simulator.writeDisk(1, '/d', disk)
  change(disk)
  const run = (...args: string[]) => recovery(...args, ...server)
  const json = async (...args: string[]) => documentOf(await run(...args, '--json'))
  const losses = async () => (await json('plan', ALL)).partitions.map(({ loss }: Planned) => [loss.known, loss.atLeast])
  expect(await losses()).toEqual([
    [null, 5],
    [null, 0],
  ])
  await run('declare', '--broker', '1', '--disks', 'readable', '--log-dir', disk)
  const doNext = async (kind: string) => {
    const step = (await json('status')).steps.find(({ state }: { state: string }) => state === 'ready')
    expect(step.kind).toBe(kind)
    expect(await run(...step.args, '--yes')).toMatchObject({ exit: 0 })
  }
  await doNext('save')
  await doNext('inspect')
  return { server, run, json, losses, doNext }
}

interface Planned {
  readonly loss: { readonly known: number | null; readonly atLeast: number }
  readonly warnings: readonly { readonly code: string }[]
}

test('replicas, plan and the tool of KIP-1275 show the dead replica, and an exact loss', async () => {
  const { server, run, json, losses } = await outage()
  expect(await losses()).toEqual([
    [25, 25],
    [0, 0],
  ])
  const [more, same] = (await json('plan', ALL)).partitions
  expect(more.warnings).toContainEqual({
    code: 'betterMissing',
    text: 'broker 1 held records that broker 2 lacks (its disk was read) and will not bring them back, so waiting does not help',
  })
  // The disk's high watermark is 20 beyond the leader's log, and the 5 diverged offsets of broker 3 are below its own.
  expect(more.committedAtLeast).toBe(25)
  expect(same.warnings).toEqual([])
  const { stdout } = await run('plan', ALL)
  expect(stdout).toMatch(/^t-0 .* 25 +25 /m)
  expect(stdout).not.toContain('?')
  expect((await json('replicas', 't-0')).partitions[0].replicas[0]).toMatchObject({
    eligible: false,
    logEndOffset: null,
    onDisk: { logEndOffset: 100, lastEpoch: 2, whole: true },
  })
  const row = /1 \(disk\) +#+\++x+ +100 +2 +cannot/
  expect((await run('replicas', 't-0')).stdout).toMatch(row)
  expect((await unclean(ALL, '--show-replica-info', ...server)).stdout).toMatch(row)
})

test('the committed count is a lower bound while a truncated offset is beyond every high watermark', async () => {
  const { run } = await outage(undefined, { ...log(55), highWatermark: 50 })
  expect((await run('plan', ALL)).stdout.match(/.*\?.*/g)).toEqual([
    expect.stringMatching(/^t-0 .* 25 +20 \+ \? [^?]+$/),
  ])
})

test('elect --salvage saves what brokers serve, and the steps then save the rest from the disk', async () => {
  const { run, doNext } = await outage()
  const plan = folder.path('plan.json')
  await run('plan', ALL, '--output', plan)
  const ran = await run('elect', '--plan', plan, '--yes', ...ACCEPT_LOSS, '--salvage', folder.path('saved'), '--json')
  expect(ran.exit, ran.stderr).toBe(0)
  expect(ran.stderr).toContain(
    '20 offsets that will be truncated are only on the disk of broker 1, and NOT saved here.',
  )
  expect(ran.stderr).toMatch(/^Saves +5 offsets on broker 3 first/m)
  const { outcome, salvage } = documentOf(ran)
  expect(outcome[0].loss).toMatchObject({ predicted: 25 })
  expect(salvage.partitions[0]).toMatchObject({ lost: 25, saved: 5, notRead: [], onDisks: [1], incomplete: null })
  const report = (await recovery('history', 'show', 'last')).stdout
  expect(report).toMatch(/Truncated +25 offsets, by the plan/)
  expect(report).toContain('read from its disk; loses 20 offsets')
  const totals = async () => documentOf(await recovery('incident', 'show', '--json')).totals
  expect(await totals()).toMatchObject({ cut: 25, saved: 5, unknown: 0 })
  await doNext('save')
  expect(await totals()).toMatchObject({ cut: 25, saved: 25, unknown: 0 })
})

test('a plan with disk logs applies without the record, and that machine remembers the unsaved disk', async () => {
  const { run, json } = await outage()
  const plan = folder.path('plan.json')
  await run('plan', ALL, '--output', plan)
  rmSync(folder.path('home'), { recursive: true })
  const results = async (...accept: string[]) => (await json('elect', '--plan', plan, '--yes', ...accept)).outcome
  expect(await results()).toMatchObject([{ result: 'skipped' }, { result: 'elected' }])
  expect((await results(...ACCEPT_LOSS))[0]).toMatchObject({ result: 'elected', loss: { predicted: 25 } })
  const ofElections = (await json('status')).unreadDisks.filter(({ report }: { report: unknown }) => report !== null)
  expect(ofElections).toMatchObject([{ broker: 1, partitions: [{ topic: 't', partition: 0 }] }])
})

test('an inspection that was made on the broker gives the same loss', async () => {
  const { run, losses } = await outage()
  rmSync(folder.path('home'), { recursive: true })
  const file = folder.path('inspection.json')
  expect(await recovery('inspect', '--log-dir', folder.path('disk'), '--output', file)).toMatchObject({ exit: 0 })
  expect(await run('incident', 'import', file)).toMatchObject({ exit: 0 })
  expect(await losses()).toEqual([
    [25, 25],
    [0, 0],
  ])
})

test('a damaged log gives a lower bound', async () => {
  const { run, losses } = await outage((disk) => {
    const segment = join(disk, 't-1', `${'0'.repeat(20)}.log`)
    truncateSync(segment, readFileSync(segment).length - 10)
    appendFileSync(segment, Buffer.alloc(4096, 0xff))
  })
  expect((await losses())[1]).toEqual([null, 0])
  expect((await run('plan', ALL)).stdout).toContain('may lose more (?): the log on broker 1 is torn or damaged')
})

test('a later declaration, or a damaged record, brings the question mark back and stops nothing', async () => {
  const { run, losses } = await outage()
  const home = folder.path('home')
  const name = readdirSync(home, { recursive: true, encoding: 'utf8' }).find((path) => /incident-.*\.json$/.test(path))
  const path = join(home, name!)
  const kept = readFileSync(path)
  writeFileSync(path, '{')
  expect((await losses())[0]).toEqual([null, 5])
  expect(await run('replicas', 't-0')).toMatchObject({ exit: 0 })
  writeFileSync(path, kept)
  expect((await losses())[0]).toEqual([25, 25])
  await run('declare', '--broker', '1', '--disks', 'emptied')
  // The offsets that were read on the disk stay a lower bound of the loss.
  expect((await losses())[0]).toEqual([null, 25])
})
