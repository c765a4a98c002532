import { afterEach, describe, expect, it } from 'vitest'
import { leadershipOf, NO_PLACEMENT } from '../../../src/assessment/plan/equal-logs.js'
import type { Cluster } from '../../../src/kafka/cluster/cluster.js'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { partitionName } from '../../../src/kafka/cluster/snapshot.js'
import { type Watcher, watchCluster } from '../../../src/kafka/cluster/watcher.js'
import { monotonicTimers } from '../../../src/lib/clock.js'
import type { Notice } from '../../../src/recovery/watch/notices.js'
import type { Watch } from '../../../src/recovery/watch/watch.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { type RunningSimulator, startSimulator } from '../../../src/simulator/simulator.js'
import { watchedUntil, watchOn } from '../../console/steps-on.js'
import { planRecovery } from '../../read-status.js'
import { planOfAll } from './outage-of.js'
import { OPTIONS } from './watched-night.js'

// The simulated night, read over TCP by the real watcher: what the console shows is what `plan` would print, and follows the cluster.

const running: { simulator?: RunningSimulator; cluster?: Cluster; watcher?: Watcher; live?: Watch } = {}
const writes: string[] = []
afterEach(async () => {
  await running.live?.stop()
  running.watcher?.stop()
  await running.cluster?.close()
  await running.simulator?.stop()
})

async function open(name: string): Promise<{ simulator: RunningSimulator; cluster: Cluster; live: Watch }> {
  const { events: _, ...scenario } = loadNamedScenario(name)
  const simulator = await startSimulator(scenario, {
    onRequest: ({ api }) => {
      if (/^(Elect|Alter|IncrementalAlter)/.test(api)) writes.push(api)
    },
  })
  running.simulator = simulator
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: 93,
  })
  running.cluster = cluster
  const watcher = watchCluster(cluster, { refreshMs: 30, fullReadMs: 300, clock: monotonicTimers })
  running.watcher = watcher
  const live = watchOn({ cluster, watcher, rereadMs: 300, timers: monotonicTimers })
  running.live = live
  return { simulator, cluster, live }
}

describe('the night shift', () => {
  it('is shown as it would be planned, and followed while a broker comes back', async () => {
    const { simulator, cluster, live } = await open('night-shift')
    await watchedUntil(live)
    const { plan, snapshot } = await planRecovery(cluster, { kind: 'allOffline' }, { ...OPTIONS })
    const first = live.current().outage!
    const leaders = (of: typeof plan) => of.partitions.map((one) => `${partitionName(one)} ${one.designatedLeader}`)
    const codes = (of: typeof plan) => of.skipped.map((one) => `${partitionName(one)} ${one.code}`)
    const shown = planOfAll(first, { spread: { ...leadershipOf(snapshot), placement: NO_PLACEMENT } })
    expect([leaders(shown), codes(shown)]).toEqual([leaders(plan), codes(plan)])
    expect(first.alarms.length).toBeGreaterThan(0)

    await simulator.apply({ brokerUp: 1 })
    const noticed = (wanted: Notice['kind']) => live.current().notices.some(({ kind }) => kind === wanted)
    const changes = () =>
      live.current().notices.flatMap((one) => (one.kind === 'broker' ? [`${one.broker} ${one.from} ${one.to}`] : []))
    await watchedUntil(
      live,
      () => noticed('alarmCameTrue') && noticed('leadersCameBack') && changes().some((change) => change.endsWith('up')),
    )
    // A starting broker answers before the metadata lists it, and a read in between finds it fenced.
    expect(['1 down up', '1 down fenced,1 fenced up']).toContain(changes().sort().join())
    // Its return woke broker 6, just as the alarm said.
    expect(live.current().notices).toContainEqual(
      expect.objectContaining({ kind: 'alarmCameTrue', broker: 6, partitions: [{ topic: 'ledger', partition: 0 }] }),
    )
    await live.readNow()
    const now = live.current().outage!
    const leaderless = [...simulator.inspect().partitions()].filter(({ leader }) => leader === -1).map(partitionName)
    expect(now.partitions.map(partitionName).sort()).toEqual(leaderless.sort())
    expect(now.partitions.length).toBeLessThan(first.partitions.length)
    expect(writes).toEqual([])
  })
})
