import { appendFileSync, existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { isInUse } from '../../src/disks/log-dir/broker-lock.js'
import { Hosts, localDisks } from '../../src/hosts/hosts.js'
import { systemClock } from '../../src/lib/clock.js'
import { BrokerStartWatch } from '../../src/recovery/drive/nodes/start-watch.js'
import { awaitShutdown } from '../../src/recovery/wait/shutdown.js'
import { start } from '../cli/harness.js'
import { runInProcess } from '../cli/in-process.js'
import { played, unwrapped } from '../cli/played.js'
import { fakeHost } from './fake-nodes.js'
import { onHosts } from './on-hosts.js'

const loadedLine = (done: number, dir: string): string =>
  `[2026-01-01 03:00:00,000] INFO Completed load of Log(dir=x) in 9ms (${done}/900 completed in ${dir}) (kafka.log.LogManager)\n`

test('a broker that loads its logs is not started again, and is awaited until it stops advancing', async () => {
  const { night, host, hosts, disk, run, json } = await onHosts()
  await run('recover', '--yes')
  await night.run('profiles', 'add', 'site', '--repair-start', `touch ${host}/started`, ...hosts)
  await fakeHost().java([], { lock: join(disk.a, '.lock') })
  let done = 0
  const load = (): void => appendFileSync(join(host, 'server.log'), loadedLine(++done, disk.a))
  load()
  const status = unwrapped((await run('status')).stdout)
  expect(status).toContain('Wait for broker 1, which is starting.')
  expect(status).not.toContain('Start broker 1')
  expect((await json('status')).steps).toContainEqual(expect.objectContaining({ id: 'start-1', inProgress: true }))

  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '500')
  const timer = setInterval(() => done < 30 && load(), 100)
  onTestFinished(() => clearInterval(timer))
  const { exit, stdout } = await runInProcess(['kafka-recovery', 'recover', '--yes', '--profile', 'site'])
  expect(unwrapped(stdout)).toMatch(/Broker 1 is loading its logs.*No progress was seen/)
  expect([exit, done, existsSync(join(host, 'started'))]).toEqual([1, 30, false])
})

test('a process that a supervisor replaces between two observations is a failed start', async () => {
  const { root, write, java } = fakeHost()
  const hosts = new Hosts({ hostPrefix: ['env'], serverProperties: write('server.properties', `log.dirs=${root}\n`) })
  onTestFinished(() => hosts.close())
  const watch = new BrokerStartWatch(1, () => hosts.disks())
  await watch.begin()
  const crash = await java([], { lock: join(root, '.lock') })
  expect(await watch.state()).toMatchObject({ kind: 'waiting' })
  // Start times are counted in ticks of 10 ms.
  await Promise.all([crash(), systemClock.sleep(20)])
  await java([], { lock: join(root, '.lock') })
  expect(await watch.state()).toMatchObject({ kind: 'failed', text: expect.stringContaining('was started again') })
})

test('a shutdown is awaited for as long as the process closes segments', async () => {
  const { root } = fakeHost()
  const opens = [5, 6, 7].map((fd) => `${fd}>${String(fd).padStart(20, '0')}.log`).join(' ')
  const script = `exec ${opens}; read x; exec 5>&-; read x; exec 6>&-; while read x; do :; done`
  const broker = execa('flock', ['--no-fork', '.lock', 'sh', '-c', script], { cwd: root })
  onTestFinished(() => void broker.stdin.end())
  await expect.poll(() => existsSync(join(root, `${'7'.padStart(20, '0')}.log`))).toBe(true)
  let nowMs = 0
  const clock = {
    ...systemClock,
    monotonicMs: () => nowMs,
    sleep: async () => {
      nowMs += 100_000
    },
  }
  const amounts: string[] = []
  const stall = await awaitShutdown(localDisks, [root], () => isInUse(localDisks, root), {
    clock,
    stop: new AbortController().signal,
    onProgress: ({ amount }) => amounts.push(amount) && broker.stdin.write('\n'),
  })
  expect([amounts.at(-1), stall]).toEqual(['2 of 3 segments', 'No progress was seen for 6 min 40 s.'])
})

test.each([
  ['a time limit', ['--time-limit-ms', '200']],
  ['a stall', []],
])('a stop command outlives %s and this program, and can still print', async (_, limit) => {
  const night = await played({
    clusterId: 'SIMULATED-slow-stop',
    brokers: [1, 2].map((id) => ({ id, logDirs: ['/a', '/b'] })),
    topics: [{ name: 'orders', partitionCount: 4, replicationFactor: 2, offlineShare: 0, seed: 3 }],
  })
  await night.simulator.apply({ failLogDir: { broker: 1, path: '/b' } })
  const [busy, done] = [join(night.folder, 'busy'), join(night.folder, 'done')]
  writeFileSync(busy, '')
  const stop = `while [ -e ${busy} ]; do sleep 0.05; done; echo flushed && echo closed >&2 && touch ${done}`
  await night.run('profiles', 'add', 'site', '--repair-stop', JSON.stringify(['sh', '-c', stop]))
  vi.stubEnv('KAFKA_RECOVERY_STALL_MS', '50')
  const repair = ['repair', '--profile', 'site', '--broker', '1', '--log-dir', '/b', '--method', 'keep']
  const { exitCode, stdout } = await start('kafka-recovery', [...repair, '--run', 'stop', '--yes', '--json', ...limit])
  expect([exitCode, JSON.parse(stdout).performed.at(-1)?.text], stdout).toEqual([
    1,
    expect.stringContaining('left running'),
  ])
  rmSync(busy)
  await expect.poll(() => existsSync(done)).toBe(true)
})
