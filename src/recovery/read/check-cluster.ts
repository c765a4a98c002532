import { ACL_WORDS, type Permission } from '../../assessment/steps/permission.js'
import type { AclOperation, AllowedOperations, Permissions } from '../../kafka/cluster/answers.js'
import type { Capabilities, Cluster } from '../../kafka/cluster/cluster.js'
import { type ClusterSnapshot, INTERNAL_TOPICS, mayHideTopics, type ReadProblem } from '../../kafka/cluster/snapshot.js'

export interface PermissionCheck {
  /** `Alter on Cluster` */
  readonly name: string
  /** What it is needed for. */
  readonly needed: string
  /** Null: the broker did not report it. */
  readonly granted: boolean | null
  /** Only steps that can be skipped need it, so the check passes without it. */
  readonly optional: boolean
  /** The kafka-acls line that adds it, for the administrator. */
  readonly fix: string
}

export interface ClusterCheck {
  readonly snapshot: ClusterSnapshot
  readonly capabilities: Capabilities
  readonly permissions: readonly PermissionCheck[]
  readonly problems: readonly ReadProblem[]
}

interface Need extends Permission {
  readonly needed: string
  readonly optional?: true
}

/** What the requests of this program need (KIP-11 and the API documentation; READ for Fetch as a consumer does it). */
const NEEDS: readonly Need[] = [
  {
    resource: 'Topic',
    operation: 'DESCRIBE',
    needed: 'to see partitions, log starts and log ends (Metadata, ListOffsets)',
  },
  { resource: 'Topic', operation: 'READ', needed: 'to read leader epochs and high watermarks (Fetch)' },
  {
    resource: 'Topic',
    operation: 'DESCRIBE_CONFIGS',
    needed: 'to know min.insync.replicas, cleanup.policy and the like (DescribeConfigs)',
  },
  {
    resource: 'Cluster',
    operation: 'DESCRIBE',
    needed:
      'to see log directories, the quorum and reassignments (DescribeLogDirs, DescribeQuorum, ListPartitionReassignments)',
  },
  {
    resource: 'Cluster',
    operation: 'DESCRIBE_CONFIGS',
    needed: 'to make sure which broker is at the other end of a connection (DescribeConfigs)',
  },
  { resource: 'Cluster', operation: 'ALTER', needed: 'to elect (AlterPartitionReassignments, ElectLeaders)' },
  { resource: 'Topic', operation: 'WRITE', needed: 'to replay saved records (Produce)', optional: true },
  {
    resource: 'Topic',
    operation: 'ALTER_CONFIGS',
    needed: 'to switch unclean election off, and restore it (IncrementalAlterConfigs)',
    optional: true,
  },
]

/** Only before Kafka 2.8. */
const IDEMPOTENT_WRITE: Need = {
  resource: 'Cluster',
  operation: 'IDEMPOTENT_WRITE',
  needed: 'to replay saved records (Produce)',
  optional: true,
}

/** Only where brokers speak KIP-1275. */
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

/** What this cluster offers and allows. Writes nothing. */
export async function checkCluster(cluster: Cluster): Promise<ClusterCheck> {
  const [snapshot, capabilities] = await Promise.all([
    cluster.snapshot({ logDirs: true, elr: true, configs: true, quorum: true }),
    cluster.capabilities(),
  ])
  const operations = await cluster.permissions([...new Set(snapshot.partitions.map(({ topic }) => topic))])
  const hidden = mayHideTopics(snapshot)
  const needs = [
    ...NEEDS,
    ...(operations.cluster.has('IDEMPOTENT_WRITE') ? [IDEMPOTENT_WRITE] : []),
    ...(capabilities.brokers.some(({ replicaLogInfo }) => replicaLogInfo) ? [REPLICA_LOG_INFO] : []),
  ]
  return {
    snapshot,
    capabilities,
    permissions: [...needs.map((need) => permissionCheck(need, operations, hidden)), ...controllerChecks(operations)],
    problems: snapshot.problems,
  }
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
 * Granted if it is on all topics that were seen; refused if it is missing on one. Topics without DESCRIBE are not seen at all: whether
 * there may be such ones, only what is allowed on every topic shows. The same where none was seen.
 */
function grantedOnTopics({ topics, everyTopic }: Permissions, operation: AclOperation): boolean | null {
  // Kafka's internal topics are never replayed, so they need no Write.
  const seen = [...topics].flatMap(([topic, allowed]) =>
    operation === 'WRITE' && INTERNAL_TOPICS.has(topic) ? [] : [allowed],
  )
  return grantedBy(operation === 'DESCRIBE' || seen.length === 0 ? [...seen, everyTopic] : seen, operation)
}

/** One that was not reported: not known, unless another one is missing. */
function grantedBy(reported: readonly AllowedOperations[], operation: AclOperation): boolean | null {
  const granted = reported.map((operations) => operations.get(operation) ?? null)
  if (granted.includes(false)) return false
  return granted.includes(null) ? null : true
}
