import { readFileSync } from 'node:fs'
import { afterEach, describe, expect, it } from 'vitest'
import { leadershipOf, NO_PLACEMENT } from '../../../src/assessment/plan/equal-logs.js'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import type { Alarm } from '../../../src/incident/detectors/alarm.js'
import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { monotonicTimers } from '../../../src/lib/clock.js'
import type { Outage } from '../../../src/recovery/watch/outage.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { watchedUntil, watchOn } from '../../console/steps-on.js'
import { planRecovery, readStatus } from '../../read-status.js'
import { withoutSilent } from '../../runs.js'
import { scenariosWithBrokers } from '../../simulator/named-scenarios.js'
import { planOfAll } from '../watch/outage-of.js'
import { OPTIONS } from '../watch/watched-night.js'

// `status`, `plan` and the console read one cluster in their own ways: what they say of it has to be the same.

const open: (() => Promise<void>)[] = []
afterEach(async () => {
  for (const close of open.splice(0).reverse()) await close()
})

/** Logs may take longer than any other request, as they may by default: a broker that is silent must not be told apart by that. */
const REQUEST_TIMEOUT_MS = 3_000
const DURATION_MS = 12_000

async function connect(servers: string): Promise<ConnectedCluster> {
  const [host = '', port] = servers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: REQUEST_TIMEOUT_MS,
    replicaLogInfoApiKey: 93,
  })
  open.push(() => cluster.close())
  return cluster
}

async function byConsole(servers: string): Promise<Outage> {
  const cluster = await connect(servers)
  const watcher = watchCluster(cluster, { refreshMs: 200, fullReadMs: 500, clock: monotonicTimers })
  const live = watchOn({ cluster, watcher, durationMs: DURATION_MS, rereadMs: 60_000 })
  open.push(async () => {
    await live.stop()
    watcher.stop()
  })
  return (await watchedUntil(live)).outage!
}

const planned = ({ partitions, skipped }: Plan) => ({
  planned: partitions.map((one) => ({
    name: partitionName(one),
    leader: one.designatedLeader,
    method: one.method,
    loss: one.loss.atLeast,
    known: one.loss.known,
    committed: one.committedAtLeast,
    warnings: one.warnings.map(({ code }) => code).filter((code) => code !== 'alarmedLeader'),
  })),
  skipped: skipped.map((one) => `${partitionName(one)} ${one.code}`),
})

const alarmsOf = (alarms: readonly Alarm[]) =>
  alarms.map(({ code, broker, partitions }) => `${code} ${broker} ${partitions.map(partitionName).join(' ')}`)

/** The volumes of broker 2 are not mounted, and whoever led last is down: no role of a live broker has its logs read. */
const UNMOUNTED = checkScenario(
  {
    clusterId: 'SIMULATED-unmounted',
    brokers: [1, 2, 3].map((id) => ({ id, state: id === 2 ? 'up' : 'down', logDirs: ['/d'] })),
    topics: ['__consumer_offsets', 'orders'].map((name) => ({
      name,
      partitions: [0, 1, 2].map((partition) => ({
        partition,
        assignment: [1, 2, 3],
        leader: -1,
        leaderEpoch: 3,
        elr: [1],
        lastKnownElr: [1],
        logs: Object.fromEntries(
          [1, 2, 3].map((id) => [
            id,
            { logDir: '/d', logStartOffset: 0, logEndOffset: id === 2 ? 0 : 9, epochs: id === 2 ? [] : [[0, 0]] },
          ]),
        ),
      })),
    })),
  },
  'test',
)

/** Questions to controllers get stuck there: no log may be late for that. */
const withoutQuorum = checkScenario(
  JSON.parse(readFileSync(new URL('../../cases/reports/no-quorum.json', import.meta.url), 'utf8')),
  'no-quorum.json',
)

const scenarios = [
  ...scenariosWithBrokers().map(({ name }) => [name, loadNamedScenario(name)] as const),
  ['unmounted volumes', UNMOUNTED] as const,
  ['no quorum', withoutQuorum] as const,
]

describe.each(withoutSilent(scenarios, 'slow-and-silent', 'no quorum'))('%s', (_name, { events: _, ...scenario }) => {
  it('is assessed alike by status, by plan and by the console', async () => {
    const simulator = await startSimulator(scenario)
    open.push(() => simulator.stop())
    const servers = simulator.bootstrapServers
    const options = { ...OPTIONS, durationMs: DURATION_MS }
    const [outage, plan, status] = await Promise.all([
      byConsole(servers),
      connect(servers).then((cluster) => planRecovery(cluster, { kind: 'allOffline' }, options)),
      connect(servers).then((cluster) => readStatus(cluster, DURATION_MS)),
    ])
    const spread = { ...leadershipOf(plan.snapshot), placement: NO_PLACEMENT }
    expect(planned(planOfAll(outage, { spread }))).toEqual(planned(plan.plan))
    expect(alarmsOf(status.alarms)).toEqual(alarmsOf(plan.assessment.reading.alarms))
    expect(alarmsOf(outage.alarms)).toEqual(alarmsOf(plan.assessment.reading.alarms))
    expect(outage.assessment?.verdicts.all.map(({ kind }) => kind)).toEqual(
      plan.assessment.verdicts.all.map(({ kind }) => kind),
    )
    expect(outage.partitions.map(partitionName)).toEqual(status.offline.map(partitionName))
  }, 60_000)
})
