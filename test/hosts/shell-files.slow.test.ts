import { randomBytes } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { execa } from 'execa'
import { describe, expect, onTestFinished, test } from 'vitest'
import { systemCalls } from '../../src/disks/copy/system-calls.js'
import { inspectDirs } from '../../src/disks/inspection/inspect-dirs.js'
import { openLogDirs } from '../../src/disks/log-dir/mounted-log-dir.js'
import { errorCode, type Files, HostError, readEnd } from '../../src/hosts/files.js'
import { Hosts } from '../../src/hosts/hosts.js'
import { localFiles } from '../../src/hosts/local-files.js'
import { quoted, Shell } from '../../src/hosts/shell.js'
import { hostPath } from '../../src/lib/files/host-path.js'
import { checkpoint, fileAt, madeDisk, offsets } from '../disks/log-dir/made-disk.js'
import { batch } from '../salvage/made-salvage.js'
import { hostsBehind, PREFIXES } from './prefixes.js'

const NAMES = ["it's", 'a b', '$(touch hit)', '`touch hit`', 'two\nlines', '-n', '*', '.hidden', '..dots', 'ü', 'end\\']

function manyLogs(count: number): string {
  const logs = offsets(0, count).flatMap((partition) => [
    [fileAt(0, '.log', `t-${partition}`), batch(offsets(0, partition + 1), { leaderEpoch: 3 })],
    [`t-${partition}/leader-epoch-checkpoint`, checkpoint('3 0')],
    [`t-${partition}/partition.metadata`, 'version: 0\ntopic_id: AAAA'],
  ])
  return madeDisk(Object.fromEntries(logs))
}

describe.each(PREFIXES)('a shell with %s', (_, prefix) => {
  test('reads the same as local file access, whatever the file names are', async () => {
    const sizes = [0, 1, 4095, 4097, 65_536, 65_537, 300_000]
    const disk = madeDisk(
      Object.fromEntries(NAMES.map((name, index) => [`${name}/${name}`, randomBytes(sizes[index % sizes.length]!)])),
    )
    mkdirSync(join(disk, 'empty'))
    symlinkSync('a b', join(disk, 'link'))
    const paths = [...NAMES.flatMap((name) => [name, `${name}/${name}`]), 'empty', 'link', 'none', 'a b/a b/below', '']
    const spans = async (files: Files, path: string) => {
      const file = await files.open(path)
      const read = async (at: number, length: number) => (await file.read(at, length)).toString('hex')
      const starts = [0, 7, 4096, 70_001, Math.max(0, file.size - 9)]
      return Promise.all(starts.flatMap((at) => [read(at, 9), read(at, 100_000)])).finally(() => file.close())
    }
    const seenBy = (files: Files, place: (path: string) => string) =>
      Promise.all(
        paths.map(async (name) => {
          const path = place(join(disk, name))
          const info = await files.stat(path).catch(errorCode)
          const names = await files.list(path).then((all) => all.sort(), errorCode)
          return {
            name,
            info,
            names,
            bytes: typeof info !== 'string' && info.kind === 'file' && (await spans(files, path)),
          }
        }),
      )
    const remote = hostsBehind(prefix()).disks()
    expect(await seenBy(remote, (path) => hostPath(1, path))).toEqual(await seenBy(localFiles, String))
    expect(await remote.realPath(hostPath(1, join(disk, 'link')))).toBe(hostPath(1, join(disk, 'a b')))
    expect(await readEnd(remote, hostPath(1, join(disk, 'none')))).toBeNull()
    expect((await remote.space(hostPath(1, disk))).freeBytes).toBeGreaterThan(0)
    expect([existsSync('/hit'), existsSync(join(disk, 'hit'))]).toEqual([false, false])
  })

  test('gives the same inspection as local file access', async () => {
    const disk = manyLogs(40)
    const inspected = async (path: string, disks = hostsBehind(prefix(), disk).disks()) => {
      const { directories } = await inspectDirs(await openLogDirs([path], { disks }), { now: new Date(0) })
      return directories.map(({ logs }) => logs)
    }
    expect(await inspected(hostPath(1))).toEqual(await inspected(disk))
  })
})

test('many logs take few commands', async () => {
  const disk = manyLogs(200)
  const sent = `${disk}.sent`
  const disks = hostsBehind(['sh', '-c', `tee ${sent} | "$0"`], disk).disks()
  await inspectDirs(await openLogDirs([hostPath(1)], { disks }), { now: new Date(0) })
  const started =
    readFileSync(sent, 'utf8').match(/[{;] (stat|stat_paths|show_locks|list_dirs|head|tail|read_blocks) /g) ?? []
  expect(started.length).toBeGreaterThan(5)
  expect(started.length).toBeLessThan(100)
})

test('a connection that ends at any byte is an error, and never damage or an empty disk', async () => {
  const disk = manyLogs(3)
  const inspectedWithin = async (bytes: number) => {
    const disks = hostsBehind(['sh', '-c', `"$0" | { dd bs=1 count=${bytes} 2>/dev/null; kill 0; }`], disk).disks()
    const { directories } = await inspectDirs(await openLogDirs([hostPath(1)], { disks }), { now: new Date(0) })
    return directories
  }
  const whole = await inspectedWithin(1_000_000)
  let lost = 0
  for (let bytes = 0; ; bytes += 173) {
    const result = await inspectedWithin(bytes).catch((error: unknown) => error)
    if (!(result instanceof HostError)) {
      expect(result).toEqual(whole)
      break
    }
    lost += 1
  }
  expect(lost).toBeGreaterThan(10)
})

test("a login banner does not disturb the shell's answers", async () => {
  const shell = new Shell(['sh', '-c', 'echo Welcome; echo Authorized use only >&2; exec "$0"'], 'the host')
  expect(String((await shell.run(`printf %s ${quoted('a\nb')}`)).output)).toBe('a\nb')
  shell.close()
})

test.each([
  ['a missing program', ['no-such-program'], 'no-such-program cannot be run (ENOENT)'],
  ['a refusal', ['sh', '-c', 'echo Welcome; sleep 0.1; echo "Permission denied." >&2; exit 255'], 'Permission denied'],
  ['a silent end', ['false'], 'false ended with 1'],
  ['a prompt', ['sh', '-c', 'printf Password: >&2; cat >/dev/null'], 'no answer in 2 s after "Password:"'],
])('%s is reported in one line', async (_, prefix, cause) => {
  await expect(new Shell(prefix, 'the host', 2_000).run('true')).rejects.toThrow(
    `No shell on the host: ${cause}. The host prefix must work without a prompt.`,
  )
})

test('a lost shell is reconnected only for the next task', async () => {
  const disk = madeDisk({})
  const hosts = hostsBehind(['env'])
  const [first, path] = [hosts.disks(), hostPath(1, disk)]
  await expect(first.writerOf(1).run('exit')).rejects.toThrow('The connection to the host of node 1 was lost')
  await expect(first.list(path)).rejects.toBeInstanceOf(HostError)
  expect(await hosts.disks().list(path)).toEqual(['meta.properties'])
})

test('a read-only run gets no shell that writes', () => {
  expect(() => hostsBehind(['env'], '/none', true).disks().writerOf(1)).toThrow(/read-only/)
})

test('an advertised name that is no host name never reaches the prefix', async () => {
  const disks = hostsBehind(['env', '{host}']).disks(() => '-oProxyCommand=x')
  await expect(disks.list(hostPath(1, '/'))).rejects.toThrow('The host name of node 1 is not known')
})

test('server.properties gives the directories and the role, and is never quoted', async () => {
  const file = join(madeDisk({}), 'server-1.properties')
  const hosts = new Hosts({ hostPrefix: ['env'], serverProperties: file.replace('-1.', '-{broker}.') })
  const layoutWith = (text: string) => {
    writeFileSync(file, Buffer.from(`ssl.key.password=geheim\xe4\n${text}`, 'latin1'))
    return hosts.disks().layoutOf(1)
  }
  expect(await layoutWith('log.dirs=/a, /b/\nmetadata.log.dir=/m\nprocess.roles=broker')).toMatchObject({
    logDirs: ['broker-1:/a', 'broker-1:/b', 'broker-1:/m'],
    config: { mode: 'kraft', isController: false, metadataDir: 'broker-1:/m', isMetadataApart: true },
  })
  const single = 'log.dir=/a\nprocess.roles=broker,controller\ncontroller.quorum.voters=1@h:1'
  expect(await layoutWith(single)).toMatchObject({
    logDirs: ['broker-1:/a'],
    config: { isController: true, voters: 1, isMetadataApart: false },
  })
  const dynamic = single.replace('voters=1@', 'bootstrap.servers=')
  expect((await layoutWith(dynamic)).config).toMatchObject({ isController: true, voters: null })
  expect((await layoutWith('log.dir=/a\nzookeeper.connect=h')).config).toMatchObject({
    mode: 'zookeeper',
    metadataDir: null,
  })
  const ofOneStep = hosts.disks()
  await ofOneStep.layoutOf(1)
  expect((await layoutWith('log.dir=/b')).logDirs).toEqual(['broker-1:/b'])
  expect((await ofOneStep.layoutOf(1)).logDirs).toEqual(['broker-1:/a'])
  await expect(layoutWith('log.dirs=data')).rejects.toThrow(/^[^=]*data is no absolute path; give --host-log-dirs$/)
  hosts.close()
})

test.runIf(process.platform === 'linux').each(PREFIXES)(
  'with %s, and on this machine, the holder of a lock is named without its arguments',
  async (_, prefix) => {
    const lock = join(madeDisk({ '.lock': '' }), '.lock')
    const hosts = new Hosts({ hostPrefix: prefix(), hostLogDirs: '/data' })
    const holders = () => Promise.all([lock, hostPath(1, lock)].map((path) => hosts.disks().lockHolder(path)))
    expect(await holders()).toEqual([null, null])
    const holder = execa('flock', [lock, 'env', 'PASSWORD=hunter2', 'cat'], { reject: false })
    onTestFinished(async () => {
      hosts.close()
      holder.stdin.end()
      await holder
    })
    await expect.poll(holders).toEqual(Array(2).fill(`process ${holder.pid} (flock)`))
  },
)

test.runIf(process.platform === 'linux').each(PREFIXES)(
  'with %s, a lock does not count once its holder runs as a controller only',
  async (_, prefix) => {
    const [segment, metadata] = [fileAt(0), fileAt(0, '.log', '__cluster_metadata-0')]
    const disk = madeDisk({ [segment]: '', [metadata]: '', '.lock': '' })
    const serverProperties = join(disk, 'server.properties')
    const hosts = new Hosts({ hostPrefix: prefix(), serverProperties })
    const handles = await Promise.all(['.lock', segment, metadata].map((name) => open(join(disk, name), 'r+')))
    onTestFinished(async () => {
      hosts.close()
      for (const handle of handles) await handle.close()
    })
    systemCalls().tryLock(handles[0]!.fd)
    const isLockedAs = async (roles: string) => {
      writeFileSync(serverProperties, `process.roles=${roles}`)
      return (await hosts.disks().lockHolder(hostPath(1, join(disk, '.lock')))) !== null
    }
    expect(await isLockedAs('controller')).toBe(true)
    await handles[1]!.close()
    expect([await isLockedAs('broker,controller'), await isLockedAs('controller')]).toEqual([true, false])
  },
)
