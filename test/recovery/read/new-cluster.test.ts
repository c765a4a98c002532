import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { startSimulator } from '../../../src/simulator/simulator.js'
import { readStatus } from '../../read-status.js'

// A new cluster, with a topic that nothing was ever written to, looks like one whose records are all gone: leaders with empty logs, after some restarts, while
// a broker is down. It must not be stopped by an alarm; what to do if records are missing is said.

const EMPTY = { logDir: '/data/a', logStartOffset: 0, logEndOffset: 0, epochs: [] }
const WRITTEN = { logDir: '/data/a', logStartOffset: 0, logEndOffset: 9, epochs: [[3, 0]] }

/** Broker 3 is down; 1 and 2 are in sync in all of it, but for what `more` adds. */
async function statusOf({ isr = [1, 2], more = [] as readonly object[] } = {}) {
  const partition = (leader: number) => ({
    assignment: [1, 2, 3],
    leader,
    leaderEpoch: 3,
    isr: isr.length === 1 ? [leader] : isr,
    logs: { 1: EMPTY, 2: EMPTY, 3: EMPTY },
  })
  const simulator = await startSimulator(
    checkScenario(
      {
        clusterId: 'SIMULATED-new',
        brokers: [1, 2, 3].map((id) => ({ id, state: id === 3 ? 'down' : 'up', logDirs: ['/data/a'] })),
        topics: [
          { name: 'orders', partitions: [1, 2].map((leader, index) => ({ ...partition(leader), partition: index })) },
          ...more,
        ],
      },
      'test',
    ),
  )
  onTestFinished(() => simulator.stop())
  const [host = '', port] = simulator.bootstrapServers.split(',')[0]?.split(':') ?? []
  const cluster = await connectCluster({
    bootstrapServers: [{ host, port: Number(port) }],
    endpoints: new Map(),
    requestTimeoutMs: 10_000,
    replicaLogInfoApiKey: null,
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
  })
  onTestFinished(() => cluster.close())
  const { alarms, doubts } = await readStatus(cluster, 5_000)
  return { alarms: alarms.map(({ code }) => code), doubts: doubts.map(({ why }) => why) }
}

it('is no alarm while several are in sync, and a note', async () => {
  expect(await statusOf()).toEqual({ alarms: [], doubts: ['maybeEmptied'] })
})

it('is no alarm where the leaders have records of another topic, copied or not, and a note', async () => {
  const written = { assignment: [1, 2], leader: 1, leaderEpoch: 3, isr: [1, 2], logs: { 1: WRITTEN, 2: WRITTEN } }
  const more = [{ name: 'payments', partitions: [{ ...written, partition: 0 }] }]
  expect(await statusOf({ more })).toEqual({ alarms: [], doubts: ['maybeEmptied'] })
})

it('is no alarm where a leader is alone in sync, and a note', async () => {
  expect(await statusOf({ isr: [1] })).toEqual({ alarms: [], doubts: ['maybeEmptied'] })
})

it('is an alarm where a leader is alone in sync, and the cluster had consumer groups: it is not new', async () => {
  const more = [{ name: '__consumer_offsets', partitions: [{ partition: 0, assignment: [3], leader: -1, elr: [3] }] }]
  expect((await statusOf({ isr: [1], more })).alarms).toContain('emptyLogLeads')
})
