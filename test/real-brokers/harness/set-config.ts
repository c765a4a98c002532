import { expect } from 'vitest'
import { IncrementalAlterConfigs } from '../../../src/kafka/protocol/rpc/incremental-alter-configs.js'
import type { TestCluster } from './cluster.js'

export async function setConfig(
  kafka: TestCluster,
  resourceType: number,
  resourceName: string,
  name: string,
  value: string,
) {
  const resources = [{ resourceType, resourceName, configs: [{ name, configOperation: 0, value }] }]
  const { responses } = await kafka.anyBroker().ask(IncrementalAlterConfigs, { resources, validateOnly: false })
  expect(responses).toMatchObject([{ errorCode: 0 }])
}
