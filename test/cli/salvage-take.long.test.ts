import {
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { parseReportFile } from '../../src/election/files/report-file.js'
import { readManifest } from '../../src/salvage/manifest-file.js'
import { canMount, onSmallDisk } from '../safety/crash/small-disk.js'
import { batch } from '../salvage/made-salvage.js'
import {
  ACCEPT_ALL,
  documentOf,
  ownFolder,
  recovery,
  reportPathOf,
  simulators,
  start,
  unclean,
  WRITES,
} from './harness.js'
import { rackWithoutPower } from './night.js'

const folder = ownFolder()
const simulated = simulators()
const NO_LIMIT = ['--max-bytes-per-second', '0']

/** One partition: broker 2 is best by rank, and cuts 40 offsets from 3. */
const parted = (more: object = {}) => ({
  clusterId: 'SIMULATED-parted',
  personality: 'stock',
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 1 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: ['first', 'second'].map((name) => ({
    name,
    partitions: [
      {
        partition: 0,
        assignment: [1, 2, 3],
        leader: -1,
        leaderEpoch: 5,
        isr: [],
        elr: [],
        lastKnownElr: [],
        logs: {
          2: {
            logDir: '/d',
            logStartOffset: 0,
            logEndOffset: 110,
            epochs: [
              [0, 0],
              [4, 100],
            ],
          },
          3: { logDir: '/d', logStartOffset: 0, logEndOffset: 140, epochs: [[0, 0]] },
        },
      },
    ],
  })),
  ...more,
})

async function planned(scenario: object, name: string) {
  const running = await simulated(scenario)
  const plan = folder.path(`${name}.json`)
  await recovery('plan', '--all-offline-partitions', '--output', plan, ...running.server)
  const writes = () => running.requests.filter((api) => WRITES.includes(api)).length
  return { ...running, plan, saved: folder.path(name), writes }
}

describe('an election with --salvage', () => {
  test('saves what it cuts from hundreds of partitions, then elects', async () => {
    const { plan, saved, server } = await planned(rackWithoutPower(), 'rack')
    const ran = await recovery(
      'elect',
      '--plan',
      plan,
      '--yes',
      '--salvage',
      saved,
      '--json',
      ...NO_LIMIT,
      ...ACCEPT_ALL,
      ...server,
    )
    const { outcome, salvage } = documentOf(ran)
    const elected = outcome.filter(({ result }: { result: string }) => result === 'elected')
    const predicted = elected.reduce(
      (sum: number, { loss }: { loss: { predicted: number } }) => sum + loss.predicted,
      0,
    )
    expect(elected.length).toBeGreaterThan(1_000)
    expect(predicted).toBeGreaterThan(1_000)
    expect(salvage).toMatchObject({ folder: saved, lost: predicted, saved: predicted, records: predicted })
    const shown = documentOf(await recovery('salvage', 'show', saved, '--json'))
    expect(shown.records).toHaveLength(predicted)
  })

  test('kafka-unclean-recovery: the report names what was lost and what was saved', async () => {
    const { server } = await simulated(parted())
    const recover = ['--all-offline-partitions', '--automated-recovery', ...ACCEPT_ALL]
    const ran = await unclean(...recover, '--salvage', folder.path('tool'), ...server)
    expect(ran.exit, ran.stderr).toBe(0)
    expect(ran.stdout).toMatch(
      /the plan truncates 80 readable offsets and perhaps others, saved 80 \(80 records, [\d.]+ KiB, [\d:]+ to [\d:]+ UTC\) in /,
    )
    expect(ran.stdout).toContain('salvage show')
    expect(ran.stdout.replaceAll(/\s*\\?\n\s*/g, ' ')).toMatch(/salvage produce \S+ --bootstrap-server/)
    // Broker 1 is down: what its disk alone holds can be compared with this election later.
    const report = reportPathOf(ran)
    expect(parseReportFile(readFileSync(report), report).elected).toMatchObject([{ leader: 2 }, { leader: 2 }])
    const unread = async () => documentOf(await recovery('status', '--json', ...server)).unreadDisks
    expect(await unread()).toMatchObject([{ broker: 1, report }])
    const first = 'Declare where this machine can read the disk of broker 1'
    expect((await recovery('declare', '--broker', '1', '--disks', 'intact', ...server)).stdout).toContain(first)
    const givenUp = await recovery('status', '--acknowledge-unsaved', '1', ...server)
    expect(givenUp.stderr).toContain('what only the disk of broker 1 holds of first-0 second-0 may be deleted')
    expect(givenUp.stdout).not.toContain(first)
    expect(await unread()).toEqual([])
  })

  test('skips a partition that is not saved whole, unless salvageIncomplete is accepted', async () => {
    const faults = [{ broker: 3, api: 'Fetch', topic: 'first', partition: 0, records: 'damaged' }]
    const { plan, saved, server } = await planned(parted({ faults }), 'damaged')
    const elect = ['elect', '--plan', plan, '--yes', '--salvage', saved, '--json', ...server]
    const refused = await recovery(...elect, ...ACCEPT_ALL)
    expect(refused.exit).toBe(1)
    expect(documentOf(refused).outcome).toMatchObject([
      { topic: 'first', result: 'skipped', code: 'salvageIncomplete', error: expect.stringContaining('damaged batch') },
      { topic: 'second', result: 'elected' },
    ])
    const accepted = await recovery(...elect, ...ACCEPT_ALL, '--accept', 'salvageIncomplete')
    expect(documentOf(accepted).outcome).toMatchObject([{ topic: 'first', result: 'elected' }, { topic: 'second' }])
  })

  test.each(['SIGTERM', 'SIGKILL'] as const)(
    '%s while it saves: nothing is elected, and the same command goes on',
    async (signal) => {
      const { plan, saved, server, writes } = await planned(rackWithoutPower(), signal)
      const elect = ['elect', '--plan', plan, '--yes', '--salvage', saved, '--json', ...ACCEPT_ALL, ...server]
      const child = start('kafka-recovery', [...elect, '--max-bytes-per-second', '20000'])
      const names = async () => (await readManifest(saved).catch(() => null))?.files.length ?? 0
      await expect.poll(names, { timeout: 300_000 }).toBeGreaterThan(0)
      child.kill(signal)
      const ended = await child
      expect(signal === 'SIGTERM' ? ended.exitCode : ended.signal).toBe(signal === 'SIGTERM' ? 143 : signal)
      expect(writes()).toBe(0)
      if (signal === 'SIGTERM') expect(ended.stdout).toContain('SIGTERM before the election: nothing was elected')
      const { salvage } = documentOf(await recovery(...elect, ...NO_LIMIT))
      expect(salvage.saved).toBe(salvage.lost)
      expect((await readManifest(saved)).missing).toEqual([])
    },
  )

  test.runIf(canMount())('elects only what loses no records where the disk is full', async () => {
    const { plan, server } = await planned(rackWithoutPower(), 'full')
    const disk = folder.path('small')
    mkdirSync(disk)
    await onSmallDisk({ path: disk } as never, 'size=16500k', async () => {
      const elect = ['elect', '--plan', plan, '--yes', '--salvage', join(disk, 'salvage'), ...NO_LIMIT, ...ACCEPT_ALL]
      const ran = await recovery(...elect, ...server, '--json')
      expect(ran.exit).toBe(1)
      const outcome: { result: string; code: string | null; loss?: { predicted: number } }[] = documentOf(ran).outcome
      const elected = outcome.filter(({ result }) => result === 'elected')
      expect(new Set(elected.map(({ loss }) => loss?.predicted))).toEqual(new Set([0]))
      expect(outcome.map(({ code }) => code)).toContain('salvageIncomplete')
      expect(ran.stderr).toMatch(
        /no room: about .* are needed, and [\d.]+ MiB have to stay free .*; [\d.]+ MiB are free: free space and save the same/,
      )
    })
    // Not even the lock has room.
    await onSmallDisk({ path: disk } as never, 'size=8k', async () => {
      expect(() => writeFileSync(join(disk, 'filler'), Buffer.alloc(20_000))).toThrow('ENOSPC')
      const output = join(disk, 'salvage')
      const ran = await recovery('salvage', 'take', '--plan', plan, '--output', output, ...server)
      expect(ran).toMatchObject({ exit: 1, stderr: expect.stringMatching(/: the disk is full: free space, and run /) })
      expect(existsSync(output) ? readdirSync(output) : []).toEqual([])
    })
  })
})

describe('salvage take', () => {
  test('works read-only, sends nothing that writes, and exits 1 where something is missing', async () => {
    const faults = [{ broker: 3, api: 'Fetch', topic: 'first', partition: 0, records: 'otherEpoch' }]
    const { plan, saved, server, writes } = await planned(parted({ faults }), 'alone')
    const take = ['salvage', 'take', '--plan', plan, '--output', saved, '--read-only', ...server]
    const ran = await recovery(...take)
    expect(ran.exit).toBe(1)
    expect(ran.stdout).toContain('the plan truncates 80 readable offsets and perhaps others, saved 40 (40 records')
    expect(ran.stderr).toMatch(
      /first-0: salvageIncomplete: 40 offsets of 40 not saved: broker 3 holds other records than planned/,
    )
    expect(writes()).toBe(0)
  })

  test('refuses bad input in one line', async () => {
    const { plan, saved, server } = await planned(parted(), 'bad')
    const plain = folder.path('plain.json')
    writeFileSync(plain, '{"partitions":[{"topic":"first","partition":0,"designatedLeader":2}]}')
    const other = await simulated(parted({ clusterId: 'SIMULATED-elsewhere' }))
    const output = ['--output', saved]
    const cases: [number, RegExp, string[]][] = [
      [2, /give --plan FILE, or --log-dir DIR with or without --report FILE$/, output],
      [2, /names leaders alone, and not what they lose/, ['--plan', plain, ...output, ...server]],
      [4, /SIMULATED-parted.*SIMULATED-elsewhere/, ['--plan', plan, ...output, ...other.server]],
      [2, /the folder is not empty, and holds no salvage/, ['--plan', plan, '--output', folder.path('.'), ...server]],
      [2, /the report of an election is expected/, ['--log-dir', '/missing', '--report', plain, ...output]],
    ]
    for (const [exit, message, args] of cases) {
      const ran = await recovery('salvage', 'take', ...args)
      expect(ran.exit, ran.stderr).toBe(exit)
      expect(ran.stderr.split('\n').at(-1)).toMatch(message)
    }
  })

  test('from a disk: fails where it holds nothing that was elected, and writes nothing to the disk', async () => {
    const { plan, saved, server } = await planned(parted(), 'disk')
    const elected = await recovery('elect', '--plan', plan, '--yes', '--salvage', saved, ...ACCEPT_ALL, ...server)
    const report = reportPathOf(elected)
    const disk = folder.path('mounted')
    mkdirSync(disk)
    writeFileSync(join(disk, 'meta.properties'), 'version=1\ncluster.id=SIMULATED-parted\nnode.id=1\n')
    const take = ['salvage', 'take', '--log-dir', disk, '--report', report, '--output']
    const wrong = await recovery(...take, folder.path('found'))
    expect(wrong).toMatchObject({ exit: 1, stdout: '' })
    expect(wrong.stderr).toMatch(/mounted: holds none of the 2 partitions that were elected, nothing was saved: name /)
    const link = folder.path('link')
    symlinkSync(disk, link)
    for (const output of [disk, join(disk, 'new', 'found'), join(link, 'found')]) {
      const inside = await recovery(...take, output)
      expect(inside).toMatchObject({
        exit: 2,
        stderr: expect.stringMatching(/is inside the Kafka log directory .*mounted /),
      })
    }
    expect(readdirSync(disk)).toEqual(['meta.properties'])
    // A log that none of the elected ones has: its first batch is enough.
    mkdirSync(join(disk, 'first-0'))
    writeFileSync(join(disk, 'first-0', `${'0'.repeat(20)}.log`), batch([0], { leaderEpoch: 900 }))
    const found = await recovery(...take, folder.path('found'))
    expect(found.exit, found.stderr).toBe(0)
    expect(found.stdout).toContain("1 of the report's 2 partitions not found: second-0")
    // Without servers the command would be refused.
    const commands = found.stdout.replaceAll(/\s*\\?\n\s*/g, ' ')
    expect(commands).toMatch(
      /salvage show \S+found next: .* salvage produce \S+disk \S+found --bootstrap-server HOST:PORT/,
    )

    const other = folder.path('mounted-too')
    cpSync(disk, other, { recursive: true })
    renameSync(join(other, 'first-0'), join(other, 'second-0'))
    const takeJson = (output: string, ...dirs: string[]) =>
      recovery(
        'salvage',
        'take',
        ...dirs.flatMap((dir) => ['--log-dir', dir]),
        '--report',
        report,
        '--json',
        '--output',
        folder.path(output),
      )
    expect(documentOf(await takeJson('repeated', disk, other))).toMatchObject({ records: 2, notFound: [] })
    expect(documentOf(await takeJson('listed', `${disk},${other}`))).toMatchObject({ records: 2, notFound: [] })
    // What was saved from the broker's other directory has been lost since.
    rmSync(join(folder.path('found'), 'first-0'), { recursive: true })
    const second = await takeJson('found', other)
    expect(documentOf(second).notFound).toEqual([{ topic: 'first', partition: 0 }])
    expect(second.stderr).toContain('lacks records of first-0 from broker 1')
  })
})
