import type { RecordData } from '../../../protocol/metadata-log/record-schemas.js'
import { BROKER_RESOURCE, TOPIC_RESOURCE } from '../../../protocol/rpc/describe-configs.js'
import { UNCLEAN_SETTING } from '../../override-requests.js'
import { booleanSetting } from '../../read-topic-configs.js'
import type { TopicConfig } from '../../snapshot.js'

/** Only these settings are kept. The log has the others in clear text, passwords among them. */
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

/** A node's static value of a setting. Null: unknown. */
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

  /** @param original is copied, and its later changes do not reach the copy */
  constructor(original?: ReplayedConfigs) {
    this.#topics = new Map(original === undefined ? [] : original.#topics)
    this.#nodes = new Map(original === undefined ? [] : original.#nodes)
  }

  /** @param record one for which isKeptConfig holds */
  set({ resourceType, resourceName, name, value }: RecordData<'Config'>): void {
    const resources = resourceType === TOPIC_RESOURCE ? this.#topics : this.#nodes
    resources.set(resourceName, { ...resources.get(resourceName), [name]: value ?? undefined })
  }

  removeTopic(topic: string): void {
    this.#topics.delete(topic)
  }

  /** The default for unclean election. Any voter may become the active controller, so it must be off on all. */
  uncleanOf(voters: readonly number[], staticOf: StaticSetting): boolean | null {
    const values = this.#valuesOn(voters, UNCLEAN_SETTING, staticOf).map(booleanSetting)
    return values.includes(true) || (values.includes(null) ? null : false)
  }

  /**
   * A default on which the brokers differ is unknown, except that one broker is enough to compact a log.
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

  /** The value on each node. If the nodes are unknown, only the cluster's default is left. */
  #valuesOn(nodes: readonly number[], key: Key, staticOf: StaticSetting): (string | null)[] {
    const shared = this.#nodes.get(CLUSTER_WIDE)?.[key] ?? null
    if (nodes.length === 0) return [shared]
    return nodes.map((id) => this.#nodes.get(String(id))?.[key] ?? shared ?? staticOf(id, key))
  }
}

function agreed([first = null, ...others]: readonly (string | null)[]): string | null {
  return others.every((value) => value === first) ? first : null
}
