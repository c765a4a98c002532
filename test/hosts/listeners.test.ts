import { expect, test } from 'vitest'
import { CONFLUENT, settingsInVariables } from '../../src/hosts/image-layouts.js'
import { valuesIn } from '../../src/hosts/layout.js'
import { brokerListenersIn } from '../../src/hosts/listeners.js'

const portsIn = (settings: string) =>
  brokerListenersIn(valuesIn(settings, 'settings')).map(({ listener, announced }) => [listener.port, announced.port])

test("a broker with only advertised listeners listens on Kafka's default port", () => {
  expect(portsIn('advertised.listeners=PLAINTEXT://proxy:443')).toEqual([[9092, 443]])
})

test.each([
  [{}, [29092, 9093]],
  [{ KAFKA_LISTENERS: 'IN://:1,OUT://:2' }, [1, 2]],
])('an image with the variables %j beside its advertised listeners listens on %j', (variables, ports) => {
  const all = { KAFKA_ADVERTISED_LISTENERS: 'IN://kafka:29092,OUT://[::1]:9093', ...variables }
  expect(portsIn(settingsInVariables(CONFLUENT, new Map(Object.entries(all))))).toEqual([
    [ports[0], 29092],
    [ports[1], 9093],
  ])
})
