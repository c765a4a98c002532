import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { connectCluster } from '../../src/kafka/cluster/connect.js'
import { sessionOptions } from '../../src/kafka/cluster/session-options.js'
import { resolveConnection } from '../../src/kafka/config/resolve-connection.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { ownFolder } from '../cli/harness.js'
import { runInProcess } from '../cli/in-process.js'
import { played } from '../cli/played.js'

const { path } = ownFolder()

/** Like Docker's proxy for a port on which the container does not listen, it accepts a connection and closes it. */
async function proxyPort(): Promise<number> {
  const proxy = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1')
  onTestFinished(() => void proxy.close())
  await once(proxy, 'listening')
  return (proxy.address() as AddressInfo).port
}

test.each(['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT'])(
  'a published %s port without a listener counts as down',
  async (protocol) => {
    const endpoint = { host: '127.0.0.1', port: await proxyPort() }
    const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="a" password="b";'
    writeFileSync(path(protocol), `security.protocol=${protocol}\nsasl.mechanism=PLAIN\nsasl.jaas.config=${jaas}`)
    const findBrokers = () => [{ id: 1, endpoint, isAdvertised: true }]
    const { settings } = await resolveConnection({
      commandConfigFile: path(protocol),
      brokerEndpoints: [],
      readOnly: true,
      findBrokers,
    })
    await expect(connectCluster(sessionOptions(settings))).rejects.toMatchObject({
      attempts: [{ isDown: true, reason: expect.stringMatching(/^\S+: the port is forwarded, but no broker listens/) }],
    })
  },
)

test.each([
  { redirected: [1, 2, 3], isDoubted: false },
  { redirected: [1, 2], isDoubted: true },
])('in a blackout, endpoints for $redirected leave the cluster in doubt: $isDoubted', async (given) => {
  const { server } = await played(loadNamedScenario('blackout'))
  const address = `127.0.0.1:${await proxyPort()}`
  const endpoints = given.redirected.map((id) => `--broker-endpoint=${id}=${address}`)
  const { stdout } = await runInProcess([
    'kafka-recovery',
    'status',
    '--json',
    ...server.with(1, address),
    ...endpoints,
  ])
  expect(JSON.parse(stdout).nodes).toHaveLength(3)
  expect(stdout.includes('check the cluster id')).toBe(given.isDoubted)
})
