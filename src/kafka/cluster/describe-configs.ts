import { chunks } from '../../lib/groups.js'
import { DescribeConfigs } from '../protocol/rpc/describe-configs.js'
import type { ResponseOf } from '../protocol/schema/rpc.js'
import type { BrokerLink } from './broker-link.js'

/** Each resource adds about 250 bytes to the response. */
const RESOURCES_PER_REQUEST = 2000

/** These settings of each named topic or broker. @throws TransportError */
export async function describeConfigs(
  link: BrokerLink,
  resourceType: number,
  names: readonly string[],
  configurationKeys: readonly string[],
  timeoutMs: number,
  includeSynonyms = false,
) {
  const results: ResponseOf<typeof DescribeConfigs>['results'][number][] = []
  for (const some of chunks(names, RESOURCES_PER_REQUEST)) {
    const resources = some.map((resourceName) => ({ resourceType, resourceName, configurationKeys }))
    results.push(...(await link.request(DescribeConfigs, { resources, includeSynonyms }, { timeoutMs })).body.results)
  }
  return results
}
