import { expect, it, onTestFinished } from 'vitest'
import { connectCluster } from '../../../src/kafka/cluster/connect.js'
import { ApiVersions } from '../../../src/kafka/protocol/rpc/api-versions.js'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import { encodeResponse } from '../../../src/kafka/protocol/schema/rpc.js'
import { fakeBroker } from '../protocol/transport/fake-broker.js'

/** Of what Kafka 2.3 offers, what is asked when a session begins. It answers newer versions of ApiVersions in the oldest form, with error 35. */
const OFFERED = [
  { apiKey: Metadata.apiKey, minVersion: 0, maxVersion: 8 },
  { apiKey: ApiVersions.apiKey, minVersion: 0, maxVersion: 2 },
]

it('a broker older than 2.4 is refused in one line, with the oldest version that will do', async () => {
  const broker = await fakeBroker(({ apiKey, apiVersion }) =>
    apiKey === ApiVersions.apiKey
      ? encodeResponse(ApiVersions, 0, { errorCode: apiVersion > 2 ? 35 : 0, apiKeys: OFFERED })
      : encodeResponse(Metadata, apiVersion, { brokers: [], clusterId: 'old', controllerId: 1, topics: [] }),
  )
  onTestFinished(() => broker.close())
  const connecting = connectCluster({
    bootstrapServers: [{ host: '127.0.0.1', port: broker.port }],
    endpoints: new Map(),
    transport: { clientId: 'test', tls: null, sasl: null, readOnly: true },
    requestTimeoutMs: 5_000,
    replicaLogInfoApiKey: null,
  })
  await expect(connecting).rejects.toThrow(
    `no broker could be read: 127.0.0.1:${broker.port} is older than Kafka 2.4, the oldest version that this program works with`,
  )
})
