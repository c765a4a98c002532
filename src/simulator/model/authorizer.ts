/** Kafka's AclOperation codes. Each is also the operation's bit in an authorized-operations field (KIP-430). */
const CODES = {
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
} as const

/** The operations that each resource type supports (AclEntry.supportedOperations, 4.4.0). */
export const TOPIC_OPERATIONS = [
  'READ',
  'WRITE',
  'CREATE',
  'DELETE',
  'ALTER',
  'DESCRIBE',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
] as const
export const CLUSTER_OPERATIONS = [
  'CREATE',
  'ALTER',
  'DESCRIBE',
  'CLUSTER_ACTION',
  'DESCRIBE_CONFIGS',
  'ALTER_CONFIGS',
  'IDEMPOTENT_WRITE',
] as const
export type TopicOperation = (typeof TOPIC_OPERATIONS)[number]
export type ClusterOperation = (typeof CLUSTER_OPERATIONS)[number]

export type Refusal =
  | { readonly resource: 'CLUSTER'; readonly operation: ClusterOperation }
  /** Without a name, the refusal applies to every topic. */
  | { readonly resource: 'TOPIC'; readonly operation: TopicOperation; readonly name?: string | undefined }

/** The ACLs of the simulated cluster's only user: everything is allowed unless the scenario refuses it. */
export class Authorizer {
  readonly #refusals: readonly Refusal[]

  constructor(refusals: readonly Refusal[]) {
    this.#refusals = refusals
  }

  get hasRefusals(): boolean {
    return this.#refusals.length > 0
  }

  allowsOnCluster(operation: ClusterOperation): boolean {
    return !this.#refusals.some((one) => one.resource === 'CLUSTER' && one.operation === operation)
  }

  allowsOnTopic(operation: TopicOperation, topic: string): boolean {
    return !this.#refusals.some(
      (one) =>
        one.resource === 'TOPIC' && one.operation === operation && (one.name === undefined || one.name === topic),
    )
  }

  /** The allowed cluster operations as a bit field (KIP-430). Without DESCRIBE on the cluster, none are reported. */
  clusterOperations(): number {
    if (!this.allowsOnCluster('DESCRIBE')) return 0
    return bitsOf(CLUSTER_OPERATIONS.filter((operation) => this.allowsOnCluster(operation)))
  }

  /** The allowed operations on the topic as a bit field. */
  topicOperations(topic: string): number {
    return bitsOf(TOPIC_OPERATIONS.filter((operation) => this.allowsOnTopic(operation, topic)))
  }
}

function bitsOf(operations: readonly (keyof typeof CODES)[]): number {
  return operations.reduce((bits, operation) => bits | (1 << CODES[operation]), 0)
}
