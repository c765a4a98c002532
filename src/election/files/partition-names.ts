import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isTopicName } from '../../kafka/cluster/topic-name.js'

/** Kafka's ids are int32. */
export const MAX_ID = 2_147_483_647

/** A partition or a whole topic, as an operator named it. */
export interface PartitionName {
  readonly topic: string
  /** Null means every partition of the topic. */
  readonly partition: number | null
  /** The name as written, where that is also a valid topic name: `events-2024`. */
  readonly asTopic?: string
}

/** Why an item of a list is not a valid name. */
export interface NameFault {
  /** Show this only for the command line. A file that is not really a list may hold a secret. */
  readonly item: string
  /** Completes a sentence that begins with the item. */
  readonly problem: string
}

const NO_NAME = 'is not a partition or topic (for instance orders-0, orders:0,1 or orders)'
const LONE_NUMBER =
  'can be a partition number or a topic name: write TOPIC:NUMBER for a partition, or --topic NAME for a topic'
const NO_RANGE = "is a range, and Kafka's tools disagree on where one ends: list the partitions, as in orders:0,1,2"

/**
 * Parses `orders-0`, `orders:0`, `orders:0,1,2`, `orders`, and lists of these separated by commas or blanks. A name is
 * always split at its last hyphen if digits follow, so that its meaning never depends on which topics exist.
 *
 * @param of `topics` for the value of --topic, where neither `events-2024` nor `2024` is a partition
 */
export function parseNames(text: string, of: 'partitions' | 'topics' = 'partitions'): PartitionName[] | NameFault {
  const names: PartitionName[] = []
  // The topic that a following number belongs to.
  let listed: string | null = null
  for (const item of text.split(/[\s,]+/)) {
    if (item === '') continue
    const isNumber = /^\d+$/.test(item)
    if (isNumber && listed === null && of === 'partitions') return { item, problem: LONE_NUMBER }
    const continues: boolean = isNumber && listed !== null
    const name: PartitionName | null = parseName(continues ? `${listed}:${item}` : item, of)
    if (name === null) return { item, problem: /:\d+-\d+$/.test(item) ? NO_RANGE : NO_NAME }
    names.push(name)
    listed = continues || item.includes(':') ? name.topic : null
  }
  return names
}

function parseName(item: string, of: 'partitions' | 'topics'): PartitionName | null {
  const colon = item.lastIndexOf(':')
  if (colon !== -1) return partitionOf(item.slice(0, colon), item.slice(colon + 1))
  const hyphen = of === 'partitions' ? item.lastIndexOf('-') : -1
  const named = hyphen === -1 ? null : partitionOf(item.slice(0, hyphen), item.slice(hyphen + 1))
  if (named !== null) return { topic: named.topic, partition: named.partition, asTopic: item }
  return isTopicName(item) ? { topic: item, partition: null } : null
}

/** Returns null unless `topic` is a valid topic name and `digits` a partition number. */
export function partitionOf(topic: string, digits: string): TopicPartition | null {
  const partition = idOf(digits)
  return partition !== null && isTopicName(topic) ? { topic, partition } : null
}

/** Parses a partition number or a broker id. Returns null for any other text. */
export function idOf(digits: string): number | null {
  return /^\d{1,10}$/.test(digits) && Number(digits) <= MAX_ID ? Number(digits) : null
}

export function isPartition<Name extends PartitionName>(name: Name): name is Name & TopicPartition {
  return name.partition !== null
}
