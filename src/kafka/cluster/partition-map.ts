import { countBefore } from '../../lib/groups.js'
import { eachInSlices, sharedSlices } from '../../lib/slices.js'
import type { TopicPartition } from './snapshot.js'
import { byTopicPartition, type PartitionLeader } from './snapshot.js'

/**
 * A map keyed by topic and partition number. A Map keyed by `partitionName` would keep a string for each of perhaps
 * 100,000 partitions on each broker, and build one at each look-up.
 */
export class PartitionMap<Value> {
  readonly #topics = new Map<string, Map<number, Value>>()

  get({ topic, partition }: TopicPartition): Value | undefined {
    return this.#topics.get(topic)?.get(partition)
  }

  set({ topic, partition }: TopicPartition, value: Value): void {
    const partitions = this.#topics.get(topic)
    if (partitions === undefined) this.#topics.set(topic, new Map([[partition, value]]))
    else partitions.set(partition, value)
  }

  /** @returns whether the entry existed */
  delete({ topic, partition }: TopicPartition): boolean {
    return this.#topics.get(topic)?.delete(partition) === true
  }

  /** The entries of one topic, by partition number. */
  ofTopic(topic: string): ReadonlyMap<number, Value> | undefined {
    return this.#topics.get(topic)
  }

  /** Iterates by topic and then partition, in insertion order. The current entry may be deleted meanwhile. */
  *values(): Generator<Value> {
    for (const partitions of this.#topics.values()) yield* partitions.values()
  }

  get size(): number {
    let size = 0
    for (const partitions of this.#topics.values()) size += partitions.size
    return size
  }
}

/** Indexes entries by their partition. Of several for one partition, the last wins. */
export function byPartition<Entry extends { readonly state: TopicPartition }>(
  entries: readonly Entry[],
): PartitionMap<Entry> {
  const found = new PartitionMap<Entry>()
  for (const entry of entries) found.set(entry.state, entry)
  return found
}

/** Like `byPartition`, but yields to the event loop, for long lists. */
export async function byPartitionInSlices<Entry extends { readonly state: TopicPartition }>(
  entries: readonly Entry[],
): Promise<PartitionMap<Entry>> {
  const map = new PartitionMap<Entry>()
  await eachInSlices(entries, sharedSlices, 64, (entry) => map.set(entry.state, entry))
  return map
}

/** Finds a partition in a list that is ordered by topic, then partition. */
export function findPartition<T extends TopicPartition>(ordered: readonly T[], wanted: TopicPartition): T | undefined {
  const found = ordered[countBefore(ordered, (one) => byTopicPartition(one, wanted) < 0)]
  return found !== undefined && byTopicPartition(found, wanted) === 0 ? found : undefined
}

/** Whether the partition has a leader in the snapshot. */
export function hasLeader(
  partition: TopicPartition,
  { partitions }: { readonly partitions: readonly (TopicPartition & { readonly leader: PartitionLeader })[] },
): boolean {
  const leader = findPartition(partitions, partition)?.leader ?? null
  return leader !== null
}
