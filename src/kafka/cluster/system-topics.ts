import { INTERNAL_TOPICS, type TopicPartition } from './snapshot.js'

type SystemTopicKind =
  'kafka' | 'schemaRegistry' | 'confluent' | 'connectConfigs' | 'connectOffsets' | 'connectStatus' | 'streamsChangelog'

/** A topic that holds the state of Kafka or of an application, so that changing its log changes more than records. */
export interface SystemTopic {
  readonly kind: SystemTopicKind
  /** False where the name is only a convention, which an ordinary topic may follow too. */
  readonly internal: boolean
  /** What stops working while the topic is offline. */
  readonly owner: string
  /**
   * What losing records does to the owner, and what to do. It starts with the topic's name, and has no final period.
   */
  readonly lossWarning: string
  /** What replaying old records does to the owner, and what to do. It has the same form as `lossWarning`. */
  readonly produceWarning: string
}

/** Classifies a topic by its name. Returns null for an ordinary topic. */
export function systemTopic(topic: string): SystemTopic | null {
  const kind = kindOf(topic)
  if (kind === null) return null
  const { internal, owner, identity, ifLost, ifProduced } = KINDS[kind]
  return {
    kind,
    internal,
    owner: KAFKA_OWNERS.get(topic) ?? owner,
    lossWarning: `${topic} ${identity}: ${topic === REMOTE_METADATA ? `where it loses records, ${REMOTE_LOSS}` : ifLost}`,
    produceWarning: `${topic} ${identity}: ${ifProduced}`,
  }
}

/**
 * Whether a topic is listed first, and needs `internalTopic` acknowledged before an election.
 * @param reported topics that the cluster's metadata marks as internal
 */
export function isInternal(topic: string, reported: ReadonlySet<string>): boolean {
  const kind = kindOf(topic)
  return reported.has(topic) || (kind !== null && KINDS[kind].internal)
}

/**
 * Whether the topic holds an application's state, which old records can corrupt (`produceWarning`). Its records are
 * saved like any others, and replayed only by a command that names the topic. Kafka's own topics are never replayed.
 */
export function isReplayedOnRequest(topic: string): boolean {
  const kind = kindOf(topic)
  return kind !== null && kind !== 'kafka'
}

/** The loss warning of any internal topic, including one that only the cluster's metadata marks as such. */
export function internalLossWarning(topic: string): string {
  return systemTopic(topic)?.lossWarning ?? `${topic} ${KINDS.kafka.identity}: ${KINDS.kafka.ifLost}`
}

export const REMOTE_METADATA = '__remote_log_metadata'
const REMOTE_LOSS =
  'Kafka loses track of the remote segments that they describe. Tiered topics can no longer serve those segments, and retention never deletes them. Keep the files in remote storage'

/**
 * The sentences that explain a loss in these partitions. `usual` are those for ordinary topics. No application reads
 * the metadata of tiered storage, so that topic has its own sentence.
 */
export function lossEffects(partitions: readonly TopicPartition[], ...usual: readonly string[]): string[] {
  const remote = partitions.filter(({ topic }) => topic === REMOTE_METADATA).length
  const own = remote === 0 ? [] : [`Where ${REMOTE_METADATA} loses records, ${REMOTE_LOSS}.`]
  return remote > 0 && remote === partitions.length ? own : [...usual, ...own]
}

/** Connect has no default names. Deployments vary those of its sample configuration; MirrorMaker 2 uses "mm2". */
const CONNECT_TOPIC = /(?:^mm2|(?:^|[._-])connect(?:[._-].+)?)[._-](config|offset|status)(?:e?s)?(?:$|[._])/

function kindOf(topic: string): SystemTopicKind | null {
  if (INTERNAL_TOPICS.has(topic)) return 'kafka'
  if (topic === '_schemas') return 'schemaRegistry'
  if (topic.startsWith('_confluent-') || topic.startsWith('_confluent_')) return 'confluent'
  if (topic.endsWith('-changelog')) return 'streamsChangelog'
  switch (CONNECT_TOPIC.exec(topic)?.[1]) {
    case 'config':
      return 'connectConfigs'
    case 'offset':
      return 'connectOffsets'
    case 'status':
      return 'connectStatus'
    default:
      return null
  }
}

const KAFKA_OWNERS: ReadonlyMap<string, string> = new Map([
  ['__consumer_offsets', 'consumer groups'],
  ['__transaction_state', 'transactions'],
  ['__share_group_state', 'share groups'],
  [REMOTE_METADATA, 'tiered storage'],
])

interface KindDescription extends Pick<SystemTopic, 'internal' | 'owner'> {
  readonly identity: string
  readonly ifLost: string
  readonly ifProduced: string
}

const KINDS: Readonly<Record<SystemTopicKind, KindDescription>> = {
  kafka: {
    internal: true,
    owner: 'Kafka',
    identity: 'is an internal topic',
    ifLost: 'consumer groups may lose committed offsets, and transactions their state',
    ifProduced: "only brokers may write to it. Restore its state with Kafka's own tools",
  },
  schemaRegistry: {
    internal: true,
    owner: 'Schema Registry',
    identity: 'is the internal topic of Schema Registry',
    ifLost:
      'records that use a lost schema become unreadable, and its id may be reused. Register no schemas until the lost ones are restored',
    ifProduced:
      'an old record can claim a schema id that was reused since. Stop Schema Registry and compare the ids first; start it afterwards',
  },
  confluent: {
    internal: true,
    owner: 'Confluent Platform',
    identity: 'is an internal topic of Confluent Platform',
    ifLost: "the component that owns it loses state. Check Confluent's recovery procedure first",
    ifProduced:
      "old records arrive out of order and can corrupt its owner's state. Check Confluent's recovery procedure first",
  },
  connectConfigs: {
    internal: false,
    owner: 'Kafka Connect',
    identity: 'looks like the config topic of Kafka Connect',
    ifLost: 'connectors may disappear or revert. Restart the workers after the election and check each connector',
    ifProduced:
      'workers apply old records at once, and may reconfigure or delete connectors. Prefer submitting the configurations through the REST API',
  },
  connectOffsets: {
    internal: false,
    owner: 'Kafka Connect',
    identity: 'looks like the offset topic of Kafka Connect',
    ifLost: 'source connectors may send records twice. Check their offsets after the election',
    ifProduced:
      'old offsets can make source connectors repeat or skip records. Stop those connectors first, and check their offsets before you resume them',
  },
  connectStatus: {
    internal: false,
    owner: 'Kafka Connect',
    identity: 'looks like the status topic of Kafka Connect',
    ifLost: 'connectors may show an outdated status. Restart them after the election',
    ifProduced: 'old records make connectors show an outdated status. Prefer restarting the connectors and their tasks',
  },
  streamsChangelog: {
    internal: false,
    owner: 'Kafka Streams',
    identity: 'looks like a Kafka Streams changelog',
    ifLost:
      'a store restored from it lacks the lost updates. Stop the application and back up its state.dir before the election',
    ifProduced:
      'active stores do not see these records until they are restored. Stop the application first, and move its state.dir aside before you start it',
  },
}
