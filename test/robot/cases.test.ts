import { describe, expect, onTestFinished, test } from 'vitest'
import { played } from './incident.js'
import { GIVEN_UP } from './loss-causes.js'
import { modelProgram } from './model-program.js'
import { runRobot } from './robot.js'
import type { World } from './world.js'
import {
  type Case,
  elect,
  fate,
  incidentOfCase,
  kill,
  LAGGING,
  replace,
  start,
  stop,
  write,
} from './written-incident.js'

// Whole recoveries to read: a cluster, what happened to it, and the steps that the robot is given. The oracle judges
// each as it does the seeded ones.

const CASES: Record<string, Case & { readonly steps: string }> = {
  'a last leader that returns needs no election, and live logs are saved first': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3)],
    steps: 'save declare start',
  },
  'a last leader that is gone is passed over': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3), fate(1, 'gone')],
    steps: 'save declare elect',
  },
  'a readable disk gives what the elected log lacks': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3), fate(1, 'readable')],
    steps: 'save declare inspect declare elect save produce',
  },
  'a readable disk is copied to a survivor, and nothing is produced again': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3), fate(1, 'readable')],
    operator: { acceptsCopy: true },
    steps: 'save declare inspect declare stop inspect copy start elect',
  },
  'a copy to the only survivor goes on while no broker answers, and what it displaces is produced again': {
    partitions: [[1, 2]],
    history: [
      write(5),
      stop(2),
      write(2),
      kill(1),
      start(2),
      elect(2),
      write(3),
      kill(2),
      start(1),
      stop(3),
      fate(3, 'gone'),
      fate(2, 'readable'),
    ],
    operator: { acceptsCopy: true },
    steps: 'save declare declare inspect declare stop inspect copy start elect produce',
  },
  'an emptied last leader starts only after the election': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3), fate(1, 'emptied')],
    steps: 'save declare declare elect giveUp start',
  },
  'an emptied leader that took writes is saved and stopped before any other start': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, replace(1), start(1), write(4)],
    steps:
      'declare disableUnclean save stop declare declare declare start start elect giveUp start produce restoreUnclean',
  },
  'the controllers show that it was emptied, and that unclean election is off': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, replace(1), start(1), write(4)],
    operator: { readsControllers: true },
    steps: 'save stop declare declare declare start start elect giveUp start produce',
  },
  'the controllers give the start order while every broker is down': {
    partitions: [[1, 2, 3]],
    history: LAGGING,
    operator: { readsControllers: true },
    steps: 'declare declare declare start save start start',
  },
  'an inspected disk is asked for only if it holds more': {
    partitions: [[1, 2, 3]],
    history: [...LAGGING, start(2), start(3), fate(1, 'readable')],
    operator: { inspects: true },
    steps: 'save declare declare inspect declare elect save produce',
  },
  'an inspected disk that holds nothing of its own is neither mounted nor given up': {
    partitions: [[1, 2, 3]],
    history: [write(10), stop(3), stop(2), kill(1), start(2), start(3), fate(1, 'readable')],
    operator: { inspects: true },
    steps: 'save declare elect',
  },
  'a broker with one emptied directory keeps the lead of what its other one holds': {
    partitions: [
      [1, 2],
      [[1, '/b'], 2],
    ],
    history: [write(5), write(5, 1), stop(2), write(3), write(3, 1), kill(1), start(2), fate(1, 'emptied', '/b')],
    mountsIntact: true,
    steps: 'save declare inspect elect giveUp start',
  },
  'unclean election is off while replicas return, and on again afterwards': {
    partitions: [[1, 2], [3]],
    config: { 'unclean.leader.election.enable': 'true' },
    history: [write(5), stop(2), write(3), kill(1)],
    steps: 'disableUnclean declare declare start save start restoreUnclean',
  },
  'the only copy is saved from its disk before the partition comes back empty': {
    partitions: [[1], [2]],
    history: [write(5), kill(1), fate(1, 'readable')],
    steps: 'declare inspect save recreate produce',
  },
  'a partition with fewer replicas than min ISR, and than partition 0, takes its replay': {
    partitions: [[2, 3], [1]],
    config: { 'min.insync.replicas': '2' },
    history: [write(5, 1), kill(1), fate(1, 'readable')],
    steps: 'declare inspect save recreate produce',
  },
  'replicas move off brokers that are gone until min ISR holds': {
    partitions: [
      [1, 2],
      [3, 2],
    ],
    config: { 'min.insync.replicas': '2' },
    history: [write(5), kill(1), fate(1, 'gone')],
    steps: 'declare reassign',
  },
  'a failed directory that is repaired brings its only copy back': {
    partitions: [[[1, '/b']], [2]],
    history: [write(5), { failLogDir: { broker: 1, path: '/b' } }],
    steps: 'declare stop start',
  },
  'the best live log is saved although its broker has a failed directory': {
    partitions: [
      [1, 2],
      [[2, '/b'], 3],
    ],
    history: [write(5), { failLogDir: { broker: 2, path: '/b' } }, stop(2), kill(1), start(2)],
    steps: 'save declare declare start stop start',
  },
  'what a stop puts out of reach is saved first': {
    partitions: [
      [1, 2],
      [[1, '/b'], 2],
    ],
    history: [write(5), write(5, 1), stop(2), write(3, 1), kill(1), replace(1), start(1)],
    steps: 'declare declare disableUnclean save stop wait start elect start restoreUnclean',
  },
}

/** The first thing that a starting broker does. */
function register({ cluster }: World, id: number): void {
  const broker = cluster.brokers.get(id)!
  broker.brokerEpoch = cluster.metadataLog.end
  cluster.metadataLog.brokerRegistered(broker)
}

describe('the steps of a recovery', () => {
  test.each(Object.entries(CASES))('%s', async (_, recovery) => {
    const { steps, failures, story } = await runRobot(incidentOfCase(recovery), modelProgram)
    expect({ steps: steps.join(' '), failures }, story).toEqual({ steps: recovery.steps, failures: [] })
  })

  test.each([
    [
      'before',
      [
        [1, 3],
        [1, 2, 3],
      ],
    ],
    [
      'after',
      [
        [1, 2, 3],
        [1, 3],
      ],
    ],
  ])('stopping an emptied leader %s its follower loses no record', async (_, partitions) => {
    const emptied = [write(10), write(10, 1), stop(3), stop(2), kill(1), replace(1), start(1), start(2)]
    const incident = incidentOfCase({ partitions, history: [...emptied, write(4), write(4, 1)] })
    const { failures, losses, story } = await runRobot(
      { ...incident, hasProducers: true, mountsIntact: true },
      modelProgram,
    )
    expect({ failures, losses }, story).toEqual({ failures: [], losses: [] })
    // Writes between the last save and the stop are only on that broker's disk. An operator who cannot mount it is asked.
    const unmounted = await runRobot({ ...incident, hasProducers: true }, modelProgram)
    expect([unmounted.failures, unmounted.losses.filter(({ cause }) => cause !== GIVEN_UP)]).toEqual([[], []])
  })

  test.each([
    ['without the controllers, a wrong "intact" starts it as leader', false, ['start-2', 'start-1']],
    ['the controllers overrule a wrong "intact"', true, ['start-2', 'elect', 'start-1']],
  ])('a last leader returned emptied and stopped before the record began: %s', async (_, readsControllers, order) => {
    const history = [...LAGGING, replace(1), start(1), stop(1), start(3)]
    const world = await played(incidentOfCase({ partitions: [[1, 2]], history }))
    const program = await modelProgram(world, async () => {}, readsControllers)
    onTestFinished(program.close)
    for (const broker of [1, 2]) await program.declare({ broker, disks: 'intact', logDir: null, mounted: [] })
    const steps = (await program.steps()).filter(({ kind }) => kind === 'start' || kind === 'elect')
    expect(steps.map(({ id }) => id)).toEqual(order)
  })

  test.each([
    ['has registered', (world: World) => register(world, 1)],
    ['answers, and is still fenced', (world: World) => world.play({ brokerFenced: 1 })],
  ])('the start of a broker whose disk was read stays the next step once it %s', async (_, begin) => {
    const world = await played(incidentOfCase({ partitions: [[1], [2]], history: [write(5), kill(1)] }))
    const program = await modelProgram(world, async () => {}, true)
    onTestFinished(program.close)
    const next = async () => (await program.steps()).find(({ state }) => state === 'ready')!
    await program.declare({ broker: 1, disks: 'intact', logDir: null, mounted: world.disksOf(1) })
    await program.run(await next(), false)
    expect(await next()).toMatchObject({ id: 'start-1' })
    await begin(world)
    expect(await next()).toMatchObject({ id: 'start-1' })
  })

  test('an inspection that shows records only on that disk raises the question for its path again', async () => {
    const history = [...LAGGING, start(2), fate(3, 'gone'), fate(1, 'readable')]
    const world = await played(incidentOfCase({ partitions: [[1, 2]], history }))
    const program = await modelProgram(world, async () => {})
    onTestFinished(program.close)
    const next = async () => (await program.steps()).find(({ state }) => state === 'ready')!
    await program.run(await next(), false)
    await program.declare({ broker: 1, disks: 'readable', logDir: null, mounted: [] })
    await program.declare({ broker: 3, disks: 'gone', logDir: null, mounted: [] })
    await program.declare({ broker: 1, disks: 'readable', logDir: null, mounted: [] })
    expect(await next()).toMatchObject({ kind: 'elect' })
    await program.inspect(1, world.disksOf(1))
    expect(await next()).toMatchObject({ question: 'mount', partitions: [{ topic: 't', partition: 0 }] })
  })

  test('a new broker is asked for if none will return', async () => {
    const history = [write(5), kill(1), kill(2), kill(3)]
    const world = await played(incidentOfCase({ partitions: [[1, 2]], history }))
    const program = await modelProgram(world, async () => {}, true)
    onTestFinished(program.close)
    for (const broker of [1, 2, 3]) await program.declare({ broker, disks: 'gone', logDir: null, mounted: [] })
    expect((await program.steps()).at(-1)?.reason).toMatch(/start a new one/)
  })

  test('the restart of a fenced broker raises no question about its disks', async () => {
    const world = await played(incidentOfCase({ partitions: [[1], [2]], history: [write(5), { brokerFenced: 1 }] }))
    const program = await modelProgram(world, async () => {})
    onTestFinished(program.close)
    const next = async () => (await program.steps()).find(({ state }) => state === 'ready')?.id
    expect(await next()).toBe('start-1')
    await world.play(stop(1))
    expect(await next()).toBe('start-1')
    await world.play(start(1))
    expect(await next()).toBeUndefined()
  })
})
