import { describe, expect, test } from 'vitest'
import type { ScenarioEvent } from '../../../src/simulator/scenario/scenario-schema.js'
import { documentOf, ownFolder, recovery, simulators, start } from '../harness.js'

// When the awaited broker returns, Kafka elects it and cuts the other logs at once: the records are saved before the wait.

const simulated = simulators()
const own = ownFolder()

const log = (logEndOffset: number, ...epochs: number[][]) => ({
  logDir: '/d',
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0], ...epochs],
})

/** Brokers 1 and 2 diverge at offset 80, with 20 and 30 records beyond. Broker 3 led last and is down. */
const diverged = (partition: number, returning: object, second = log(110)) => ({
  partition,
  assignment: [1, 2, 3],
  leader: -1,
  leaderEpoch: 5,
  isr: [],
  elr: [3],
  lastKnownElr: [3],
  logs: { 1: log(100, [2, 80]), 2: second, 3: returning },
})

const night = (...partitions: object[]) => ({
  clusterId: 'SIMULATED-wait',
  brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/d'] })),
  topics: [{ name: 'orders', partitions }],
})

let folders = 0

/** Elects the plan of this scenario, and acts once the command waits. */
async function waiting(scenario: object, then: ScenarioEvent | 'SIGTERM' | null, ...words: readonly string[]) {
  const { server, simulator } = await simulated(scenario)
  folders += 1
  const [plan, folder] = [own.path(`plan-${folders}.json`), own.path(`saved-${folders}`)]
  await recovery('plan', '--all-offline-partitions', '--output', plan, ...server)
  const given = words.map((word) => (word === 'DIR' ? folder : word))
  const child = start('kafka-recovery', ['elect', '--plan', plan, '--yes', ...given, ...server])
  let beforeWait = ''
  child.stderr?.on('data', (data) => {
    if (!beforeWait.includes('waiting up to')) beforeWait += data
  })
  await expect.poll(() => beforeWait).toContain('waiting up to')
  if (then === 'SIGTERM') child.kill(then)
  else if (then !== null) await simulator.apply(then)
  const { exitCode, stdout, stderr } = await child
  const produced = async (): Promise<number> =>
    documentOf(await recovery('salvage', 'produce', folder, '--yes', '--json', ...server)).records
  return { exitCode, stdout, stderr, beforeWait, folder, produced, simulator }
}

const SAVING = ['--salvage', 'DIR', '--wait-for-better']

describe('elect --wait-for-better --salvage', () => {
  test.each([
    ['the planned leader', log(120, [2, 80]), 30],
    ['the other replica', log(130, [4, 110]), 20],
    ['neither', log(90, [4, 80]), 50],
  ])('keeps what a returning broker cuts whose log continues that of %s', async (_whose, returning, cut) => {
    const ran = await waiting(night(diverged(0, returning)), { brokerUp: 3 }, ...SAVING, '10m')
    expect(ran.exitCode, ran.stderr).toBe(cut === 30 ? 0 : 1)
    expect(ran.simulator.inspect().partition('orders', 0)).toMatchObject({ leader: 3 })
    expect(ran.beforeWait).toContain(`Saved 50 records that a returning broker may truncate in ${ran.folder}`)
    expect(ran.stdout).toContain(`salvage produce ${ran.folder} --bootstrap-server`)
    expect(await ran.produced()).toBe(cut)
  })

  test('keeps the records of a contested partition that the same broker returns to', async () => {
    const contested = diverged(1, log(120, [2, 80]), log(5_080))
    const ran = await waiting(night(diverged(0, log(120, [2, 80])), contested), { brokerUp: 3 }, ...SAVING, '10m')
    expect(ran.stderr).toMatch(/orders-1: .*--accept contested/)
    expect(await ran.produced()).toBe(30 + 5_000)
  })

  test('elects after the wait with the same folder', async () => {
    const accept = ['--accept', 'betterMissing,committedLoss']
    const ran = await waiting(night(diverged(0, log(120, [2, 80]))), null, ...SAVING, '1s', ...accept)
    expect(ran.exitCode, ran.stderr).toBe(0)
    expect(ran.stdout).not.toContain(`${ran.folder}-2`)
    expect(await ran.produced()).toBe(30)
  })

  test('names the folder after a signal, and on stderr beside JSON', async () => {
    const ran = await waiting(night(diverged(0, log(120, [2, 80]))), 'SIGTERM', ...SAVING, '10m', '--json')
    expect(ran.exitCode).toBe(143)
    expect(ran.stderr).toContain(`salvage produce ${ran.folder} --bootstrap-server`)
  })

  test('saves before a wait without it, too', async () => {
    const ran = await waiting(night(diverged(0, log(120, [2, 80]))), 'SIGTERM', '--wait-for-better', '10m')
    expect(ran.beforeWait).toContain(
      `Saved 50 records that a returning broker may truncate in ${own.path('home/salvages')}`,
    )
  })
})
