import type { RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../../protocol/rpc/describe-configs.js'
import { UNCLEAN_SETTING } from '../../override-requests.js'
import { booleanSetting } from '../../read-topic-configs.js'
import type { TopicConfig } from '../../snapshot.js'

/** Only these settings are kept, because the metadata log has the others in clear text, including passwords. */
const KEPT = [
  UNCLEAN_SETTING,
  'min.insync.replicas',
  'cleanup.policy',
  'log.cleanup.policy',
  'remote.storage.enable',
  'confluent.tier.enable',
] as const
type Key = (typeof KEPT)[number]
type Settings = Partial<Record<Key, string>>

/** Looks up a setting in a node's server.properties. Returns null if the value is unknown. */
export type StaticSetting = (node: number, key: Key) => string | null

/** The broker resource that holds the settings of the whole cluster. */
const CLUSTER_WIDE = ''

export function isKeptConfig({ resourceType, name }: RecordData<'Config'>): boolean {
  return (resourceType === TOPIC_RESOURCE || resourceType === BROKER_RESOURCE) && KEPT.some((key) => key === name)
}

/**
 * The dynamic settings that decide elections, with Kafka's order of precedence: the topic's value, the node's dynamic
 * value, the cluster's dynamic default, and last the node's static value. Example: a dynamic default that switches
 * unclean election on wins over `false` in every server.properties.
 */
export class ReplayedConfigs {
  readonly #topics: Map<string, Settings>
  readonly #nodes: Map<string, Settings>

  /** @param original the settings to copy. Later changes to them do not reach the copy. */
  constructor(original?: ReplayedConfigs) {
    this.#topics = new Map(original === undefined ? [] : original.#topics)
    this.#nodes = new Map(original === undefined ? [] : original.#nodes)
  }

  /** @param record a record that `isKeptConfig` accepts */
  set({ resourceType, resourceName, name, value }: RecordData<'Config'>): void {
    const resources = resourceType === TOPIC_RESOURCE ? this.#topics : this.#nodes
    resources.set(resourceName, { ...resources.get(resourceName), [name]: value ?? undefined })
  }

  removeTopic(topic: string): void {
    this.#topics.delete(topic)
  }

  /**
   * The default for unclean election. It counts as off only if it is off on all voters, since any may become active.
   */
  uncleanOf(voters: readonly number[], staticOf: StaticSetting): boolean | null {
    const values = this.#valuesOn(voters, UNCLEAN_SETTING, staticOf).map(booleanSetting)
    return values.includes(true) || (values.includes(null) ? null : false)
  }

  /**
   * Works out each topic's settings. A default on which the brokers differ is unknown, except for compaction: one
   * broker is enough to compact a log.
   * @param unclean the result of `uncleanOf`
   */
  topicConfigs(
    topics: readonly string[],
    unclean: boolean | null,
    brokers: readonly number[],
    staticOf: StaticSetting = () => null,
  ): Map<string, TopicConfig> {
    const defaultMinIsr = agreed(this.#valuesOn(brokers, 'min.insync.replicas', staticOf))
    const policies = this.#valuesOn(brokers, 'log.cleanup.policy', staticOf)
    const defaultPolicy = policies.find((policy) => policy?.includes('compact')) ?? agreed(policies)
    const configOf = (own: Settings = {}): TopicConfig => {
      const minIsr = own['min.insync.replicas'] ?? defaultMinIsr
      return {
        minInsyncReplicas: minIsr === null ? null : Number(minIsr),
        uncleanLeaderElection: booleanSetting(own[UNCLEAN_SETTING]) ?? unclean,
        cleanupPolicy: own['cleanup.policy'] ?? defaultPolicy,
        remoteStorage: [own['remote.storage.enable'], own['confluent.tier.enable']].some(booleanSetting),
      }
    }
    return new Map(topics.map((topic) => [topic, configOf(this.#topics.get(topic))]))
  }

  /** The setting's value on each node. If the nodes are unknown, this returns only the cluster's dynamic default. */
  #valuesOn(nodes: readonly number[], key: Key, staticOf: StaticSetting): (string | null)[] {
    const shared = this.#nodes.get(CLUSTER_WIDE)?.[key] ?? null
    if (nodes.length === 0) return [shared]
    return nodes.map((id) => this.#nodes.get(String(id))?.[key] ?? shared ?? staticOf(id, key))
  }
}

function agreed([first = null, ...others]: readonly (string | null)[]): string | null {
  return others.every((value) => value === first) ? first : null
}
