import { execFileSync } from 'node:child_process'
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { writeJournal } from '../../../src/disks/sealed-file.js'
import { runInProcess } from '../../cli/in-process.js'
import { unwrapped } from '../../cli/played.js'
import { type Disk, REMEDIED, repeatSegment } from '../../hosts/faults.js'
import { contentsOf, OUTAGE, onHosts } from '../../hosts/on-hosts.js'
import { PREFIXES } from '../../hosts/prefixes.js'

const IS_ROOT = process.getuid?.() === 0
const ACCEPT = ['--accept', 'unprovenRemedy']

describe('a remedy without proof', () => {
  async function futureOnly() {
    const staged = await onHosts()
    const { b, log } = staged.disk
    renameSync(join(b, log), join(b, `${log}.${'0'.repeat(32)}-future`))
    mkdirSync(join(b, 'ssl'))
    writeFileSync(join(b, 'ssl', 'key'), 'x')
    return staged
  }

  test('is offered one by one, with its risk', async () => {
    const { run, open, dirs } = await futureOnly()
    const before = dirs()
    const { exit, stdout } = await run('recover', '--yes')
    expect([exit, dirs()]).toEqual([1, before])
    expect(unwrapped(stdout)).toMatch(/which lacks the newest records.*remedy-1-onlyCopy.*--accept.*unprovenRemedy/)
    await run('recover', '--step', 'remedy-1-onlyCopy', '--yes', ...ACCEPT)
    expect(await open()).toEqual(['remedy-1-foreignFolder', 'start-1'])
  })

  test('that is declined still blocks a start that would destroy records', async () => {
    const { run, open } = await futureOnly()
    await run('recover', '--yes')
    for (const id of ['remedy-1-onlyCopy', 'remedy-1-foreignFolder']) await run('recover', '--step', id, '--skip')
    expect((await open())[0]).toBe('fix-1-records')
  })
})

test("a profile's command does not start a broker whose imported inspection shows a destructive fault", async () => {
  const { night, disk, host } = await onHosts()
  renameSync(join(disk.b, disk.log), join(disk.b, `${disk.log}.${'0'.repeat(32)}-future`))
  const [file, begun] = [join(host, 'inspection.json'), join(host, 'begun')]
  await runInProcess(['kafka-recovery', 'inspect', '--log-dir', disk.a, '--log-dir', disk.b, '--output', file])
  await night.run('declare', '--broker', '1', '--disks', 'intact')
  await night.run('incident', 'import', file)
  await night.run('profiles', 'add', 'site', '--repair-start', `touch ${begun}`)
  expect(unwrapped((await night.run('recover', '--yes')).stdout)).toContain(
    'import a new inspection, or skip this step',
  )
  await night.run('recover', '--step', 'fix-1-records', '--skip')
  const { stdout } = await runInProcess([
    'kafka-recovery',
    'recover',
    '--yes',
    '--profile',
    'site',
    '--time-limit-ms',
    '500',
  ])
  expect([existsSync(begun), stdout]).toEqual([false, expect.stringContaining('destructiveStart')])
  // Without the command, no one is asked to start it by hand either.
  expect(unwrapped((await night.run('recover', '--yes')).stdout)).toMatch(/--accept \S*destructiveStart/)
})

test.each(PREFIXES)(
  'with %s, a segment whose offsets go back is truncated, and its original is kept',
  async (_, prefix) => {
    const { disk, host, run, open, dirs, remedyFolder } = await onHosts(OUTAGE, prefix())
    const healthy = dirs()
    repeatSegment(disk)
    const damaged = dirs()
    await run('recover', '--yes', ...ACCEPT)
    expect([dirs(), await open()]).toEqual([healthy, ['start-1']])
    expect(Object.values(contentsOf(host))).toEqual(expect.arrayContaining(Object.values(damaged[1]!)))
    await run('undo-remedy', remedyFolder(), '--yes')
    expect(dirs()).toEqual(damaged)
  },
)

test('moved files stay on the file system of a symlinked log directory', async () => {
  const { disk, host, run, dirs, remedyFolder } = await onHosts()
  const real = join(host, 'volume', 'b')
  mkdirSync(join(host, 'volume'))
  renameSync(disk.b, real)
  symlinkSync(real, disk.b)
  REMEDIED['lost+found']!.make(disk)
  const damaged = dirs()
  await run('recover', '--yes')
  expect([existsSync(`${real}.aside`), existsSync(`${disk.b}.aside`)]).toEqual([true, false])
  await run('undo-remedy', remedyFolder(), '--yes')
  expect(dirs()).toEqual(damaged)
})

test.each([
  ['the metadata directory inside a log directory', ({ a, b }: Disk) => [`${a},${b}`, join(a, 'inner')]],
  ['one log directory inside another', ({ a, b }: Disk) => [`${a},${b},${join(a, 'inner')}`, a]],
])('%s is never moved, even if it is empty', async (_, settingsOf) => {
  const { disk, host, run } = await onHosts()
  const [logDirs, metadataDir] = settingsOf(disk)
  mkdirSync(join(disk.a, 'inner'))
  appendFileSync(join(host, 'server.properties'), `log.dirs=${logDirs}\nmetadata.log.dir=${metadataDir}\n`)
  await run('declare', '--broker', '1', '--disks', 'intact')
  const { stdout } = await run('recover', '--yes', ...ACCEPT)
  expect([existsSync(join(disk.a, 'inner')), unwrapped(stdout)]).toEqual([
    true,
    expect.stringContaining('inner is not the folder'),
  ])
})

test('a hold is released on a metadata directory that has the log directory below it', async () => {
  const { disk, host, run, open } = await onHosts()
  const data = join(disk.a, 'data')
  renameSync(disk.b, data)
  renameSync(join(disk.a, 'orders-1'), join(data, 'orders-1'))
  appendFileSync(join(host, 'server.properties'), `log.dirs=${data}\nmetadata.log.dir=${disk.a}\n`)
  renameSync(join(disk.a, 'meta.properties'), join(disk.a, 'meta.properties.held'))
  expect((await run('recover', '--yes')).stdout).toContain('Released broker 1.')
  expect(await open()).toEqual(['start-1'])
})

test('a log directory that a remedy of format 1 has moved away returns, without its hold', async () => {
  const { disk, night, run, dirs } = await onHosts()
  const [data, name] = [join(disk.a, 'data'), 'remedy-20261226T030000Z']
  renameSync(disk.b, data)
  symlinkSync(data, disk.b)
  const before = dirs()
  for (const dir of [disk.a, data]) {
    renameSync(join(dir, 'meta.properties'), join(dir, 'meta.properties.held'))
    const line = '# kafka-recovery holds this broker down; its own file is meta.properties.held'
    writeFileSync(join(dir, 'meta.properties'), `${line}\nversion=0\nbroker.id=-2\n`)
  }
  mkdirSync(join(`${data}.aside`, name), { recursive: true })
  renameSync(data, join(`${data}.aside`, name, 'moved'))
  const folder = join(night.folder, name)
  mkdirSync(folder)
  const lastRun = Math.floor(statSync(join(disk.a, 'replication-offset-checkpoint')).mtimeMs / 1000)
  await writeJournal(join(folder, 'remedy.json'), {
    ...{ format: 1, clusterId: OUTAGE.clusterId, broker: 1, name, faults: [] },
    dirs: { [`broker-1:${data}`]: null, [`broker-1:${disk.a}`]: lastRun },
    changes: [{ kind: 'aside', path: `broker-1:${data}` }],
  })
  expect((await run('undo-remedy', folder, '--yes')).exit).toBe(0)
  rmSync(`${data}.aside`, { recursive: true })
  expect(dirs()).toEqual(before)
})

describe.runIf(IS_ROOT && process.platform === 'linux')('as root', () => {
  /** Puts the directory on a file system of its own. */
  function mountOver(dir: string, options: string): void {
    renameSync(dir, `${dir}.kept`)
    mkdirSync(dir)
    execFileSync('mount', ['-t', 'tmpfs', '-o', options, 'tmpfs', dir])
    onTestFinished(() => void execFileSync('umount', [dir]))
    execFileSync('cp', ['-a', `${dir}.kept/.`, dir])
  }

  test.each(PREFIXES)('with %s, a read-only mount is named beside the other directory', async (_, prefix) => {
    const { disk, json } = await onHosts(OUTAGE, prefix())
    mountOver(disk.b, 'size=64m')
    REMEDIED['lost+found']!.make(disk)
    execFileSync('mount', ['-o', 'remount,ro', disk.b])
    expect(await json('inspect', '--broker', '1')).toMatchObject({
      start: 'unknown',
      directories: [{ logs: [{}] }, { logs: [{}] }],
      faults: [{ code: 'foreignFolder', isAutomatic: false }, { code: 'readOnly' }],
    })
  })

  test('a file system without inodes is named', async () => {
    const { disk, json } = await onHosts()
    mountOver(disk.b, 'size=64m,nr_inodes=40')
    expect((await json('inspect', '--broker', '1')).faults).toMatchObject([{ code: 'noInodes' }])
  })

  function bindOver(dir: string): void {
    execFileSync('mount', ['--bind', dir, dir])
    onTestFinished(() => void execFileSync('umount', [dir]))
  }

  const AS_USER = ['setpriv', '--reuid=1234', '--regid=1234', '--clear-groups']
  test.each<[string, () => string[], (dir: string) => void]>([
    ["a volume's root", PREFIXES.at(-1)![1], (dir) => mountOver(dir, 'size=64m')],
    ["a bind mount of its parent's file system", () => ['env'], bindOver],
    ["a directory whose parent and lost+found are only root's", () => AS_USER, () => {}],
  ])('every remedy and its undo stay inside %s', async (_, prefix, place) => {
    const { night, disk, run, json, open, remedyFolder } = await onHosts(OUTAGE, prefix())
    const visible = () => Object.entries(contentsOf(disk.b)).filter(([path]) => !path.startsWith('__cluster_metadata'))
    place(disk.b)
    const healthy = visible()
    REMEDIED['a zeroed epoch checkpoint']!.make(disk)
    repeatSegment(disk)
    execFileSync('chmod', ['-R', 'a+rX', night.folder])
    execFileSync('chown', ['-R', '1234:1234', disk.a, disk.b])
    mkdirSync(join(disk.b, 'lost+found'), { mode: 0o700 })
    writeFileSync(join(disk.b, 'lost+found', '#12'), 'found by fsck')
    const damaged = visible()
    await run('recover', '--yes', ...ACCEPT)
    expect([visible(), await open(), existsSync(`${disk.b}.aside`)]).toEqual([healthy, ['start-1'], false])
    expect(Object.values(contentsOf(disk.b))).toEqual(expect.arrayContaining(damaged.map(([, hash]) => hash)))
    expect(await json('inspect', '--broker', '1')).toMatchObject({ start: 'starts', faults: [] })
    const folder = dirname(remedyFolder())
    const remedies = readdirSync(folder).filter((name) => name.startsWith('remedy-'))
    for (const name of remedies.sort().reverse()) await run('undo-remedy', join(folder, name), '--yes')
    expect(visible()).toEqual(damaged)
  })

  test("a remedy that the broker's user may not make gives the system's error", async () => {
    const { disk, night, run } = await onHosts(OUTAGE, ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'])
    REMEDIED['lost+found']!.make(disk)
    execFileSync('chmod', ['-R', 'a+rX', night.folder])
    execFileSync('chown', ['-R', '65534:65534', disk.a, disk.b])
    execFileSync('chown', ['0:0', join(disk.b, 'lost+found')])
    expect(unwrapped((await run('recover', '--yes')).stdout)).toMatch(
      /Could not move out \S+found: .*Permission denied/,
    )
  })
})

test('a directory that is missing is named beside the other one', async () => {
  const { disk, json } = await onHosts()
  renameSync(disk.b, `${disk.b}.unmounted`)
  expect(await json('inspect', '--broker', '1')).toMatchObject({
    directories: [{ logs: [{}] }],
    faults: [{ code: 'noDirectory' }],
  })
})
