import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { pipeline } from 'node:stream'
import { afterAll, onTestFinished, test, vi } from 'vitest'
import { findDeployment } from '../../src/hosts/supervisors/docker/deployment.js'
import { projectOf, serviceOf } from './deployments/compose.js'
import { GUEST_PATH } from './guest.js'
import { expectOnlyBrokerRecovered } from './only-broker.js'

const project = projectOf({ 'kafka-2': { ...serviceOf(2, [2]), ports: [] } }, () => 'kafka-2')
afterAll(project.remove)

test('an only broker without a published port is recovered from a crash loop by one command', async () => {
  vi.stubEnv('PATH', GUEST_PATH)
  onTestFinished(() => void vi.unstubAllEnvs())
  await project.create()
  const { tunnel, containers } = await findDeployment('shop', {}, async () => null)
  const route = tunnel!({ host: containers[0]!, port: 19092 })!
  // The test's own clients need a port.
  const server = createServer((client) =>
    route.connect(AbortSignal.timeout(60_000)).then(
      (broker) => pipeline(client, broker, client, () => {}),
      () => client.destroy(),
    ),
  ).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  await expectOnlyBrokerRecovered(project, 'unpublished', (server.address() as AddressInfo).port)
})
