import type { AclOperation } from '../../kafka/cluster/answers.js'
import { NAMES } from '../../kafka/cluster/snapshot.js'
import { count } from '../../lib/text/wording.js'

export interface Permission {
  readonly resource: 'Cluster' | 'Topic'
  readonly operation: AclOperation
}

/** A permission that a recovery needs. */
export interface NeededPermission extends Permission {
  readonly purpose: 'save' | 'readLogs' | 'elect' | 'reassign' | 'throttle' | 'uncleanSetting' | 'addVoter' | 'replay'
  /** Empty for a permission on the cluster. */
  readonly topics: readonly string[]
}

/** As kafka-acls writes them. */
export const ACL_WORDS: Readonly<Record<AclOperation, string>> = {
  READ: 'Read',
  WRITE: 'Write',
  ALTER: 'Alter',
  DESCRIBE: 'Describe',
  CLUSTER_ACTION: 'ClusterAction',
  DESCRIBE_CONFIGS: 'DescribeConfigs',
  ALTER_CONFIGS: 'AlterConfigs',
  IDEMPOTENT_WRITE: 'IdempotentWrite',
}

const CONSEQUENCES: Readonly<Record<NeededPermission['purpose'], string>> = {
  save: 'records cannot be saved before they are truncated',
  readLogs: 'the logs cannot be compared',
  elect: 'no leader can be elected',
  reassign: 'no partition can be reassigned',
  throttle: 'replicas can move only with --move-rate 0',
  uncleanSetting: 'unclean.leader.election.enable cannot be changed',
  addVoter: 'no node can be added to the voters',
  replay: 'a replay would fail. The records stay saved, and can be replayed later',
}

/** Names a missing permission, what fails without it, and how to add it. The caller adds the capital and the full stop. */
export function missingPermissionText({ resource, operation, topics, purpose }: NeededPermission): string {
  const more = topics.length > NAMES ? ` and ${count(topics.length - NAMES)} more` : ''
  const named = `${topics.length === 1 ? 'topic' : 'topics'} ${topics.slice(0, NAMES).join(', ')}${more}`
  const on = resource === 'Cluster' ? 'the cluster' : named
  return `this user lacks ${ACL_WORDS[operation]} on ${on}, so ${CONSEQUENCES[purpose]}. Run kafka-recovery check for the ACL to add`
}
