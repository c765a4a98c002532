import { once } from 'node:events'
import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, onTestFinished, test, vi } from 'vitest'
import { SILENCE_MS } from '../../../../src/incident/nodes/node-state.js'
import { systemClock } from '../../../../src/lib/clock.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { log, offline } from '../../../../src/simulator/scenarios/parts.js'
import { runInProcess } from '../../../cli/in-process.js'
import { played, unwrapped } from '../../../cli/played.js'
import { fakeHost } from '../../../hosts/fake-nodes.js'
import { onHosts } from '../../../hosts/on-hosts.js'

/** A process that passes for Kafka, and holds the lock of this log directory. */
async function kafkaOn(dir: string, settings: string) {
  const java = [join(fakeHost().root, 'java'), '-c', 'echo; read line', 'kafka.Kafka', settings]
  const jvm = execa('flock', ['--no-fork', join(dir, '.lock'), ...java], { reject: false })
  onTestFinished(() => void jvm.kill('SIGKILL'))
  await once(jvm.stdout, 'data')
  return { pid: jvm.pid!, suspend: () => jvm.kill('SIGSTOP'), ended: jvm.then(({ signal }) => signal) }
}

/** Lets each pause of the program count as ten seconds more, so that a stop is soon overdue. */
function hurry(): void {
  let skippedMs = 0
  const { sleep } = systemClock
  vi.spyOn(systemClock, 'monotonicMs').mockImplementation(() => performance.now() + skippedMs)
  vi.spyOn(systemClock, 'sleep').mockImplementation((ms) => {
    skippedMs += 10_000
    return sleep(Math.min(ms, 50))
  })
  onTestFinished(() => void vi.restoreAllMocks())
}

/** Broker 1 led last and hangs, and broker 2 is gone. Kafka will take broker 1 out of the ELR, and leave broker 2 in it. */
async function hungLeader(stopCommand: (pid: number, host: string) => string[], listeners = '') {
  const whole = log(0, 90, [[0, 0]], { logDir: '/a' })
  const { night, host, hosts, disk, run, json } = await onHosts({
    clusterId: 'SIMULATED-hosts',
    brokers: [
      { id: 1, state: 'down', stopped: 'kill', logDirs: ['/a', '/b'] },
      { id: 2, state: 'down', stopped: 'kill', logDirs: ['/a'] },
      { id: 3, logDirs: ['/a'] },
    ],
    topics: [
      {
        name: 'orders',
        config: { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' },
        partitions: [offline(0, [1, 2], 1, { 1: whole, 2: whole }, { elr: [1, 2], lastKnownElr: [1] })],
      },
    ],
  })
  const settings = join(host, 'server.properties')
  writeFileSync(settings, listeners, { flag: 'a' })
  utimesSync(join(host, 'server.log'), 0, 0)
  const kafka = await kafkaOn(disk.a, settings)
  kafka.suspend()
  await run('declare', '--broker', '2', '--disks', 'gone')
  await json('status')
  vi.useFakeTimers({ now: Date.now() + SILENCE_MS, toFake: ['Date'], shouldAdvanceTime: true })
  onTestFinished(() => void vi.useRealTimers())
  await night.run('profiles', 'add', 'site', '--repair-stop', JSON.stringify(stopCommand(kafka.pid, host)), ...hosts)
  const recover = (...args: string[]) =>
    runInProcess(['kafka-recovery', 'recover', '--json', '--profile', 'site', ...args]).then(({ stdout }) =>
      JSON.parse(stdout),
    )
  const accepted = ['--yes', '--accept', 'killHung,betterMissing,fewerReplicas']
  return {
    kafka,
    host,
    stop: () => recover('--step', 'stopRestarts-1', ...accepted),
    kills: async () => (await run('incident', 'show')).stdout.match(/SIGKILL/g)?.length ?? 0,
    /** Starts broker 1 and ends the recovery. Returns how many losses the dry run and the summary call unknown. */
    async doubts() {
      vi.restoreAllMocks()
      await recover(...accepted)
      const { dryRun } = await recover('--dry-run')
      await night.simulator.apply({ brokerUp: 1 })
      const { totals, state } = await recover(...accepted)
      expect(state).not.toBe('offline')
      return [dryRun.unknown.length, totals.unknown]
    },
  }
}

test('a kill by the program is in the timeline, and leaves no loss in doubt', async () => {
  const { kafka, stop, kills, doubts } = await hungLeader(() => ['true'])
  hurry()
  await stop()
  expect([await kafka.ended, await kills(), await doubts()]).toEqual(['SIGKILL', 1, [0, 0]])
})

test("a kill by the operator's stop command leaves no loss in doubt either", async () => {
  const { stop, kills, doubts } = await hungLeader((pid) => ['sh', '-c', `kill -s KILL ${pid}`])
  await stop()
  expect([await kills(), await doubts()]).toEqual([0, [0, 0]])
})

test('a kill is recorded although the stop command fails for it', async () => {
  const { stop, kills } = await hungLeader((pid) => ['sh', '-c', `while kill -0 ${pid}; do sleep 0.05; done; exit 1`])
  hurry()
  expect([(await stop()).stopped, await kills()]).toEqual(['failed', 1])
})

test('the loss stays in doubt if the process has died by itself', async () => {
  const { kafka, doubts } = await hungLeader(() => ['true'])
  process.kill(kafka.pid, 'SIGKILL')
  await kafka.ended
  expect(await doubts()).toEqual([1, 1])
})

test('the loss stays in doubt if the stopped process was still starting, as after a power loss', async () => {
  const { stop, doubts } = await hungLeader((pid) => ['sh', '-c', `kill -s KILL ${pid}`], 'listeners=PLAINTEXT://:1\n')
  await stop()
  expect(await doubts()).toEqual([1, 1])
})

test('the loss stays in doubt if the logs cannot be synced', async () => {
  const tools = fakeHost()
  writeFileSync(join(tools.root, 'sync'), '#!/bin/sh\nexit 1\n', { mode: 0o755 })
  const { stop, doubts } = await hungLeader((pid) => ['sh', '-c', `kill -s KILL ${pid}`])
  vi.stubEnv('PATH', `${tools.root}:${process.env.PATH}`)
  await stop()
  rmSync(join(tools.root, 'sync'))
  expect(await doubts()).toEqual([1, 1])
})

test('the dry run announces that the stop for a rebuild may kill, and asks for no further code', async () => {
  const { folder, run } = await played(loadNamedScenario('blackout'))
  const dirOf = (node: number) => join(folder, String(node), 'a')
  for (const node of [1, 2]) {
    rmSync(join(dirOf(node), '__cluster_metadata-0'), { recursive: true })
    mkdirSync(join(dirOf(node), '__cluster_metadata-0'))
    writeFileSync(join(dirOf(node), '__cluster_metadata-0', `${'0'.repeat(20)}.log`), Buffer.alloc(200, 0xff))
  }
  await kafkaOn(dirOf(3), join(folder, 'server-3.properties'))
  const { steps } = JSON.parse((await run('recover', '--dry-run', '--json')).stdout)
  const stop = steps.find(({ kind }: { kind: string }) => kind === 'stop')
  expect(stop).toMatchObject({ broker: 3, accept: ['staleMetadata'], reason: expect.stringContaining('SIGKILL') })
  expect(unwrapped((await run('recover', '--dry-run')).stdout)).toMatch(/! Step \d: [^!]+ killed/)
})
