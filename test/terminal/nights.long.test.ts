import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, describe, expect, it } from 'vitest'
import type { Scenario } from '../../src/simulator/scenario/scenario-schema.js'
import { calmNight } from './harness/calm-night.js'
import { emptiedLeaderNight } from './harness/emptied-leader-night.js'
import { lossOf, partitionKinds, RACK_OUTAGE, rackOutage } from './harness/rack-outage.js'
import { readyToElect } from './harness/ready-to-elect.js'
import type { ScreenProgram } from './harness/screen-program.js'
import { acknowledge, moveTo, type SimulatedConsoles, simulatedConsoles } from './harness/simulated-console.js'

// Proves, in a real pty against a simulated cluster: whole nights, from what is wrong first to the report. What changes meanwhile changes nothing that
// was marked or planned, and nothing is sent but what was shown.

const nights: SimulatedConsoles[] = []
afterEach(async () => {
  for (const night of nights.splice(0)) await night.stop()
})

async function night(scenario: Scenario): Promise<SimulatedConsoles> {
  const started = await simulatedConsoles(scenario)
  nights.push(started)
  return started
}

/** Everything in one line, as a reader takes it. */
const flat = (screen: ScreenProgram) => screen.lines().join(' ').replace(/\s+/g, ' ')
const marked = (screen: ScreenProgram) => screen.lines().flatMap((line) => /^[> ]\* (\S+)/.exec(line)?.[1] ?? [])
const wholeNumber = (number: number) => number.toLocaleString('en-US')

/** Every election is of partitions that had no leader, as is the first re-ordering of each; and nothing names all. */
function expectHarmlessWrites(started: SimulatedConsoles, elected: ReadonlySet<string>): void {
  const touched = new Set<string>()
  const asked: string[] = []
  for (const { api, named, led } of started.writes()) {
    expect(named).not.toBeNull()
    for (const name of named ?? []) expect(elected).toContain(name)
    if (api === 'ElectLeaders') {
      expect(led).toEqual([])
      asked.push(...(named ?? []))
    } else {
      expect(led.filter((name) => !touched.has(name))).toEqual([])
    }
    for (const name of named ?? []) touched.add(name)
  }
  expect(asked.sort()).toEqual([...elected].sort())
}

describe('a rack outage', () => {
  const kinds = partitionKinds()
  const of = (...wanted: string[]) => [...kinds].filter(([, { kind }]) => wanted.includes(kind)).map(([name]) => name)
  const lost = (names: readonly string[]) =>
    wholeNumber(names.reduce((sum, name) => sum + lossOf(name, kinds.get(name)!.kind), 0))

  it('1,200 of 1,800 offline, a broker returns while the plan is made: what it brings leaves the plan, the rest is elected', async () => {
    const started = await night(rackOutage())
    const before = started.assignments()
    const screen = await started.open({ rows: 60 })
    const rowOf = (kind: string) => new RegExp(`^> +(${of(kind).join('|')}) `, 'm')
    await screen.waitFor('1,200 OFFLINE of 1,800, in 4 topics')
    await screen.waitFor('6/9 brokers up')
    // Each has a replica on a missing broker, which the steps start first.
    await screen.waitFor(/1,200 (partitions )?waiting for a broker to start/)
    await screen.waitFor('DO NOW: Save ')

    // Marked: some that wait for 8, and some for 7.
    screen.send('s/payments\r')
    await screen.waitFor('(filter payments)')
    for (const kind of ['waitFor8', 'waitFor7', 'waitFor8', 'waitFor7']) {
      await moveTo(screen, rowOf(kind))
      const count = marked(screen).length + 1
      screen.send(' ')
      await screen.waitFor(`${count} marked`)
    }
    const marks = marked(screen)
    expect(marks.map((name) => kinds.get(name)?.kind.at(-1)).sort()).toEqual(['7', '7', '8', '8'])
    const stays = marks.filter((name) => kinds.get(name)?.kind === 'waitFor7')
    screen.send('k')
    await screen.waitFor(new RegExp(`^>\\* ${stays[1]} `, 'm'))

    // A and B, if the rack is gone; then the cursor on one that stays, some way down.
    screen.send('b')
    await screen.waitFor('Type "gone 7 8 9"')
    screen.send('gone 7 8 9\r')
    await screen.waitFor('1,190 to elect')
    await screen.waitFor('>4 Plan')
    await moveTo(screen, rowOf('waitFor7'), 200)
    const here = rowOf('waitFor7').exec(screen.text())?.[1]
    await screen.waitFor((lines) => lines.join('\n').includes(`─ ${here} `))
    expect(started.writes()).toEqual([])

    await started.simulator.apply({ brokerUp: 8 })
    await screen.waitFor('650 to elect')
    await screen.waitFor('240 CHANGED')
    await screen.waitFor((lines) => lines.join('\n').includes('300 not offline any more'))
    await screen.waitFor((lines) => lines.join('\n').includes(' 900 OFFLINE'))
    // What changed stands on top now: the cursor went down with its partition.
    await screen.waitFor((lines) => lines.join('\n').includes(`─ ${here} `))

    // Told, and left alone by everything else.
    screen.send('1')
    await screen.waitFor('900 OFFLINE of 1,800')
    await screen.waitFor('7/9 brokers up')
    await screen.waitFor(/660 (partitions )?waiting for a broker to start/)
    await screen.waitFor(readyToElect(240))
    await screen.waitFor(/\(filter payments\).* 4 marked/)
    // A filter also finds partitions that have a leader again.
    expect(marked(screen)).toEqual(marks)
    expect(screen.text()).toMatch(new RegExp(`^>\\* ${stays[1]} `, 'm'))
    screen.send('p')
    await screen.waitFor('Type "gone 7"')
    screen.send('\x1b')
    await screen.waitFor((lines) => !lines.join('\n').includes('Type "gone 7"'))
    screen.send('5')
    await screen.waitFor('Broker 8 is up, was down.')
    screen.send('g')
    await screen.waitFor((lines) => /Online again, elected by Kafka, on broker 8: /.test(lines.join(' ')))

    // What is left of the plan, as it was seen.
    const first = of('electable', 'waitFor7')
    screen.send('4')
    await screen.waitFor('650 to elect')
    screen.send('a')
    await acknowledge(screen, 'elect 650 partitions')
    await screen.waitFor(() => flat(screen).includes('250 more on the Plan screen are NOT elected'))
    expect(started.writes()).toEqual([])
    screen.send('elect 650 partitions\r')
    await screen.waitFor('650 elected')
    await screen.waitFor(`${lost(first)} + ? offsets, by the plan`)
    await screen.waitFor(' 250 OFFLINE')

    // Then what changed, once it was looked at: 8 is read now, and would lose records.
    const second = of('electableWith8')
    screen.send('4')
    await screen.waitFor('240 CHANGED')
    screen.send('c')
    await screen.waitFor('240 to elect')
    screen.send('a')
    await acknowledge(screen, 'elect 240 partitions')
    screen.send('elect 240 partitions\r')
    await screen.waitFor('240 elected')
    await screen.waitFor(`${lost(second)} offsets, by the plan`)
    await screen.waitFor(' 10 OFFLINE')
    screen.send('q')
    expect((await screen.exited).code).toBe(0)
    await screen.waitFor(() => flat(screen).includes('10 of 1,800 partitions offline'))
    await screen.waitFor((lines) => lines.join('\n').includes('last recovery: 240 elected'))

    expectHarmlessWrites(started, new Set([...first, ...second]))
    expect(started.assignments()).toEqual(before)
    for (const { topic, partition, leader } of started.simulator.inspect().partitions()) {
      const { kind, best } = kinds.get(`${topic}-${partition}`)!
      const expected = kind === 'waitFor8' ? 8 : kind === 'contested' ? -1 : best
      expect([topic, partition, leader]).toEqual([topic, partition, expected])
    }
    const reports = readdirSync(join(started.home, 'reports')).sort()
    expect(
      reports.map((name) => JSON.parse(readFileSync(join(started.home, 'reports', name), 'utf8')).summary),
    ).toEqual([
      { elected: 650, skipped: 10 },
      { elected: 240, skipped: 10 },
    ])
    expect(RACK_OUTAGE.offline).toBe(1_200)
  })
})

describe('state Z', () => {
  it('the alarm first; its steps are followed, exactly its partitions are elected, and nothing is lost', async () => {
    const started = await night(emptiedLeaderNight())
    const before = started.assignments()
    const logs = ends(started)
    const screen = await started.open()
    const lines = await screen.waitFor('Press ! for the steps')
    expect(lines[2]).toMatch(/^! Broker 4 \(127\.0\.0\.1\) is up with an EMPTY log of 15 partitions/)
    // No broker is to be started while it stands.
    await screen.waitFor(/^> +ledger-0 +stop broker 4 first/m)
    expect(screen.text()).not.toMatch(/DO NOW: Start/)

    screen.send('!')
    await screen.waitFor('DANGER: Stop broker 4 now')
    // Too early: nothing is sent for what would make 4 the leader.
    screen.send('p')
    await screen.waitFor('nothing to elect')
    await screen.waitFor((lines) => lines.join('\n').includes('15 need your decision'))
    screen.send('a')
    await screen.waitFor('There is nothing to elect')
    screen.send('\x1b')
    await screen.waitFor('DANGER: Stop broker 4 now')
    expect(started.writes()).toEqual([])

    await started.simulator.apply({ brokerDown: 4 })
    await screen.waitFor('done: Stop broker 4')
    screen.send('p')
    await screen.waitFor('15 to elect')
    await screen.waitFor((lines) => lines.join('\n').includes('Plan for the 15 of the alarm about broker 4'))
    screen.send('a')
    const text = 'elect 15 partitions'
    await acknowledge(screen, text)
    screen.send(`${text}\r`)
    await screen.waitFor('15 elected')
    await screen.waitFor('may have lost more (?): broker')
    // What only waits for 4's other directory was left alone.
    expect(started.leaderOf('audit', 0)).toBe(-1)

    screen.send('1')
    await screen.waitFor('waiting for a broker to start')
    screen.send('!')
    await screen.waitFor('broker 4, step ')
    await screen.waitFor((lines) => !/DANGER|Elect .* (15 partitions|ledger)/.test(lines.join('\n')))
    await started.simulator.apply({ brokerUp: 4 })
    await screen.waitFor((lines) => !lines[0]?.includes('OFFLINE'))
    await screen.waitFor('3/4 brokers up')
    expect(started.leaderOf('audit', 0)).toBe(4)

    const ledger = Array.from({ length: 15 }, (_, partition) => `ledger-${partition}`)
    expectHarmlessWrites(started, new Set(ledger))
    expect(started.assignments()).toEqual(before)
    // Every log is at least what it was, and the emptied one has all of its leader's.
    const after = ends(started)
    for (const [name, end] of Object.entries(logs)) expect(after[name], name).toBeGreaterThanOrEqual(end)
    for (const name of ledger) expect(after[`${name} on 4`]).toBe(after[`${name} on 1`])
    screen.send('q')
    expect((await screen.exited).code).toBe(0)
    await screen.waitFor(() => flat(screen).includes('0 of 18 partitions offline'))
  })
})

describe('a plan that two consoles share', () => {
  it('made at 60x20, exported; what has changed when the second opens it at 120x40 is named and left out', async () => {
    const started = await night(sharedNight())
    const before = started.assignments()
    const small = await started.open({ columns: 60, rows: 20 })
    await small.waitFor(readyToElect(13))
    await small.waitFor(/6 (partitions )?waiting for a broker to start/)
    small.send('b')
    await small.waitFor('Type "gone 4"')
    small.send('gone 4\r')
    await small.waitFor('19 to elect')
    small.send('x')
    await small.waitFor('never overwritten')
    small.send('\x15night.json\r')
    await small.waitFor('Written, mode 0600')
    small.send('q')
    expect((await small.exited).code).toBe(0)
    const path = join(started.home, 'night.json')
    const file = readFileSync(path, 'utf8')
    const { planId, partitions } = JSON.parse(file)
    expect(partitions).toHaveLength(19)

    // 4 is back: it leads what it led last, and loses records of what it is a mere replica of.
    await started.simulator.apply({ brokerUp: 4 })
    const wide = await started.open({ columns: 120, rows: 40 })
    await wide.waitFor(readyToElect(18))
    wide.send(':open plan night.json\r')
    await wide.waitFor('13 to elect')
    await wide.waitFor('5 CHANGED')
    await wide.waitFor('1 not offline any more')
    await wide.waitFor((lines) => lines.join('\n').includes(`Plan ${path}: `))
    for (const partition of [0, 1, 2, 3, 4]) {
      expect(wide.text()).toMatch(new RegExp(`stock-${partition} +- .*CHANGED`))
    }
    wide.send('g')
    await wide.waitFor(/─ stock-0 /)
    await wide.waitFor(() =>
      flat(wide).includes('CHANGED since it was planned, and skipped: broker 4 was unread, and would lose records'),
    )
    await wide.waitFor(/refunds-0 .*led by 4 now/)
    wide.send('a')
    await acknowledge(wide, 'elect 13 partitions')
    await wide.waitFor(() => flat(wide).includes('5 more on the Plan screen are NOT elected'))
    expect(started.writes()).toEqual([])
    wide.send('elect 13 partitions\r')
    await wide.waitFor('13 elected')

    const orders = Array.from({ length: 12 }, (_, partition) => `orders-${partition}`)
    expectHarmlessWrites(started, new Set(['__consumer_offsets-0', ...orders]))
    expect(started.assignments()).toEqual(before)
    expect(started.leaderOf('stock', 0)).toBe(-1)
    expect(started.leaderOf('refunds', 0)).toBe(4)
    expect(readFileSync(path, 'utf8')).toBe(file)
    const [report = ''] = readdirSync(join(started.home, 'reports'))
    const written = JSON.parse(readFileSync(join(started.home, 'reports', report), 'utf8'))
    expect(written.plan.planId).toBe(planId)
    expect(written.summary).toEqual({ elected: 13 })
  })
})

/** The calm night, and broker 4: down, a replica of `stock` without a role that missed its last epoch, the last leader of `refunds`. */
function sharedNight(): Scenario {
  const calm = calmNight()
  const log = (logEndOffset: number, epochs: [number, number][] = [[0, 0]]) => ({
    logDir: '/d',
    logStartOffset: 0,
    logEndOffset,
    epochs,
    highWatermark: 35,
  })
  const offline = (partition: number, elr: number[]) => ({
    partition,
    assignment: [4, 1, 2],
    leader: -1,
    leaderEpoch: 4,
    isr: [],
    elr,
    lastKnownElr: elr,
    logs:
      elr.length > 0
        ? { 1: log(50), 2: log(60), 4: log(65) }
        : {
            1: log(50),
            2: log(60, [
              [0, 0],
              [3, 35],
            ]),
            4: log(40),
          },
  })
  return {
    ...calm,
    brokers: [...calm.brokers, { id: 4, state: 'down', logDirs: ['/d'] }],
    topics: [
      ...calm.topics.filter(({ name }) => name !== 'payments'),
      { name: 'refunds', partitions: [offline(0, [4])] },
      { name: 'stock', partitions: [0, 1, 2, 3, 4].map((partition) => offline(partition, [])) },
    ],
  }
}

/** Where every log ends: `topic-partition on broker`. */
function ends({ simulator }: SimulatedConsoles): Readonly<Record<string, number>> {
  return Object.fromEntries(
    [...simulator.inspect().partitions()].flatMap(({ topic, partition, logs }) =>
      [...logs].map(([broker, { logEndOffset }]) => [`${topic}-${partition} on ${broker}`, logEndOffset]),
    ),
  )
}
