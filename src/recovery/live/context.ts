import { sameMembers } from '../../kafka/cluster/same-reads.js'
import type { ClusterSnapshot, TopicConfig } from '../../kafka/cluster/snapshot.js'
import type { PlanningContext } from '../../kafka/replication/planning-context.js'

export interface RenewedContext {
  /** The same object where nothing changed. */
  readonly context: PlanningContext
  /** Topics whose partitions have to be planned again, though their logs are as they were. */
  readonly affects: (topic: string) => boolean
}

/** What of the planning context follows from the snapshot; the rest stays as it was. `offlineTopics`: those that are planned. */
export function renewContext(
  before: PlanningContext | null,
  snapshot: ClusterSnapshot,
  offlineTopics: ReadonlySet<string>,
  choices: Pick<PlanningContext, 'strategy' | 'accepted'>,
): RenewedContext {
  const brokers = new Map(snapshot.brokers.map(({ id, state }) => [id, state]))
  const { internalTopics, topicConfigs } = snapshot
  if (before === null) {
    const { strategy, accepted } = choices
    const context: PlanningContext = {
      elections: 'stock',
      strategy,
      accepted,
      reassigning: new Set(),
      brokers,
      topicConfigs,
      internalTopics,
      emptyBrokers: new Set(),
    }
    return { context, affects: () => true }
  }
  const reconfigured = new Set(
    [...offlineTopics].filter((topic) => !sameConfig(before.topicConfigs.get(topic), topicConfigs.get(topic))),
  )
  const sameInternal = sameMembers(before.internalTopics, internalTopics)
  const sameBrokers = sameMembers(statesOf(before.brokers), statesOf(brokers))
  if (sameInternal && sameBrokers && reconfigured.size === 0) return { context: before, affects: () => false }
  return {
    context: {
      ...before,
      topicConfigs,
      brokers: sameBrokers ? before.brokers : brokers,
      internalTopics: sameInternal ? before.internalTopics : internalTopics,
    },
    // A broker's coming and going shows in logs that are read again; settings and the kind of a topic do not.
    affects: (topic) => reconfigured.has(topic) || before.internalTopics.has(topic) !== internalTopics.has(topic),
  }
}

function statesOf(brokers: PlanningContext['brokers']): ReadonlySet<string> {
  return new Set([...brokers].map(([id, state]) => `${id} ${state}`))
}

/** With what was reported of reassignments in progress for the partitions named; of others it stays. The same object if nothing changed. */
export function withReassigning(
  context: PlanningContext,
  asked: Iterable<string>,
  underWay: ReadonlySet<string>,
): PlanningContext {
  const reassigning = new Set(context.reassigning)
  for (const name of asked) {
    if (underWay.has(name)) reassigning.add(name)
    else reassigning.delete(name)
  }
  return sameMembers(reassigning, context.reassigning) ? context : { ...context, reassigning }
}

function sameConfig(a: TopicConfig | undefined, b: TopicConfig | undefined): boolean {
  return (
    a?.minInsyncReplicas === b?.minInsyncReplicas &&
    a?.uncleanLeaderElection === b?.uncleanLeaderElection &&
    a?.cleanupPolicy === b?.cleanupPolicy &&
    a?.remoteStorage === b?.remoteStorage
  )
}
