import { type ClusterSnapshot, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { SeenEmptyPartition } from './seen-partition.js'

/**
 * A broker that was seen up with empty logs of partitions that others hold (alarms emptyLogMayLead, emptyLogLeads). Once it is stopped, as
 * the alarm says, nothing in the cluster shows that its disk is not the original one: so it is remembered until it is in sync under
 * another leader, or its log shows older records.
 */
export interface SeenEmpty {
  readonly broker: number
  /** When it was last seen so. */
  readonly seenAt: Date
  /** Dangerous now: no other broker leads it, and this one may when it starts. */
  readonly partitions: readonly SeenEmptyPartition[]
  /** The others: they have a leader, or this broker has no role in them. Its start costs nothing there. */
  readonly elected: readonly SeenEmptyPartition[]
}

/** Times and exact log ends aside: they would have the file written each time a watch looks. */
export function sameSeen(a: readonly SeenEmpty[], b: readonly SeenEmpty[]): boolean {
  const plain = (seen: readonly SeenEmpty[]) =>
    JSON.stringify(
      seen.map(({ broker, partitions, elected }) => [
        broker,
        partitions.map(plainPartition),
        elected.map(plainPartition),
      ]),
    )
  return plain(a) === plain(b)
}

function plainPartition({ held, lossKnownEpoch, ...rest }: SeenEmptyPartition) {
  return { ...rest, lossKnownEpoch, held: held.length > 0, records: held.some(({ logEndOffset }) => logEndOffset > 0) }
}

/** Everything that was seen empty on that broker, dangerous now or not. */
function seenEmptyOn(broker: number, seen: readonly SeenEmpty[]): readonly SeenEmptyPartition[] {
  return seen.filter((one) => one.broker === broker).flatMap((one) => [...one.partitions, ...one.elected])
}

/** Without those that nothing was ever written to, perhaps: they show nothing about the directory in which they lie. */
export function surelyEmptyOn(broker: number, seen: readonly SeenEmpty[]): readonly SeenEmptyPartition[] {
  return seenEmptyOn(broker, seen).filter(isSurelyEmpty)
}

export function isSurelyEmpty(seen: Pick<SeenEmptyPartition, 'unsure'> | undefined): boolean {
  return seen !== undefined && seen.unsure !== true
}

/** Finds what is remembered of a broker's log of a partition; undefined: nothing. There may be 100,000 to look up, so it is made once for all. */
export function seenEmptyIndex(
  seen: readonly SeenEmpty[],
): (broker: number, partition: TopicPartition) => SeenEmptyPartition | undefined {
  const byBroker = new Map<number, Map<string, SeenEmptyPartition>>()
  for (const { broker, partitions, elected } of seen) {
    const byName = byBroker.get(broker) ?? new Map<string, SeenEmptyPartition>()
    byBroker.set(broker, byName)
    for (const one of [...partitions, ...elected]) {
      const name = partitionName(one)
      if (!byName.has(name)) byName.set(name, one)
    }
  }
  return (broker, partition) => byBroker.get(broker)?.get(partitionName(partition))
}

/** Notes the leader epochs, by partitionName, in which losses were reported or chosen: they are not reported again. */
export function withLossKnown(seen: readonly SeenEmpty[], epochs: ReadonlyMap<string, number>): SeenEmpty[] {
  const mark = (log: SeenEmptyPartition): SeenEmptyPartition => {
    const lossKnownEpoch = epochs.get(partitionName(log))
    return lossKnownEpoch === undefined ? log : { ...log, lossKnownEpoch }
  }
  return seen.map((one) => ({ ...one, partitions: one.partitions.map(mark), elected: one.elected.map(mark) }))
}

type HasNothing = (broker: number, partition: TopicPartition) => boolean

/**
 * Which replicas were seen without a record, of what is remembered: on their own account, or as those that were read beside an emptied log. A partition of
 * which all were has nothing to be saved: nothing was ever written to it, or all is lost.
 */
export function replicasWithNothing(seen: readonly SeenEmpty[]): HasNothing {
  return emptyReplicaLookup(seen.map(({ broker, partitions, elected }) => [broker, [...partitions, ...elected]]))
}

export function emptyReplicaLookup(
  remembered: readonly (readonly [number, readonly SeenEmptyPartition[]])[],
): HasNothing {
  const byName = new Map<string, Set<number>>()
  for (const [broker, partitions] of remembered) {
    for (const one of partitions) {
      const name = partitionName(one)
      const brokers = byName.get(name) ?? new Set<number>()
      byName.set(name, brokers)
      if (isSurelyEmpty(one)) brokers.add(broker)
      for (const held of one.held) if (held.logEndOffset === 0) brokers.add(held.broker)
    }
  }
  return (broker, partition) => byName.get(partitionName(partition))?.has(broker) === true
}

/** partitionName of everything that was seen empty, on whichever broker. */
export function seenEmptyNames(seen: readonly SeenEmpty[]): ReadonlySet<string> {
  return new Set(seen.flatMap(({ partitions, elected }) => [...partitions, ...elected].map(partitionName)))
}

/** Those whose start would be a danger: of brokers that are down or fenced. About one that is up the alarm itself speaks. */
export function seenEmptyAway(
  seen: readonly SeenEmpty[],
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
): readonly SeenEmpty[] {
  const up = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
  return seen.filter(({ broker, partitions }) => !up.has(broker) && partitions.length > 0)
}

/**
 * Brokers that are down or fenced, and whose emptied directories are no danger any more: they refill when it starts. Without those that nothing was ever
 * written to, as far as it is known: there is nothing to refill.
 */
export function refillsOnStart(
  seen: readonly SeenEmpty[],
  { brokers }: Pick<ClusterSnapshot, 'brokers'>,
): readonly SeenEmpty[] {
  const up = new Set(brokers.flatMap(({ id, state }) => (state === 'up' ? [id] : [])))
  const hasNothing = replicasWithNothing(seen)
  const refills = (one: SeenEmptyPartition) =>
    isSurelyEmpty(one) &&
    one.lossKnownEpoch === undefined &&
    (one.replicas.length === 0 || !one.replicas.every((id) => hasNothing(id, one)))
  return seen
    .filter(({ broker, partitions }) => !up.has(broker) && partitions.length === 0)
    .map((one) => ({ ...one, elected: one.elected.filter(refills) }))
    .filter(({ elected }) => elected.length > 0)
}
