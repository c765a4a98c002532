import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { inspectionFileJson, parseInspection } from '../../src/disks/inspection/inspection.js'
import { runInProcess } from '../cli/in-process.js'
import { type Played, played, unwrapped } from '../cli/played.js'
import { setProperty } from './faults.js'

const logOn = (logDir: string, logEndOffset: number) => ({ logDir, logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

interface Outage {
  /** Of broker 1. */
  readonly stopped?: 'clean' | 'kill'
  readonly hasControllers?: boolean
  /** The log ends of brokers 1 and 2. */
  readonly ends?: readonly [number, number]
  readonly roles?: object
  readonly cluster?: object
}

/** Broker 1 is down, and in the ELR. It leads after a clean stop; after any other, the last leader does, broker 2. */
function outage({ stopped = 'clean', hasControllers = false, ends = [1_000, 800], roles, cluster }: Outage = {}) {
  const partitions = ['/a', '/b'].map((logDir, partition) => ({
    ...{ partition, assignment: [1, 2], leader: -1, leaderEpoch: 1 },
    ...(roles ?? { isr: [], elr: [1], lastKnownElr: [2] }),
    logs: { 1: logOn(logDir, ends[0]), 2: logOn('/a', ends[1]) },
  }))
  return {
    ...{ clusterId: 'SIMULATED-misread', elr: true, bootstrapController: hasControllers, ...cluster },
    brokers: [
      { id: 1, state: 'down', stopped, logDirs: ['/a', '/b'] },
      { id: 2, logDirs: ['/a'] },
    ],
    topics: [{ name: 'orders', config: { 'min.insync.replicas': '2' }, partitions }],
  }
}

const textOf = ({ stdout, stderr }: { stdout: string; stderr: string }) => unwrapped(stdout + stderr)

/** Makes this machine the host of broker 1. */
function hostOf(night: Played) {
  const file = join(night.folder, 'server-{broker}.properties')
  const configure = (dirs: readonly string[], ...lines: string[]) =>
    writeFileSync(
      file.replace('{broker}', '1'),
      ['process.roles=broker', `log.dirs=${dirs.join()}`, ...lines].join('\n'),
    )
  const run = (...args: string[]) => night.run(...args, '--host-prefix', 'env', '--server-properties', file)
  const said = async (...args: string[]) => textOf(await run(...args))
  const open = async (): Promise<string[]> =>
    JSON.parse((await run('status', '--json')).stdout)
      .steps.filter(({ state }: { state: string }) => state !== 'done')
      .map(({ id }: { id: string }) => id)
  const recorded = () => {
    const home = join(night.folder, 'home')
    const name = readdirSync(home, { recursive: true, encoding: 'utf8' }).find((one) => /incident-.*json$/.test(one))
    return JSON.parse(readFileSync(join(home, name!), 'utf8'))
  }
  return { night, configure, run, said, open, recorded }
}

async function onHost(scenario: object) {
  const host = hostOf(await played(scenario))
  const [a, b] = [join(host.night.folder, 'a'), join(host.night.folder, 'b')]
  await host.night.simulator.writeDisk(1, '/a', a)
  await host.night.simulator.writeDisk(1, '/b', b)
  host.configure([a, b])
  return { ...host, a, b }
}

type Host = Awaited<ReturnType<typeof onHost>>

const MARKER = '.kafka_cleanshutdown'
const marker = (brokerEpoch: number) => JSON.stringify({ version: 0, brokerEpoch })
/** The simulator registers broker 1 in epoch 1. */
const CURRENT = marker(1)

function mark({ a, b }: Host, ...texts: (string | null)[]): void {
  for (const [index, dir] of [a, b].entries()) {
    const text = texts[index]
    if (text === null) rmSync(join(dir, MARKER), { force: true })
    else writeFileSync(join(dir, MARKER), text!)
  }
}

/** What kafka-storage format leaves. */
function formatted(into: string, like: string): string {
  mkdirSync(into, { recursive: true })
  cpSync(join(like, 'meta.properties'), join(into, 'meta.properties'))
  setProperty(into, 'directory.id', Buffer.from(into).toString('base64url').slice(-22))
  return into
}

function addMetadataDir({ night, configure, a, b }: Host): string {
  const dir = formatted(join(night.folder, 'metadata'), a)
  mkdirSync(join(dir, '__cluster_metadata-0'))
  writeFileSync(join(dir, '__cluster_metadata-0', `${'0'.repeat(20)}.log`), '')
  configure([a, b], `metadata.log.dir=${dir}`)
  return dir
}

/** Follows the steps to their end, and stops and starts the brokers when they ask for it. */
async function recovered({ night, run }: Host) {
  for (let round = 0; round < 6; round += 1) {
    const result = await run('recover', '--yes', '--accept', 'committedLoss,betterMissing', '--json')
    const { stopped, totals } = JSON.parse(result.stdout)
    if (stopped !== 'byHand') return { stopped, ...totals }
    const { steps } = JSON.parse((await run('status', '--json')).stdout)
    const { kind, broker } = steps.find(({ state }: { state: string }) => state !== 'done')
    await night.simulator.apply(kind === 'stop' ? { brokerDown: broker } : { brokerUp: broker })
  }
  throw new Error('The steps do not end.')
}

describe('the kind of stop', () => {
  const stopIn = ({ recorded }: Host) => {
    const { stop = 'unknown', isFlushed = false } = recorded().disks[0]
    return `${stop}${isFlushed ? ', flushed' : ''}`
  }
  const ROUTES: Record<string, (host: Host, dirs: string[]) => Promise<unknown>> = {
    'on the host': ({ run }) => run('recover'),
    'on a mount': async ({ night }, dirs) => {
      await night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', dirs.join())
      await night.run('recover')
    },
    'in an inspection': async ({ night }, dirs) => night.run('incident', 'import', await inspected(night, dirs)),
  }
  async function inspected({ folder }: Played, dirs: string[]): Promise<string> {
    const file = join(folder, 'inspection.json')
    await runInProcess(['kafka-recovery', 'inspect', '--log-dir', ...dirs, '--output', file])
    return file
  }

  describe.each(Object.entries(ROUTES))('%s', (_, read) => {
    test.each<[string, (string | null)[], boolean, string]>([
      ['the registered epoch', [CURRENT, CURRENT], true, 'clean, flushed'],
      ['bytes behind it, which Kafka ignores', [`${CURRENT}\0\0`, CURRENT], true, 'clean, flushed'],
      ['an epoch that no controller confirms', [CURRENT, CURRENT], false, 'unknown, flushed'],
      ['epoch -1', [marker(-1), marker(-1)], true, 'unclean'],
      ['epoch -1, without the controllers', [marker(-1), marker(-1)], false, 'unclean'],
      ['empty markers of a broker that writes epochs', ['', ''], false, 'unclean'],
      ['half a marker', [CURRENT.slice(0, -1), CURRENT.slice(0, -1)], true, 'unclean'],
      ['two epochs', [CURRENT, marker(0)], false, 'unclean, flushed'],
      ['epoch -1 before the registered one, which Kafka accepts', [marker(-1), CURRENT], true, 'unknown'],
      ['a directory without a marker', [CURRENT, null], true, 'unclean'],
    ])('follows from %s', async (__, markers, hasControllers, kind) => {
      const host = await onHost(outage({ hasControllers }))
      mark(host, ...markers)
      await read(host, [host.a, host.b])
      expect(stopIn(host)).toBe(kind)
    })

    test('does not depend on a separate metadata directory', async () => {
      const host = await onHost(outage({ hasControllers: true }))
      await read(host, [host.a, host.b, addMetadataDir(host)])
      expect(stopIn(host)).toBe('clean, flushed')
    })

    test('is unclean where a log directory with only the metadata log has no marker', async () => {
      const host = await onHost(outage({ hasControllers: true }))
      const dir = addMetadataDir(host)
      writeFileSync(join(dir, 'recovery-point-offset-checkpoint'), '')
      host.configure([dir, host.a, host.b])
      await read(host, [dir, host.a, host.b])
      expect(stopIn(host)).not.toMatch(/^clean/)
    })

    test('is unknown with the empty markers of Kafka before 3.7, which a failed start writes too', async () => {
      const host = await onHost(outage({ cluster: { elr: false }, roles: { isr: [1] } }))
      mark(host, '', '')
      for (const dir of [host.a, host.b]) {
        writeFileSync(join(dir, 'meta.properties'), 'version=1\nnode.id=1\ncluster.id=SIMULATED-misread\n')
      }
      await read(host, [host.a, host.b])
      expect(stopIn(host)).toBe('unknown')
    })
  })

  test('is unclean where the broker has registered after its marker was written', async () => {
    const host = await onHost(outage({ hasControllers: true }))
    mark(host, marker(0), marker(0))
    await host.run('recover')
    expect(stopIn(host)).toBe('unclean, flushed')
  })

  test('is unknown where an earlier release did not note a separate metadata directory', async () => {
    const host = await onHost(outage({ hasControllers: true }))
    const file = await inspected(host.night, [host.a, host.b, addMetadataDir(host)])
    const inspection = parseInspection(readFileSync(file), file)
    const directories = inspection.directories.map(({ isMetadataOnly: _, ...directory }) => directory)
    writeFileSync(file, JSON.stringify(inspectionFileJson({ ...inspection, directories })))
    await host.night.run('incident', 'import', file)
    expect(stopIn(host)).toBe('unknown')
  })

  test('is not shown by inspect for a separate metadata directory', async () => {
    const host = await onHost(outage())
    addMetadataDir(host)
    const said = await host.said('inspect', '--broker', '1')
    expect(said).toContain('It holds only the metadata log')
    expect(said).not.toContain('No clean shutdown')
  })

  test('does not let a metadata directory stand for a log directory that was left out', async () => {
    const host = await onHost(outage({ hasControllers: true }))
    const file = await inspected(host.night, [host.a, addMetadataDir(host)])
    expect(textOf(await host.night.run('incident', 'import', file))).toContain(
      'The directories that were read lack orders-1',
    )
  })

  test('lets an inspection with epoch -1 lack committed records, as after any kill', async () => {
    const host = await onHost(outage({ stopped: 'kill', ends: [800, 1_000] }))
    mark(host, marker(-1), marker(-1))
    await host.night.run('incident', 'import', await inspected(host.night, [host.a, host.b]))
    expect(stopIn(host)).toBe('unclean')
  })

  test.each([
    ['epoch -1', marker(-1), true],
    ['epoch -1, without the controllers', marker(-1), false],
    ['an earlier epoch', marker(0), true],
    ['an earlier epoch, without the controllers', marker(0), false],
  ])('loses nothing in a start with %s', async (_, text, hasControllers) => {
    const host = await onHost(outage({ stopped: 'kill', hasControllers }))
    mark(host, text, text)
    const { stopped, cut, saved } = await recovered(host)
    expect([stopped, saved]).toEqual([null, cut])
  })

  test('asks for nothing but the start after a clean stop, with a separate metadata directory', async () => {
    const host = await onHost(outage({ hasControllers: true }))
    addMetadataDir(host)
    await host.run('recover', '--yes')
    expect(await host.open()).toEqual(['start-1'])
  })

  test.each([true, false])('loses nothing if a shorter log may lead (controllers: %s)', async (hasControllers) => {
    const scenario = outage({ hasControllers, ends: [800, 1_000] })
    for (const { logs } of scenario.topics[0]!.partitions) Object.assign(logs[2], { highWatermark: 800 })
    const host = await onHost(scenario)
    const file = await inspected(host.night, [host.a, host.b, addMetadataDir(host)])
    await host.night.run('incident', 'import', file)
    const { stopped, cut, saved } = await recovered(host)
    expect([stopped, saved]).toEqual([null, cut])
  })
})

describe('a directory that the broker may not use', () => {
  const LAST_LEADER = { isr: [], elr: [1], lastKnownElr: [1] }
  const ASKS = /do not show what became of its data\..*--override log\.dirs/
  const blank = (dir: string) => {
    for (const name of readdirSync(dir)) if (name !== 'meta.properties') rmSync(join(dir, name), { recursive: true })
  }

  /** The cluster reports the real paths of broker 1 to `log-dirs`, and the broker then stops. */
  async function reported() {
    const { folder } = await played(outage())
    const [a, b] = [join(folder, 'a'), join(folder, 'b')]
    const scenario = outage({ roles: { leader: 1, isr: [1] } })
    const text = JSON.stringify(scenario).replace('"down"', '"up"')
    const host = hostOf(await played(JSON.parse(text.replaceAll('"/a"', `"${a}"`).replaceAll('"/b"', `"${b}"`))))
    await host.night.run('log-dirs')
    await host.night.simulator.apply({ brokerDown: 1 })
    for (const dir of [a, b]) await host.night.simulator.writeDisk(1, dir, dir)
    host.configure([a, b])
    return { ...host, a, b }
  }
  const KNOWN: Record<string, () => Promise<Host>> = {
    nothing: () => onHost(outage({ roles: LAST_LEADER })),
    'directory ids': () => onHost(outage({ roles: LAST_LEADER, hasControllers: true })),
    paths: reported,
  }

  describe.each(Object.entries(KNOWN))('where the cluster has reported %s', (_, make) => {
    test.each([
      ['alone', () => []],
      ['beside a real one', ({ a }: Host) => [a]],
    ])('is asked for if it is a formatted leftover, %s', async (__, others) => {
      const host = await make()
      const leftover = formatted(join(host.night.folder, 'elsewhere', 'leftover'), host.a)
      host.configure([...others(host), leftover])
      const said = await host.said('recover', '--yes', '--accept', 'committedLoss,betterMissing')
      expect(said).toMatch(ASKS)
      expect(said).toContain(leftover)
      expect([(await host.open())[0], host.night.writes]).toEqual(['declare-1', []])

      await host.run('declare', '--broker', '1', '--disks', 'intact')
      await host.run('recover', '--yes', '--accept', 'committedLoss,betterMissing')
      // The real directories are found as left out of log.dirs, unless they are beside none of the configured ones.
      const isFound = others(host).length > 0
      expect([(await host.open())[0], host.night.writes]).toEqual([isFound ? 'fix-1' : 'start-1', []])
    })

    test('is not asked for if the disks are healthy, also with an unused new one', async () => {
      const host = await make()
      host.configure([host.a, host.b, formatted(join(host.night.folder, 'new'), host.a)])
      expect(await host.said('recover', '--yes')).toContain('Read 2 logs')
      expect((await host.open())[0]).toBe('start-1')
    })

    test('is emptied if the operator says so', async () => {
      const host = await make()
      host.configure([formatted(join(host.night.folder, 'elsewhere', 'new'), host.a)])
      await host.run('declare', '--broker', '1', '--disks', 'emptied')
      await host.run('recover')
      expect(await host.open()).toEqual(['elect', 'start-1'])
    })
  })

  describe.each(['directory ids', 'paths'])('where the cluster has reported %s', (known) => {
    test('is emptied, by name, if those directories are blank', async () => {
      const host = await KNOWN[known]!()
      for (const dir of [host.a, host.b]) blank(dir)
      expect(await host.said('recover')).toContain(`are emptied: no record is left in ${host.a}, ${host.b}.`)
      expect(await host.open()).toEqual(['elect', 'start-1'])
    })

    test('is asked for if it is a leftover with logs, and is read once the operator names it', async () => {
      const host = await KNOWN[known]!()
      const leftovers = [host.a, host.b].map((dir, index) => {
        const into = join(host.night.folder, `leftover-${index}`)
        cpSync(dir, into, { recursive: true })
        return formatted(into, dir)
      })
      host.configure(leftovers)
      expect(await host.said('recover', '--yes')).toMatch(ASKS)
      await host.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', 'broker-1:')
      expect(await host.said('recover', '--yes')).toContain('Read 2 logs')
    })
  })

  test('is emptied if new volumes are at the reported paths', async () => {
    const host = await reported()
    for (const dir of [host.a, host.b]) {
      blank(dir)
      setProperty(dir, 'directory.id', dir.slice(-1).repeat(22))
    }
    expect(await host.said('recover')).toContain('are emptied')
  })

  test('is not asked for if the host has the reported directories under other paths, as with a container', async () => {
    const host = await reported()
    const moved = [host.a, host.b].map((dir) => {
      cpSync(dir, `${dir}-volume`, { recursive: true })
      rmSync(dir, { recursive: true })
      return `${dir}-volume`
    })
    host.configure(moved)
    expect(await host.said('recover', '--yes')).toContain('Read 2 logs')
  })

  test('is asked for if its logs are older than a leadership of the broker', async () => {
    const scenario = outage({ roles: { ...LAST_LEADER, leaderEpoch: 4 } })
    for (const { logs } of scenario.topics[0]!.partitions) logs[2].epochs.push([3, 700])
    const host = await onHost(scenario)
    expect(await host.said('recover', '--yes')).toMatch(/has led orders-0 since.*--override log\.dirs/)
    expect((await host.open())[0]).toBe('declare-1')
  })
})

describe('a loss in __remote_log_metadata', () => {
  const REMOTE = /Kafka loses track of the remote segments/
  const lost = (topics: string[], assignment: number[]) => ({
    ...{ clusterId: 'SIMULATED-remote', elr: true },
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/a'], state: id === 1 ? 'down' : 'up' })),
    topics: topics.map((name) => ({
      name,
      partitions: [
        {
          ...{ partition: 0, assignment, leader: -1, leaderEpoch: 4, isr: [], elr: [1], lastKnownElr: [1] },
          logs: Object.fromEntries(assignment.map((id) => [id, logOn('/a', 1_000 - 100 * id)])),
        },
      ],
    })),
  })
  async function gone(scenario: object) {
    const night = await played(scenario)
    await night.run('declare', '--broker', '1', '--disks', 'gone')
    return async (...args: string[]) => textOf(await night.run(...args))
  }

  test('is explained by remote segments in the dry run, the step and the summary', async () => {
    const said = await gone(lost(['__remote_log_metadata'], [1]))
    for (const line of ['recover --dry-run', 'recover', 'recover --yes --accept recreateEmpty', 'incident show']) {
      const text = await said(...line.split(' '))
      expect(text, line).toMatch(REMOTE)
      expect(text, line).not.toMatch(/consumer/i)
    }
  })

  test('is explained by remote segments before an election, too', async () => {
    const said = await gone(lost(['__remote_log_metadata'], [1, 2]))
    for (const line of ['recover --dry-run', 'plan --all-offline-partitions']) {
      const text = await said(...line.split(' '))
      expect(text, line).toMatch(REMOTE)
      expect(text, line).not.toMatch(/consumer/i)
    }
  })

  test('leaves the advice for the consumers of other topics', async () => {
    const both = await (await gone(lost(['__remote_log_metadata', 'orders'], [1])))('recover', '--dry-run')
    expect(both).toMatch(REMOTE)
    expect(both).toContain('consumers must reset their offsets')
    expect(await (await gone(lost(['orders'], [1])))('recover', '--dry-run', '--all')).not.toMatch(REMOTE)
  })
})

describe('a directory that is declared lost leaves its broker unread, unless it only held the metadata log', () => {
  const wiped = (dir: string): string => {
    rmSync(dir, { recursive: true })
    mkdirSync(dir)
    return dir
  }
  const CASES: [string, (host: Host) => string[], number[]][] = [
    ['a separate metadata directory', (host) => [wiped(addMetadataDir(host))], []],
    ['one that is formatted again', (host) => [formatted(wiped(addMetadataDir(host)), host.a)], []],
    ['that and a log directory', (host) => [wiped(addMetadataDir(host)), wiped(host.b)], [1]],
    ['the first of log.dirs', ({ a }) => [wiped(a)], [1]],
    [
      'a metadata directory that was taken out of log.dirs',
      ({ a, b, configure }) => {
        configure([b], `metadata.log.dir=${a}`)
        return [wiped(a)]
      },
      [1],
    ],
  ]
  test.each(CASES)('%s', async (_, lose, unread) => {
    const host = await onHost(outage())
    const dirs = lose(host).flatMap((dir) => ['--log-dir', dir])
    await host.night.run('declare', '--broker', '1', '--disks', 'emptied', ...dirs)
    expect(await host.said('recover', '--step', 'inspect-1', '--yes')).toMatch(/Read \d logs? on the disk of broker 1/)
    expect(host.recorded().unreadBrokers).toEqual(unread)
    if (unread.length > 0) return
    await recovered(host)
    expect(host.recorded()).toMatchObject({ brokers: [{ state: 'up' }, { state: 'up' }], unreadBrokers: [] })
  })
})

describe('without host access, a lost directory held no log only if it is known to be none of log.dirs', () => {
  /** Broker 1 is killed, after this machine has seen it run or not. Then the operator declares `lost` emptied. */
  async function afterLossOf(lost: (metadataDir: string) => string, wasSeen: boolean) {
    const roles = { leader: 1, isr: [1, 2] }
    const brokers = [
      { id: 1, logDirs: ['/a', '/b'] },
      { id: 2, logDirs: ['/a'] },
    ]
    const night = await played({ ...outage({ roles, ends: [1_000, 1_000] }), brokers })
    if (wasSeen) await night.run('log-dirs')
    for (const id of [2, 1]) await night.simulator.apply({ brokerDown: id })
    await night.simulator.apply({ brokerUp: 2 })
    const host = { ...hostOf(night), a: join(night.folder, 'a'), b: join(night.folder, 'b') }
    await night.simulator.writeDisk(1, '/a', host.a)
    await night.simulator.writeDisk(1, '/b', host.b)
    const metadataDir = addMetadataDir(host)
    rmSync(join(metadataDir, '__cluster_metadata-0'), { recursive: true })
    await night.run('status')
    await night.run('declare', '--broker', '1', '--disks', 'emptied', '--log-dir', lost(metadataDir))
    return host
  }
  const imported = async ({ night }: Host, ...options: string[]) => {
    const file = join(night.folder, 'inspection.json')
    await runInProcess(['kafka-recovery', 'inspect', ...options, '--output', file])
    return night.run('incident', 'import', file)
  }
  const ROUTES = {
    mounted: async ({ night, a, b }: Host) => {
      await night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', `${a},${b}`)
      return night.run('recover', '--step', 'inspect-1', '--yes')
    },
    imported: (host: Host) => imported(host, '--log-dir', host.a, host.b),
    'imported with the settings': (host: Host) => {
      const settings = join(host.night.folder, 'server-1.properties')
      return imported(host, '--broker', '1', '--host-prefix', 'env', '--server-properties', settings)
    },
  }
  test.each<[keyof typeof ROUTES, string, boolean, number[]]>([
    ['mounted', 'metadata', true, []],
    ['mounted', 'metadata', false, [1]],
    ['mounted', '/a', true, [1]],
    ['mounted', '/a/data', true, [1]],
    ['imported', 'metadata', true, []],
    ['imported', 'metadata', false, [1]],
    ['imported', '/a', true, [1]],
    ['imported with the settings', 'metadata', false, []],
    ['imported with the settings', '/a', false, [1]],
  ])('%s, %s lost, seen running: %s', async (route, lost, wasSeen, unread) => {
    const host = await afterLossOf((dir) => (lost === 'metadata' ? dir : lost), wasSeen)
    expect(textOf(await ROUTES[route](host))).toMatch(/Read 2 logs/)
    expect(host.recorded().unreadBrokers).toEqual(unread)
  })
})

describe('a comma list of directories means what it does in log.dirs', () => {
  const declared = async ({ night }: Host, disks: string, list: string) => {
    const { stdout } = await night.run('declare', '--broker', '1', '--disks', disks, '--log-dir', list, '--json')
    return JSON.parse(stdout).declarations
  }

  test.each(['/a,/b', '/a/, /b,'])('declare takes "%s" as two lost directories', async (list) => {
    expect(await declared(await onHost(outage()), 'emptied', list)).toMatchObject([{ logDir: '/a' }, { logDir: '/b' }])
  })

  test('declare takes each mount, also one with a comma in its name', async () => {
    const host = await onHost(outage())
    const b = `${host.b},copy`
    cpSync(host.b, b, { recursive: true })
    expect(await declared(host, 'readable', `${host.a},${b}`)).toMatchObject([{ mounts: [host.a, b] }])
  })

  test('a list is refused whole if it is empty, or if one entry is wrong', async () => {
    const host = await onHost(outage())
    const other = join(host.night.folder, 'other')
    await host.night.simulator.writeDisk(2, '/a', other)
    await expect(declared(host, 'emptied', ',')).rejects.toThrow('names no log directory')
    await expect(declared(host, 'emptied', '/a,b')).rejects.toThrow('b: is no log directory of broker 1')
    await expect(declared(host, 'readable', `${host.a},${other}`)).rejects.toThrow('belongs to broker 2')
  })

  test('repair, which takes one directory, refuses a list', async () => {
    const { night } = await onHost(outage())
    const ran = night.run('repair', '--broker', '1', '--log-dir', '/a,/b', '--method', 'replace')
    await expect(ran).rejects.toThrow('is no log directory of broker 1')
  })
})
