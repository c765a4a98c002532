import { join } from 'node:path'
import { expect, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { contentsOf } from '../cli/harness.js'
import { runInProcess } from '../cli/in-process.js'
import { logTo, onePartition, RECOVER } from '../cli/one-partition.js'
import { type Played, played, unwrapped } from '../cli/played.js'

const statusOf = async ({ run }: Played) => JSON.parse((await run('status', '--json')).stdout)

/** Broker 2 is down with 20 records. Broker 1 has led last, and has lost its disk. */
async function replacedLastLeader(recordsOnNewDisk: number, answer = 'emptied'): Promise<Played> {
  const night = await played({
    clusterId: 'SIMULATED-replaced',
    bootstrapController: answer === 'emptied',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      {
        name: 't',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2],
            leader: 1,
            leaderEpoch: 0,
            isr: [1, 2],
            logs: { 1: logTo(20), 2: logTo(20) },
          },
        ],
      },
    ],
  })
  const { simulator, run } = night
  for (const brokerDown of [2, 1]) await simulator.apply({ brokerDown })
  await simulator.apply({ replaceLogDir: { broker: 1, path: '/d', electedAtOnce: true } })
  if (recordsOnNewDisk > 0) {
    await simulator.apply({ brokerUp: 1 })
    await simulator.apply({ appendRecords: { topic: 't', partition: 0, records: recordsOnNewDisk } })
    await simulator.apply({ brokerDown: 1 })
  }
  await run('declare', '--broker', '1', '--disks', answer)
  await run('declare', '--broker', '2', '--disks', 'intact')
  await simulator.apply({ brokerUp: 2 })
  await run(...RECOVER)
  expect(contentsOf(simulator)[0]?.leader).toBe(answer === 'emptied' ? 2 : -1)
  return night
}

test.each([7, 70])('the %i records that a broker took on its new disk are saved before it starts', async (records) => {
  const night = await replacedLastLeader(records)
  const { simulator, folder, run } = night
  expect((await run(...RECOVER)).stdout).toContain('Declare where this machine can read the disk of broker 1')
  await simulator.writeDisk(1, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '1', '--disks', 'emptied', '--log-dir', join(folder, 'disk'))
  const said = unwrapped((await run(...RECOVER)).stdout)
  expect(said).toContain(`Saved ${records} records`)
  expect(said).toContain('Start broker 1. Leave its disks as they are')
})

test.each([7, 70])(
  'without the controllers, a refilled broker starts only once its %i records are saved',
  async (records) => {
    const { simulator, folder, run } = await replacedLastLeader(records, 'refilled')
    expect((await run(...RECOVER)).stdout).toContain('Declare where this machine can read the disk of broker 1')
    await simulator.writeDisk(1, '/d', join(folder, 'disk'))
    await run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
    const said = unwrapped((await run(...RECOVER)).stdout)
    expect(contentsOf(simulator)[0]?.leader, said).toBe(2)
    expect(said).toContain(`Saved ${records} records`)
    expect(said).toContain('Start broker 1. Leave its disks as they are')
  },
)

test.each([
  ['emptied', false],
  ['refilled', true],
])('beside a broker that is %s, a log whose first record came late is doubted: %s', async (answer, isDoubted) => {
  const late = logTo(1, { 2: 0 })
  const night = await played({
    clusterId: 'SIMULATED-late',
    brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/d'] })),
    topics: [
      {
        name: 't',
        partitions: [
          { partition: 0, assignment: [1, 2], leader: 1, leaderEpoch: 2, isr: [1, 2], logs: { 1: late, 2: late } },
        ],
      },
    ],
  })
  const { simulator, folder, run } = night
  for (const brokerDown of [2, 1]) await simulator.apply({ brokerDown })
  await simulator.writeDisk(1, '/d', join(folder, 'disk'))
  await run('declare', '--broker', '2', '--disks', answer)
  await run('declare', '--broker', '1', '--disks', 'intact', '--log-dir', join(folder, 'disk'))
  await run(...RECOVER)
  const said = unwrapped((await run('recover', '--dry-run')).stdout)
  expect(/is unknown: [^.]*brokers? 1/.test(said), said).toBe(isDoubted)
})

test('no one is asked for a new disk on which its broker has not run', async () => {
  const { run } = await replacedLastLeader(0)
  expect((await run(...RECOVER)).stdout).toContain('Start broker 1 with its empty disks')
})

test.each(['emptied', 'readable'])(
  'a failed directory that is %s casts no doubt on the logs beside it',
  async (disks) => {
    const led = (partition: number, log: object) => ({
      partition,
      assignment: [1, 2],
      leader: 1,
      leaderEpoch: 3,
      isr: [1],
      logs: { 1: log, 2: log },
    })
    const night = await played({
      clusterId: 'SIMULATED-beside',
      brokers: [1, 2].map((id) => ({ id, logDirs: ['/d', '/e'], ...(id === 2 && { state: 'down' }) })),
      topics: [
        {
          name: 't',
          partitions: [led(0, logTo(0, {})), led(1, logTo(5)), led(2, logTo(5, { 0: 0 }, { logDir: '/e' }))],
        },
      ],
    })
    await night.simulator.apply({ failLogDir: { broker: 1, path: '/e' } })
    expect((await night.run('declare', '--broker', '1', '--disks', disks, '--log-dir', '/e')).stdout).toContain(
      'Recorded',
    )
    expect((await statusOf(night)).alarms).toEqual([])
  },
)

test('no command reports the total loss of a partition whose other replicas are empty too', async () => {
  const blank = logTo(0, {})
  const state = { elr: [], lastKnownElr: [3] }
  const { run, text } = await onePartition({ 1: blank, 2: blank, 3: blank }, { state, down: {} })
  await run('declare', '--broker', '3', '--disks', 'emptied')
  const said = [
    await text('plan', '--all-offline-partitions'),
    await text(...RECOVER),
    (await runInProcess(['kafka-recovery', 'history'])).stdout,
  ]
  expect(said[2]).toContain('1/1')
  expect(said.join()).not.toMatch(/\bALL\b/)
})

/** The replicas in `isr` have a log that began in epoch 5, and the first of them leads. The others are down with `older`. */
async function ledSinceEpoch5(isr: readonly number[], leaderEpoch: number, older = logTo(20)) {
  const down = Object.fromEntries([1, 2, 3].flatMap((id) => (isr.includes(id) ? [] : [[id, 'kill']])))
  const logs = Object.fromEntries([1, 2, 3].map((id) => [id, id in down && id !== 1 ? older : logTo(6, { 5: 0 })]))
  const night = await onePartition(logs, {
    state: { leader: isr[0], leaderEpoch, isr, elr: [], lastKnownElr: [] },
    down,
  })
  for (const id of Object.keys(down)) await night.run('declare', '--broker', id, '--disks', 'intact')
  const nextSteps = async (): Promise<string[]> =>
    (await night.json('status')).steps
      .filter(({ state }: StepJson) => state !== 'done')
      .map(({ kind, broker }: StepJson) => `${kind} ${broker}`)
  const mount = async (id: number) => {
    const path = join(night.folder, `disk${id}`)
    await night.simulator.writeDisk(id, '/d', path)
    await night.run('declare', '--broker', String(id), '--disks', 'intact', '--log-dir', path)
  }
  return { ...night, nextSteps, mount }
}

test.each([5, 7, 8, 30])(
  'a declared leader that has led on its new disk since epoch 5 is stopped in epoch %i, before the old log can follow it',
  async (leaderEpoch) => {
    const { run, json, nextSteps } = await ledSinceEpoch5([1], leaderEpoch)
    await run('declare', '--broker', '1', '--disks', 'emptied')
    expect((await json('status')).alarms).toMatchObject([{ code: 'emptyLogLeads', broker: 1 }])
    expect((await nextSteps()).find((step) => /^(stop|start|giveUp)/.test(step))).toBe('stop 1')
  },
)

test('a broker that was declared emptied while it was down is stopped if it is found leading alone', async () => {
  const { run, simulator, nextSteps } = await ledSinceEpoch5([1], 30)
  await simulator.apply({ brokerDown: 1 })
  await run('declare', '--broker', '1', '--disks', 'emptied')
  await simulator.apply({ brokerUp: 1 })
  expect((await nextSteps()).find((step) => /^(stop|start|giveUp)/.test(step))).toBe('stop 1')
})

test.each([
  [[1, 2], 8],
  [[1, 2], 30],
  [[2, 1], 8],
  [[2], 8],
])(
  'if %j may have copied an emptied log before epoch %i, the last old log is not started unread',
  async (isr, epoch) => {
    const { run, walk, mount, nextSteps } = await ledSinceEpoch5(isr, epoch)
    await run('declare', '--broker', '1', '--disks', 'refilled')
    expect((await nextSteps()).find((step) => step.endsWith(' 3'))).toBe('declare 3')
    for (const id of [1, 3]) if (!isr.includes(id)) await mount(id)
    await walk(async ({ kind }) => kind === 'inspect')
    expect((await nextSteps()).find((step) => /^(stop \d|save 3|start 3)/.test(step))).toMatch(/^(stop|save)/)
  },
)

const DIRS = ['/d', '/e', '/unused']

/**
 * Like `ledSinceEpoch5` in epoch 30, with broker 1 declared refilled. Broker 3 also has t-1 in /e, and nothing in /unused.
 * The other brokers have `peerDirs`, which is all that the cluster shows about the number of directories.
 */
async function refilledBesideOtherDirectories(isr: readonly number[], older = logTo(20), peerDirs = DIRS) {
  const peer = Math.max(...isr)
  const [late, other] = [logTo(6, { 5: 0 }), logTo(4, { 0: 0 }, { logDir: '/e' })]
  const night = await played({
    clusterId: 'SIMULATED-directories',
    brokers: [1, 2, 3].map((id) => ({
      id,
      logDirs: id === 3 ? DIRS : peerDirs,
      ...(!isr.includes(id) && { state: 'down' }),
    })),
    topics: [
      {
        name: 't',
        partitions: [
          {
            partition: 0,
            assignment: [1, 2, 3],
            leader: isr[0],
            leaderEpoch: 30,
            isr,
            logs: { 1: late, 2: late, 3: older },
          },
          {
            partition: 1,
            assignment: [peer, 3],
            leader: peer,
            leaderEpoch: 0,
            isr: [peer],
            logs: { [peer]: logTo(4), 3: other },
          },
        ],
      },
    ],
  })
  const declare = async (id: number, disks: string, mounted: readonly string[] = []) => {
    const pathOf = (dir: string) => join(night.folder, `disk${id}`, dir)
    for (const dir of mounted) await night.simulator.writeDisk(id, dir, pathOf(dir))
    const paths = mounted.flatMap((dir) => ['--log-dir', pathOf(dir)])
    expect((await night.run('declare', '--broker', String(id), '--disks', disks, ...paths)).stdout).toContain(
      'Recorded',
    )
  }
  await declare(1, 'refilled', isr.includes(1) ? [] : peerDirs)
  for (const id of [2, 3]) await declare(id, 'intact')
  /** Does the steps, answers the question for the disk of broker 3 with these directories, and returns what followed. */
  const stepsAfterMounting = async (mounted: readonly string[]): Promise<string[]> => {
    await night.walk(async ({ kind, broker }) => kind !== 'declare' || broker !== 3)
    await declare(3, 'intact', mounted)
    const done: string[] = []
    await night.walk(async ({ kind, broker }) => done.push(`${kind} ${broker}`) > 0)
    return done
  }
  const logEnds = () => contentsOf(night.simulator)[0]?.logs.map(({ logEndOffset }) => logEndOffset)
  return { ...night, declare, stepsAfterMounting, logEnds }
}

const ISRS = [[1, 2], [2, 1], [2]]

const PARTIAL_MOUNTS = [
  [[], DIRS],
  [['/e'], DIRS],
  [['/e'], ['/d']],
  [['/unused'], ['/d']],
  [['/e', '/unused'], ['/d']],
]

test.each(ISRS.flatMap((isr) => PARTIAL_MOUNTS.map((mounts) => [isr, mounts[0]!, mounts[1]] as const)))(
  'if %j may have copied an emptied log, and the old one is not in the mounted %j (peers have %j), no record is lost',
  async (isr, mounted, peerDirs) => {
    const { stepsAfterMounting, logEnds } = await refilledBesideOtherDirectories(isr, logTo(20), peerDirs)
    const steps = await stepsAfterMounting(mounted)
    expect(steps).toEqual(expect.arrayContaining(isr.map((id) => `stop ${id}`)))
    expect(steps).not.toContain('giveUp 3')
    expect(logEnds()).toEqual([26, 26, 26])
  },
)

test.each([[['/unused']], [['/e', '/unused']]])(
  'once the emptied leader is stopped, a blank directory among the mounted %j does not show that the old log is gone',
  async (mounted) => {
    const { walk, declare, logEnds } = await refilledBesideOtherDirectories([1], logTo(20), ['/d'])
    await walk(async ({ kind }) => kind !== 'declare' && kind !== 'start')
    await declare(3, 'intact', mounted)
    await walk()
    expect(logEnds()).toEqual([26, 26, 26])
  },
)

test.each(ISRS.map((isr) => [isr]))(
  '%j are not stopped while a mounted disk can still clear their log',
  async (isr) => {
    const { stepsAfterMounting } = await refilledBesideOtherDirectories(isr, logTo(3, { 5: 0 }))
    expect((await stepsAfterMounting(['/d'])).filter((step) => !step.startsWith('start'))).toEqual(['inspect 3'])
  },
)

test('a leader that is not declared keeps serving if the old log is mounted, since its records can be saved', async () => {
  const { stepsAfterMounting, logEnds } = await refilledBesideOtherDirectories([2, 1])
  expect((await stepsAfterMounting(['/d'])).filter((step) => step.startsWith('stop'))).toEqual([])
  expect(logEnds()).toEqual([26, 26, 26])
})

test.each([
  ['begins like theirs', false, logTo(3, { 5: 0 })],
  ['is empty', true, logTo(0, {})],
])(
  'after the stop of a leader and its follower, a third log that %s leaves a wipe to report: %s',
  async (_, isWiped, third) => {
    const { stepsAfterMounting } = await refilledBesideOtherDirectories([1, 2], third)
    const steps = await stepsAfterMounting([])
    expect(steps).toContain('stop 1')
    expect(steps.some((step) => step.startsWith('acknowledgeWiped'))).toBe(isWiped)
  },
)

test('an emptied broker that starts as a follower gets no leader stopped for a log from before the outage', async () => {
  const { run, simulator, nextSteps, mount } = await ledSinceEpoch5([2], 30, logTo(3, { 5: 0 }))
  await run('declare', '--broker', '1', '--disks', 'emptied')
  await simulator.apply({ brokerUp: 1 })
  expect(await nextSteps()).toEqual(['declare 2', 'declare 3', 'start 3'])
  await mount(3)
  await run('recover', '--yes')
  expect(await nextSteps()).toEqual(['start 3'])
})

test.each([
  ['on their disks', 7, [2, 3]],
  ['on their disks', 8, [2, 3]],
  ['after their starts', 7, []],
])(
  'no wipe is reported if the other logs are read %s without an older record (epoch %i)',
  async (_, epoch, mounted) => {
    const night = await ledSinceEpoch5([1], epoch, logTo(3, { 5: 0 }))
    const { run, json, simulator, mount } = night
    await run('declare', '--broker', '1', '--disks', 'emptied')
    for (const id of mounted) await mount(id)
    await night.walk(async ({ kind }) => kind !== 'declare')
    if ((await night.nextSteps())[0] === 'declare 1') await mount(1)
    await night.walk()
    expect(contentsOf(simulator)[0]?.logs.map(({ logEndOffset }) => logEndOffset)).toEqual([6, 6, 6])
    expect((await json('status')).steps.map(({ kind }: StepJson) => kind)).not.toContain('acknowledgeWiped')
  },
)
