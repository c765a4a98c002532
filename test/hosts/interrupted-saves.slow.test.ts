import fs, { readFileSync, statSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { systemClock } from '../../src/lib/clock.js'
import { type Played, played, unwrapped } from '../cli/played.js'
import { fileAt } from '../disks/log-dir/made-disk.js'
import { failingHost } from './failing-host.js'
import { logOn } from './on-hosts.js'

/** As a script that accepts every risk at every step. */
const ALWAYS = ['--yes', '--accept', 'salvageIncomplete,committedLoss,contested,betterMissing']

beforeEach(() => {
  const { sleep } = systemClock
  vi.spyOn(systemClock, 'sleep').mockImplementation((ms) => sleep(ms / 100))
})
afterEach(() => void vi.restoreAllMocks())

const json = async (run: Played['run'], ...args: string[]) => JSON.parse((await run(...args, '--json')).stdout)
const nextStep = async (run: Played['run']) =>
  (await json(run, 'status')).steps.find(({ state }: { state: string }) => state === 'ready')
const totalsOf = async (run: Played['run']) => (await json(run, 'incident', 'show')).totals

/** In each partition, broker 2 has the newer epoch, and lacks the offsets of broker 1 from 100 on. Broker 3 led last. */
function diverged(partitions: number, end: number, state: 'up' | 'down') {
  const logs = {
    1: logOn('/a', end),
    2: {
      ...logOn('/a', 110),
      epochs: [
        [0, 0],
        [1, 100],
      ],
    },
    3: logOn('/a', end),
  }
  const offline = { assignment: [1, 2, 3], leader: -1, leaderEpoch: 3, isr: [3], logs }
  return {
    clusterId: 'SIMULATED-saves',
    brokers: [
      { id: 1, state, logDirs: ['/a'] },
      { id: 2, logDirs: ['/a'] },
      { id: 3, state: 'down', logDirs: ['/a'] },
    ],
    topics: [
      { name: 'orders', partitions: Array.from({ length: partitions }, (_, partition) => ({ partition, ...offline })) },
    ],
  }
}

describe('a save from a broker', () => {
  const WHOLE = { cut: 600, saved: 600, produced: 600 }

  async function outage() {
    const night = await played(diverged(3, 300, 'up'))
    await night.run('declare', '--broker', '3', '--disks', 'gone')
    return night
  }

  async function electionByHand(run: Played['run'], folder: string): Promise<string[]> {
    const plan = join(folder, 'plan.json')
    await run('plan', '--all-offline-partitions', '--accept', 'contested', '--output', plan)
    return ['elect', '--plan', plan, '--salvage', join(folder, 'by-hand'), ...ALWAYS]
  }

  test.each([0, 1, 2])('gives nothing up while the connection drops at partition %i', async (partition) => {
    const { run, walk, simulator, writes } = await outage()
    // This operator accepts every risk. The logs can be read between the attempts.
    await walk(undefined, {
      progress({ type }) {
        if (type === 'performing')
          simulator.addFault({ broker: 1, api: 'Fetch', topic: 'orders', partition, closeConnection: true })
        if (type === 'performed') simulator.clearFaults()
      },
    })
    expect(writes).toEqual([])
    expect(await nextStep(run)).toMatchObject({ kind: 'save', accept: [], partitions: [{ partition }] })
    const { exit, stdout } = await run('recover', ...ALWAYS)
    expect([exit, await totalsOf(run)]).toMatchObject([0, WHOLE])
    expect(unwrapped(stdout)).not.toContain('not complete')
  })

  test.each([0, 1, 2])('keeps what it has when the folder fills up at write %i', async (failing) => {
    const { run } = await outage()
    // A file system of a given size needs the permission to mount one.
    const write = fs.writeFileSync
    let written = 0
    const full = vi.spyOn(fs, 'writeFileSync').mockImplementation((file, bytes, options) => {
      const isSegment = typeof file === 'number' && Buffer.isBuffer(bytes)
      if (!isSegment || written++ < failing) return write(file, bytes, options)
      write(file, 'a part')
      throw Object.assign(new Error('no space'), { code: 'ENOSPC', syscall: 'write' })
    })
    syncBuiltinESMExports()
    const saving = run('recover', ...ALWAYS).finally(() => {
      full.mockRestore()
      syncBuiltinESMExports()
    })
    await expect(saving).rejects.toThrow('the disk is full')
    expect(await nextStep(run)).toMatchObject({ kind: 'save', accept: [], partitions: { length: 3 - failing } })
    expect([(await run('recover', ...ALWAYS)).exit, await totalsOf(run)]).toMatchObject([0, WHOLE])
  })

  test.each([
    ['a dropped connection', { closeConnection: true }],
    ['a storage error', { error: 56 }],
  ])('keeps an election by hand from truncating what %s left unread', async (_, fault) => {
    const { run, simulator, folder } = await outage()
    const elect = await electionByHand(run, folder)
    simulator.addFault({ broker: 1, api: 'Fetch', topic: 'orders', partition: 1, ...fault })
    expect((await json(run, ...elect)).outcome).toMatchObject([
      { result: 'elected' },
      { result: 'skipped', code: 'salvageIncomplete' },
      { result: 'elected' },
    ])
    simulator.clearFaults()
    expect((await run(...elect)).exit).toBe(0)
    expect(await totalsOf(run)).toMatchObject({ cut: 600, saved: 600 })
  })

  test('takes from a disk what is damaged on the broker', async () => {
    const { run, simulator, folder } = await played(diverged(1, 300, 'up'))
    await simulator.writeDisk(3, '/a', join(folder, 'disk'))
    await run('declare', '--broker', '3', '--disks', 'readable', '--log-dir', join(folder, 'disk'))
    simulator.addFault({ broker: 1, api: 'Fetch', records: 'damaged' })
    const { stdout } = await run('recover', ...ALWAYS)
    expect(await totalsOf(run), stdout).toMatchObject({ cut: 200, saved: 200 })
  })

  test('counts in the summary of an election by hand, although a part is damaged', async () => {
    const { run, simulator, folder } = await outage()
    simulator.addFault({ broker: 1, api: 'Fetch', records: 'damaged', times: 8 })
    const { salvage } = await json(run, ...(await electionByHand(run, folder)))
    expect(salvage.saved % 200).not.toBe(0)
    expect(await totalsOf(run)).toMatchObject({ cut: 600, saved: salvage.saved })
  })
})

describe('a save from a host', () => {
  const WHOLE = { cut: 1_400, saved: 1_400, produced: 1_400 }

  async function beforeSave() {
    const [night, host] = [await played(diverged(1, 1_500, 'down')), failingHost()]
    const disk = join(night.folder, 'disk')
    await night.simulator.writeDisk(1, '/a', disk)
    const run = (...args: string[]) =>
      night.run(...args, '--host-prefix', JSON.stringify(host.prefix), '--host-log-dirs', disk)
    await run('declare', '--broker', '3', '--disks', 'gone')
    await run('declare', '--broker', '1', '--disks', 'readable', '--log-dir', `broker-1:${disk}`)
    for (let step = await nextStep(run); step.id !== 'save-1'; step = await nextStep(run)) {
      expect((await run('recover', '--step', step.id, ...ALWAYS)).exit, step.id).toBe(0)
    }
    return { run, host, disk, folder: night.folder, segment: join(disk, fileAt(0, '.log', 'orders-0')) }
  }

  test('gives nothing up, however often the connection is cut or a read fails', async () => {
    const { run, host, segment } = await beforeSave()
    const { size } = statSync(segment)
    for (const fail of [
      ...[0, 2_000, size].map((bytes) => () => host.cutAfter(bytes, 'stays down')),
      () => host.failAt(size >> 1, 'times out'),
    ]) {
      fail()
      const { exit, stdout } = await run('recover', ...ALWAYS)
      host.repair()
      expect([exit, await nextStep(run)], stdout).toMatchObject([1, { id: 'save-1', accept: [] }])
    }
    const { exit, stdout } = await run('recover', ...ALWAYS)
    expect([exit, await totalsOf(run)]).toMatchObject([0, WHOLE])
    expect(unwrapped(stdout)).not.toContain('not complete')
  })

  test('names damaged offsets, and gives up only those, once that is accepted', async () => {
    const { run, host, segment } = await beforeSave()
    const bytes = readFileSync(segment)
    writeFileSync(segment, bytes.fill(0, bytes.length >> 1, (bytes.length >> 1) + 8))
    const asked = await run('recover', '--step', 'save-1', '--yes')
    const step = await nextStep(run)
    const [, from, to] = /offsets (\d+) to (\d+) of orders-0/.exec(step.reason) ?? []
    expect([asked.exit, step.accept]).toEqual([1, ['salvageIncomplete']])
    expect(unwrapped(asked.stdout)).toContain(`orders-0 1 ${from} to ${to}`)
    host.cutAfter(2_000, 'stays down')
    expect((await run('recover', ...ALWAYS)).exit).toBe(1)
    host.repair()
    await run('recover', ...ALWAYS)
    const saved = WHOLE.cut - (Number(to) - Number(from) + 1)
    expect(await totalsOf(run)).toMatchObject({ cut: WHOLE.cut, saved, produced: saved })
  })

  test('counts when salvage take has made it, after the step was skipped', async () => {
    const { run, disk, folder } = await beforeSave()
    await run('recover', '--step', 'save-1', '--skip', ...ALWAYS)
    expect((await run('salvage', 'take', '--log-dir', disk, '--output', join(folder, 'by-hand'))).exit).toBe(0)
    await run('recover', ...ALWAYS)
    expect(await totalsOf(run)).toMatchObject(WHOLE)
  })
})
