import { expect, it, onTestFinished } from 'vitest'
import type { Plan } from '../../../src/assessment/plan/plan.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { planFromFile, planRecovery } from '../../read-status.js'
import { OPTIONS } from '../watch/watched-night.js'

const skippedIn = ({ skipped }: Plan) => new Map(skipped.map((one) => [partitionName(one), one]))

async function nightShift() {
  const { events: _, ...scenario } = loadNamedScenario('night-shift')
  const simulator = await startSimulator(scenario)
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
  })
  onTestFinished(async () => {
    await cluster.close()
    await simulator.stop()
  })
  return { simulator, cluster }
}

it('says of what a saved plan left out what is true now: it has a leader, or a broker came up', async () => {
  const { simulator, cluster } = await nightShift()
  const { plan } = await planRecovery(cluster, { kind: 'allOffline' }, OPTIONS)
  expect(skippedIn(plan).get('audit-0')).toMatchObject({ code: 'noCandidate', leader: null })
  await simulator.apply({ brokerUp: 2 })
  const now = skippedIn((await planFromFile(cluster, plan, 'auto')).plan)
  expect(now.get('audit-0')).toMatchObject({ code: 'hasLeader', leader: 2 })
  expect(now.get('clickstream-0')).toMatchObject({
    code: 'noCandidate',
    reason: 'broker 2 came up since the plan was made: make a new plan',
  })
})

it('advises no start, also out of an older file that did', async () => {
  const { cluster } = await nightShift()
  const { plan } = await planRecovery(cluster, { kind: 'allOffline' }, OPTIONS)
  const expected = {
    reason: 'no replica can be elected: brokers 1 and 2 are down. Next: follow the steps of kafka-recovery status',
  }
  expect(skippedIn(plan).get('audit-0')).toMatchObject(expected)
  const skipped = plan.skipped.map((one) => ({ ...one, reason: 'Next: start brokers 1 and 2' }))
  const fromFile = await planFromFile(cluster, { ...plan, skipped }, 'auto')
  expect(skippedIn(fromFile.plan).get('audit-0')).toMatchObject(expected)
})
