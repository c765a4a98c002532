import type { TopicPartition } from '../../../kafka/cluster/snapshot.js'

/**
 * Whether a partition's name has `needle` (lower case) in it. Each topic's name is looked at once, as its partitions follow each other: 200,000 are
 * gone through between a key and its frame.
 */
export function nameMatcher(needle: string): (partition: TopicPartition) => boolean {
  const dash = needle.lastIndexOf('-')
  const digits = needle.slice(dash + 1)
  const isNumber = /^\d*$/.test(digits)
  let last: string | null = null
  let inTopic = false
  let beforeNumber = false
  return ({ topic, partition }) => {
    if (topic !== last) {
      last = topic
      const name = topic.toLowerCase()
      inTopic = name.includes(needle)
      // "s-1" is found in "orders-12".
      beforeNumber = isNumber && (dash < 0 || name.endsWith(needle.slice(0, dash)))
    }
    if (inTopic || !beforeNumber) return inTopic
    return dash < 0 ? String(partition).includes(digits) : String(partition).startsWith(digits)
  }
}
