import { errorName, isRetriable } from '../protocol/error-codes.js'
import { TOPIC_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { CONFIG_OPERATIONS, IncrementalAlterConfigs } from '../protocol/rpc/incremental-alter-configs.js'
import type { RequestInput, ResponseOf } from '../protocol/schema/rpc.js'
import type { BrokerLink } from './broker-link.js'
import type { OverrideRead, TopicAnswer } from './cluster.js'
import { describeConfigs } from './describe-configs.js'
import { booleanSetting } from './read-topic-configs.js'
import type { ClusterSession } from './session.js'
import { write } from './write.js'

// Brokers and controllers take the same requests for a topic's unclean.leader.election.enable.

export const UNCLEAN_SETTING = 'unclean.leader.election.enable'
/** ConfigSource of KIP-226: set on the topic itself. */
const DYNAMIC_TOPIC_CONFIG = 1

/** Every topic is in the result. @throws TransportError */
export async function readOverrides(
  link: BrokerLink,
  topics: readonly string[],
  timeoutMs: number,
): Promise<ReadonlyMap<string, OverrideRead>> {
  const found = new Map<string, OverrideRead>(topics.map((topic) => [topic, { error: 'no answer' }]))
  const results = await describeConfigs(link, TOPIC_RESOURCE, [...found.keys()], [UNCLEAN_SETTING], timeoutMs)
  for (const { resourceName, errorCode, configs } of results) {
    const own = configs.find(
      ({ name, configSource }) => name === UNCLEAN_SETTING && configSource === DYNAMIC_TOPIC_CONFIG,
    )
    found.set(resourceName, errorCode === 0 ? { value: booleanSetting(own?.value) } : { error: errorName(errorCode) })
  }
  return found
}

/** @param values by topic; null deletes the override */
export function overridesRequest(
  values: ReadonlyMap<string, boolean | null>,
): RequestInput<typeof IncrementalAlterConfigs> {
  const resources = [...values].map(([resourceName, value]) => ({
    resourceType: TOPIC_RESOURCE,
    resourceName,
    configs: [
      {
        name: UNCLEAN_SETTING,
        configOperation: CONFIG_OPERATIONS[value === null ? 'delete' : 'set'],
        value: value?.toString() ?? null,
      },
    ],
  }))
  return { resources, validateOnly: false }
}

export function overridesAnswers({ responses }: ResponseOf<typeof IncrementalAlterConfigs>): TopicAnswer[] {
  return responses.map(({ resourceName, errorCode, errorMessage }) => ({
    topic: resourceName,
    code: errorCode,
    name: errorName(errorCode),
    message: errorMessage,
    retriable: isRetriable(errorCode),
  }))
}

/** @throws NoBrokerReachableError, TransportError */
export async function uncleanOverrides(
  session: ClusterSession,
  topics: readonly string[],
): Promise<ReadonlyMap<string, OverrideRead>> {
  if (topics.length === 0) return new Map()
  return readOverrides((await session.freshView()).link, topics, session.requestTimeoutMs)
}

/** @throws RequestFailedError */
export async function alterUncleanOverrides(
  session: ClusterSession,
  values: ReadonlyMap<string, boolean | null>,
  timeoutMs: number,
): Promise<TopicAnswer[]> {
  const { body } = await write(session, IncrementalAlterConfigs, timeoutMs, () => overridesRequest(values))
  return overridesAnswers(body)
}
