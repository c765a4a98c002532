import { posix } from 'node:path'
import { ACL_WORDS, NEEDS, type Need } from '../../assessment/steps/permission.js'
import type { AclOperation, AllowedOperations, BrokerConfigRead, Permissions } from '../../kafka/cluster/answers.js'
import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import { byPartition } from '../../kafka/cluster/partition-map.js'
import {
  type ClusterSnapshot,
  INTERNAL_TOPICS,
  type PartitionState,
  type ReadProblem,
  refusesTopics,
} from '../../kafka/cluster/snapshot.js'
import type { VoterEntry } from '../../kafka/cluster/voter-set.js'
import { nullIfUnanswered } from '../../kafka/protocol/transport/transport-error.js'
import { ledStanding } from '../../kafka/replication/in-sync.js'

export interface PermissionCheck {
  /** Such as `Alter on Cluster`. */
  readonly name: string
  /** What the permission is needed for. */
  readonly needed: string
  /** Null if the broker did not report the permission. */
  readonly granted: boolean | null
  /** Whether only steps that can be skipped need the permission, so that the check passes without it. */
  readonly optional: boolean
  /** The kafka-acls command with which an administrator grants the permission. */
  readonly fix: string
}

export interface ClusterCheck {
  /** The cluster, with the configuration of all topics and the ELR of the partitions below min.insync.replicas. */
  readonly snapshot: ClusterSnapshot
  /** The metadata.log.dir of each running broker, or null if it sets none. A broker is absent if that is unknown. */
  readonly metadataDirs: ReadonlyMap<number, string | null>
  /** The voters in the brokers' configuration. Before Kafka 3.9, nothing else names their hosts. */
  readonly configuredVoters: readonly VoterEntry[]
  readonly capabilities: Capabilities
  readonly permissions: readonly PermissionCheck[]
  readonly problems: readonly ReadProblem[]
}

/** Needed only if a broker supports KIP-1275. */
const REPLICA_LOG_INFO: Need = {
  resource: 'Cluster',
  operation: 'CLUSTER_ACTION',
  needed: 'to ask for replica logs by KIP-1275 (GetReplicaLogInfo)',
}

/** What the controllers' login needs on the cluster. */
const CONTROLLER_NEEDS: readonly Omit<Need, 'resource'>[] = [
  { operation: 'CLUSTER_ACTION', needed: 'to read the metadata log (Fetch, FetchSnapshot)' },
  { operation: 'DESCRIBE', needed: 'to see the quorum (DescribeQuorum)' },
  { operation: 'DESCRIBE_CONFIGS', needed: 'to read their unclean election setting (DescribeConfigs)' },
  { operation: 'ALTER', needed: 'to read the cluster id and their addresses (DescribeCluster)' },
]

/** Checks which features the cluster offers, and what this user may do. Writes nothing. */
export async function checkCluster(cluster: Cluster): Promise<ClusterCheck> {
  const [snapshot, capabilities] = await Promise.all([
    cluster.snapshot({ logDirs: true, placements: true, elr: true, configs: true, quorum: true }),
    cluster.capabilities(),
  ])
  const topics = [...new Set(snapshot.partitions.map(({ topic }) => topic))]
  const running = snapshot.brokers.filter(({ state }) => state === 'up')
  const [operations, otherConfigs, partitions, brokerConfigs] = await Promise.all([
    cluster.permissions(topics),
    cluster.topicConfigs(topics.filter((topic) => !snapshot.topicConfigs.has(topic))).catch(nullIfUnanswered),
    capabilities.elr ? withElrUnderMinIsr(cluster, snapshot) : snapshot.partitions,
    Promise.all(running.map(async ({ id }) => ({ id, read: await cluster.brokerConfig(id) }))),
  ])
  const hidden = refusesTopics(snapshot) === true
  const needs = [
    ...NEEDS.filter(({ operation }) => operation !== 'IDEMPOTENT_WRITE' || operations.cluster.has(operation)),
    ...(capabilities.brokers.some(({ replicaLogInfo }) => replicaLogInfo) ? [REPLICA_LOG_INFO] : []),
  ]
  return {
    snapshot: { ...snapshot, partitions, topicConfigs: new Map([...snapshot.topicConfigs, ...(otherConfigs ?? [])]) },
    metadataDirs: metadataDirsIn(brokerConfigs),
    configuredVoters: brokerConfigs.flatMap(({ read }) => (read.kind === 'read' ? [read.voters ?? []] : []))[0] ?? [],
    capabilities,
    permissions: [...needs.map((need) => permissionCheck(need, operations, hidden)), ...controllerChecks(operations)],
    problems: snapshot.problems,
  }
}

/**
 * Adds the ELR of the online partitions below min.insync.replicas, which decides who leads after a failure. A snapshot
 * has only the ELR of offline partitions.
 */
async function withElrUnderMinIsr(cluster: Cluster, snapshot: ClusterSnapshot): Promise<readonly PartitionState[]> {
  const wanted = snapshot.partitions.filter(
    (state) => state.elr === null && ledStanding(state, snapshot) === 'underMinIsr',
  )
  const read = wanted.length === 0 ? null : await cluster.readPartitions(wanted).catch(nullIfUnanswered)
  if (read === null) return snapshot.partitions
  const fresh = byPartition(read.found.map((state) => ({ state })))
  return snapshot.partitions.map((state) => {
    const now = fresh.get(state)?.state
    return now === undefined ? state : { ...state, elr: now.elr, lastKnownElr: now.lastKnownElr }
  })
}

/** DescribeLogDirs reports absolute paths, so a relative one in the settings cannot be matched with them. */
function metadataDirsIn(
  configs: readonly { readonly id: number; readonly read: BrokerConfigRead }[],
): Map<number, string | null> {
  const dirs = new Map<number, string | null>()
  for (const { id, read } of configs) {
    const dir = read.kind === 'read' ? read.config.metadataLogDir : undefined
    if (dir === null || (dir !== undefined && posix.isAbsolute(dir))) dirs.set(id, dir && posix.resolve(dir))
  }
  return dirs
}

function controllerChecks({ controllers, ...others }: Permissions): PermissionCheck[] {
  if (controllers === undefined) return []
  return CONTROLLER_NEEDS.map((need) => {
    const check = permissionCheck({ ...need, resource: 'Cluster' }, { ...others, cluster: controllers }, false)
    return { ...check, name: `${check.name} (controllers)` }
  })
}

function permissionCheck(
  { resource, operation, needed, optional }: Need,
  permissions: Permissions,
  hiddenTopics: boolean,
): PermissionCheck {
  const word = ACL_WORDS[operation]
  const on = resource === 'Cluster' ? '--cluster' : "--topic '*'"
  return {
    name: `${word} on ${resource}`,
    needed,
    granted:
      resource === 'Cluster'
        ? (permissions.cluster.get(operation) ?? null)
        : !(operation === 'DESCRIBE' && hiddenTopics) && grantedOnTopics(permissions, operation),
    optional: optional === true,
    fix: `kafka-acls --bootstrap-server HOST:PORT --command-config ADMIN.properties --add --allow-principal User:NAME --operation ${word} ${on}`,
  }
}

/**
 * Whether an operation is allowed on all the topics that are visible. Topics without Describe are invisible, so
 * Describe is also checked against the permission for every topic. The same is done if no topic is visible.
 */
function grantedOnTopics({ topics, everyTopic }: Permissions, operation: AclOperation): boolean | null {
  // Kafka's internal topics are never replayed, so they need no Write.
  const seen = [...topics].flatMap(([topic, allowed]) =>
    operation === 'WRITE' && INTERNAL_TOPICS.has(topic) ? [] : [allowed],
  )
  return grantedBy(operation === 'DESCRIBE' || seen.length === 0 ? [...seen, everyTopic] : seen, operation)
}

/** False if any resource denies the operation. Otherwise null if any did not report it. */
function grantedBy(reported: readonly AllowedOperations[], operation: AclOperation): boolean | null {
  const granted = reported.map((operations) => operations.get(operation) ?? null)
  if (granted.includes(false)) return false
  return granted.includes(null) ? null : true
}
