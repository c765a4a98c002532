import { describe, expect, onTestFinished, test } from 'vitest'
import { electionAlternativeText } from '../../src/assessment/steps/elect-text.js'
import { scenarioOf } from '../simulator/client.js'
import { accountOf } from './account.js'
import { modelProgram } from './model-program.js'
import type { Program, RobotStep } from './program.js'
import { World } from './world.js'

// Outages in which brokers wait for each other. Each is played under every naming of its brokers, since ids break ties.

type Name = 'a' | 'b' | 'c'
/** The log end, then the high watermark, then the offset from which a later epoch has written. */
type Log = readonly [end: number, highWatermark?: number, laterFrom?: number]

interface Offline {
  readonly topic?: string
  readonly elr: readonly Name[]
  readonly last: Name
  readonly logs: Partial<Record<Name, Log>>
}

interface Outage {
  /** How brokers a and b stopped. Broker c runs. */
  readonly stops: readonly ['clean' | 'kill', 'clean' | 'kill']
  readonly partitions: readonly Offline[]
}

const NAMINGS = ['abc', 'acb', 'bac', 'bca', 'cab', 'cba']

function worldOf({ stops, partitions }: Outage, naming: string): World {
  const id = (name: string): number => naming.indexOf(name) + 1
  const brokers = [
    ...stops.map((stopped, index) => ({ id: id('ab'[index]!), logDirs: ['/a'], state: 'down', stopped })),
    { id: id('c'), logDirs: ['/a'] },
  ]
  const topics = partitions.map(({ topic, elr, last, logs }, index) => {
    const stored = Object.entries(logs).map(([name, [end, highWatermark = end, laterFrom]]) => {
      const epochs =
        laterFrom === undefined
          ? [[0, 0]]
          : [
              [0, 0],
              [2, laterFrom],
            ]
      return [id(name), { logDir: '/a', logStartOffset: 0, logEndOffset: end, highWatermark, epochs }] as const
    })
    const roles = { leader: -1, leaderEpoch: 5, isr: [], elr: elr.map(id).sort(), lastKnownElr: [id(last)] }
    const partition = { partition: 0, assignment: stored.map(([broker]) => broker), ...roles }
    const config = { 'min.insync.replicas': String(elr.length) }
    return { name: topic ?? `t${index}`, config, partitions: [{ ...partition, logs: Object.fromEntries(stored) }] }
  })
  return new World(scenarioOf({ brokers: brokers.sort((x, y) => x.id - y.id), topics }))
}

/** Follows the steps. Gives the starts and elections with the brokers' names, and the offsets that were truncated. */
async function recover(world: World, program: Program, hasPaths: boolean, naming = 'abc') {
  const did: string[] = []
  const asked: RobotStep[] = []
  for (let turn = 0; turn < 40; turn++) {
    const step = (await program.steps()).find(({ state }) => state === 'ready')
    if (step === undefined) {
      const { truncated, saved } = accountOf(await program.ending())
      return { did: did.join(', '), truncated, unsaved: truncated - saved, asked }
    }
    const broker = step.broker!
    if (step.kind === 'declare') {
      const mounted = hasPaths || step.question === 'mount' ? world.disksOf(broker) : []
      if (step.question === 'mount') asked.push(step)
      await program.declare({ broker, disks: 'intact', logDir: null, mounted })
    } else if (step.kind === 'start') await world.play({ brokerUp: broker })
    else if (step.kind === 'stop') await world.play({ brokerDown: broker })
    else if (step.args === null) throw new Error(`unexpected step: ${step.title}`)
    else await program.run(step, false)
    if (step.kind === 'start' || step.kind === 'stop') did.push(`${step.kind} ${naming[broker - 1]}`)
    for (const { topic } of step.kind === 'elect' ? step.partitions : []) {
      did.push(`elect ${naming[world.cluster.partition(topic, 0)!.registration.current.leader - 1]}`)
    }
  }
  throw new Error(`the steps do not end\n${world.story.join('\n')}`)
}

async function opened(world: World, readsControllers = false): Promise<Program> {
  const program = await modelProgram(world, async () => {}, readsControllers)
  onTestFinished(program.close)
  return program
}

/** Each of a and b led one partition last, and holds 4 records of it that the other lacks. */
const CROSSED: readonly Offline[] = [
  { elr: ['a', 'b'], last: 'a', logs: { a: [304, 300], b: [300], c: [100] } },
  { elr: ['a', 'b'], last: 'b', logs: { a: [300], b: [304, 300], c: [100] } },
]

const OUTAGES: Record<string, Outage & { hasPaths: boolean; did: RegExp; truncated: number }> = {
  'two killed brokers with crossed tails just start': {
    stops: ['kill', 'kill'],
    partitions: CROSSED,
    hasPaths: true,
    did: /^start ., start .$/,
    truncated: 0,
  },
  'they do so without paths, too': {
    stops: ['kill', 'kill'],
    partitions: CROSSED,
    hasPaths: false,
    did: /^start ., start .$/,
    truncated: 0,
  },
  'an unread last leader starts first, and leads after a clean stop': {
    stops: ['clean', 'clean'],
    partitions: [CROSSED[0]!],
    hasPaths: false,
    did: /^start a, start b$/,
    truncated: 0,
  },
  'after a kill its tail is saved before the other replica leads': {
    stops: ['kill', 'clean'],
    partitions: [CROSSED[0]!],
    hasPaths: false,
    did: /^start a, stop a, start b, start a$/,
    truncated: 4,
  },
  'after clean stops one uncommitted tail is saved, and the stale replica is not elected': {
    stops: ['clean', 'clean'],
    partitions: CROSSED,
    hasPaths: true,
    did: /^start ., start .$/,
    truncated: 4,
  },
  'of two tails the longer one keeps its offsets': {
    stops: ['clean', 'clean'],
    partitions: [CROSSED[0]!, { ...CROSSED[1]!, logs: { a: [300], b: [309, 300], c: [100] } }],
    hasPaths: true,
    did: /^start b, start a$/,
    truncated: 4,
  },
  'committed records outweigh a longer uncommitted tail': {
    stops: ['kill', 'clean'],
    partitions: [
      { elr: ['a'], last: 'a', logs: { b: [70, 70, 64], a: [61], c: [64] } },
      { elr: ['a', 'b'], last: 'a', logs: { a: [400, 300], b: [300] } },
    ],
    hasPaths: true,
    did: /^start b, elect b, start a$/,
    truncated: 100,
  },
  "the records above a killed broker's checkpoint outweigh fewer committed ones": {
    stops: ['kill', 'kill'],
    partitions: [
      { elr: ['a'], last: 'a', logs: { b: [70], a: [61] } },
      { elr: ['b'], last: 'b', logs: { a: [424, 300], b: [300] } },
    ],
    hasPaths: true,
    did: /^start a, elect a, start b$/,
    truncated: 9,
  },
  'an internal topic outweighs more committed records of another': {
    stops: ['clean', 'clean'],
    partitions: [
      { topic: '__consumer_offsets', elr: ['a'], last: 'a', logs: { a: [10], b: [12] } },
      { elr: ['b'], last: 'b', logs: { a: [50], b: [10] } },
    ],
    hasPaths: true,
    did: /^start b, elect b, start a$/,
    truncated: 40,
  },
  'a last leader that lost its tail is passed over': {
    stops: ['kill', 'kill'],
    partitions: [{ elr: ['a', 'b'], last: 'a', logs: { a: [85, 80], b: [100], c: [20] } }],
    hasPaths: true,
    did: /^start b, elect b, start a$/,
    truncated: 0,
  },
  'without paths it is stopped again, until the other log is read': {
    stops: ['kill', 'kill'],
    partitions: [{ elr: ['a', 'b'], last: 'a', logs: { a: [85, 80], b: [100], c: [20] } }],
    hasPaths: false,
    did: /^start a, stop a, start b, elect b, start a$/,
    truncated: 0,
  },
  'an unread last leader may have lost far more than the first save covers': {
    stops: ['kill', 'clean'],
    partitions: [{ elr: ['a'], last: 'a', logs: { a: [200], c: [1_500] } }],
    hasPaths: false,
    did: /^start a$/,
    truncated: 1_300,
  },
}

describe.each(Object.entries(OUTAGES))('%s', (_, outage) => {
  test.each(NAMINGS)('brokers 1 to 3 are %s', async (naming) => {
    const world = worldOf(outage, naming)
    expect(await recover(world, await opened(world), outage.hasPaths, naming)).toMatchObject({
      did: expect.stringMatching(outage.did),
      truncated: outage.truncated,
      unsaved: 0,
    })
  })
})

describe('an unclean election by someone else, before the first reading', () => {
  async function afterElection(leader: number): Promise<World> {
    const partitions: Offline[] = [{ elr: ['a'], last: 'a', logs: { a: [50], b: [30], c: [30] } }]
    const world = worldOf({ stops: ['kill', 'clean'], partitions }, 'abc')
    await world.play({ brokerUp: 2 })
    await world.play({ elect: { topic: 't0', partition: 0, leader } })
    await world.play({ appendRecords: { topic: 't0', partition: 0, records: 5 } })
    return world
  }

  test.each([2, 3])(
    'the controllers show that of broker %i, so the old disk is asked for and saved',
    async (leader) => {
      const world = await afterElection(leader)
      expect(await recover(world, await opened(world, true), false)).toMatchObject({
        asked: [{ broker: 1, partitions: [{ topic: 't0', partition: 0 }] }],
        truncated: 20,
        unsaved: 0,
      })
    },
  )

  test('without the controllers, the start says what it may truncate', async () => {
    const program = await opened(await afterElection(3))
    await program.declare({ broker: 1, disks: 'intact', logDir: null, mounted: [] })
    const start = (await program.steps()).find(({ kind }) => kind === 'start')
    expect(start?.reason).toMatch(/not read, and a start truncates .* --log-dir/)
  })

  test('a clean change of leader raises no question', async () => {
    const topics = [{ name: 't0', partitionCount: 3, replicationFactor: 3 }]
    const world = new World(scenarioOf({ topics }))
    await world.play({ brokerDown: { broker: 1, kill: true } })
    expect(await recover(world, await opened(world, true), false)).toMatchObject({ did: 'start a', asked: [] })
  })
})

test('the start of a broker that lost an only replica says so, and promises no recovery', async () => {
  const partitions: Offline[] = [{ elr: ['a'], last: 'a', logs: { a: [50] } }]
  const program = await opened(worldOf({ stops: ['kill', 'clean'], partitions }, 'abc'))
  await program.declare({ broker: 1, disks: 'emptied', logDir: null, mounted: [] })
  const start = (await program.steps()).find(({ kind }) => kind === 'start')
  expect(start?.reason).toBe('ALL records of t0-0 are lost, unless its old disk is declared first.')
})

test('a start names the offsets that it costs, and an election warns of the start that it avoids', async () => {
  const outage = OUTAGES['committed records outweigh a longer uncommitted tail']!
  const world = worldOf(outage, 'abc')
  await recover(world, await opened(world), true)
  const story = world.story.join('\n')
  const [, alternative] = /alternative:\{brokers:\[1\],extra:\[(.*?)\]/.exec(story) ?? []
  expect(
    electionAlternativeText({
      kind: 'elect',
      leaders: [],
      plans: [],
      alternative: { brokers: [1], extra: JSON.parse(`[${alternative}]`) },
    }),
  ).toBe(
    'Do not start broker 1 first: that can truncate at least 9 possibly committed offsets, which this election avoids.',
  )
  const fresh = worldOf(outage, 'abc')
  const program = await opened(fresh)
  for (const broker of [1, 2])
    await program.declare({ broker, disks: 'intact', logDir: null, mounted: fresh.disksOf(broker) })
  const next = async () => (await program.steps()).find(({ state }) => state === 'ready')!
  while ((await next()).kind !== 'start') await program.run(await next(), false)
  expect((await next()).reason).toMatch(/leaders after this start lack records/)
})
