import { expect, onTestFinished, test } from 'vitest'
import { BrokerConnections, NoBrokerReachableError } from '../../../src/kafka/cluster/connections.js'
import { ApiVersions } from '../../../src/kafka/protocol/rpc/api-versions.js'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import { encodeResponse } from '../../../src/kafka/protocol/schema/rpc.js'
import type { TransportSettings } from '../../../src/kafka/protocol/transport/settings.js'
import { type Behaviour, fakeBroker } from '../protocol/transport/fake-broker.js'

const SASL_APIS = [17, 36]
const LOGIN = { sasl: { mechanism: 'PLAIN', username: 'a', password: 'b' } } as const

const hangsUp: Behaviour = (_, socket) => {
  socket.destroy()
  return null
}

/** Shows its versions, as every listener does before a login, and hangs up at the next request. */
function offering(apis: readonly number[]): Behaviour {
  const apiKeys = [Metadata.apiKey, ...apis].map((apiKey) => ({
    apiKey,
    minVersion: 0,
    maxVersion: apiKey === Metadata.apiKey ? 12 : 1,
  }))
  const versions = encodeResponse(ApiVersions, 3, { errorCode: 0, apiKeys })
  return (request, socket) => (request.apiKey === ApiVersions.apiKey ? versions : hangsUp(request, socket))
}

async function failureAt(behaviour: Behaviour, settings: Partial<TransportSettings>): Promise<NoBrokerReachableError> {
  const broker = await fakeBroker(behaviour)
  const connections = new BrokerConnections(
    { clientId: 'test', tls: null, sasl: null, readOnly: true, ...settings },
    [{ host: '127.0.0.1', port: broker.port }],
    new Map(),
  )
  onTestFinished(async () => {
    await connections.close()
    await broker.close()
  })
  const failure = await connections.bootstrap(5_000).catch((error: unknown) => error)
  if (failure instanceof NoBrokerReachableError) return failure
  throw new Error('the connection did not fail')
}

test.each([
  ['takes no login', offering([]), LOGIN, /this listener wants no login: check security\.protocol and the port$/],
  ['wants a login', offering(SASL_APIS), {}, /does this listener want TLS or a login\?/],
  ['hangs up during the login', offering(SASL_APIS), LOGIN, /closed the connection during the login/],
])('a listener that answers and %s is not down', async (_, behaviour, settings, says) => {
  const failure = await failureAt(behaviour, settings)
  expect(failure.message).toMatch(says)
  expect(failure.isEveryBrokerDown).toBe(false)
})

test('a tunnel that accepts the connection and hangs up without an answer leads to a broker that is down', async () => {
  expect((await failureAt(hangsUp, LOGIN)).isEveryBrokerDown).toBe(true)
})
