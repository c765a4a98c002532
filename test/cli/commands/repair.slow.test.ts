import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../../src/cli/json/steps-json.js'
import { played, unwrapped } from '../played.js'

const log = (logDir: string, logEndOffset: number, ...later: number[][]) => ({
  logDir,
  logStartOffset: 0,
  logEndOffset,
  epochs: [[0, 0], ...later],
})
const ledBy1 = { assignment: [1, 2], leader: 1, leaderEpoch: 5 }

/** Broker 1 has the newest records of orders-0 in /data/b, and orders-1 there too. orders-2 is on its good directory. */
const ORDERS = [
  { ...ledBy1, isr: [1], logs: { 1: log('/data/b', 1000), 2: log('/data/a', 900) } },
  { ...ledBy1, isr: [1, 2], logs: { 1: log('/data/b', 700), 2: log('/data/b', 700) } },
  { ...ledBy1, assignment: [1], isr: [1], logs: { 1: log('/data/a', 70) } },
]
const ONLY_COPY = { ...ledBy1, assignment: [1], isr: [1], logs: { 1: log('/data/b', 40) } }
const TARGET = ['--broker', '1', '--log-dir', '/data/b']
const DIRECTORY = { broker: 1, path: '/data/b' }

/** A cluster whose directories were seen while they worked. Its stop and start commands act on the simulated broker 1. */
async function cluster(partitions: readonly object[] = ORDERS, more: object = {}) {
  const night = await played({
    clusterId: 'SIMULATED-repair',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data/a', '/data/b', '/data/c'] })),
    topics: [
      {
        name: 'orders',
        config: { 'min.insync.replicas': '1' },
        partitions: partitions.map((state, partition) => ({ partition, ...state })),
      },
    ],
    ...more,
  })
  const { simulator, folder } = night
  const [stop, start] = [join(folder, 'stop'), join(folder, 'start')]
  const commandsRun: string[] = []
  night.beforeEachRequest(async () => {
    const marker = [stop, start].find(existsSync)
    if (marker === undefined) return
    rmSync(marker)
    commandsRun.push(marker === stop ? 'stop' : 'start')
    await simulator.apply(marker === stop ? { brokerDown: 1 } : { brokerUp: 1 })
  })
  const commands = ['--repair-stop', `touch ${stop}`, '--repair-start', `touch ${start}`]
  async function repair(words = '') {
    const ran = await night.run('repair', ...TARGET, ...commands, ...words.split(' ').filter(Boolean))
    return { ...ran, said: unwrapped(`${ran.stdout} ${ran.stderr}`) }
  }
  await night.run('log-dirs')
  return {
    ...night,
    commandsRun,
    repair,
    async done(words: string) {
      const { exit, said } = await repair(`${words} --yes`)
      expect(exit, said).toBe(0)
      return said
    },
    kinds: async (words = '') => openSteps((await repair(`${words} --json`)).stdout).map(({ kind }) => kind),
    fail: (path = '/data/b') => simulator.apply({ failLogDir: { broker: 1, path } }),
    ends: (partition: number) =>
      [...simulator.inspect().partition('orders', partition)!.logs.values()].map(({ logEndOffset }) => logEndOffset),
  }
}

function openSteps(stdout: string): StepJson[] {
  return (JSON.parse(stdout).steps as StepJson[]).filter(({ state }) => state !== 'done')
}

describe('looking', () => {
  test('shows what the directory held, why to keep it, and the next step of status', async () => {
    const { repair, run, fail, writes } = await cluster([...ORDERS, ONLY_COPY])
    expect((await repair()).said).toContain('No step of the recovery is about broker 1.')
    await fail()
    await run('profiles', 'add', 'site', '--repair-check-disk', 'df {logDir}')
    const { exit, said, stdout } = await repair('--profile site')
    expect(exit).toBe(0)
    expect(said).toMatch(/\/data\/b FAILED.*3 replicas offline.*Those without a leader: orders-0\W+(orders-)?3/)
    expect(said).toContain('To check the disk of /data/b: df /data/b')
    const advice =
      /KEEP \/data\/b.* has the only copy of orders-3, and may hold the newest records of orders-0.*"Error while"/
    expect(said).toMatch(advice)
    const next = (text: string) => /^DO NOW.*/m.exec(text)![0]
    expect(next(stdout)).toBe(next((await run('status')).stdout))
    expect(unwrapped((await run('recover', '--yes')).stdout)).toMatch(advice)
    expect(writes).toEqual([])
  })

  test('a method shows the steps of its declaration, and only --run records it', async () => {
    const { repair, run, kinds, fail, commandsRun } = await cluster()
    await fail()
    const shown = openSteps((await repair('--method replace --json')).stdout)
    expect((await repair('--method keep')).said).toContain('do NOT format it')
    expect((await repair('--method replace')).said).toMatch(
      /Mount the new disk at \/data\/b.*format --ignore-formatted/,
    )
    expect((await repair('--method remove')).said).toContain('log.dirs=/data/a,/data/c')
    await repair('--method replace --run stop --dry-run --yes')
    expect(await kinds()).toContain('declare')
    expect(commandsRun).toEqual([])
    const declared = await run('declare', ...TARGET, '--disks', 'emptied', '--json')
    expect(openSteps(declared.stdout).slice(0, shown.length)).toEqual(shown)
  })

  test.each([[TARGET], [['--broker', '1']]])('declare %j names the failed directory', async (target) => {
    const { run, fail } = await cluster()
    await fail()
    const { stdout } = await run('declare', ...target, '--disks', 'emptied')
    expect(unwrapped(stdout)).toContain('Recorded: log directory /data/b of broker 1 is emptied.')
  })

  test('directories that are hidden or were never seen are not called healthy', async () => {
    const { repair } = await cluster(ORDERS, { refuse: [{ resource: 'CLUSTER', operation: 'DESCRIBE' }] })
    expect((await repair()).said).toContain('hidden from this user')
  })

  test.each([
    ['--broker 9', /no broker 9; its brokers: 1, 2, 3/],
    ['--broker 1 --log-dir /data//z/', /broker 1 has no log directory \/data\/z; it has: \/data\/a, \/data\/b/],
    ['--broker 1 --method keep', /--method goes with one directory/],
    ['--broker 1 --run reboot', /--run/],
    ['--broker 1 --write-off orders', /--write-off/],
    ['--broker 1 --watch --run stop', /--watch.*--run/],
  ])('%s is refused', async (words, message) => {
    const { run } = await cluster()
    await expect(run('repair', ...words.split(' '))).rejects.toThrow(message)
  })
})

describe('running steps', () => {
  test('a kept directory comes back with every record, and nothing is elected', async () => {
    const { simulator, repair, done, fail, ends, writes, commandsRun } = await cluster()
    await fail()
    await done('--method keep --run stop')
    await done('--run elect')
    await simulator.apply({ repairLogDir: DIRECTORY })
    await done('--run start --accept unreadLog')
    expect((await repair('--watch')).said).toContain('Broker 1 is up, and has 3 of 3 replicas in sync.')
    expect([ends(0), writes, commandsRun]).toEqual([[1000, 1000], [], ['stop', 'start']])
  })

  test.each([
    ['replace', 'replaceLogDir'],
    ['remove', 'removeLogDir'],
  ])('with --method %s, the other replica is elected before the broker starts', async (method, work) => {
    const { simulator, repair, done, kinds, fail, ends, commandsRun } = await cluster()
    await fail()
    expect(await kinds(`--method ${method}`)).toEqual(['elect', 'stop', 'start'])
    for (const early of ['stop', 'start'])
      expect((await repair(`--method ${method} --run ${early} --yes`)).exit).toBe(4)
    expect(commandsRun).toEqual([])
    await done('--run elect --accept committedLoss')
    await done('--run stop')
    await simulator.apply({ [work]: DIRECTORY })
    await done('--run start')
    expect((await repair('--watch')).exit).toBe(0)
    expect([ends(0), ends(1), ends(2)]).toEqual([[900, 900], [700, 700], [70]])
  })

  test('a stop is recorded as the step of the recovery, and no question follows it', async () => {
    const { repair, done, kinds, fail } = await cluster([ORDERS[1]!])
    await fail()
    await done('--method keep --run stop')
    expect(JSON.parse((await repair('--json')).stdout).steps).toContainEqual(
      expect.objectContaining({ id: 'stop-1', state: 'done' }),
    )
    expect(await kinds()).toEqual(['start'])
  })

  test('an election saves the diverged records that it truncates first', async () => {
    const logs = { 1: log('/data/b', 100), 2: log('/data/a', 90), 3: log('/data/a', 85, [2, 80]) }
    const { run, done, fail, folder } = await cluster([{ ...ledBy1, assignment: [1, 2, 3], isr: [1], logs }])
    await fail()
    await done(`--method replace --run elect --accept committedLoss,contested --salvage ${folder}/below`)
    const { folders, totals } = JSON.parse((await run('incident', 'show', '--json')).stdout)
    expect(folders).toEqual([expect.stringContaining(`${folder}/below/`)])
    expect(totals.saved).toBeGreaterThanOrEqual(10)
  })

  test('nothing runs without a confirmation, with --read-only, or for a broker that needs no repair', async () => {
    const { repair, fail, commandsRun } = await cluster()
    expect(await repair('--run stop --yes')).toMatchObject({
      exit: 4,
      said: expect.stringContaining('no step stops it'),
    })
    await fail()
    expect((await repair('--run stop --yes')).said).toContain('this step needs your answer')
    expect((await repair('--method keep --run stop')).exit).toBe(4)
    expect((await repair('--method keep --run stop --yes --read-only')).exit).not.toBe(0)
    expect(commandsRun).toEqual([])
  })

  test('--method replace gives up no only copy: that takes --write-off', async () => {
    const { simulator, repair, done, kinds, fail } = await cluster([ORDERS[1]!, ONLY_COPY])
    await fail()
    await expect(repair('--method replace --run stop --yes')).rejects.toThrow(/only copy of orders-1/)
    expect((await kinds())[0]).toBe('declare')
    await done('--method replace --run stop --write-off orders-1')
    await simulator.apply({ replaceLogDir: DIRECTORY })
    expect(await done('--run start')).toContain('ALL records of orders-1 are lost')
  })

  test('an old disk that was declared readable is still asked for after --method replace', async () => {
    const { run, repair, fail } = await cluster()
    await fail()
    await run('declare', ...TARGET, '--disks', 'readable')
    await repair('--method replace --run start --yes')
    expect((await repair()).said).toContain('Declare where this machine can read the disk of broker 1')
  })

  test('one start brings back two failed directories, so each needs its method', async () => {
    const other = { ...ledBy1, isr: [1], logs: { 1: log('/data/c', 500), 2: log('/data/a', 400) } }
    const { simulator, run, repair, done, fail, ends, commandsRun } = await cluster([...ORDERS, other])
    await fail()
    await fail('/data/c')
    expect((await repair('--method replace --run elect --yes')).said).toContain('Declare the state of /data/c')
    await run('declare', '--broker', '1', '--log-dir', '/data/c', '--disks', 'emptied')
    expect((await repair('--run start --yes')).exit).toBe(4)
    expect(commandsRun).toEqual([])
    await done('--run elect --accept committedLoss')
    await done('--run stop')
    for (const path of ['/data/b', '/data/c']) await simulator.apply({ replaceLogDir: { broker: 1, path } })
    await done('--run start')
    expect([ends(0), ends(3)]).toEqual([
      [900, 900],
      [400, 400],
    ])
  })

  test('a broker that came back emptied is stopped, and --method keep does not let it start', async () => {
    const { simulator, repair, done, fail, ends, commandsRun } = await cluster()
    await fail()
    await repair()
    await simulator.apply({ replaceLogDir: DIRECTORY })
    expect((await repair()).said).toMatch(/DANGER Broker 1.*DO NOW Stop broker 1/)
    await done('--run stop')
    expect((await repair('--method keep --run start --yes')).exit).toBe(4)
    expect(commandsRun).toEqual(['stop'])
    await done('--run elect --accept committedLoss')
    await done('--run start')
    expect(ends(0)).toEqual([900, 900])
  })
})

describe('--watch', () => {
  test('fails after a wipe, although every replica is in sync', async () => {
    const { simulator, repair, fail, ends } = await cluster()
    await fail()
    await repair()
    await simulator.apply({ replaceLogDir: { ...DIRECTORY, electedAtOnce: true } })
    expect(ends(0)).toEqual([0, 0])
    expect(await repair('--watch')).toMatchObject({
      exit: 1,
      said: expect.stringMatching(/wipe.*orders-0|orders-0.*wipe/i),
    })
  })

  test('ends with the next step where only a partition without a leader is left', async () => {
    const { simulator, repair, fail } = await cluster()
    await fail()
    await repair()
    await simulator.apply({ replaceLogDir: DIRECTORY })
    expect(await repair('--watch')).toMatchObject({
      exit: 1,
      said: expect.stringMatching(/orders-0 no leader.*DO NOW/),
    })
  })

  test('shows how far each replica has caught up, and ends once all have', async () => {
    const { simulator, repair, fail } = await cluster([ORDERS[1]!], { catchUpOffsetsPerSecond: 100 })
    await fail()
    await repair()
    await simulator.apply({ replaceLogDir: DIRECTORY })
    const { exit, said } = await repair('--watch')
    expect(exit).toBe(0)
    expect(said).toMatch(/0 of 1 replica in sync.*orders-0 .*\d+% \d+ 700.* 1 of 1 replica in sync/)
  })
})
