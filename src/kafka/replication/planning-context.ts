import type { BrokerState, ClusterSnapshot, TopicConfig } from '../cluster/snapshot.js'

/** Everything that planning an election needs beside the partition's own state and logs. */
export interface PlanningContext {
  /**
   * How leaders are elected.
   * - designated: the cluster elects the replica that it is given (KIP-1275).
   * - stock: for each partition, an unclean election, after a reordering of its assignment if that is needed.
   * - unclean: only unclean elections, with each assignment's order unchanged.
   */
  readonly elections: 'designated' | 'stock' | 'unclean'
  readonly strategy: Strategy
  readonly brokers: ReadonlyMap<number, BrokerState>
  /** Codes that the operator overrules for every partition. */
  readonly accepted: ReadonlySet<AcceptableCode>
  /** The `partitionName` of each partition with a reassignment in progress. */
  readonly reassigning: ReadonlySet<string>
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  readonly internalTopics: ReadonlySet<string>
  /** Running brokers without a record in any log. Their empty log does not prove that a partition was empty. */
  readonly emptyBrokers: ReadonlySet<number>
}

export type Strategy = 'rank' | 'longest-log'

/** The objections that the operator can overrule, as with --accept. noCandidate, blocked and reassigning are final. */
export type AcceptableCode = 'empty' | 'unread' | 'unknownEpoch' | 'contested'

export const ACCEPTABLE_CODES: readonly AcceptableCode[] = ['empty', 'unread', 'unknownEpoch', 'contested']

export function clusterContext({
  brokers,
  topicConfigs,
}: Pick<ClusterSnapshot, 'brokers' | 'topicConfigs'>): Pick<PlanningContext, 'brokers' | 'topicConfigs'> {
  return { brokers: new Map(brokers.map(({ id, state }) => [id, state])), topicConfigs }
}
