import { expect, test } from 'vitest'
import { log, scenarioOf } from '../simulator/client.js'
import { compareCosts, costMeter, FREE, newestFirst } from './cost.js'
import { canMount, type Hazard, type Incident, incidentOf, PLAIN_OPERATOR, played } from './incident.js'
import { calmed, judge } from './judge.js'
import { modelProgram } from './model-program.js'
import type { OpenProgram, Program, RobotStep } from './program.js'
import { idsIn } from './records.js'
import { runRobot } from './robot.js'
import { electNewest, restart } from './runbook.js'
import { Search } from './search.js'
import { selectedSeeds } from './survey.js'
import type { Move, World } from './world.js'
import { kill } from './written-incident.js'

/** The real guide with one fault put in. */
function faulty(change: (program: Program, world: World) => Partial<Program>): OpenProgram {
  return async (world, ...settings) => {
    const program = await modelProgram(world, ...settings)
    return { ...program, ...change(program, world) }
  }
}

function withSteps(change: (open: RobotStep[]) => RobotStep[]): OpenProgram {
  return faulty(({ steps }) => ({ steps: async () => change((await steps()).filter(({ state }) => state !== 'done')) }))
}

/** These steps come last, so the recovery ends where the first of them would begin. */
function endingBefore(kind: string): OpenProgram {
  return withSteps((all) => (all[0]?.kind === kind ? [] : all))
}

const reversedStarts = withSteps((all) => {
  const last = all.findLast(({ kind }) => kind === 'start')
  return all[0]?.kind === 'start' ? [{ ...last!, state: 'ready' }] : all
})

const worstLogFirst = faulty(({ run }, world) => ({
  async run(step, isKilled) {
    if (step.kind !== 'elect') return run(step, isKilled)
    for (const place of step.partitions) {
      const partition = world.cluster.partition(place.topic, place.partition)!
      const live = partition.registration.current.replicas.filter((id) => world.cluster.isReplicaOnline(partition, id))
      const leader = live.sort((a, b) => newestFirst(partition.log(a)!, partition.log(b)!)).at(-1)!
      await world.play({ elect: { ...place, leader } })
    }
  },
}))

/** The first incident in which a fault is found. The real guide must be free of that failure there. */
async function expectFound(kind: string, program: OpenProgram, ...hazards: Hazard[]): Promise<void> {
  const drawn = async (seed: number) =>
    calmed({ ...(await incidentOf(seed, { ...PLAIN_OPERATOR, hazards })), mountsIntact: true })
  for (let seed = -1; seed < 150; seed++) {
    // Most faults show where a readable disk is saved and produced again.
    const incident =
      seed < 0 ? incidentWith([...LEADER_GONE.slice(0, 4), { brokerUp: 3 }, ...READABLE], true) : await drawn(seed)
    const isFound = async (open: OpenProgram) =>
      (await runRobot(incident, open)).failures.some((failure) => failure.kind.startsWith(kind))
    if (await isFound(program)) return expect(await isFound(modelProgram), `seed ${seed}`).toBe(false)
  }
  expect.fail(`no incident shows "${kind}"`)
}

const deafToPaths: OpenProgram = faulty(({ declare, steps }) => {
  let hasPath = false
  return {
    declare(answer) {
      hasPath ||= answer.disks === 'intact' && answer.mounted.length > 0
      return declare(answer)
    },
    steps: async () => (hasPath ? [] : steps()),
  }
})

const write = (records: number): Move => ({ appendRecords: { topic: 't', partition: 0, records } })

/** One partition on brokers 1, 2 and 3, with min ISR 2. */
function incidentWith(history: readonly Move[], mountsIntact: boolean): Incident {
  const logs = Object.fromEntries([1, 2, 3].map((id) => [id, log(0, 0, [[0, 0]])]))
  const partitions = [{ partition: 0, assignment: [1, 2, 3], leader: 1, isr: [1, 2, 3], logs }]
  const scenario = scenarioOf({ topics: [{ name: 't', config: { 'min.insync.replicas': '2' }, partitions }] })
  const quiet = { offlineRecords: [], hasProducers: false, balancesLeaders: false, mishaps: [] }
  return { seed: 0, mode: 'elr', scenario, history, mountsIntact, ...PLAIN_OPERATOR, ...quiet }
}

/** Broker 1 has lost committed records that broker 2 has, and leads as soon as it starts. */
const SHORT_LEADER: Move[] = [
  write(10),
  { brokerDown: 3 },
  write(5),
  { killTogether: [2, 1] },
  { loseTail: { broker: 1, topic: 't', partition: 0, records: 3 } },
  { brokerUp: 3 },
]
/** Broker 1 leads as soon as it starts, and broker 2 has a tail from before an unclean election. */
const OLD_TAIL: Move[] = [
  write(10),
  { brokerDown: 1 },
  { brokerDown: 3 },
  write(2),
  { brokerDown: { broker: 2, kill: true } },
  { brokerUp: 1 },
  { elect: { topic: 't', partition: 0, leader: 1 } },
  write(1),
  { brokerDown: 1 },
  { brokerUp: 3 },
]
/** Broker 1 stopped cleanly, and broker 2 took records alone until it was killed. */
const TAIL_OF_LAST_LEADER: Move[] = [
  write(10),
  { brokerDown: 3 },
  write(5),
  { brokerDown: 1 },
  write(2),
  kill(2),
  { brokerUp: 3 },
]
const LEADER_GONE: Move[] = [
  write(10),
  { brokerDown: 3 },
  write(5),
  { killTogether: [2, 1] },
  { brokerUp: 2 },
  { brokerUp: 3 },
  { fate: { broker: 1, is: 'gone' } },
]
const READABLE: Move[] = [{ fate: { broker: 1, is: 'readable' } }, { fate: { broker: 2, is: 'gone' } }]

test.each([
  ['the cheapest order: committed offsets', 'a reversed start order', reversedStarts, SHORT_LEADER, true],
  [
    'an order without hidden facts: uncommitted lost for good',
    'the last leader starting second',
    reversedStarts,
    TAIL_OF_LAST_LEADER,
    false,
  ],
  [
    'an order without hidden facts: uncommitted lost for good',
    'a reversed start order',
    reversedStarts,
    OLD_TAIL,
    false,
  ],
  ['the cheapest order: committed offsets', 'the worst log ranked first', worstLogFirst, LEADER_GONE, true],
  ['the runbook: committed offsets', 'the worst log ranked first', worstLogFirst, LEADER_GONE, true],
  ['the robot without paths: committed offsets', 'an end after the first path', deafToPaths, SHORT_LEADER, true],
])('the judge finds "worse than %s" in a guide with %s', async (kind, _, program, history, mountsIntact) => {
  const incident = incidentWith(history, mountsIntact)
  const [wrong, right] = [await judge(incident, program), await judge(incident, modelProgram)]
  expect(
    wrong.failures.map((failure) => failure.kind),
    wrong.story,
  ).toContain(`worse than ${kind}`)
  expect(wrong.story).toContain('BETTER: ')
  expect(right.failures, right.story).toEqual([])
})

test('the judge finds a start that does not wait for a protective stop to hold', async () => {
  const emptied: Move = { replaceLogDir: { broker: 1, path: '/data/a', electedAtOnce: true } }
  const gone: Move = { fate: { broker: 3, is: 'gone' } }
  const plain = incidentWith([write(10), { brokerDown: 3 }, { brokerDown: 2 }, emptied, gone], false)
  const incident = { ...plain, scenario: { ...plain.scenario, elr: false }, supervised: [1] }
  const hasty = withSteps((all) => (all[0]?.id === 'hold-1' ? [{ ...all[1]!, state: 'ready' }] : all))
  // Questions after the stop would give the supervisor time to show itself.
  const told =
    (open: OpenProgram): OpenProgram =>
    async (...settings) => {
      const program = await open(...settings)
      await program.declare({ broker: 2, disks: 'intact', logDir: null, mounted: [] })
      await program.declare({ broker: 3, disks: 'gone', logDir: null, mounted: [] })
      return program
    }
  const [wrong, right] = [await judge(incident, told(hasty)), await judge(incident, told(modelProgram))]
  expect(
    wrong.failures.map(({ kind }) => kind),
    wrong.story,
  ).toContain('worse under producers and supervisors')
  expect(right.failures, right.story).toEqual([])
  expect(right.mishaps).toContain('supervisor')
})

test('an order that wins only with a hidden fact is luck, and no failure', async () => {
  const { failures, cheaper, story } = await judge(await incidentOf(184), modelProgram)
  expect({ failures, cheaper }, story).toEqual({ failures: [], cheaper: ['an order without hidden facts, by luck'] })
})

test.each([
  ['saved and not produced', endingBefore('produce')],
  ['settings changed', endingBefore('restoreUnclean')],
  ['cut unsaved by start', faulty(() => ({ saved: async () => [] }))],
])('the oracle finds "%s" in a guide with that fault', (kind, program) => expectFound(kind, program))

test('the robot refuses a step that ends the quorum without an acknowledgement', () => {
  const silent = withSteps((all) =>
    all.map((step) => ({ ...step, accept: step.accept.filter((code) => code !== 'endQuorum') })),
  )
  return expectFound('ends the quorum', silent, 'combinedNodes')
})

test('the cheapest order costs on the simulator what the search says', async () => {
  let costly = 0
  for (const seed of selectedSeeds(120)) {
    const drawn = await incidentOf(seed, { hazards: ['lostTails', 'crossedTails'] })
    const history = [{ electsEmptiedAtOnce: true }, ...drawn.history]
    const incident = await calmed({ ...drawn, history, mountsIntact: seed % 2 === 0 })
    const world = await played(incident)
    const [meter, search] = [costMeter(world, incident), new Search(world, incident)]
    const order = search.cheapest()
    const saved = new Set<string>()
    const save = (): void => {
      const inReach = world.disks.filter((disk) => world.isLive(disk) || canMount(world, incident, disk))
      for (const { partition, log } of inReach.flatMap((disk) => world.replicasOn(disk))) {
        for (const record of idsIn(partition, log)) saved.add(record)
      }
    }
    for (const { config } of world.cluster.topics.values()) config.delete('unclean.leader.election.enable')
    for (const [slot, host] of [...order.hosts, null].entries()) {
      save()
      for (const [index, partition] of world.partitions.entries()) {
        for (const act of order.scripts[index]![slot]!) {
          const broker = act.broker!
          const displaced = partition.log(broker)!
          if (act.kind === 'elect')
            await world.play({ elect: { topic: partition.topic.name, partition: partition.index, leader: broker } })
          else {
            for (const record of idsIn(partition, displaced)) saved.add(record)
            partition.setLog(broker, { ...partition.log(act.from)!, logDir: displaced.logDir })
          }
        }
      }
      if (host === null) await electNewest(world)
      else if (host.kind === 'stop') await world.play({ brokerDown: host.broker })
      else await restart(world, host.broker)
      if (host?.kind === 'start' && incident.balancesLeaders) await world.play({ timer: 'balance' })
    }
    expect(meter(saved), [...world.story, ...search.describe(order)].join('\n')).toEqual(order.cost)
    if (compareCosts(order.cost, FREE) > 0) costly += 1
  }
  expect(costly).toBeGreaterThan(10)
})
