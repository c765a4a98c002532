import { ErrorCode } from '../protocol/error-codes.js'
import { DescribeCluster } from '../protocol/rpc/describe-cluster.js'
import { BROKER_RESOURCE } from '../protocol/rpc/describe-configs.js'
import { Metadata } from '../protocol/rpc/metadata.js'
import { nullIfUnanswered } from '../protocol/transport/transport-error.js'
import type { AclOperation, AllowedOperations, Permissions } from './answers.js'
import type { BrokerLink } from './broker-link.js'
import { describeConfigs } from './describe-configs.js'
import type { ClusterSession } from './session.js'

/** Kafka's AclOperation codes (org.apache.kafka.common.acl.AclOperation), as bits of an authorized-operations field. */
const OPERATION_CODES = {
  READ: 3,
  WRITE: 4,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
} as const satisfies Record<AclOperation, number>
const OPERATIONS_BEFORE_2_8 = Object.keys(OPERATION_CODES) as AclOperation[]
/** Since Kafka 2.8, Write on any topic is enough for an idempotent producer (KIP-679). */
const OPERATIONS = OPERATIONS_BEFORE_2_8.filter((name) => name !== 'IDEMPOTENT_WRITE')

const NOT_REPORTED = -2147483648
const NOTHING_REPORTED: AllowedOperations = new Map()
/** A name that no cluster has. Nothing is created: the request forbids it. */
export const NONEXISTENT_TOPIC = '__kafka-recovery.no-such-topic'

/**
 * Reads the authorized operations from Metadata and DescribeCluster (KIP-430). A topic without DESCRIBE gives error 29
 * whether or not it exists (measured on 4.4.0). So asking for a topic that does not exist shows what is allowed on
 * every topic, hidden ones included. An unanswered request leaves its operations unknown.
 *
 * @throws NoBrokerReachableError
 */
export async function readPermissions(session: ClusterSession, topics: readonly string[]): Promise<Permissions> {
  const { link } = await session.freshView()
  const timeoutMs = session.requestTimeoutMs
  const asked = {
    topics: [...topics, NONEXISTENT_TOPIC].map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations: true,
  }
  const [cluster, metadata] = await Promise.all([
    readClusterOperations(link, timeoutMs),
    link.request(Metadata, asked, { timeoutMs }).catch(nullIfUnanswered),
  ])
  const reported = new Map(metadata?.body.topics.map((topic) => [topic.name ?? '', topicOperations(topic)]))
  return {
    cluster,
    topics: new Map(topics.map((name) => [name, reported.get(name) ?? NOTHING_REPORTED])),
    everyTopic: reported.get(NONEXISTENT_TOPIC) ?? NOTHING_REPORTED,
  }
}

/**
 * Reads the operations that are allowed on the cluster. Without DESCRIBE a broker reports none at all. ALTER is then
 * missing too, since it would imply DESCRIBE unless an ACL denies that (AclAuthorizer and StandardAuthorizer).
 * DESCRIBE_CONFIGS may still be allowed, so it is tested with a request.
 */
export async function readClusterOperations(link: BrokerLink, timeoutMs: number): Promise<AllowedOperations> {
  const reported = await readClusterBits(link, timeoutMs).catch(nullIfUnanswered)
  if (reported === null) return NOTHING_REPORTED
  if (reported.bits !== 0) return operationsOf(reported.bits, reported.operations)
  const missing = new Map<AclOperation, boolean>([
    ['DESCRIBE', false],
    ['ALTER', false],
  ])
  const configs = await describeConfigs(link, BROKER_RESOURCE, [''], [], timeoutMs).catch(nullIfUnanswered)
  const code = configs?.[0]?.errorCode
  if (code === undefined) return missing
  return missing.set('DESCRIBE_CONFIGS', code !== ErrorCode.CLUSTER_AUTHORIZATION_FAILED)
}

/** DescribeCluster came with Kafka 2.8. Older brokers report the cluster's authorized operations in Metadata. */
async function readClusterBits(
  link: BrokerLink,
  timeoutMs: number,
): Promise<{ readonly bits: number; readonly operations: readonly AclOperation[] }> {
  const wanted = { includeClusterAuthorizedOperations: true }
  const { versions } = await link.connection(timeoutMs)
  if (versions.apis.has(DescribeCluster.apiKey)) {
    const { body } = await link.request(DescribeCluster, wanted, { timeoutMs })
    return { bits: body.clusterAuthorizedOperations, operations: OPERATIONS }
  }
  const { body } = await link.request(Metadata, { ...wanted, topics: [], allowAutoTopicCreation: false }, { timeoutMs })
  return { bits: body.clusterAuthorizedOperations, operations: OPERATIONS_BEFORE_2_8 }
}

function topicOperations({
  errorCode,
  topicAuthorizedOperations,
}: {
  readonly errorCode: number
  readonly topicAuthorizedOperations: number
}): AllowedOperations {
  // Kafka reports no operations for a topic without DESCRIBE. READ and WRITE are missing too, as they would imply it.
  if (errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED) {
    return new Map([
      ['DESCRIBE', false],
      ['READ', false],
      ['WRITE', false],
    ])
  }
  return operationsOf(topicAuthorizedOperations)
}

export function operationsOf(bits: number, operations: readonly AclOperation[] = OPERATIONS): AllowedOperations {
  if (bits === NOT_REPORTED) return NOTHING_REPORTED
  return new Map(operations.map((name) => [name, (bits & (1 << OPERATION_CODES[name])) !== 0]))
}
