import type { AclOperation } from '../../kafka/cluster/answers.js'
import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import type { NotReadCause, PartitionEvidence } from '../../kafka/cluster/replica-log.js'
import {
  type Broker,
  type ClusterSnapshot,
  isCaughtUpVoter,
  type Quorum,
  type TopicConfig,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { addTo } from '../../lib/groups.js'
import { checkMadeScenario, type Scenario, withPartitions } from '../../simulator/scenario.js'
import { scenarioDirectories } from './directories.js'
import { scenarioPartitions } from './partition-of.js'
import type { ClusterReading } from './read-cluster.js'
import { type CaptureOptions, readForCapture } from './read-cluster.js'

const SIMULATED = 'SIMULATED-'

/** A simulated cluster is never mistaken for a real one: its id begins with SIMULATED. */
function simulatedId(clusterId: string): string {
  return clusterId.startsWith(SIMULATED) ? clusterId : `${SIMULATED}${clusterId}`
}

/**
 * Converts a reading to a scenario for the simulator. The scenario also reproduces what could not be read: as `notRead`
 * in a partition, as `refuse` for a missing permission, and as `faults` of brokers that did not answer.
 */
function scenarioOf(reading: ClusterReading): Scenario {
  const {
    snapshot,
    capabilities,
    evidences,
    brokerConfigs,
    topicConfigs,
    reassigning,
    configuredVoters: voters,
  } = reading
  const directories = scenarioDirectories(reading)
  const topics = Map.groupBy(evidences, ({ state }) => state.topic)
  const { quorum } = snapshot
  const noQuorum = snapshot.problems.some(({ code }) => code === 'noQuorum')
  const refuse = refusalsOf(reading, [...topics.keys()])
  const faults = faultsOf(snapshot.brokers, evidences)
  return {
    clusterId: simulatedId(snapshot.clusterId),
    personality: personalityOf(capabilities),
    elr: capabilities.elr,
    ...(quorum === null || quorum.voters.length === 0
      ? {}
      : { quorum: { voters: quorum.voters.map(({ id }) => id), ...(noQuorum ? { leader: -1 } : leaderOf(quorum)) } }),
    ...(quorum === null && noQuorum
      ? { quorum: { ...(voters && { voters: voters.map(({ id }) => id) }), leader: -1 } }
      : {}),
    brokers: snapshot.brokers.map((broker) => {
      const { logDirs, failedLogDirs } = directories.of(broker.id)
      const metadataLogDir = brokerConfigs.get(broker.id)?.metadataLogDir ?? null
      return {
        id: broker.id,
        ...(broker.rack === null ? {} : { rack: broker.rack }),
        ...stateOf(broker),
        ...(stateOf(broker).state === 'down' && isCaughtUpVoter(broker.id, { quorum }) ? { controllerOnly: true } : {}),
        logDirs,
        ...(failedLogDirs.length === 0 ? {} : { failedLogDirs }),
        ...(metadataLogDir === null || failedLogDirs.includes(metadataLogDir) ? {} : { metadataLogDir }),
      }
    }),
    topics: [...topics].map(([name, partitions]) => {
      const id = partitions[0]?.state.topicId ?? null
      const config = configOf(topicConfigs.get(name))
      return withPartitions(
        { name, ...(id === null ? {} : { id }), ...(Object.keys(config).length === 0 ? {} : { config }) },
        () => scenarioPartitions(partitions, directories, reassigning),
      )
    }),
    ...(faults.length === 0 ? {} : { faults }),
    ...(refuse.length === 0 ? {} : { refuse }),
  }
}

function personalityOf({ mode, method, replicaLogInfoApiKey }: Capabilities): Scenario['personality'] {
  if (mode === 'zookeeper') return 'zookeeper'
  if (method !== 'designated') return 'stock'
  return replicaLogInfoApiKey === 95 ? 'kip1275Moved' : 'kip1275'
}

/** An unknown quorum leader is omitted, which makes the scenario's first voter the leader. */
function leaderOf({ leader }: Quorum): { readonly leader?: number } {
  return leader === 'unknown' ? {} : { leader: leader ?? -1 }
}

/** A broker that only this program cannot reach is still up for the controller. */
function stateOf({ state, host }: Broker): Pick<Scenario['brokers'][number], 'state' | 'notOnListener'> {
  if (state === 'down' || state === 'fenced') return { state }
  return state === 'unreachable' && host === null ? { state: 'up', notOnListener: true } : { state: 'up' }
}

/**
 * Returns the topic's settings that differ from Kafka's defaults. unclean.leader.election.enable is kept even when
 * false, if it is set for the topic or the whole cluster, because controllers respect that over their own value.
 */
function configOf(config: TopicConfig | undefined): Record<string, string> {
  if (config === undefined) return {}
  const { minInsyncReplicas, uncleanLeaderElection, uncleanLeaderElectionOfBroker, cleanupPolicy, remoteStorage } =
    config
  return {
    ...(minInsyncReplicas === null || minInsyncReplicas === 1
      ? {}
      : { 'min.insync.replicas': String(minInsyncReplicas) }),
    ...(uncleanLeaderElection === null || uncleanLeaderElectionOfBroker === true
      ? {}
      : { 'unclean.leader.election.enable': String(uncleanLeaderElection) }),
    ...(cleanupPolicy === null || cleanupPolicy === 'delete' ? {} : { 'cleanup.policy': cleanupPolicy }),
    ...(remoteStorage === true ? { 'remote.storage.enable': 'true' } : {}),
  }
}

type Refusal = NonNullable<Scenario['refuse']>[number]
const CLUSTER_OPERATIONS = ['ALTER', 'DESCRIBE', 'CLUSTER_ACTION', 'DESCRIBE_CONFIGS'] as const satisfies AclOperation[]
const TOPIC_OPERATIONS = ['READ', 'DESCRIBE', 'DESCRIBE_CONFIGS'] as const satisfies AclOperation[]

/** Lists the operations that this user is denied, so that the simulator denies them too. */
function refusalsOf({ permissions }: ClusterReading, topics: readonly string[]): Refusal[] {
  const ofTopics = TOPIC_OPERATIONS.flatMap((operation): Refusal[] => {
    const refused = topics.filter((name) => permissions.topics.get(name)?.get(operation) === false)
    if (refused.length > 0 && refused.length === topics.length) return [{ resource: 'TOPIC', operation }]
    return refused.map((name) => ({ resource: 'TOPIC', operation, name }))
  })
  return [
    ...CLUSTER_OPERATIONS.flatMap((operation): Refusal[] =>
      permissions.cluster.get(operation) === false ? [{ resource: 'CLUSTER', operation }] : [],
    ),
    ...ofTopics,
  ]
}

type Fault = NonNullable<Scenario['faults']>[number]

/** Kafka's error code UNKNOWN_SERVER_ERROR. */
const UNKNOWN_ERROR = -1
const READS_LOGS = ['ListOffsets', 'Fetch'] as const

/**
 * Returns the faults that make a live broker fail to report its logs in the simulator, as it did in the cluster. A
 * broker that timed out stays silent, and others return an error. A failure that follows from the state of a broker or
 * directory, or from a permission, needs no fault.
 */
function faultsOf(brokers: readonly Broker[], evidences: readonly PartitionEvidence[]): Fault[] {
  const refused = new Map<number, { readonly cause: NotReadCause; readonly partition: TopicPartition }[]>()
  const answered = new Set<number>()
  for (const { state, replicas } of evidences) {
    for (const replica of replicas) {
      if (replica.kind === 'read') answered.add(replica.broker)
      else if (needsFault(replica.cause)) addTo(refused, replica.broker, { cause: replica.cause, partition: state })
    }
  }
  return brokers.flatMap(({ id, state, host }): Fault[] => {
    if (state === 'unreachable') return host === null ? [] : [{ broker: id, api: '*', closeConnection: true }]
    const failures = state === 'up' ? (refused.get(id) ?? []) : []
    const [first] = failures
    if (first === undefined) return []
    if (!answered.has(id) && first.cause === 'late') return READS_LOGS.map((api) => ({ broker: id, api, silent: true }))
    if (!answered.has(id)) return [{ broker: id, api: 'ListOffsets', error: UNKNOWN_ERROR }]
    return failures.map(({ partition: { topic, partition } }) => ({
      broker: id,
      api: 'ListOffsets',
      error: UNKNOWN_ERROR,
      topic,
      partition,
    }))
  })
}

/** The cause `moving` needs no fault: the log would have been read on an idle cluster, and a simulated one is idle. */
function needsFault(cause: NotReadCause): boolean {
  return cause === 'late' || cause === 'connection' || cause === 'wrongBroker' || cause === 'error'
}

export interface Capture {
  readonly scenario: Scenario
  /** The snapshot of the real cluster. */
  readonly snapshot: ClusterSnapshot
}

/** Copies a cluster's present state, without records. Sends nothing that writes. */
export async function captureCluster(cluster: Cluster, options: CaptureOptions): Promise<Capture> {
  const reading = await readForCapture(cluster, options)
  const scenario = scenarioOf(reading)
  await checkMadeScenario(scenario, 'the captured state')
  return { scenario, snapshot: reading.snapshot }
}
