import { chunks } from '../lib/groups.js'
import { errorName, isRetriable } from '../protocol/error-codes.js'
import { DescribeConfigs, TOPIC_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { IncrementalAlterConfigs } from '../protocol/rpc/incremental-alter-configs.js'
import type { OverrideRead, TopicAnswer } from './cluster.js'
import { TOPICS_PER_REQUEST } from './read-topic-configs.js'
import type { ClusterSession } from './session.js'
import { write } from './write.js'

const SETTING = 'unclean.leader.election.enable'
/** ConfigSource of KIP-226: set on the topic itself. */
const DYNAMIC_TOPIC_CONFIG = 1
/** AlterConfigOp of KIP-339. */
const SET = 0
const DELETE = 1

/** @throws NoBrokerReachableError, TransportError */
export async function uncleanOverrides(
  session: ClusterSession,
  topics: readonly string[],
): Promise<ReadonlyMap<string, OverrideRead>> {
  const found = new Map<string, OverrideRead>(topics.map((topic) => [topic, { error: 'no answer' }]))
  for (const some of chunks([...found.keys()], TOPICS_PER_REQUEST)) {
    const { link } = await session.freshView()
    const resources = some.map((resourceName) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName,
      configurationKeys: [SETTING],
    }))
    const { body } = await link.request(DescribeConfigs, { resources }, { timeoutMs: session.requestTimeoutMs })
    for (const { resourceName, errorCode, configs } of body.results) {
      const own = configs.find(({ name, configSource }) => name === SETTING && configSource === DYNAMIC_TOPIC_CONFIG)
      const value = own === undefined ? null : own.value === 'true'
      found.set(resourceName, errorCode === 0 ? { value } : { error: errorName(errorCode) })
    }
  }
  return found
}

/** @throws RequestFailedError */
export async function alterUncleanOverrides(
  session: ClusterSession,
  values: ReadonlyMap<string, boolean | null>,
  timeoutMs: number,
): Promise<TopicAnswer[]> {
  const resources = [...values].map(([resourceName, value]) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName,
    configs: [{ name: SETTING, configOperation: value === null ? DELETE : SET, value: value?.toString() ?? null }],
  }))
  const { body } = await write(session, IncrementalAlterConfigs, timeoutMs, () => ({ resources, validateOnly: false }))
  return body.responses.map(({ resourceName, errorCode, errorMessage }) => ({
    topic: resourceName,
    code: errorCode,
    name: errorName(errorCode),
    message: errorMessage,
    retriable: isRetriable(errorCode),
  }))
}
