import { readdirSync, readFileSync } from 'node:fs'
import { afterEach, describe, expect, it } from 'vitest'
import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { captureCluster } from '../../../src/recovery/capture/scenario-of.js'
import { scenarioText } from '../../../src/recovery/capture/scenario-text.js'
import { checkScenario, parseScenario, type Scenario } from '../../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { someOf } from '../../runs.js'
import { scenariosWithBrokers } from '../../simulator/named-scenarios.js'
import { diagnosisOf } from './diagnosis.js'
import { openCopy } from './open-copy.js'
import { ZOOKEEPER } from './zookeeper.js'

// A captured cluster, started in the simulator, has to look to `status` and `plan` as the one that it was captured from.

const open: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close()
})

/** For every log that is read; what is silent takes it whole. */
const DURATION_MS = 10_000
const DURATION_WHERE_SILENT_MS = 5_000

async function run(scenario: Scenario): Promise<Cluster> {
  const copy = await openCopy(scenario)
  open.push(() => copy.close())
  return copy.cluster
}

const fromFolder = (folder: string) =>
  readdirSync(new URL(folder, CASES))
    .filter((file) => file.endsWith('.json') && !file.endsWith('.expected.json'))
    .map(
      (file) => [file, checkScenario(JSON.parse(readFileSync(new URL(folder + file, CASES), 'utf8')), file)] as const,
    )
const CASES = new URL('../../cases/', import.meta.url)
const cases = [...fromFolder('scenarios/'), ...fromFolder('reports/')]
const named = scenariosWithBrokers().map(({ name }) => [name, loadNamedScenario(name)] as const)

/** A reassignment, missing permissions, and a broker that serves on another listener. */
const LIMITED = checkScenario(
  {
    clusterId: 'SIMULATED-limited',
    brokers: [
      { id: 1, state: 'down', logDirs: ['/d'] },
      { id: 2, logDirs: ['/d'] },
      { id: 3, logDirs: ['/d'] },
      { id: 4, logDirs: ['/d'], notOnListener: true },
    ],
    topics: ['orders', 'hidden', 'unnamed'].map((name) => ({
      name,
      config: { 'min.insync.replicas': '2', 'unclean.leader.election.enable': 'false' },
      partitions: [-1, -1, 4].map((leader, partition) => ({
        partition,
        assignment: leader === 4 ? [4, 2] : [1, 2, 3],
        leader,
        leaderEpoch: 6,
        isr: leader === 4 ? [4, 2] : [],
        elr: leader === 4 ? [] : [1],
        logs: Object.fromEntries(
          (leader === 4 ? [4, 2] : [1, 2, 3]).map((id) => [
            id,
            { logDir: '/d', logStartOffset: 0, logEndOffset: 40 + id, epochs: [[5, 0]] },
          ]),
        ),
        ...(partition === 1 ? { reassigning: true } : {}),
      })),
    })),
    refuse: [
      { resource: 'TOPIC', operation: 'DESCRIBE_CONFIGS', name: 'unnamed' },
      { resource: 'TOPIC', operation: 'READ', name: 'hidden' },
    ],
  },
  'limited',
)

describe('a captured cluster in the simulator', () => {
  it.each([['zookeeper', ZOOKEEPER] as const, ...someOf([['limited', LIMITED] as const, ...cases, ...named])])(
    '%s gets the same diagnosis and plan',
    async (_, scenario) => {
      const durationMs = scenario.faults === undefined ? DURATION_MS : DURATION_WHERE_SILENT_MS
      // A demo shortens the time after which a broker gives a forwarded request up. A copy has Kafka's default.
      const { requestTimeoutMs: __, ...quorum } = scenario.quorum ?? {}
      // What happens later would happen between the two readings.
      const original = await run({ ...scenario, ...(scenario.quorum && { quorum }), events: [] })
      const { scenario: captured } = await captureCluster(original, { durationMs })
      const file = parseScenario(Buffer.from([...scenarioText(captured)].join('')), 'captured')
      expect(file).toEqual(captured)
      // Before the copy listens: the port of a broker that is down is free, and may become one of the copy's.
      const before = await diagnosisOf(original, durationMs)
      const copy = await run(file)
      expect(await diagnosisOf(copy, durationMs)).toEqual(before)
    },
  )
})
