import { connect } from 'node:net'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import type { failureCostsToJson } from '../../src/cli/json/check-json.js'
import type { Scenario } from '../../src/simulator/scenario/scenario-schema.js'
import { checkScenario } from '../../src/simulator/scenario.js'
import { type RunningSimulator, startSimulator } from '../../src/simulator/simulator.js'
import { documentOf, ownFolder, recovery } from '../cli/harness.js'
import { HandClock } from '../simulator/hand-clock.js'

ownFolder()

type Predicted = ReturnType<typeof failureCostsToJson>['failures'][number]

const IDS = [1, 2, 3, 4]
const DIRS = ['/data/a', '/data/b']
const SESSION_TIMEOUT_MS = 9_000

const partition = fc.record({
  order: fc.shuffledSubarray(IDS, { minLength: 3, maxLength: 3 }),
  inSync: fc.integer({ min: 1, max: 3 }),
  hasElr: fc.boolean(),
  dirs: fc.array(fc.nat(1), { minLength: 3, maxLength: 3 }),
})

const clusters = fc
  .record({
    mode: fc.constantFrom('elr', 'noElr', 'zookeeper'),
    voters: fc.constantFrom([1, 2, 3], [1, 2, 3], [2], [3000]),
    brokers: fc.array(
      fc.record({
        rack: fc.constantFrom('a', 'b', 'c'),
        dirs: fc.constantFrom(2, 2, 1),
        hasOwnMetadataDir: fc.boolean(),
      }),
      { minLength: IDS.length, maxLength: IDS.length },
    ),
    topics: fc.array(
      fc.record({
        minIsr: fc.integer({ min: 1, max: 3 }),
        isUnclean: fc.boolean(),
        // Kafka's controller takes the replication factor of a topic's first partition for all of them.
        factor: fc.constantFrom(3, 3, 2, 1),
        partitions: fc.array(partition, { minLength: 4, maxLength: 6 }),
      }),
      { minLength: 5, maxLength: 5 },
    ),
  })
  .map(({ mode, voters, brokers, topics }): Scenario => {
    const dirsOf = (id: number): string[] => DIRS.slice(0, brokers[id - 1]!.dirs)
    const scenario = {
      clusterId: 'SIMULATED-failures',
      ...(mode === 'zookeeper' ? { personality: 'zookeeper' } : { elr: mode === 'elr', quorum: { voters } }),
      catchUpOffsetsPerSecond: 1,
      brokers: brokers.map(({ rack, hasOwnMetadataDir }, index) => ({
        id: index + 1,
        rack,
        logDirs: dirsOf(index + 1),
        ...(!hasOwnMetadataDir && mode !== 'zookeeper' && { metadataLogDir: DIRS[0] }),
      })),
      topics: topics.map(({ minIsr, isUnclean, factor, partitions }, topic) => ({
        name: `t${topic}`,
        config: { 'min.insync.replicas': String(minIsr), 'unclean.leader.election.enable': String(isUnclean) },
        partitions: partitions.map(({ inSync, hasElr, dirs, order }, index) => {
          const assignment = order.slice(0, factor)
          const isr = assignment.slice(0, inSync)
          const elr = mode === 'elr' && hasElr ? assignment.slice(inSync, minIsr) : []
          const logOf = (id: number, place: number) => ({
            logDir: dirsOf(id).at(-dirs[place]!),
            logStartOffset: 0,
            logEndOffset: isr.includes(id) ? 9_000 : 10,
            highWatermark: 10,
            epochs: [[0, 0]],
          })
          const logs = Object.fromEntries(assignment.map((id, place) => [id, logOf(id, place)]))
          return { partition: index, assignment, leader: assignment[0], isr, elr, logs }
        }),
      })),
    }
    return checkScenario(scenario, 'test')
  })

async function withSimulator<T>(
  scenario: Scenario,
  use: (simulator: RunningSimulator, clock: HandClock) => Promise<T>,
) {
  const clock = new HandClock()
  const simulator = await startSimulator(scenario, { clock })
  return use(simulator, clock).finally(() => simulator.stop())
}

/** Makes the failure, and reads what has happened from the simulator's own state. */
function costInSimulator(scenario: Scenario, failure: Predicted) {
  return withSimulator(scenario, async (simulator, clock) => {
    const before = [...simulator.inspect().partitions()]
    const killed = failure.kind === 'rack' ? failure.brokers : failure.kind === 'broker' ? [failure.broker] : []
    for (const broker of killed)
      await simulator.apply({ brokerDown: { broker, kill: true, fencedAfterMs: SESSION_TIMEOUT_MS } })
    if (failure.kind === 'logDir') await simulator.apply({ failLogDir: { broker: failure.broker, path: failure.path } })
    if (failure.kind === 'controller') await simulator.apply({ controllerDown: true })
    clock.to(SESSION_TIMEOUT_MS)
    const after = simulator.inspect()
    const exited = failure.kind === 'logDir' && (await hasExited(simulator, failure.broker)) ? [failure.broker] : killed
    const cost = { offline: [] as string[], electedUncleanly: [] as string[], refusingWrites: [] as string[] }
    for (const was of before) {
      const { leader, isr, replicas, logs } = after.partition(was.topic, was.partition)!
      const isDead = (id: number): boolean =>
        exited.includes(id) ||
        (failure.kind === 'logDir' && id === failure.broker && logs.get(id)?.logDir === failure.path)
      const configured = scenario.topics.find(({ name }) => name === was.topic)!.config!['min.insync.replicas']
      const minIsr = Math.min(Number(configured), replicas.length)
      const name = `${was.topic}-${was.partition}`
      if (leader < 0 || isDead(leader)) cost.offline.push(name)
      else if (![...was.isr, ...was.elr].includes(leader)) cost.electedUncleanly.push(name)
      else if (was.isr.length >= minIsr && (isr.length < minIsr || isr.some(isDead))) cost.refusingWrites.push(name)
    }
    const quorum = scenario.personality === 'zookeeper' ? 'unknown' : after.controller < 0 ? 'lost' : 'survives'
    return { ...cost, unknown: [], quorum }
  })
}

/** Without a quorum, no one fences a broker that has exited. Its closed port shows it. */
function hasExited({ ports }: RunningSimulator, broker: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(ports.get(broker)!, '127.0.0.1', () => {
      socket.destroy()
      resolve(false)
    })
    socket.on('error', () => resolve(true))
  })
}

function namesIn(topics: Predicted['offline']): string[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => `${topic}-${partition}`))
}

test('check predicts what each broker, rack, log directory and controller costs when it fails', async () => {
  const seen = new Set<string>()
  let drawn = 0
  const property = fc.property(clusters, async (cluster) => {
    // The state folder remembers the voters of each cluster id.
    drawn += 1
    const scenario = { ...cluster, clusterId: `SIMULATED-${drawn}` }
    const ran = await withSimulator(scenario, ({ bootstrapServers }) =>
      recovery('check', '--json', '--bootstrap-server', bootstrapServers),
    )
    expect(ran.exit).toBe(0)
    const failures: Predicted[] = documentOf(ran).failureCosts.failures
    const { brokers } = scenario
    const parts =
      brokers.length + new Set(brokers.map(({ rack }) => rack)).size + brokers.flatMap((one) => one.logDirs).length
    expect(failures.filter(({ kind }) => kind !== 'controller')).toHaveLength(parts)
    for (const failure of failures) {
      const actual = await costInSimulator(scenario, failure)
      // Kafka reports no rack for a dedicated controller.
      const isRackOfControllerUnknown = failure.kind === 'rack' && scenario.quorum?.voters?.includes(3000)
      expect(
        {
          offline: namesIn(failure.offline),
          electedUncleanly: namesIn(failure.electedUncleanly),
          refusingWrites: namesIn(failure.refusingWrites),
          unknown: namesIn(failure.unknown),
          quorum: failure.quorum,
        },
        JSON.stringify(failure),
      ).toEqual({ ...actual, ...(isRackOfControllerUnknown && { quorum: 'unknown' }) })
      for (const effect of ['offline', 'electedUncleanly', 'refusingWrites'] as const)
        if (actual[effect].length > 0) seen.add(`${failure.kind} ${effect}`)
      if (actual.quorum === 'lost' && failure.kind !== 'controller') seen.add(`${failure.kind} quorum`)
    }
  })
  await fc.assert(property, { numRuns: Math.ceil(120 * Number(process.env.FC_RUNS ?? 1)), endOnFailure: true })
  // Each of the three kinds of parts has had each of the four effects.
  expect(seen.size, [...seen].join()).toBe(12)
})
