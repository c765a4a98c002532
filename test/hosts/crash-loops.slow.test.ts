import { once } from 'node:events'
import { appendFileSync, existsSync, mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SILENCE_MS } from '../../src/incident/nodes/node-state.js'
import type { Operator } from '../../src/recovery/drive/ports/operator.js'
import { runInProcess } from '../cli/in-process.js'
import { unwrapped } from '../cli/played.js'
import { fakeHost } from './fake-nodes.js'
import { onHosts } from './on-hosts.js'

const FAILING_START = [
  'echo "[$(date +%T)] INFO Transition from SHUTDOWN to STARTING"',
  'sleep 0.3',
  'echo "[$(date +%T)] ERROR Exiting Kafka due to fatal exception during startup."',
  'echo "java.net.BindException: Address already in use"',
].join('; ')

test('a crash loop is shown, held before the remedy, and held again after the failed start', async () => {
  const { night, host, hosts, disk, run, json } = await onHosts()
  mkdirSync(join(disk.a, 'backup'))
  const [enabled, alive] = [join(host, 'enabled'), join(host, 'alive')]
  for (const file of [enabled, alive]) writeFileSync(file, '')
  const loop =
    'while [ -e alive ]; do [ ! -e enabled ] || "$0" -c "$1" kafka.Kafka server.properties >>server.log; sleep 0.1; done'
  const supervisor = execa('sh', ['-c', loop, join(fakeHost().root, 'java'), FAILING_START], { cwd: host })
  onTestFinished(async () => {
    rmSync(alive, { force: true })
    await supervisor
  })
  const looping = { id: 1, crashLoop: true, cause: expect.stringContaining('Address already in use') }
  await expect.poll(async () => (await json('status')).supervised, { timeout: 20_000 }).toMatchObject([looping])
  expect(unwrapped((await run('status')).stdout)).toMatch(/Nodes +1: CRASH LOOP \(\d+ restarts\).*Hold node 1 down/)

  await night.run(
    'profiles',
    'add',
    'site',
    '--repair-start',
    `touch ${enabled}`,
    '--repair-stop',
    `rm -f ${enabled}`,
    ...hosts,
  )
  const recover = ['recover', '--yes', '--all', '--profile', 'site']
  const { exit, stdout, stderr } = await runInProcess(['kafka-recovery', ...recover])
  const { steps } = await json('status')
  const done = steps.flatMap(({ id, state }: { id: string; state: string }) => (state === 'done' ? id : []))
  expect(done.join(' '), stdout).toMatch(/stopRestarts-1 inspect-1 .*remedy-1.* stopRestarts-1.2$/)
  expect(unwrapped(stdout + stderr)).toMatch(/The last run of broker 1 failed((?!Step: ).)*Address already in use/)
  expect([exit, existsSync(enabled), stdout.match(/The start command: /g)?.length]).toEqual([1, false, 1])
}, 90_000)

test.each(['inspect', 'remedy'])('a JVM that is launched while the %s step is confirmed is awaited', async (kind) => {
  const { night, host, hosts, disk, dirs } = await onHosts()
  mkdirSync(join(disk.a, 'backup'))
  const before = dirs()
  await night.run('profiles', 'add', 'site', ...hosts)
  const seen: string[] = []
  let endJvm: (() => Promise<void>) | undefined
  const operator: Partial<Operator> = {
    takesTimeToAnswer: true,
    async confirm(request) {
      if (seen.includes('remedy')) return 'no'
      if (request.kind === 'step' && request.step.kind === kind)
        endJvm ??= await fakeHost().java(['kafka.Kafka', join(host, 'server.properties')])
      return 'yes'
    },
    progress(event) {
      if (event.type === 'performing' && event.step.kind !== 'save') seen.push(event.step.kind)
      if (event.type !== 'waiting' || seen.includes('wait')) return
      seen.push('wait')
      expect(dirs()).toEqual(before)
      void endJvm?.()
    },
  }
  await night.auto(operator, 'site')
  expect(seen).toEqual(kind === 'inspect' ? ['wait', 'inspect', 'remedy'] : ['inspect', 'wait', 'remedy'])
  expect(existsSync(join(disk.a, 'backup'))).toBe(false)
})

test.each(['booting', 'loading'])('the running replicas are saved before the wait for a %s broker', async (stage) => {
  const { host, disk, open } = await onHosts()
  expect((await open())[0]).toBe('inspect-1')
  const lock = stage === 'loading' ? join(disk.a, '.lock') : ''
  appendFileSync(join(host, 'server.properties'), 'listeners=PLAINTEXT://127.0.0.1:1\n')
  await fakeHost().java(['kafka.Kafka', join(host, 'server.properties')], { lock })
  expect(await open()).toEqual(['save', expect.stringMatching(/^wait-.*1/)])
})

test('a suspended process is held before its disks are read, and only while it stays suspended', async () => {
  const { host, run, json } = await onHosts()
  const jvm = execa(join(fakeHost().root, 'java'), ['-c', 'read line', 'kafka.Kafka', 'server.properties'], {
    cwd: host,
    reject: false,
  })
  onTestFinished(() => void jvm.kill('SIGKILL'))
  const stops = async () => (await json('status')).steps.filter(({ kind }: { kind: string }) => kind === 'stop')
  expect(await stops()).toEqual([])
  jvm.kill('SIGSTOP')
  const { steps } = await json('status')
  expect([steps[1], await stops()]).toMatchObject([{ kind: 'wait', broker: 1 }, []])
  vi.useFakeTimers({ now: Date.now() + SILENCE_MS, toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  expect(await stops()).toMatchObject([{ id: 'stopRestarts-1', accept: ['killHung'] }])
  expect(unwrapped((await run('status')).stdout)).toMatch(/1: HUNG.*Stop broker 1, because it hangs.*Look at the disks/)
  jvm.kill('SIGCONT')
  expect(await stops()).toEqual([])
})

test('a suspended process whose start still advances is left alone, as under cpulimit', async () => {
  const { host, disk, json } = await onHosts()
  const log = join(host, 'server.log')
  appendFileSync(log, `[2027-01-01 00:00:00,000] INFO Recovering 5 logs from ${disk.a}\n`)
  const java = [join(fakeHost().root, 'java'), '-c', 'echo; read line', 'kafka.Kafka', 'server.properties']
  const jvm = execa('flock', ['--no-fork', join(disk.a, '.lock'), ...java], { cwd: host, reject: false })
  onTestFinished(() => void jvm.kill('SIGKILL'))
  await once(jvm.stdout, 'data')
  jvm.kill('SIGSTOP')
  const hang = async () => (await json('status')).supervised.find(({ id }: { id: number }) => id === 1).hang
  const writeLogAt = (ms: number) => utimesSync(log, new Date(ms), new Date(ms))
  writeLogAt(Date.now())
  expect(await hang()).toBeUndefined()
  writeLogAt(Date.now() - 2 * SILENCE_MS)
  expect(await hang()).toContain('suspended')
})
