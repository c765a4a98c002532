import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { systemCalls } from '../../src/disks/copy/system-calls.js'
import { systemClock } from '../../src/lib/clock.js'
import { runInProcess } from './in-process.js'
import { played, unwrapped } from './played.js'

const STRAY = `t-0.${'a'.repeat(32)}-stray`
const log = (logEndOffset: number) => ({ logDir: '/a', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Broker 1 was killed as the last leader of t-0 and t-1. Its logs end at `own`, those of broker 2 at 80. */
async function outage({
  own = 100,
  logDirs = ['/a'],
  bootstrapController = false,
  policy = 'delete',
  state = {},
} = {}) {
  const offline = { assignment: [1, 2], leader: -1, leaderEpoch: 1, isr: [], elr: [1], lastKnownElr: [1], ...state }
  const night = await played({
    clusterId: 'SIMULATED-unloadable',
    bootstrapController,
    brokers: [
      { id: 1, state: 'down', stopped: 'kill', logDirs },
      { id: 2, logDirs, takesCopy: policy === 'delete' },
    ],
    topics: [
      {
        name: 't',
        config: { 'retention.ms': '-1', 'cleanup.policy': policy },
        partitions: [0, 1].map((partition) => ({ ...offline, partition, logs: { 1: log(own), 2: log(80) } })),
      },
    ],
  })
  const { simulator, folder, run } = night
  const disk = join(folder, 'disk')
  await simulator.writeDisk(1, '/a', disk)
  const json = async (...args: string[]) => JSON.parse((await run(...args, '--json')).stdout)
  const steps = async (): Promise<StepJson[]> => (await json('status')).steps
  const next = async () => (await steps()).find(({ state }) => state === 'ready')!
  /** Does the steps that only read and save. Returns what they said. */
  const readAndSave = async () => {
    let said = ''
    for (let step = await next(); ['inspect', 'save'].includes(step.kind); step = await next()) {
      const { stdout, stderr } = await run('recover', '--step', step.id, '--yes')
      said += stdout + stderr
    }
    return unwrapped(said)
  }
  const declare = (disks: string, dirs = [disk]) =>
    run('declare', '--broker', '1', '--disks', disks, ...dirs.flatMap((dir) => ['--log-dir', dir]))
  const reads = {
    async mounted(dirs = [disk]) {
      await declare('intact', dirs)
      return readAndSave()
    },
    async imported(dirs = [disk]) {
      const file = join(folder, 'inspection.json')
      await declare('intact', [])
      await runInProcess(['kafka-recovery', 'inspect', '--log-dir', ...dirs, '--output', file])
      const { stdout, stderr } = await run('incident', 'import', file)
      return unwrapped(stdout + stderr) + (await readAndSave())
    },
  }
  /** The end of broker 1's log of t-0, as the program knows it. */
  const endOnDisk = async () => (await json('replicas', 't-0')).partitions[0].replicas[0].onDisk?.logEndOffset
  return { ...night, disk, json, next, declare, readAndSave, reads, endOnDisk }
}

function emptyVolume(disk: string): void {
  const meta = readFileSync(join(disk, 'meta.properties'), 'utf8')
  rmSync(disk, { recursive: true })
  mkdirSync(disk)
  writeFileSync(join(disk, 'meta.properties'), meta.replace(/directory.id=.*/, 'directory.id=AAAAAAAAQACAAAAAAAAAqg'))
}

async function startEmptied(night: Awaited<ReturnType<typeof outage>>): Promise<void> {
  await night.simulator.apply({ replaceLogDir: { broker: 1, path: '/a', electedAtOnce: true } })
  await night.simulator.apply({ brokerUp: 1 })
  await vi.waitFor(() => expect(night.simulator.inspect().partition('t', 0)).toMatchObject({ isr: [1, 2] }), 10_000)
}

const FAULTS: readonly [string, (disk: string) => void, RegExp][] = [
  ['a stray', (disk) => renameSync(join(disk, 't-0'), join(disk, STRAY)), /records are still in \S+-stray/],
  ['no topic id', (disk) => rmSync(join(disk, 't-0', 'partition.metadata')), /disk.t-0 .* has no topic id/],
  [
    'another topic id',
    (disk) => writeFileSync(join(disk, 't-0', 'partition.metadata'), 'version: 0\ntopic_id: AAAAAAAAQACAAAAAAAAAqg'),
    /another topic of that name: Kafka does not load \S+t-0/,
  ],
  ['a missing folder', (disk) => rmSync(join(disk, 't-0'), { recursive: true }), /no log directory has its folder/],
]

describe.each(['mounted', 'imported'] as const)('a disk that is declared intact, and %s', (how) => {
  const withNewVolume = ['a new volume', emptyVolume, /no log directory has its folder/] as const
  test.each([...FAULTS, withNewVolume])(
    'holds the start with %s, and a start all the same raises the alarm',
    async (_, spoil, why) => {
      // Only the controllers can show that the new volume is all that the broker has.
      const night = await outage({ bootstrapController: spoil === emptyVolume })
      spoil(night.disk)
      const said = await night.reads[how]()
      expect(said).toMatch(/It is not intact: the broker would start with empty logs of t-0/)
      expect(said).toMatch(why)
      expect(await night.endOnDisk()).toBe(0)
      expect((await night.next()).kind).not.toBe('start')
      await startEmptied(night)
      const { alarms } = await night.json('status')
      expect(alarms).toContainEqual(
        expect.objectContaining({ code: 'wiped', text: expect.stringContaining('t-0: broker 2 up to 80') }),
      )
    },
  )

  test.each([[['/a']], [['/a', '/b']]])(
    'keeps a blank volume from leading, although it may not be all of %j',
    async (logDirs) => {
      const night = await outage({ logDirs })
      emptyVolume(night.disk)
      expect(await night.reads[how]()).toContain('One directory is blank')
      expect(await night.endOnDisk()).toBeUndefined()
      await night.declare('intact', [])
      await night.walk(async ({ kind }) => !['start', 'giveUp'].includes(kind))
      expect(night.simulator.inspect().partition('t', 0)).toMatchObject({ leader: 2 })
      expect(await night.next()).toMatchObject({ kind: 'giveUp', broker: 1 })
      await night.declare('emptied', [])
      expect(await night.next()).toMatchObject({ kind: 'start', broker: 1 })
    },
  )

  test('restores the records that a blank volume wipes if it is started all the same', async () => {
    const night = await outage()
    emptyVolume(night.disk)
    await night.reads[how]()
    await startEmptied(night)
    await night.walk()
    expect(night.simulator.inspect().partition('t', 0)!.logs.get(2)).toMatchObject({
      logEndOffset: 80,
      epochs: [[2, 0]],
    })
  })

  test('has lost nothing in an empty folder without a topic id', async () => {
    const night = await outage({ own: 0 })
    rmSync(join(night.disk, 't-0', 'partition.metadata'))
    expect(await night.reads[how]()).not.toMatch(/It is not intact|has no topic id/)
    expect(await night.endOnDisk()).toBe(0)
  })

  test.each([
    ['was out of sync', { leader: 2, isr: [2], elr: [], lastKnownElr: [] }, false],
    ['led last', {}, true],
  ])('has a folder without any file, which is a loss only with a role: it %s', async (_, state, isLoss) => {
    const night = await outage({ own: 0, state })
    rmSync(join(night.disk, 't-0'), { recursive: true })
    mkdirSync(join(night.disk, 't-0'))
    expect((await night.reads[how]()).includes('It is not intact')).toBe(isLoss)
  })

  test('ends where its batches do, whatever its checkpoint says', async () => {
    const night = await outage({ own: 20 })
    writeFileSync(join(night.disk, 'replication-offset-checkpoint'), '0\n2\nt 0 80\nt 1 80\n')
    expect(await night.reads[how]()).toContain('the broker can start with a log that ends at 20')
    expect(await night.endOnDisk()).toBe(20)
    await night.walk()
    expect(night.simulator.inspect().partition('t', 0)!.logs.get(1)).toMatchObject({
      logEndOffset: 80,
      epochs: [[0, 0]],
    })
  })

  test.each([
    ['other brokers', false],
    ['the controllers', true],
  ])('is not taken for empty while %s show that a directory is left out', async (_, bootstrapController) => {
    const night = await outage({ logDirs: ['/a', '/b'], bootstrapController })
    const other = join(night.folder, 'other')
    await night.simulator.writeDisk(1, '/b', other)
    expect(await night.reads[how]([other])).toContain('is one left out?')
    expect([await night.endOnDisk(), (await night.json('status')).seenEmpty]).toEqual([undefined, []])
  })

  test('says what to do if no log is read, and takes none for empty', async () => {
    const night = await outage({ logDirs: ['/a', '/b'] })
    emptyVolume(night.disk)
    expect(await night.reads[how]()).toMatch(/No log was found\. Check that the path is right.* it again\./)
    expect(await night.endOnDisk()).toBeUndefined()
  })

  test('has lost the logs of one new volume among two', async () => {
    const night = await outage({ logDirs: ['/a', '/b'], bootstrapController: true })
    const other = join(night.folder, 'other')
    await night.simulator.writeDisk(1, '/b', other)
    emptyVolume(night.disk)
    await night.reads[how]([night.disk, other])
    expect(await night.endOnDisk()).toBe(0)
  })
})

test('no one is advised to declare a readable disk emptied because one of its directories is blank', async () => {
  const night = await outage({ logDirs: ['/a', '/b'] })
  emptyVolume(night.disk)
  await night.declare('readable')
  const said = await night.readAndSave()
  expect(said).toContain('is one left out?')
  expect(said).not.toContain('declare it emptied')
})

test.each(FAULTS.slice(0, 2))('the records that only %s holds are saved and replayed', async (_, spoil) => {
  const night = await outage()
  spoil(night.disk)
  await night.declare('intact')
  await night.walk(async ({ kind }) => kind !== 'start')
  expect(night.simulator.inspect().partition('t', 0)).toMatchObject({ leader: 2 })
  await night.simulator.apply({ brokerUp: 1 })
  await night.walk()
  expect(night.simulator.inspect().partition('t', 0)!.logs.get(2)!.logEndOffset).toBe(100)
  expect((await night.json('status')).alarms).toEqual([])
})

test('offsets that compaction has removed count as saved, and leave nothing to replay', async () => {
  const night = await outage({ own: 80, policy: 'compact' })
  writeFileSync(join(night.disk, 't-0', `${'100'.padStart(20, '0')}.log`), '')
  writeFileSync(join(night.disk, 'cleaner-offset-checkpoint'), '0\n1\nt 0 100\n')
  await night.declare('readable')
  const said = unwrapped(await night.walk())
  expect(said).toMatch(/Saved 0 records to \S+\. /)
  expect((await night.json('incident', 'show')).totals).toMatchObject({ cut: 20, saved: 20 })
  expect((await night.json('status')).steps.filter(({ state }: StepJson) => state === 'ready')).toEqual([])
})

test('a mount point whose volume is no longer mounted is not taken for an empty disk', async () => {
  const night = await outage()
  await night.declare('intact')
  await night.walk(async ({ kind }) => kind !== 'inspect')
  renameSync(night.disk, `${night.disk}.unmounted`)
  mkdirSync(night.disk)
  const inspecting = night.run('recover', '--step', (await night.next()).id, '--yes')
  const said = await inspecting.then(({ stdout, stderr }) => stdout + stderr, String)
  expect(unwrapped(said)).toContain('has no meta.properties now; mount the disk of broker 1 there')
  expect([await night.endOnDisk(), (await night.json('status')).seenEmpty]).toEqual([undefined, []])

  renameSync(`${night.disk}.unmounted`, night.disk)
  expect(await night.readAndSave()).toContain('Read 2 logs')
})

test('a disk that is repaired and declared again may start', async () => {
  const night = await outage()
  renameSync(join(night.disk, 't-0'), join(night.disk, STRAY))
  await night.reads.mounted()
  renameSync(join(night.disk, STRAY), join(night.disk, 't-0'))
  await night.reads.mounted()
  expect([(await night.next()).kind, (await night.json('status')).seenEmpty]).toEqual(['start', []])
})

test('an inspection is not outdated by the high watermark of a replica from before an unclean election', async () => {
  const logs = {
    1: {
      ...log(60),
      highWatermark: 60,
      epochs: [
        [0, 0],
        [2, 50],
      ],
    },
    2: { ...log(80), highWatermark: 80 },
  }
  const partition = { partition: 0, assignment: [1, 2], leader: -1, leaderEpoch: 3, isr: [], elr: [1], logs }
  const { simulator, folder, run } = await played({
    clusterId: 'SIMULATED-unloadable',
    brokers: [1, 2].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/a'] })),
    topics: [{ name: 't', partitions: [partition] }],
  })
  const [disk, file] = [join(folder, 'disk'), join(folder, 'inspection.json')]
  await simulator.writeDisk(1, '/a', disk)
  writeFileSync(join(disk, '.kafka_cleanshutdown'), '')
  await runInProcess(['kafka-recovery', 'inspect', '--log-dir', disk, '--output', file])
  expect((await run('incident', 'import', file)).stdout).toContain('Read 1 log ')
})

describe.runIf(process.platform === 'linux')('a readable disk', () => {
  async function withTarget(checkpointed = 100) {
    const night = await outage()
    writeFileSync(join(night.disk, 'replication-offset-checkpoint'), `0\n2\nt 0 ${checkpointed}\nt 1 ${checkpointed}\n`)
    await night.declare('readable')
    await night.readAndSave()
    return night
  }

  test('is copied up to its intact end', async () => {
    const night = await withTarget(500)
    expect(await night.walk()).toContain('Copied 2 logs')
    expect(night.simulator.inspect().partition('t', 0)!.logs.get(2)!.logEndOffset).toBe(100)
  })

  test('is not copied to a file system without RENAME_EXCHANGE, and no broker is stopped for it', async () => {
    const night = await withTarget()
    const target = join(night.folder, 'target')
    await night.simulator.writeDisk(2, '/a', target)
    const exchange = vi.spyOn(systemCalls(), 'exchange').mockImplementation(() => {
      throw Object.assign(new Error('EINVAL'), { code: 'EINVAL' })
    })
    onTestFinished(() => exchange.mockRestore())
    const naming = night.run('declare', '--broker', '2', '--disks', 'intact', '--log-dir', target)
    await expect(naming).rejects.toThrow(/cannot exchange two folders atomically/)
    expect((await night.next()).kind).toBe('declare')
  })

  test('is read once its broker has released the lock', async () => {
    const night = await outage()
    await night.declare('readable')
    const lock = await open(join(night.disk, '.lock'), 'a')
    expect(systemCalls().tryLock(lock.fd)).toBe(true)
    const sleep = vi.spyOn(systemClock, 'sleep').mockImplementation(() => lock.close())
    onTestFinished(() => sleep.mockRestore())
    expect(await night.readAndSave()).toContain('Read 2 logs')
  })
})
