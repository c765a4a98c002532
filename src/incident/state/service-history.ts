import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import {
  type ClusterSnapshot,
  isCountedOn,
  isNoBrokerUp,
  mayHideTopics,
  partitionsByTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { ledStanding, silentIsrTest } from '../../kafka/replication/in-sync.js'
import { addTo } from '../../lib/groups.js'

/**
 * What a reading shows of a partition's service.
 * - refusingWrites: it is under min ISR, so writes with acks=all fail.
 * - unknown: a broker in its ISR does not answer, or it lacks replicas and its min.insync.replicas was not read.
 */
export const SERVICE_STATES = ['offline', 'refusingWrites', 'unknown', 'serving'] as const
export type ServiceState = (typeof SERVICE_STATES)[number]

interface ServiceChange {
  readonly state: ServiceState
  /** The first reading that showed it. The change itself came earlier. */
  readonly at: Date
  /** The reading before that one. Absent if its time is unknown, or there was none. */
  readonly after?: Date
}

/** The partitions whose service has changed at the same readings. Those that have always served have no history. */
export interface ServiceHistory {
  /** Oldest first. */
  readonly changes: readonly ServiceChange[]
  /** Changes after the first were dropped, so the first state has not lasted until the second without a break. */
  readonly isShortened?: true
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly number[] }[]
}

/** Stands for all topics while no broker answers, since their names may be unknown then. No topic has this name. */
export const WHOLE_CLUSTER: TopicPartition = { topic: '*', partition: 0 }

/** The most changes in a history, so that a broker which keeps restarting does not grow the incident state. */
const MAX_CHANGES = 12

/** The partitions that do not serve fully. */
export function impairedIn(snapshot: ClusterSnapshot): Map<ServiceState, TopicPartition[]> {
  const impaired = new Map<ServiceState, TopicPartition[]>()
  const isIsrSilent = silentIsrTest(snapshot)
  for (const state of snapshot.partitions) {
    const standing = ledStanding(state, snapshot)
    const isMinIsrUnknown =
      standing === 'outOfSync' && snapshot.topicConfigs.get(state.topic)?.minInsyncReplicas == null
    if (standing === null) addTo(impaired, 'offline', state)
    else if (standing === 'underMinIsr') addTo(impaired, 'refusingWrites', state)
    else if (isIsrSilent(state) || isMinIsrUnknown) addTo(impaired, 'unknown', state)
  }
  return impaired
}

/** The part of a `Reading` that shows the service. */
interface ServiceReading {
  readonly snapshot: ClusterSnapshot
  readonly isLive: boolean
  readonly previousAt?: Date
}

/**
 * Adds to the histories which partitions are offline, refuse writes or serve in one poll of the cluster (a reading).
 * The same list is returned if nothing has changed.
 *
 * Partitions with the same past share one history, which splits when they part. Example: orders-0 and orders-1 went
 * offline together. If only orders-0 has a leader now, it gets a history of its own that ends with 'serving'.
 */
export function withService(
  histories: readonly ServiceHistory[],
  { snapshot, isLive, previousAt }: ServiceReading,
): readonly ServiceHistory[] {
  const isAllSilent = !isLive || isNoBrokerUp(snapshot)
  // Without the controllers or the hosts, brokers that do not answer may only be cut off from this machine.
  const isAllDown =
    (isLive || snapshot.nodes !== undefined) && !snapshot.brokers.some(({ state }) => isCountedOn(state))
  const impaired = isAllSilent
    ? new Map<ServiceState, TopicPartition[]>([[isAllDown ? 'offline' : 'unknown', [WHOLE_CLUSTER]]])
    : impairedIn(snapshot)
  const states = new PartitionMap<ServiceState>()
  for (const [state, partitions] of impaired) for (const partition of partitions) states.set(partition, state)
  const listed = mayHideTopics(snapshot) ? new Set(snapshot.partitions.map(({ topic }) => topic)) : null
  const isShown = (topic: string): boolean =>
    topic === WHOLE_CLUSTER.topic || (!isAllSilent && (listed?.has(topic) ?? true))
  const at = snapshot.readAt
  const changeTo = (state: ServiceState): ServiceChange => ({ state, at, ...(previousAt && { after: previousAt }) })
  const continued = histories.flatMap((history) => {
    const last = history.changes.at(-1)
    const byState = Map.groupBy(partitionsOf(history), (partition) => {
      const state = states.get(partition) ?? 'serving'
      states.delete(partition)
      // Another run may have recorded a later reading already.
      return state === last?.state || !isShown(partition.topic) || at < (last?.at ?? at) ? null : state
    })
    if (byState.size === 1 && byState.has(null)) return history
    return [...byState].map(([state, partitions]) =>
      historyOf(
        state === null ? history.changes : [...history.changes, changeTo(state)],
        history.isShortened,
        partitions,
      ),
    )
  })
  const begun = [...impaired].flatMap(([state, partitions]) => {
    const fresh = partitions.filter((partition) => states.get(partition) !== undefined)
    return fresh.length === 0 ? [] : historyOf([changeTo(state)], undefined, fresh)
  })
  const isSame = begun.length === 0 && continued.every((history, index) => history === histories[index])
  return isSame ? histories : [...continued, ...begun]
}

/** The history of each partition. */
export function historiesByPartition(histories: readonly ServiceHistory[]): PartitionMap<ServiceHistory> {
  const index = new PartitionMap<ServiceHistory>()
  for (const history of histories) for (const partition of partitionsOf(history)) index.set(partition, history)
  return index
}

/** When the partition's present outage was first seen. Undefined if it was not offline at the last reading. */
export function offlineSince(histories: PartitionMap<ServiceHistory>, partition: TopicPartition): Date | undefined {
  const last = [partition, WHOLE_CLUSTER].map((one) => histories.get(one)?.changes.at(-1))
  return last.find((change) => change?.state === 'offline')?.at
}

/** What two machines have seen, in the order of their readings. */
export function mergeServiceHistories(
  ours: readonly ServiceHistory[],
  theirs: readonly ServiceHistory[],
): ServiceHistory[] {
  const [own, others] = [historiesByPartition(ours), historiesByPartition(theirs)]
  const shared = ours.flatMap((history) =>
    [...Map.groupBy(partitionsOf(history), (partition) => others.get(partition))].map(([other, partitions]) => {
      const all = [...history.changes, ...(other?.changes ?? [])].sort((a, b) => a.at.getTime() - b.at.getTime())
      const changes = all.filter(({ state }, index) => state !== all[index - 1]?.state)
      return historyOf(changes, history.isShortened ?? other?.isShortened, partitions)
    }),
  )
  const added = theirs.flatMap((history) => {
    const partitions = partitionsOf(history).filter((partition) => own.get(partition) === undefined)
    return partitions.length === 0 ? [] : historyOf(history.changes, history.isShortened, partitions)
  })
  return [...shared, ...added]
}

function partitionsOf({ topics }: ServiceHistory): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })))
}

function historyOf(
  changes: readonly ServiceChange[],
  isShortened: true | undefined,
  partitions: readonly TopicPartition[],
): ServiceHistory {
  const excess = Math.max(0, changes.length - MAX_CHANGES)
  return {
    changes: changes.toSpliced(1, excess),
    ...((isShortened || excess > 0) && { isShortened: true }),
    topics: partitionsByTopic(partitions),
  }
}
