import { expect, it } from 'vitest'
import { electionsBy, whyNotDesignated } from '../../../src/assessment/plan/election-method.js'
import type { BrokerCapabilities, Capabilities } from '../../../src/kafka/cluster/cluster.js'

const broker = (id: number, more: Partial<BrokerCapabilities> = {}): BrokerCapabilities => ({
  id,
  designatedElection: true,
  replicaLogInfo: true,
  replicaLogInfoState: 'proven',
  apis: new Map(),
  ...more,
})
const offered = (...brokers: BrokerCapabilities[]) => ({ method: 'reorder', brokers }) as unknown as Capabilities

it.each([
  ['no broker was reached', []],
  ['not every broker offers ElectLeaders 3', [broker(1, { designatedElection: false })]],
  ['not every broker offers ElectLeaders 3', [broker(1), broker(2, { designatedElection: false })]],
  ['no key of GetReplicaLogInfo is configured', [broker(1, { replicaLogInfoState: 'notConfigured' })]],
  ['broker 2 did not prove GetReplicaLogInfo', [broker(1), broker(2, { replicaLogInfo: false })]],
])('designated leaders are not used, with the first reason that holds: %s', (reason, brokers) => {
  expect(whyNotDesignated(offered(...brokers))).toContain(reason)
  expect(() => electionsBy('designated', offered(...brokers))).toThrow(reason)
})

it('auto elects designated leaders where the cluster offers them, and re-orders elsewhere', () => {
  const by = (method: Capabilities['method']) => ({ ...offered(broker(1)), method })
  expect([by('designated'), by('reorder'), by(null)].map((one) => electionsBy('auto', one))).toEqual([
    'designated',
    'stock',
    'stock',
  ])
  expect(electionsBy('designated', by('designated'))).toBe('designated')
  expect(electionsBy('reorder', by('designated'))).toBe('stock')
  expect(electionsBy('unclean', by('designated'))).toBe('unclean')
})
