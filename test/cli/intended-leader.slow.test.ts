import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { runInProcess } from './in-process.js'
import { type Played, played, unwrapped } from './played.js'

const log = (logEndOffset: number) => ({ logDir: '/a', logStartOffset: 0, logEndOffset, epochs: [[0, 0]] })

/** Broker 2 is to be elected. Broker 1 led last, and Kafka elects it as soon as it returns. */
const LAST_LEADER_DOWN = {
  clusterId: 'SIMULATED-last-leader-down',
  brokers: [
    { id: 1, logDirs: ['/a'], state: 'down', stopped: 'kill' },
    { id: 2, logDirs: ['/a'] },
  ],
  topics: [
    {
      name: 'orders',
      partitions: [
        {
          partition: 0,
          assignment: [1, 2],
          leader: -1,
          leaderEpoch: 2,
          isr: [],
          elr: [1],
          lastKnownElr: [1],
          logs: { 1: log(120), 2: log(100) },
        },
      ],
    },
  ],
}
const RISKS = ['--yes', '--accept', 'betterMissing,committedLoss,wiped']

async function returns({ simulator }: Played, disk: 'intact' | 'emptied'): Promise<void> {
  if (disk === 'emptied') await simulator.apply({ replaceLogDir: { broker: 1, path: '/a', electedAtOnce: true } })
  await simulator.apply({ brokerUp: 1 })
}

/** Broker 1 returns after the last reading of the steps, when the election has begun and has sent nothing yet. */
async function returningDuringElection(disk: 'intact' | 'emptied'): Promise<Played> {
  const night = await played(LAST_LEADER_DOWN)
  await night.run('declare', '--broker', '1', '--disks', disk === 'emptied' ? disk : 'gone')
  const home = join(night.folder, 'home')
  const record = (await readdir(home, { recursive: true })).find((path) => /incident-.*json$/.test(path)) ?? ''
  let returned: Promise<void> | undefined
  night.beforeEachRequest(async () => {
    if (/"begun"/.test(await readFile(join(home, record), 'utf8'))) returned ??= returns(night, disk)
    await returned
  })
  return night
}

describe('recover', () => {
  test('fails when an emptied broker takes the lead, after the steps that are left', async () => {
    const night = await returningDuringElection('emptied')
    const { exit, stdout, stderr } = await night.run('recover', '--json', ...RISKS)
    expect(exit).toBe(1)
    const { performed, steps, stopped } = JSON.parse(stdout)
    expect(performed).toContainEqual(expect.objectContaining({ id: 'elect', done: false }))
    expect(steps.filter(({ state }: { state: string }) => state !== 'done')).toEqual([])
    expect(stopped).toBe('failed')
    expect(unwrapped(stderr)).toMatch(/broker 1 leads it, not broker 2.*Not done.*Failed: another broker .* orders-0/)
  })

  test('--step fails as well', async () => {
    const night = await returningDuringElection('emptied')
    const { exit, stdout } = await night.run('recover', '--step', 'elect', ...RISKS)
    expect(exit).toBe(1)
    expect(stdout).toContain('Not done')
  })

  test('does not call the election done when the best replica returns, and ends well', async () => {
    const night = await returningDuringElection('intact')
    const { stdout, stderr } = await night.run('recover', '--json', ...RISKS)
    expect(JSON.parse(stdout).performed).toContainEqual(expect.objectContaining({ id: 'elect', done: false }))
    expect(stderr).toContain('broker 1 leads it already, and lacks nothing')
    expect(stderr).not.toContain('Failed')
  })
})

test.each([
  ['emptied', 1, { result: 'failed', code: 'otherLeader', leader: 1, designatedLeader: 2 }],
  ['intact', 0, { result: 'alreadyHasLeader', leader: 1 }],
] as const)('elect --plan after another broker has returned %s exits with %i', async (disk, code, outcome) => {
  const night = await played(LAST_LEADER_DOWN)
  const plan = join(night.folder, 'plan.json')
  await night.run('plan', '--all-offline-partitions', '--output', plan)
  await returns(night, disk)
  const { exit, stdout } = await night.run('elect', '--plan', plan, '--json', '--yes')
  expect(exit).toBe(code)
  expect(JSON.parse(stdout).outcome).toMatchObject([outcome])
  expect(night.writes).toEqual([])
})

test('history has the records that were saved before a guided election', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  await night.run('recover', '--yes')
  const listed = await runInProcess(['kafka-recovery', 'history', '--json'])
  const [run] = JSON.parse(listed.stdout).runs
  expect(run).toMatchObject({ saved: 500 })
  const shown = await runInProcess(['kafka-recovery', 'history', 'show', run.id])
  expect(unwrapped(shown.stdout)).toMatch(/Saved the plan truncates 500.*, saved 500 \(500 records/)
})
