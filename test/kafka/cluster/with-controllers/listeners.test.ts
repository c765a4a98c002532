import { expect, test } from 'vitest'
import type { RegisteredBroker } from '../../../../src/kafka/cluster/controllers/replay/image.js'
import { addressesOn, chooseListeners } from '../../../../src/kafka/cluster/with-controllers/sources.js'

const broker = (id: number): RegisteredBroker => ({
  id,
  rack: null,
  fenced: true,
  listeners: [
    { name: 'REPLICATION', host: `kafka-${id}`, port: 9091, securityProtocol: 'SSL' },
    { name: 'INTERNAL', host: `kafka-${id}`, port: 9092, securityProtocol: 'PLAINTEXT' },
    { name: 'EXTERNAL', host: `outer-${id}`, port: 9094, securityProtocol: 'PLAINTEXT' },
  ],
})
const BROKERS = [broker(1), broker(2)]
const PLAINTEXT = { tls: null, sasl: null }
const SASL = { mechanism: 'PLAIN', username: 'a', password: 'b' } as const

test.each([
  [PLAINTEXT, ['INTERNAL', 'EXTERNAL']],
  [{ tls: {}, sasl: null }, ['REPLICATION']],
  [{ tls: {}, sasl: SASL }, []],
])('without servers, the login %j chooses the listeners %j', (login, names) => {
  expect(chooseListeners(BROKERS, [], login)).toEqual({ names, isTrusted: true })
})

test('a server that a broker has registered chooses its listener for all', () => {
  const listeners = chooseListeners(BROKERS, [{ host: 'OUTER-1', port: 9094 }], PLAINTEXT)
  expect(listeners.isTrusted).toBe(true)
  expect(addressesOn(listeners, broker(2))).toEqual([{ host: 'outer-2', port: 9094 }])
})

test('a server that no broker has registered may be of another cluster', () => {
  expect(chooseListeners(BROKERS, [{ host: 'balancer', port: 9092 }], PLAINTEXT).isTrusted).toBe(false)
})
