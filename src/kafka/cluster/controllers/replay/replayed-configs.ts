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
type Settings = Partial<Record<(typeof KEPT)[number], string>>

/** The broker resource that holds the settings of the whole cluster. */
const CLUSTER_WIDE = ''

export function isKeptConfig({ resourceType, name }: RecordData<'Config'>): boolean {
  return (resourceType === TOPIC_RESOURCE || resourceType === BROKER_RESOURCE) && KEPT.some((key) => key === name)
}

/** The dynamic settings that decide elections. */
export class ReplayedConfigs {
  readonly #topics = new Map<string, Settings>()
  readonly #nodes = new Map<string, Settings>()

  /** @param record one for which isKeptConfig holds */
  set({ resourceType, resourceName, name, value }: RecordData<'Config'>): void {
    const resources = resourceType === TOPIC_RESOURCE ? this.#topics : this.#nodes
    resources.set(resourceName, { ...resources.get(resourceName), [name]: value ?? undefined })
  }

  removeTopic(topic: string): void {
    this.#topics.delete(topic)
  }

  /** The dynamic value that a controller elects by. Null: none is set, so its own file decides. */
  uncleanOf(controller: number): boolean | null {
    const own = this.#nodes.get(String(controller))?.[UNCLEAN_SETTING]
    return booleanSetting(own ?? this.#nodes.get(CLUSTER_WIDE)?.[UNCLEAN_SETTING])
  }

  /** @param ofControllers ControllerFacts.uncleanLeaderElection */
  topicConfig(topic: string, ofControllers: boolean | null): TopicConfig {
    const own = this.#topics.get(topic) ?? {}
    const all = this.#nodes.get(CLUSTER_WIDE) ?? {}
    const minIsr = own['min.insync.replicas'] ?? all['min.insync.replicas']
    return {
      minInsyncReplicas: minIsr === undefined ? null : Number(minIsr),
      uncleanLeaderElection:
        booleanSetting(own[UNCLEAN_SETTING]) ?? ofControllers ?? booleanSetting(all[UNCLEAN_SETTING]),
      cleanupPolicy: own['cleanup.policy'] ?? all['log.cleanup.policy'] ?? null,
      remoteStorage: [own['remote.storage.enable'], own['confluent.tier.enable']].some(booleanSetting),
    }
  }
}
