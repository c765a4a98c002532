import type { NotReadCause, PartitionEvidence } from '../../../kafka/cluster/replica-log.js'
import type { Broker, TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { addTo } from '../../../lib/groups.js'
import type { Scenario } from '../../../simulator/scenario.js'

type Fault = NonNullable<Scenario['faults']>[number]

/** What a broker answers that has no better reason (UNKNOWN_SERVER_ERROR). */
const UNKNOWN_ERROR = -1
const READS_LOGS = ['ListOffsets', 'Fetch'] as const

/**
 * Brokers that are up and did not report their logs do not report them in a copy either: late ones stay silent, others refuse. What follows from the state
 * of a broker or directory, or from a permission, needs no fault.
 */
export function faultsOf(brokers: readonly Broker[], evidences: readonly PartitionEvidence[]): Fault[] {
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
    const some = state === 'up' ? (refused.get(id) ?? []) : []
    const [first] = some
    if (first === undefined) return []
    if (!answered.has(id) && first.cause === 'late') return READS_LOGS.map((api) => ({ broker: id, api, silent: true }))
    if (!answered.has(id)) return [{ broker: id, api: 'ListOffsets', error: UNKNOWN_ERROR }]
    return some.map(({ partition: { topic, partition } }) => ({
      broker: id,
      api: 'ListOffsets',
      error: UNKNOWN_ERROR,
      topic,
      partition,
    }))
  })
}

/** moving: it would have been read on a quiet cluster, which a copy is. */
function needsFault(cause: NotReadCause): boolean {
  return cause === 'late' || cause === 'connection' || cause === 'wrongBroker' || cause === 'error'
}
