import type { BrokerState, ClusterSnapshot, TopicConfig } from '../cluster/snapshot.js'

/** All that planning one partition depends on beside its evidence. */
export interface PlanningContext {
  /** designated: KIP-1275's election obeys. stock: reorder or unclean for each partition. unclean: forced, order as it is. */
  readonly elections: 'designated' | 'stock' | 'unclean'
  readonly strategy: Strategy
  readonly brokers: ReadonlyMap<number, BrokerState>
  /** Codes that the operator overrules for every partition. */
  readonly accepted: ReadonlySet<AcceptableCode>
  /** partitionName of partitions with a reassignment in progress. */
  readonly reassigning: ReadonlySet<string>
  readonly topicConfigs: ReadonlyMap<string, TopicConfig>
  readonly internalTopics: ReadonlySet<string>
  /** Brokers that are up and none of whose logs has a record: what they tell is no proof of an empty partition. */
  readonly emptyBrokers: ReadonlySet<number>
}

export type Strategy = 'rank' | 'longest-log'

/** By hand or with --accept these can be overruled; noCandidate, blocked and reassigning never. */
export type AcceptableCode = 'empty' | 'unread' | 'unknownEpoch' | 'contested'

export const ACCEPTABLE_CODES: readonly AcceptableCode[] = ['empty', 'unread', 'unknownEpoch', 'contested']

export function clusterContext({
  brokers,
  topicConfigs,
}: Pick<ClusterSnapshot, 'brokers' | 'topicConfigs'>): Pick<PlanningContext, 'brokers' | 'topicConfigs'> {
  return { brokers: new Map(brokers.map(({ id, state }) => [id, state])), topicConfigs }
}
