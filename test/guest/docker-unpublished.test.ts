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
  const entrance = await tunnel!({ host: containers[0]!, port: 19092 })!
  await expectOnlyBrokerRecovered(project, 'unpublished', entrance.port)
})
