import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { describe, expect, test } from 'vitest'
import { recordsOf } from '../../src/kafka/records/read-records.js'
import { systemClock } from '../../src/lib/clock.js'
import { JOURNAL_NAME } from '../../src/salvage/produce/produce-journal.js'
import { replicaBatches } from '../../src/salvage/reading/replica-batches.js'
import type { RunningSimulator } from '../../src/simulator/simulator.js'
import { canMount, onSmallDisk } from '../safety/crash/small-disk.js'
import { ACCEPT_ALL, connectTo, documentOf, ownFolder, recovery, simulators, start } from './harness.js'

const own = ownFolder()
const simulated = simulators()
const ORDERS = { topic: 'orders', partition: 0 }

/** An elected partition, with what the election cut in a folder. */
async function electedOver(name: string) {
  const folder = own.path(name)
  const started = await simulated('longer-log-older-epoch')
  const elected = await recovery(
    'elect',
    ...['--leader', 'orders-0=2', '--salvage', folder, '--yes', ...ACCEPT_ALL, ...started.server],
  )
  expect(elected.exit, elected.stderr).toBe(0)
  const written = () => started.requests.filter((api) => api === 'Produce').length
  return { ...started, folder, written }
}

async function valuesIn(simulator: RunningSimulator): Promise<string[]> {
  const cluster = await connectTo([simulator])
  const values: string[] = []
  for await (const batches of replicaBatches(cluster.records, 2, ORDERS, 0, { clock: systemClock, timeoutMs: 5000 })) {
    for (const batch of batches) for (const { value } of recordsOf(batch)) values.push(String(value))
  }
  return values
}

describe('salvage produce', () => {
  test('brings the saved records into the topic, behind what is there, once', async () => {
    const { folder, server, simulator, written } = await electedOver('once')
    const before = await valuesIn(simulator)
    const saved = documentOf(await recovery('salvage', 'show', folder, '--json')).records.map(
      ({ value }: { value: { text: string } }) => value.text,
    )
    expect(saved.length).toBeGreaterThan(0)

    const dry = documentOf(await recovery('salvage', 'produce', folder, '--dry-run', '--json', ...server))
    expect(dry).toMatchObject({ records: saved.length, partitions: [{ ...ORDERS, to: 'orders-0' }] })
    expect(written()).toBe(0)

    const produced = await recovery('salvage', 'produce', folder, '--yes', '--json', ...server)
    expect(produced.exit, produced.stderr).toBe(0)
    expect(documentOf(produced)).toMatchObject({ records: saved.length, partitions: [{ failure: null }] })
    expect(await valuesIn(simulator)).toEqual([...before, ...saved])

    const again = documentOf(await recovery('salvage', 'produce', folder, '--yes', '--json', ...server))
    expect(again).toMatchObject({ records: 0, producedBefore: ['orders-0'] })
    expect(await valuesIn(simulator)).toEqual([...before, ...saved])
  })

  test('is refused without a confirmation, and read-only; nothing is sent', async () => {
    const { folder, server, written } = await electedOver('refused')
    const unconfirmed = await recovery('salvage', 'produce', folder, ...server)
    expect(unconfirmed.exit).toBe(4)
    expect(unconfirmed.stderr).toMatch(/are appended at new offsets/)
    expect(unconfirmed.stderr).toMatch(/not confirmed: .* nothing was sent; give --yes$/)
    const readOnly = await recovery('salvage', 'produce', folder, '--yes', '--read-only', ...server)
    expect(readOnly).toMatchObject({ exit: 4, stderr: expect.stringMatching(/read-only: nothing is replayed/) })
    const missing = await recovery('salvage', 'produce', folder, '--to', 'missing', '--yes', ...server)
    expect(missing).toMatchObject({
      exit: 4,
      stderr: expect.stringMatching(/topic missing does not exist: create it with 1 partition/),
    })
    const malformed = await recovery('salvage', 'produce', folder, '--to', 'bad name!', '--yes', ...server)
    expect(malformed).toMatchObject({ exit: 2, stderr: expect.stringMatching(/--to .*A topic name has/) })
    const none = await recovery('salvage', 'produce', folder, '--topic', 'other', '--yes', ...server)
    expect(none).toMatchObject({ exit: 1, stderr: expect.stringMatching(/nothing was saved of what was asked for$/) })
    expect(written()).toBe(0)
  })
})

test('salvage produce names the transaction whose end was cut, and how read_committed consumers get on', async () => {
  const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const partition = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 3, logs: { 1: log(20), 2: log(10) } }
  const states = { partition: 0, assignment: [2], leader: 2, isr: [2] }
  const on = (start: number, endMarker?: number) => [{ topic: 'orders', partition: 0, start, endMarker }]
  const { server } = await simulated({
    clusterId: 'SIMULATED-hanging',
    brokers: [1, 2].map((id) => ({ id, state: 'up', logDirs: ['/d'] })),
    topics: [
      { name: 'orders', partitions: [partition] },
      { name: '__transaction_state', partitions: [states] },
    ],
    transactions: [
      { transactionalId: 'cut', producerId: 9, state: 'CompleteCommit', partitions: on(5, 900) },
      { transactionalId: 'going-on', producerId: 8, state: 'Ongoing', partitions: on(7) },
    ],
  })
  const folder = own.path('hanging')
  const elect = ['elect', '--leader', 'orders-0=2', '--salvage', folder, '--yes', ...ACCEPT_ALL]
  expect((await recovery(...elect, ...server)).exit).toBe(0)
  const { exit, stderr } = await recovery('salvage', 'produce', folder, '--yes', ...server)
  expect(exit, stderr).toBe(0)
  expect(stderr).toContain('read_committed consumers do not get what comes after an open transaction')
  expect(stderr).toMatch(/kafka-transactions.sh .* abort --topic orders --partition 0 --start-offset 5$/m)
  expect(stderr).not.toContain('start-offset 7')
})

test.runIf(canMount())(
  'salvage produce: a folder that cannot be written to is named, with what to do; nothing is sent',
  async () => {
    const { folder, server, written } = await electedOver('unwritable')
    const disk = own.path('small')
    await onSmallDisk({ path: disk } as never, 'size=1m', async () => {
      cpSync(folder, disk, { recursive: true })
      const produce = () => recovery('salvage', 'produce', disk, '--yes', ...server)
      const names = readdirSync(disk)
      const filler = join(disk, 'filler')
      expect(() => writeFileSync(filler, Buffer.alloc(2_000_000))).toThrow('ENOSPC')
      const full = await produce()
      expect(full.exit).toBe(1)
      expect(full.stderr).toContain(
        `${disk}: the disk is full: free space, and run the same command again; nothing was sent`,
      )
      expect(readdirSync(disk).sort()).toEqual([...names, 'filler'].sort())
      // Room for the lock alone, and none for the journal.
      truncateSync(filler, statSync(filler).size - 4096)
      const almostFull = await produce()
      expect(almostFull.exit).toBe(1)
      expect(almostFull.stderr).toMatch(/small: the disk is full: free space; run the same command again to go on$/)
      rmSync(filler)
      expect(readdirSync(disk).sort()).toEqual([...names, JOURNAL_NAME].sort())
      execFileSync('mount', ['-o', 'remount,ro', disk])
      const readOnly = await produce()
      expect(readOnly.exit).toBe(2)
      expect(readOnly.stderr).toMatch(
        /small: its disk is mounted read-only: mount it for writing, .*; nothing was sent$/,
      )
    })
    expect(written()).toBe(0)
  },
)

test('salvage produce that is killed again and again produces each record once', async () => {
  const log = (logEndOffset: number) => ({ logDir: '/d', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })
  const partition = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 3, logs: { 1: log(1500), 2: log(5) } }
  const { simulator, server } = await simulated({
    clusterId: 'SIMULATED-killed',
    personality: 'stock',
    brokers: [1, 2].map((id) => ({ id, state: 'up', logDirs: ['/d'] })),
    // Many small batches.
    topics: [{ name: 'orders', config: { 'max.message.bytes': '5000' }, partitions: [partition] }],
  })
  const folder = own.path('killed')
  const elected = await recovery(
    'elect',
    '--leader',
    'orders-0=2',
    '--salvage',
    folder,
    '--yes',
    ...ACCEPT_ALL,
    ...server,
  )
  expect(elected.exit, elected.stderr).toBe(0)
  const saved = documentOf(await recovery('salvage', 'show', folder, '--json')).records.map(
    ({ value }: { value: { text: string } }) => value.text,
  )
  expect(saved).toHaveLength(1495)
  const before = await valuesIn(simulator)
  const announced = async () => {
    const journal = await readFile(join(folder, JOURNAL_NAME), 'utf8').catch(() => '')
    return journal.split('"sending"').length - 1
  }
  let kills = 0
  for (let seen = await announced(); ; seen = await announced()) {
    const running = start('kafka-recovery', ['salvage', 'produce', folder, '--yes', ...server])
    let ended = false
    const end = running.then(() => {
      ended = true
    })
    while (!ended && (await announced()) <= seen + 3) await setTimeout(2)
    if (ended) break
    running.kill('SIGKILL')
    await end
    kills += 1
  }
  expect(kills).toBeGreaterThan(3)
  expect(await valuesIn(simulator)).toEqual([...before, ...saved])
})

test('replicas --records shows what stands beyond the point where the logs diverge', async () => {
  const { server } = await simulated('longer-log-older-epoch')
  const json = documentOf(await recovery('replicas', 'orders-0', '--records', '2', '--json', ...server))
  const { from, replicas } = json.partitions[0].records
  const read = replicas.filter(({ first }: { first: unknown }) => first !== null)
  expect(read.length).toBeGreaterThan(1)
  for (const { first } of read) expect(first[0]).toMatchObject({ kind: 'record', offset: from })
  expect(new Set(read.map(({ first }: { first: { epoch: number }[] }) => first[0]!.epoch)).size).toBeGreaterThan(1)
  const text = await recovery('replicas', 'orders-0', '--records', '2', ...server)
  expect(text.stdout).toContain('where the logs diverge')
})
