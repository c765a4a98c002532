import { describe, expect, test } from 'vitest'
import type { StepJson } from '../../src/cli/json/steps-json.js'
import { shownConsole } from '../console/shown-console.js'
import { press } from '../terminal/harness/operate.js'
import { contentsOf } from './harness.js'
import { type Played, played, unwrapped } from './played.js'

const ALL = [1, 2, 3]

/** Logs with these ends, by broker. */
function logsOf(ends: Readonly<Record<number, number>>): object {
  const log = (end: number) => ({ logDir: '/a', logStartOffset: 0, logEndOffset: end, epochs: end > 0 ? [[0, 0]] : [] })
  return Object.fromEntries(Object.entries(ends).map(([broker, end]) => [broker, log(end)]))
}

/** Broker 1 led it last, and is down. */
function offline(ends: Readonly<Record<number, number>>): object {
  const assignment = Object.keys(ends).map(Number)
  return { assignment, leader: -1, leaderEpoch: 4, isr: [], elr: [1], lastKnownElr: [1], logs: logsOf(ends) }
}

function led(end: number, leader: number): object {
  return { assignment: ALL, leader, leaderEpoch: 4, isr: ALL, logs: logsOf({ 1: end, 2: end, 3: end }) }
}

function clusterOf(topics: Readonly<Record<string, object>>, first: object = {}, more: object = {}): object {
  return {
    clusterId: 'SIMULATED-losses',
    brokers: ALL.map((id) => ({ id, logDirs: ['/a'], ...(id === 1 ? first : {}) })),
    topics: Object.entries(topics).map(([name, partition]) => ({
      name,
      config: { 'min.insync.replicas': '2' },
      partitions: [{ partition: 0, ...partition }],
    })),
    ...more,
  }
}

const DOWN = { state: 'down', stopped: 'kill' }
const CONTROLLERS = { bootstrapController: true }

async function json({ run }: Played, ...args: readonly string[]) {
  return JSON.parse((await run(...args, '--json')).stdout)
}

async function lostIn(night: Played): Promise<string[]> {
  return (await json(night, 'status')).lostEntirely.map(({ topic }: { topic: string }) => topic)
}

async function alarmsOf(night: Played): Promise<string[]> {
  return (await json(night, 'status')).alarms.map(({ code, topic }: Record<string, string>) => `${code} ${topic}`)
}

async function untilInSync({ simulator }: Played, ...brokers: readonly number[]): Promise<void> {
  const isrs = () => contentsOf(simulator).map(({ isr }) => isr)
  await expect
    .poll(() => isrs().every((isr) => brokers.every((id) => isr.includes(id))), { timeout: 20_000 })
    .toBe(true)
}

describe('a total loss', () => {
  test('stands first from the declaration that shows it to the post-mortem', async () => {
    const topics = { accounts: offline({ 1: 60, 3: 50 }), audit: offline({ 1: 60, 2: 50 }) }
    const night = await played(clusterOf(topics, DOWN))
    await night.simulator.apply({ brokerDown: 2 })
    await night.run('declare', '--broker', '1', '--disks', 'gone')
    expect(await lostIn(night)).toEqual([])
    await night.run('declare', '--broker', '2', '--disks', 'gone')
    for (const args of [['status'], ['status', '--all'], ['recover', '--dry-run']]) {
      const below = (await night.run(...args)).stdout.replace(/^.*\n/, '')
      expect(unwrapped(below)).toMatch(/^LOST ENTIRELY: audit-0 \(no replica has any records left; .*brokers 1 and 2/)
    }
    await night.walk()
    expect((await night.run('recover')).stdout).toMatch(
      /^LOST ENTIRELY: audit-0 \(began again at .*\nNo step is left/ms,
    )
    expect((await night.run('incident', 'show')).stdout).toMatch(
      /^Incident .*\nLOST ENTIRELY +audit-0 [\s\S]*\nPARTITION .*\naudit-0 +ALL /,
    )
    expect(unwrapped((await night.run('incident', 'show')).stdout)).toContain(
      'accounts-0 may have lost records: broker 1 lost its disk',
    )
    expect((await night.run('incident', 'show', '--markdown')).stdout).toContain('--- |\n| LOST ENTIRELY | audit-0 ')
    expect((await json(night, 'incident', 'show')).totals.lostEntirely).toEqual([
      { topic: 'audit', partition: 0, at: expect.any(String), brokers: [1, 2], isOffline: false },
    ])
  })

  test('of an only replica is taken back by another declaration, and stays once it has returned emptied', async () => {
    const night = await played(
      clusterOf({ orders: led(50, 2), scratch: offline({ 1: 60 }) }, { ...DOWN, disks: 'emptied' }),
    )
    await night.run('declare', '--broker', '1', '--disks', 'emptied')
    expect(await lostIn(night)).toEqual(['scratch'])
    await night.run('declare', '--broker', '1', '--disks', 'intact')
    expect(await lostIn(night)).toEqual([])
    await night.run('declare', '--broker', '1', '--disks', 'emptied')
    await night.walk()
    await night.simulator.apply({ appendRecords: { topic: 'scratch', partition: 0, records: 5 } })
    expect(await json(night, 'status')).toMatchObject({
      lostEntirely: [{ brokers: [1], isOffline: false }],
      alarms: [],
    })
    expect((await night.run('status')).stdout).not.toContain('all is well:')
    await night.simulator.apply({ brokerDown: 1 })
    expect([await lostIn(night), await lostIn(night)]).toEqual([['scratch'], ['scratch']])
  })

  test('is seen where only the directory of the only replica was lost', async () => {
    const night = await played(clusterOf({ scratch: offline({ 1: 60 }) }, { ...DOWN, logDirs: ['/a', '/b'] }))
    await night.run('declare', '--broker', '1', '--disks', 'emptied', '--log-dir', '/a')
    await night.simulator.apply({ replaceLogDir: { broker: 1, path: '/a', electedAtOnce: true } })
    await night.simulator.apply({ brokerUp: 1 })
    await untilInSync(night, 1)
    expect(await lostIn(night)).toEqual(['scratch'])
  })

  test('stands first in the console', async () => {
    const scenario = clusterOf({ scratch: offline({ 1: 60 }) }, DOWN)
    const night = await played(scenario)
    await night.run('declare', '--broker', '1', '--disks', 'gone')
    const screen = await shownConsole(night, { columns: 120, rows: 40 })
    expect(screen.lines()[2]).toContain('LOST ENTIRELY: scratch-0')
    await press(screen, '2', /LOST ENTIRELY: scratch-0.*empties 1 partition/s)
  })

  test('is none if the readable disk of the only replica is saved', async () => {
    const night = await played(clusterOf({ scratch: offline({ 1: 60 }) }, { ...DOWN, disks: 'readable' }))
    await night.walk()
    expect((await json(night, 'incident', 'show')).totals).toMatchObject({ lostEntirely: [], cut: 60, produced: 60 })
  })

  test('is none where a survivor has a log, be it empty', async () => {
    const topics = { orders: offline({ 1: 60, 2: 50 }), unused: offline({ 1: 0, 2: 0 }) }
    const night = await played(clusterOf(topics, { ...DOWN, disks: 'gone' }))
    // Whether broker 1 had records of `unused` cannot be known, as for the newest records of `orders`.
    expect(await night.walk()).toContain('Elect broker 2 for orders-0 and unused-0.')
    expect((await json(night, 'incident', 'show')).totals).toMatchObject({ lostEntirely: [], unknown: 2 })
  })

  test.each([
    ['every replica truncates at once', false],
    ['a replica that was down truncates later', true],
  ])('by a wipe that only the record can show raises the alarm once, if %s', async (_, isLate) => {
    const night = await played(clusterOf({ orders: offline({ 1: 5000, 2: 4950, 3: 4900 }) }, DOWN))
    const { simulator } = night
    expect(await alarmsOf(night)).toEqual([])
    if (isLate) await simulator.apply({ brokerDown: 3 })
    await simulator.apply({ replaceLogDir: { broker: 1, path: '/a', electedAtOnce: true } })
    await simulator.apply({ brokerUp: 1 })
    await untilInSync(night, 1, 2)
    if (isLate) {
      expect(await lostIn(night)).toEqual([])
      await simulator.apply({ brokerUp: 3 })
    }
    await untilInSync(night, ...ALL)
    expect(await json(night, 'status')).toMatchObject({
      alarms: [{ code: 'wiped', topic: 'orders' }],
      wiped: [{ topic: 'orders', broker: 1 }],
      lostEntirely: [{ topic: 'orders' }],
    })
    expect((await night.run('status', '--exit-code')).exit).toBe(1)
    await night.run('status', '--acknowledge-wiped')
    expect([await alarmsOf(night), await lostIn(night)]).toEqual([[], ['orders']])
  })
})

describe('a partition that was never written', () => {
  const TOPICS = { orders: offline({ 1: 100, 2: 100, 3: 100 }), unused: offline({ 1: 0, 2: 0, 3: 0 }) }

  test.each([
    ['readable', {}],
    ['readable', CONTROLLERS],
    ['intact', {}],
    ['intact', CONTROLLERS],
  ])('costs nothing if the disk of its last leader is %s (%o)', async (disks, more) => {
    const night = await played(clusterOf(TOPICS, { ...DOWN, disks }, more))
    const steps: Pick<StepJson, 'accept'>[] = []
    const said = await night.walk(async (step) => steps.push(step) > 0)
    expect(steps.flatMap(({ accept }) => accept)).toEqual([])
    expect(said).not.toMatch(/\bALL\b|WIPED/)
    expect((await json(night, 'incident', 'show')).totals).toMatchObject({ lostEntirely: [], cut: 0, unknown: 0 })
    expect(await json(night, 'status')).toMatchObject({
      alarms: [],
      offlinePartitions: [],
      steps: expect.not.arrayContaining([expect.objectContaining({ state: 'ready' })]),
    })
  })

  test('is elected on the broker that the step names, among equal logs', async () => {
    const night = await played(clusterOf({ ...TOPICS, busy: led(10, 2) }, { ...DOWN, disks: 'readable' }))
    const named = new Map<string, number | null>()
    await night.walk(async ({ action }) => {
      if (action.kind === 'elect') for (const { topic, leader } of action.leaders) named.set(topic, leader)
      return true
    })
    const leaders = contentsOf(night.simulator).map(({ topic, leader }) => [topic, leader] as const)
    expect(named).toEqual(new Map(leaders.filter(([name]) => name !== 'busy')))
  })

  test('is unknown if the only sign is a disk without any record', async () => {
    const night = await played(clusterOf({ unused: TOPICS.unused }, { ...DOWN, disks: 'readable' }))
    await night.walk()
    expect((await json(night, 'incident', 'show')).totals.unknown).toBe(1)
  })

  const HEALTHY = { orders: led(100, 2), unused: led(0, 2) }

  test.each([
    [CONTROLLERS, [3]],
    // A cluster that has been wiped looks the same to its brokers.
    [{}, [3, 1, 2]],
  ])('raises no question about running brokers where the controllers rule out a wipe (%o)', async (more, asked) => {
    const night = await played(clusterOf(HEALTHY, {}, more))
    await night.simulator.apply({ brokerDown: 3 })
    await night.run('declare', '--broker', '3', '--disks', 'intact')
    const steps: StepJson[] = (await json(night, 'status')).steps
    expect(steps.filter(({ kind }) => kind === 'declare').map(({ broker }) => broker)).toEqual(asked)
  })

  test.each([
    ['its own disk', false],
    ['a new disk', true],
  ])('after an outage, the controllers tell whether its leader has returned with %s', async (_, isReplaced) => {
    const night = await played(clusterOf(HEALTHY, {}, CONTROLLERS))
    const { simulator } = night
    for (const broker of [3, 1, 2]) await simulator.apply({ brokerDown: broker })
    if (isReplaced) await simulator.apply({ replaceLogDir: { broker: 2, path: '/a', electedAtOnce: true } })
    for (const broker of [2, 1]) await simulator.apply({ brokerUp: broker })
    await untilInSync(night, 1, 2)
    const { alarms, unsureLeaders } = await json(night, 'status')
    const suspected = [...alarms, ...unsureLeaders.flatMap(({ partitions }: { partitions: object[] }) => partitions)]
    expect(suspected.some(({ topic }) => topic === 'unused')).toBe(isReplaced)
  })

  test('a disk that was replaced and refilled before the outage casts no doubt on it', async () => {
    const night = await played(clusterOf(HEALTHY, {}, CONTROLLERS))
    const { simulator } = night
    await simulator.apply({ brokerDown: 2 })
    await simulator.apply({ replaceLogDir: { broker: 2, path: '/a' } })
    await simulator.apply({ brokerUp: 2 })
    await untilInSync(night, 1, 2, 3)
    for (const broker of [3, 1, 2]) await simulator.apply({ brokerDown: broker })
    for (const broker of [2, 1]) await simulator.apply({ brokerUp: broker })
    await untilInSync(night, 1, 2)
    expect(await json(night, 'status')).toMatchObject({ alarms: [], unsureLeaders: [] })
  })

  /** Broker 1 falls out of sync, and is read with a new disk while no one leads. */
  async function withReplacedFollower(): Promise<Played> {
    const night = await played(clusterOf(HEALTHY, {}, CONTROLLERS))
    const { simulator } = night
    for (const broker of [1, 3, 2]) await simulator.apply({ brokerDown: broker })
    await simulator.apply({ replaceLogDir: { broker: 1, path: '/a' } })
    await simulator.apply({ brokerUp: 1 })
    await night.run('status')
    await simulator.apply({ brokerUp: 2 })
    await untilInSync(night, 1, 2)
    return night
  }

  test('raises no alarm once a follower with a replaced disk has caught up, while a third replica is down', async () => {
    expect(await alarmsOf(await withReplacedFollower())).toEqual([])
  })

  test('is not called wiped once that follower has taken over', async () => {
    const night = await withReplacedFollower()
    for (const event of [{ brokerUp: 3 }, { brokerDown: 2 }, { brokerUp: 2 }]) await night.simulator.apply(event)
    await untilInSync(night, ...ALL)
    expect(contentsOf(night.simulator).map(({ leader }) => leader)).toEqual([1, 1])
    expect(await alarmsOf(night)).toEqual([])
  })
})
