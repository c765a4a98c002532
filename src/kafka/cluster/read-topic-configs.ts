import { chunks, countUp } from '../../lib/groups.js'
import { DescribeConfigs, TOPIC_RESOURCE } from '../protocol/rpc/describe-configs.js'
import type { BrokerLink } from './broker-link.js'
import type { TopicConfig } from './snapshot.js'

const KEYS = [
  'min.insync.replicas',
  'unclean.leader.election.enable',
  'cleanup.policy',
  'remote.storage.enable',
  // Confluent Server's own tiered storage. Brokers leave out keys that they do not know.
  'confluent.tier.enable',
] as const
/** ConfigSource of KIP-226: in the broker's server.properties, or in no file. */
const STATIC_BROKER_CONFIG = 4
const DEFAULT_CONFIG = 5
/** Topics asked for in one request: some 250 bytes each come back. */
export const TOPICS_PER_REQUEST = 2000

export interface TopicConfigsRead {
  readonly configs: ReadonlyMap<string, TopicConfig>
  /** Error codes with the number of topics that had it. */
  readonly errors: ReadonlyMap<number, number>
}

/** @throws TransportError */
export async function readTopicConfigs(
  link: BrokerLink,
  topics: readonly string[],
  timeoutMs: number,
): Promise<TopicConfigsRead> {
  const configs = new Map<string, TopicConfig>()
  const errors = new Map<number, number>()
  for (const some of chunks(topics, TOPICS_PER_REQUEST)) {
    const resources = some.map((name) => ({
      resourceType: TOPIC_RESOURCE,
      resourceName: name,
      configurationKeys: [...KEYS],
    }))
    const { body } = await link.request(DescribeConfigs, { resources }, { timeoutMs })
    for (const result of body.results) {
      if (result.errorCode !== 0) {
        countUp(errors, result.errorCode)
        continue
      }
      const value = (key: (typeof KEYS)[number]) => result.configs.find(({ name }) => name === key)?.value ?? null
      const minInsync = value('min.insync.replicas')
      configs.set(result.resourceName, {
        minInsyncReplicas: minInsync === null ? null : Number(minInsync),
        uncleanLeaderElection: booleanOf(value('unclean.leader.election.enable')),
        ...(isSetForAll(result.configs) ? {} : { uncleanLeaderElectionOfBroker: true }),
        cleanupPolicy: value('cleanup.policy'),
        remoteStorage: value('confluent.tier.enable') === 'true' || booleanOf(value('remote.storage.enable')),
      })
    }
  }
  return { configs, errors }
}

/** For this topic, or dynamically for all brokers: then controllers go by it, too. A source that is not reported may be either. */
function isSetForAll(configs: readonly { readonly name: string; readonly configSource: number }[]): boolean {
  const source = configs.find(({ name }) => name === 'unclean.leader.election.enable')?.configSource
  return source !== STATIC_BROKER_CONFIG && source !== DEFAULT_CONFIG
}

function booleanOf(text: string | null): boolean | null {
  return text === null ? null : text === 'true'
}
