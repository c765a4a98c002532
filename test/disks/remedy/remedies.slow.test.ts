import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { HOLDING_META } from '../../../src/disks/log-dir/mounted-log-dir.js'
import type { Operator } from '../../../src/recovery/drive/ports/operator.js'
import { NodeFollower } from '../../../src/recovery/supervision/node-follower.js'
import { runInProcess } from '../../cli/in-process.js'
import { played, unwrapped } from '../../cli/played.js'
import { type Disk, makeHarmless, makeOtherCluster, REMEDIED, setProperty } from '../../hosts/faults.js'
import { writeMetadataLog } from '../../hosts/metadata-log.js'
import { contentsOf, logOn, OUTAGE, onHosts } from '../../hosts/on-hosts.js'
import { PREFIXES } from '../../hosts/prefixes.js'
import { RUNS } from '../../runs.js'
import { salvageFolder } from '../../salvage/take/salvage-bench.js'

describe.each(PREFIXES)('with %s on the host', (tools, prefix) => {
  // In the slow tests the kinds of host take turns, and in the long ones each gets every fault.
  const faults = Object.entries(REMEDIED).filter(
    (_, index) => RUNS >= 1 || PREFIXES[index % PREFIXES.length]![0] === tools,
  )
  test.each(faults)('%s is diagnosed, remedied without a deletion, and undone', async (__, fault) => {
    const { host, disk, run, json, open, dirs, remedyFolder } = await onHosts(OUTAGE, prefix())
    const { code, accept } = fault
    fault.make(disk)
    const [damaged, files] = [dirs(), Object.values(contentsOf(host))]
    const found = await json('inspect', '--broker', '1')
    expect(found.faults).toMatchObject([
      { code, reaction: fault.verdict ?? fault.reaction, isAutomatic: accept === undefined },
    ])
    const served = found.directories.flatMap(({ logs }: { logs: { served: boolean }[] }) =>
      logs.filter((log) => log.served),
    )
    expect(served).toHaveLength(fault.reaction === 'exits' ? 0 : 1)

    expect((await run('recover')).exit).toBe(1)
    if (accept !== undefined) expect((await run('recover', '--yes')).exit).toBe(1)
    expect(dirs()).toEqual(damaged)
    const { stopped, performed } = await json('recover', '--yes', ...(accept === undefined ? [] : ['--accept', accept]))
    const id = accept === undefined ? 'remedy-1' : `remedy-1-${code}`
    expect([stopped, performed[0]]).toMatchObject([
      'byHand',
      { id, done: true, undo: expect.arrayContaining(['undo-remedy', remedyFolder()]) },
    ])
    expect(await open()).toEqual(['start-1'])
    const after = await json('inspect', '--broker', '1')
    const logs = after.directories.flatMap((directory: { logs: object[] }) => directory.logs)
    // Only the controllers know the id that a directory has lost, and they are not read here.
    const left = ['noMeta', 'sameDirectoryId'].includes(code) ? [{ code: 'newDirectoryId' }] : []
    expect([after.faults, logs]).toMatchObject([
      left,
      [1, 2].map(() => ({ ...(left.length === 0 && { served: true }), offsets: { logEndOffset: 90 } })),
    ])
    expect(Object.values(contentsOf(host))).toEqual(expect.arrayContaining(files))

    expect((await run('undo-remedy', remedyFolder(), '--yes')).exit).toBe(0)
    expect(dirs()).toEqual(damaged)
    await run('recover')
    expect((await open())[0]).toMatch(/^remedy-1/)
  })
})

test('all faults that do not exclude each other are remedied in one run', async () => {
  const { disk, run, json, open } = await onHosts()
  const names = ['lost+found', 'a zeroed cleaner checkpoint', 'a zeroed epoch checkpoint', 'no partition.metadata']
  for (const name of [...names, 'a zeroed replication checkpoint', 'a zeroed quorum state', 'a stray'])
    REMEDIED[name]!.make(disk)
  await run('recover')
  const { reason } = (await json('status')).steps.find(({ id }: { id: string }) => id === 'remedy-1')
  expect(reason).toMatch(/^\S+quorum-state is damaged, so Kafka exits\..* There is 1 more fault\.$/)
  expect(reason.match(/broker-1:/g)).toHaveLength(3)
  // Nothing proves that a stray without a topic id is of the present topic.
  await run('recover', '--yes')
  expect((await open())[0]).toBe('remedy-1-stray')
  expect((await json('recover', '--yes', '--accept', 'unprovenRemedy')).stopped).toBe('byHand')
  expect([await open(), (await json('inspect', '--broker', '1')).faults]).toEqual([['start-1'], []])
})

test('a disk with only harmless oddities gets no remedy and no question', async () => {
  const { disk, run, json, dirs } = await onHosts()
  makeHarmless(disk)
  const before = dirs()
  const { stopped, steps } = await json('recover', '--yes')
  expect([stopped, steps.map(({ kind }: { kind: string }) => kind)]).toEqual(['byHand', ['inspect', 'start']])
  expect(unwrapped((await run('inspect', '--broker', '1')).stdout)).toMatch(
    /Kafka will start, and serve 2 of them.*orders-0 does not count as a replica.*backup-1/,
  )
  expect(dirs()).toEqual(before)
})

test('--read-only inspects a host, and changes nothing on it', async () => {
  const { disk, run, dirs, open } = await onHosts()
  REMEDIED['lost+found']!.make(disk)
  const before = dirs()
  await expect(run('recover', '--yes', '--read-only')).rejects.toThrow('read-only: nothing is changed')
  expect([dirs(), (await open())[0]]).toEqual([before, 'remedy-1'])
})

test('the printed undo runs as it stands, and a fix then names the fault without a host prefix', async () => {
  const { night, disk, run } = await onHosts()
  REMEDIED['lost+found']!.make(disk)
  const [printed] = /(?<= )undo-remedy \\?\s*\/(.*\\\n)*.*/.exec((await run('recover', '--yes')).stdout)!
  const words = execFileSync('sh', ['-c', `printf '%s\\n' ${printed}`], { encoding: 'utf8' })
  expect((await runInProcess(['kafka-recovery', ...words.trimEnd().split('\n'), '--yes'])).exit).toBe(0)
  expect(unwrapped((await night.run('status')).stdout)).toMatch(
    /DO NOW Fix by hand [^.]* broker 1 [^.]*\. \S+lost\+found/,
  )
})

test('a start waits until a mounted disk is read without its fault', async () => {
  const { night, disk } = await onHosts()
  REMEDIED['lost+found']!.make(disk)
  await night.run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', disk.a, '--log-dir', disk.b)
  const recover = async () => unwrapped((await night.run('recover', '--yes')).stdout)
  const waiting = await recover()
  expect(waiting).toMatch(/needs work by hand\. Fix by hand .*lost\+found/)
  expect(waiting).not.toContain('Start broker 1')
  rmSync(join(disk.b, 'lost+found'), { recursive: true })
  expect(await recover()).toMatch(/Step: Start broker 1\./)
})

test('status suggests inspecting the host only if no host prefix is given', async () => {
  const { night, run } = await onHosts()
  const offer = 'reads the disks itself'
  expect([
    unwrapped((await night.run('status')).stdout).includes(offer),
    unwrapped((await run('status')).stdout).includes(offer),
  ]).toEqual([true, false])
})

test('a failed host inspection is repeated with corrected settings', async () => {
  const { night, host, run, open } = await onHosts()
  await night.run('recover', '--yes', '--host-prefix', 'false', '--host-log-dirs', host)
  await run('recover', '--yes')
  expect(await open()).toEqual(['start-1'])
})

test('inspect without a cluster says what it could not check, and names a stray', async () => {
  const { disk } = await onHosts()
  REMEDIED['a stray']!.make(disk)
  const { stdout } = await runInProcess(['kafka-recovery', 'inspect', '--log-dir', disk.b])
  expect(unwrapped(stdout)).toMatch(
    /NOT KNOWN.*were not compared with the cluster.*no metadata log.*rename the stray back/,
  )
})

test('the previews of a remedy and of its undo say each thing once, and the stop repeats the work', async () => {
  const { disk, run, remedyFolder } = await onHosts()
  for (const dir of [disk.a, disk.b]) writeFileSync(join(dir, 'recovery-point-offset-checkpoint'), Buffer.alloc(20))
  const said = unwrapped((await run('recover', '--yes')).stdout)
  expect(said.match(/! recovery-point-offset-checkpoint: /g)).toHaveLength(1)
  expect(said).toContain('Stopped: this step needs work by hand. Start broker 1.')
  expect((await run('undo-remedy', remedyFolder(), '--yes')).stderr.match(/^move back /gm)).toHaveLength(2)
})

test('a remedy is not undone once the broker has run', async () => {
  const { disk, run, dirs, remedyFolder } = await onHosts()
  REMEDIED['a stray']!.make(disk)
  await run('recover', '--yes')
  utimesSync(join(disk.b, 'replication-offset-checkpoint'), 1, 1)
  const before = dirs()
  await expect(run('undo-remedy', remedyFolder(), '--yes')).rejects.toThrow('has run since the remedy')
  expect(dirs()).toEqual(before)
})

test('a journal that was edited is refused, and one that was reformatted is undone', async () => {
  const { disk, run, dirs, remedyFolder } = await onHosts()
  REMEDIED['a stray']!.make(disk)
  const damaged = dirs()
  await run('recover', '--yes')
  const [file, remedied] = [join(remedyFolder(), 'remedy.json'), dirs()]
  const text = readFileSync(file, 'utf8')
  writeFileSync(file, text.replace('/b/orders-0"', '/a/orders-1"'))
  await expect(run('undo-remedy', remedyFolder(), '--yes')).rejects.toThrow('was changed after the remedy')
  expect(dirs()).toEqual(remedied)
  writeFileSync(file, JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(text)).reverse())))
  await run('undo-remedy', remedyFolder(), '--yes')
  expect(dirs()).toEqual(damaged)
})

test('a disk that changes after the preview is previewed again', async () => {
  const { night, disk, hosts } = await onHosts()
  REMEDIED['lost+found']!.make(disk)
  await night.run('profiles', 'add', 'site', ...hosts)
  const confirm: Operator['confirm'] = async (request) => {
    if (request.kind !== 'step') return 'no'
    if (request.step.kind === 'remedy') mkdirSync(join(disk.b, 'late'), { recursive: true })
    return 'yes'
  }
  const { said } = await night.auto({ confirm }, 'site')
  expect(unwrapped(said)).toMatch(/The disks have changed since the preview.*move out \S+late.*Made 2 changes/)
})

test('the result of a remedy is read only from the logs that it has changed', async () => {
  // The watch for restarts reads the settings too, at intervals that depend on time. Only the remedy's reads are counted.
  const watch = vi.spyOn(NodeFollower.prototype, 'ask').mockReturnValue()
  onTestFinished(() => watch.mockRestore())
  const sent = `${salvageFolder()}-sent`
  mkdirSync(join(sent, '..'), { recursive: true })
  const { disk, run, open } = await onHosts(OUTAGE, ['sh', '-c', `tee ${sent} | "$0"`])
  REMEDIED['no partition.metadata']!.make(disk)
  await run('recover')
  await run('recover', '--step', 'remedy-1', '--yes')
  const reads = () => readFileSync(sent, 'utf8').match(/.*; head -q .*/g) ?? []
  const opens = (name: string) =>
    reads().filter((line) => new RegExp(`${name}'`).test(line.replaceAll(`'; set -- "$p"'`, ''))).length
  expect([0, 1].map((partition) => opens(`orders-${partition}/0+.log`))).toEqual([3, 2])
  expect([opens('server.properties'), await open()]).toEqual([2, ['start-1']])
})

describe('a broker that a supervisor starts again and again', () => {
  /** Runs a command of its own on the host before each `mv` of a damaged file. */
  async function withEachMove(command: string) {
    const bin = `${salvageFolder()}-bin`
    const staged = await onHosts(OUTAGE, ['env', `PATH=${bin}:${process.env.PATH}`])
    const { a, b } = staged.disk
    mkdirSync(bin, { recursive: true })
    const script = `#!/bin/sh\na=${a} b=${b}\ncase "$*" in *checkpoint*) ${command};; esac\nexec /bin/mv "$@"\n`
    writeFileSync(join(bin, 'mv'), script, { mode: 0o755 })
    for (const kind of ['cleaner', 'log-start']) REMEDIED[`a zeroed ${kind} checkpoint`]!.make(staged.disk)
    return staged
  }

  test('finds an invalid node id during a remedy and its undo, and its own id afterwards', async () => {
    const { host, run, dirs, remedyFolder } = await withEachMove(
      'cat $a/meta.properties $b/meta.properties >>$a/../seen',
    )
    const damaged = dirs()
    await run('recover', '--yes')
    expect(dirs().map((dir) => dir['meta.properties'])).toEqual(damaged.map((dir) => dir['meta.properties']))
    await run('undo-remedy', remedyFolder(), '--yes')
    expect(dirs()).toEqual(damaged)
    const seen = readFileSync(join(host, 'seen'), 'utf8').match(/(broker|node)\.id=.*/g)
    expect(seen).toEqual(Array(8).fill('broker.id=-2'))
  })

  test('ends the remedy if its start script writes a meta.properties', async () => {
    const { disk, run } = await withEachMove('echo formatted >$b/meta.properties')
    await expect(run('recover', '--yes')).rejects.toThrow(/has both meta.properties and .*: keep one/)
    const isZeroed = (name: string) => name.endsWith('-checkpoint') && readFileSync(join(disk.b, name)).includes(0)
    expect(readdirSync(disk.b).filter(isZeroed)).toHaveLength(1)
  })
})

test.each([
  ['a valid', (own: string) => own, false],
  ['a damaged', () => 'formatted', false],
  ["one directory's", (own: string) => own, true],
])('%s meta.properties beside the held one blocks the start until it is moved', async (_, written, isOtherHeld) => {
  const { disk, run, json, dirs, open } = await onHosts()
  const [before, path, other] = [dirs(), join(disk.b, 'meta.properties'), join(disk.a, 'meta.properties')]
  renameSync(path, `${path}.held`)
  writeFileSync(path, written(readFileSync(`${path}.held`, 'utf8')))
  if (isOtherHeld) {
    renameSync(other, `${other}.held`)
    writeFileSync(other, HOLDING_META)
  }
  const both = dirs()
  const remedy = expect.stringContaining('Move meta.properties out of the log directory')
  const { faults } = await json('inspect', '--broker', '1')
  expect(faults).toMatchObject([{ code: 'held', isAutomatic: false, remedy }])
  await run('declare', '--broker', '1', '--disks', 'intact')
  expect((await json('recover', '--yes')).stopped).toBe('byHand')
  expect(await open()).toEqual(['fix-1', 'start-1'])
  expect(dirs()).toEqual(both)
  rmSync(path)
  expect((await run('recover', '--yes')).stdout).toContain('Released broker 1.')
  expect(dirs()).toEqual(before)
  expect(await open()).toEqual(['start-1'])
})

test.each([
  ['with the file that holds it', HOLDING_META],
  ['on a full disk', null],
])('undo-remedy takes over the hold of a remedy whose shell was killed %s', async (_, holding) => {
  const { disk, run, json, dirs, remedyFolder } = await onHosts()
  REMEDIED['another node id']!.make(disk)
  const damaged = dirs()
  await run('recover', '--yes', '--accept', 'unprovenRemedy')
  for (const dir of [disk.a, disk.b]) {
    renameSync(join(dir, 'meta.properties'), join(dir, 'meta.properties.held'))
    if (holding !== null) writeFileSync(join(dir, 'meta.properties'), holding)
  }
  expect((await json('inspect', '--broker', '1')).faults).toMatchObject([{ code: 'held' }, { code: 'held' }])
  expect((await run('undo-remedy', remedyFolder(), '--yes')).exit).toBe(0)
  expect(dirs()).toEqual(damaged)
})

describe('the state of the disks', () => {
  const emptied = ({ a, b }: Disk, keep: RegExp) => {
    for (const dir of [a, b])
      for (const name of readdirSync(dir)) if (!keep.test(name)) rmSync(join(dir, name), { recursive: true })
  }

  test('is emptied where they are formatted and hold no log', async () => {
    const { disk, run, open } = await onHosts({ ...OUTAGE, bootstrapController: true })
    emptied(disk, /^meta/)
    expect((await run('recover')).stdout).toContain('The disks of broker 1 are emptied:')
    expect(await open()).toEqual(['elect', 'start-1'])
  })

  test.each([
    ['all of them', () => [], 60],
    ['one directory', ({ b }: Disk) => ['--log-dir', b], 30],
  ])('may be declared emptied for %s, and the records still there are saved', async (_, named, records) => {
    const { disk, run, json, open } = await onHosts()
    REMEDIED['lost+found']!.make(disk)
    await run('declare', '--broker', '1', '--disks', 'emptied', ...named(disk))
    await run('recover', '--yes')
    expect(await open()).toEqual(['copyTarget', 'elect', 'save-1', 'start-1', 'produce'])
    await run('recover', '--step', 'copyTarget', '--skip')
    const { totals } = await json('recover', '--yes', '--accept', 'committedLoss,betterMissing')
    expect(totals).toMatchObject({ cut: records, saved: records })
  })

  test('may be declared emptied, and a fault of the new volume is still remedied', async () => {
    const { disk, run, json } = await onHosts()
    emptied(disk, /^meta/)
    REMEDIED['lost+found']!.make(disk)
    await run('declare', '--broker', '1', '--disks', 'emptied')
    expect((await json('recover', '--yes')).performed).toContainEqual(
      expect.objectContaining({ id: 'remedy-1', done: true }),
    )
  })

  test('is not looked for on volumes that are declared emptied, and not formatted yet', async () => {
    const { disk, run, open } = await onHosts()
    emptied(disk, /^$/)
    await run('declare', '--broker', '1', '--disks', 'emptied')
    expect((await run('recover')).stdout).toContain('The disks of broker 1 have no record to save.')
    expect(await open()).toEqual(['elect', 'start-1'])
  })

  test.each([
    ['a volume may not be mounted', (disk: Disk) => emptied(disk, /^$/), /Mount its volume/],
    ['a directory is of another cluster', makeOtherCluster, /Do not edit the id/],
    [
      'a directory names another broker',
      ({ b }: Disk) => setProperty(b, 'node.id', '2'),
      /Mount this broker's own disk/,
    ],
    [
      'a directory may be of a controller',
      (disk: Disk) => {
        rmSync(join(disk.a, 'orders-1'), { recursive: true })
        setProperty(disk.a, 'node.id', '3000')
      },
      /Mount this broker's own disk/,
    ],
    ['a directory is missing', ({ b }: Disk) => rmSync(b, { recursive: true }), /\/b does not exist.*Mount its volume/],
  ])('is asked for where %s', async (_, make, says) => {
    const { disk, run, open } = await onHosts()
    make(disk)
    const { stdout, stderr } = await run('recover', '--yes')
    expect(unwrapped(stdout + stderr)).toMatch(says)
    expect((await open())[0]).toBe('declare-1')
  })

  test('is asked for where the only directory that is named is blank, and brokers have two', async () => {
    const brokers = OUTAGE.brokers.map((broker) => ({ ...broker, logDirs: ['/a', '/b'] }))
    const { disk, run } = await onHosts({ ...OUTAGE, brokers })
    rmSync(join(disk.a, 'orders-1'), { recursive: true })
    const { stdout } = await run('recover', '--yes', '--host-log-dirs', disk.a)
    expect(unwrapped(stdout)).toMatch(/do not show what became of its data.*needs your answer/)
  })

  test('is asked for where the host does not answer, and the recovery goes on from the answer', async () => {
    const { run, open } = await onHosts(OUTAGE, ['sh', '-c', 'echo "No route to host" >&2; exit 255'])
    const said = unwrapped((await run('recover', '--yes')).stdout)
    expect(said).toMatch(/No shell on the host of node 1: No route to host\..* needs your answer/)
    await run('declare', '--broker', '1', '--disks', 'intact')
    await run('recover', '--yes')
    expect(await open()).toEqual(['start-1'])
  })
})

test.each([
  ['a fault that a step remedies', 'a zeroed cleaner checkpoint', []],
  ['no fault that shows', null, ['repairDisk']],
])(
  'after a directory has failed by %s, the start asks for its repair only if that is left',
  async (_, fault, accept) => {
    // The broker reports a failed directory by its path on the host.
    const host = mkdtempSync(join(tmpdir(), 'host-'))
    onTestFinished(() => rmSync(host, { recursive: true }))
    const disk: Disk = { a: join(host, 'a'), b: join(host, 'b'), log: 'orders-0' }
    const healthy: typeof OUTAGE = JSON.parse(JSON.stringify(OUTAGE).replaceAll('"/', `"${host}/`))
    healthy.brokers[0]!.state = 'up'
    for (const partition of healthy.topics[0]!.partitions) {
      Object.assign(partition, { leader: 1, isr: [1, 2] })
      partition.logs[2].logEndOffset = 90
    }
    const night = await played(healthy, '--host-prefix', 'env', '--host-log-dirs', `${disk.a},${disk.b}`)
    const { run } = night
    for (const dir of [disk.a, disk.b]) await night.simulator.writeDisk(1, dir, dir)
    await night.simulator.apply({ failLogDir: { broker: 1, path: disk.b } })
    if (fault !== null) REMEDIED[fault]!.make(disk)
    await run('recover', '--yes')
    if (fault === null) await run('declare', '--broker', '1', '--disks', 'intact')
    await run('recover', '--yes', '--accept', 'repairDisk')
    await night.simulator.apply({ brokerDown: 1 })
    const { steps } = JSON.parse((await run('recover', '--yes', '--json')).stdout)
    expect(steps.find(({ state }: { state: string }) => state === 'ready')).toMatchObject({ id: 'start-1', accept })
  },
)

test('a fault that needs a manual fix blocks the start until the disks show the fix', async () => {
  const { disk, run, json, open } = await onHosts()
  const twin = join(disk.a, 'orders-0')
  cpSync(join(disk.a, 'orders-1'), twin, { recursive: true })
  truncateSync(join(twin, `${'0'.repeat(20)}.log`), 100)
  await run('recover', '--yes')
  const { stopped, steps } = await json('recover', '--yes')
  expect([stopped, steps.find(({ state }: { state: string }) => state === 'ready')]).toMatchObject([
    'byHand',
    { id: 'fix-1', reason: expect.stringContaining('is also in another log directory') },
  ])
  rmSync(twin, { recursive: true })
  await run('recover', '--yes')
  expect(await open()).toEqual(['start-1'])
})

test("a returning broker's records are saved after someone else's unclean election", async () => {
  const elected = structuredClone(OUTAGE)
  for (const partition of elected.topics[0]!.partitions) {
    Object.assign(partition, { leader: 2, leaderEpoch: 2, isr: [2] })
    partition.logs[2].epochs.push([2, 60])
  }
  const { night, json } = await onHosts(elected)
  expect((await json('recover', '--yes')).stopped).toBe('byHand')
  await night.simulator.apply({ brokerUp: 1 })
  expect((await json('recover', '--yes')).totals).toMatchObject({ cut: 60, saved: 60, produced: 60, unknown: 0 })
})

describe('a start that fails', () => {
  const STARTED = '[2026-01-01 03:00:00,000] INFO Registered kafka:type=kafka.Log4jController MBean (x)\n'
  const exits = (error: string) =>
    `${STARTED}[2026-01-01 03:00:01,000] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)\n${error}\n\tat kafka.Kafka.main(Kafka.scala)\n`

  async function startedBy(output: string, isByCommand = false) {
    const staged = await onHosts()
    const { night, host, hosts } = staged
    appendFileSync(join(host, 'server.log'), exits('java.io.IOException: an earlier failure'))
    writeFileSync(join(host, 'output'), output)
    const start = JSON.stringify(['sh', '-c', `cat ${host}/output >> ${host}/server.log`])
    await night.run('profiles', 'add', 'site', '--repair-start', start, ...hosts)
    const command = `cat ${night.folder}/host-{broker}/server.log`
    const byCommand = ['--server-log', '/missing.log', '--server-log-command', command]
    if (isByCommand) await runInProcess(['kafka-recovery', 'profiles', 'set', 'site', ...byCommand])
    const recover = (...more: string[]) =>
      runInProcess(['kafka-recovery', 'recover', '--yes', '--profile', 'site', '--time-limit-ms', '1500', ...more])
    return { ...staged, recover }
  }

  test.each([
    ['java.net.BindException: Address already in use', 'says: "java.net.BindException: Address already in use"'],
    ['java.lang.RuntimeException: Received INCONSISTENT_CLUSTER_ID', 'Do not edit the id'],
    [
      'java.lang.IllegalArgumentException: JAAS config password="hunter2"',
      'an error about a login; read it there. Correct its JAAS settings. Stopped',
    ],
  ])('by %s reports its cause, and is retried after an inspection', async (error, says) => {
    const { recover, open } = await startedBy(exits(error))
    const { exit, stdout } = await recover()
    expect([exit, unwrapped(stdout)]).toEqual([1, expect.stringContaining(says)])
    expect(await open()).toEqual([expect.stringMatching(/^inspect-1/), 'start-1'])
  })

  test("is read from the profile's command, unless --server-log is given", async () => {
    const { recover, night } = await startedBy(exits('java.io.IOException: Too many open files'), true)
    expect(unwrapped((await recover()).stdout)).toContain('Raise its limit of open files')
    const inspect = ['inspect', '--broker', '1', '--profile', 'site', '--json']
    const lastStart = async (...more: string[]) => JSON.parse((await night.run(...inspect, ...more)).stdout).lastStart
    expect(await lastStart()).toContain('Raise its limit of open files')
    expect(await lastStart('--server-log', '/other.log')).toContain('other.log cannot be read')
  })

  test('is not concluded from the end of an earlier run', async () => {
    const { stdout } = await (await startedBy('[2026-01-01 04:00:00,000] INFO booting (x)\n')).recover('--all')
    expect(unwrapped(stdout)).toMatch(/No process uses the log directories of broker 1 yet.*To wait again/)
  })
})

test('while every partition has a leader, brokers start in any order', async () => {
  const logs = { 1: logOn('/a', 60), 2: logOn('/a', 60), 3: logOn('/a', 60) }
  const night = await played({
    clusterId: 'SIMULATED-followers',
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'up' : 'down', logDirs: ['/a'] })),
    topics: [{ name: 't', partitions: [{ partition: 0, assignment: [1, 2, 3], leader: 3, isr: [3], logs }] }],
  })
  for (const id of ['1', '2']) await night.run('declare', '--broker', id, '--disks', 'intact')
  const { steps } = JSON.parse((await night.run('status', '--json')).stdout)
  const ready = steps.filter(({ state }: { state: string }) => state === 'ready')
  expect(ready.map(({ id }: { id: string }) => id)).toEqual(['start-1', 'start-2'])
  const begun = join(night.folder, 'begun')
  await night.run('profiles', 'add', 'site', '--repair-start', `touch ${begun}`)
  const started = runInProcess(['kafka-recovery', 'recover', '--step', 'start-2', '--yes', '--profile', 'site'])
  await expect.poll(() => existsSync(begun)).toBe(true)
  await night.simulator.apply({ brokerUp: 2 })
  expect((await started).exit).toBe(0)
  expect(JSON.parse((await night.run('status', '--json')).stdout).steps.slice(-2)).toMatchObject([
    { id: 'start-2', state: 'done' },
    { id: 'start-1', state: 'ready' },
  ])
})

test('with the only node down, the steps go on from its disks', async () => {
  const { night, host, disk } = await onHosts()
  await night.simulator.apply({ brokerDown: 2 })
  REMEDIED['lost+found']!.make(disk)
  const properties = join(host, 'server.properties')
  const address = `127.0.0.1:${night.simulator.ports.get(1)}`
  const recover = () =>
    runInProcess([
      'kafka-recovery',
      'recover',
      '--yes',
      '--bootstrap-server',
      address,
      '--host-prefix',
      'env',
      '--server-properties',
      properties,
      '--all',
    ])
  await expect(recover()).rejects.toThrow(/no broker could be reached/i)
  writeMetadataLog(disk)
  appendFileSync(properties, 'process.roles=broker,controller\ncontroller.quorum.bootstrap.servers=localhost:9093\n')
  await expect(recover()).rejects.toThrow(/no broker could be reached/i)
  appendFileSync(properties, 'controller.quorum.voters=1@localhost:9093\n')
  const { exit, stdout } = await recover()
  expect([exit, unwrapped(stdout)]).toEqual([
    3,
    expect.stringMatching(
      /lost\+found.*Made 1 change.*Start broker 1\. This (can bring|brings) \d+ partitions? online/,
    ),
  ])
  expect(unwrapped(stdout)).toContain('This state comes from the metadata log of node 1.')
})

test.each([
  ['a volume root', ({ b }: Disk) => join(b, '..'), /is no log directory; name those below it .*\/a \(/],
  [
    'a directory without meta.properties',
    ({ b }: Disk) => {
      rmSync(join(b, 'meta.properties'))
      return b
    },
    /has logs of orders-0, but no meta\.properties/,
  ],
])('inspect of %s says what it is', async (_, pathOf, says) => {
  const { disk } = await onHosts()
  await expect(runInProcess(['kafka-recovery', 'inspect', '--log-dir', pathOf(disk)])).rejects.toThrow(says)
})

test.each([
  { epochs: [[0, 0]], isAutomatic: true },
  {
    epochs: [
      [0, 0],
      [1, 50],
    ],
    isAutomatic: false,
  },
])('a shorter twin with the epochs $epochs is moved out by itself: $isAutomatic', async ({ epochs, isAutomatic }) => {
  const led = structuredClone(OUTAGE)
  const [partition] = led.topics[0]!.partitions
  Object.assign(partition!, { leader: 2, leaderEpoch: 2, isr: [2] })
  Object.assign(partition!.logs[2], { epochs: [...epochs, [2, 60]] })
  const { night, disk, json } = await onHosts(led)
  await night.simulator.writeDisk(2, '/a', join(night.folder, 'other'))
  cpSync(join(night.folder, 'other', 'orders-0'), join(disk.a, 'orders-0'), { recursive: true })
  expect((await json('inspect', '--broker', '1')).faults).toMatchObject([{ code: 'twin', isAutomatic }])
})
