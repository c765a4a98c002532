import { brokerList, counted } from '../../lib/text/wording.js'
import { PartitionMap } from '../cluster/partition-map.js'
import type { Broker, ClusterSnapshot, PartitionState, TopicPartition, UnservedPartition } from '../cluster/snapshot.js'
import { someNames } from '../cluster/snapshot.js'

interface LedByUnreachable extends TopicPartition {
  readonly leader: number
}

/**
 * Partitions that have a leader in the metadata, but may not be served. The lists are sorted by topic and partition.
 */
export interface Reachability {
  /** Partitions whose leader refuses requests, or whose leader's replica the metadata lists as offline. */
  readonly unserved: readonly UnservedPartition[]
  /** Partitions whose leader does not answer this program, and so may or may not serve clients. */
  readonly ledByUnreachable: readonly LedByUnreachable[]
  /** Partitions whose leader has no address on the listener that this program uses. They are not offline. */
  readonly notOnListener: readonly TopicPartition[]
  /** Why the metadata may be stale, in one line, or null. */
  readonly viewIsOld: string | null
}

type SnapshotParts = Pick<
  ClusterSnapshot,
  'brokers' | 'partitions' | 'problems' | 'readAt' | 'controllerHeardAt' | 'refused' | 'stalledLeaders'
>

export function reachabilityOf(snapshot: SnapshotParts): Reachability {
  const misaddressed = snapshot.problems.flatMap(({ code, broker }) => (code === 'wrongBroker' ? (broker ?? []) : []))
  const silent = new Set(unreachableListed(snapshot.brokers).concat(snapshot.stalledLeaders ?? [], misaddressed))
  return {
    unserved: unservedIn(snapshot),
    ledByUnreachable: snapshot.partitions.flatMap(({ topic, partition, leader }) =>
      typeof leader === 'number' && silent.has(leader) ? [{ topic, partition, leader }] : [],
    ),
    notOnListener: leadersElsewhere(snapshot.partitions),
    viewIsOld: viewIsOld(snapshot),
  }
}

function unservedIn({ partitions, refused = [] }: SnapshotParts): UnservedPartition[] {
  const refusals = new PartitionMap<UnservedPartition>()
  for (const refusal of refused) refusals.set(refusal, refusal)
  const found: UnservedPartition[] = []
  for (const state of partitions) {
    const { topic, partition, leader, offlineReplicas } = state
    if (typeof leader !== 'number') continue
    const refusal = refused.length === 0 ? undefined : refusals.get(state)
    // A refresh keeps the refusals of the last full reading, and may bring another leader.
    if (refusal?.leader === leader) found.push(refusal)
    else if (offlineReplicas.includes(leader))
      found.push({ topic, partition, leader, reason: 'its replica is offline' })
  }
  return found
}

/** Names the partitions that their leaders cannot serve, and says what to do. Null if there are none. */
export function unservedText({ unserved }: Reachability): string | null {
  if (unserved.length === 0) return null
  const leaders = brokerList([...new Set(unserved.map(({ leader }) => leader))].sort((a, b) => a - b))
  const reasons = [...new Set(unserved.map(({ reason }) => reason))].join('; ')
  return `LEADER CANNOT SERVE ${counted(unserved.length, 'partition')} (${reasons}): ${someNames(unserved)}. Check the disks and the server log of ${leaders}.`
}

/** Brokers that are in the metadata, and refuse or do not answer connections. */
function unreachableListed(brokers: readonly Broker[]): number[] {
  return brokers.flatMap(({ id, state, host }) => (state === 'unreachable' && host !== null ? [id] : []))
}

/**
 * Caches the result for each list of partitions, which may have 200,000 entries and seldom changes between readings.
 */
const elsewhere = new WeakMap<readonly PartitionState[], readonly TopicPartition[]>()

function leadersElsewhere(partitions: readonly PartitionState[]): readonly TopicPartition[] {
  let found = elsewhere.get(partitions)
  if (found === undefined) {
    found = partitions.flatMap(({ topic, partition, leader }) =>
      leader === 'notOnListener' ? [{ topic, partition }] : [],
    )
    elsewhere.set(partitions, found)
  }
  return found
}

/**
 * Says in one line why the metadata may be stale, or returns null. Without a controller, brokers learn of no change, so
 * a dead broker stays listed as alive and as leader. Even with one, a broker that has just died is listed until its
 * session expires.
 */
export function viewIsOld({
  brokers,
  problems,
  controllerHeardAt,
  readAt,
}: Pick<SnapshotParts, 'brokers' | 'problems' | 'readAt' | 'controllerHeardAt'>): string | null {
  const codes = new Set(problems.flatMap(({ code, broker }) => (broker === null ? code : [])))
  const silent = unreachableListed(brokers)
  const reasons = [
    ...(codes.has('noQuorum')
      ? [
          controllerHeardAt == null
            ? `no controller answers (${readAt.toISOString()}); it is unknown since when`
            : `no controller was heard since ${controllerHeardAt.toISOString()}`,
        ]
      : codes.has('staleView')
        ? ['no broker that follows the controller was reached']
        : []),
    ...(silent.length === 0
      ? []
      : [
          `${brokerList(silent)} ${silent.length === 1 ? 'is' : 'are'} in it, and ${silent.length === 1 ? 'does' : 'do'} not answer`,
        ]),
  ]
  return reasons.length === 0 ? null : `the metadata may be old: ${reasons.join('; ')}`
}
