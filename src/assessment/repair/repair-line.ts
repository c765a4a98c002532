import type { TopicPartition } from '../../kafka/cluster/snapshot.js'

/** What is known of a repair, in words, for every front end: how much of it fits, and how it looks, they decide. */
export interface RepairLine {
  readonly text: string
  /** How far it stands to the right: 0, 1. */
  readonly indent: number
  readonly tone: 'plain' | 'warning' | 'danger'
  /** The broker that it is about: their names belong behind the text. */
  readonly partitions: readonly TopicPartition[]
  /** One line about each, where there is room for that. */
  readonly each: readonly string[]
}

export function line(text: string, part: Partial<RepairLine> = {}): RepairLine {
  return { text, indent: 0, tone: 'plain', partitions: [], each: [], ...part }
}

/** Nothing where there are none. */
export function about(
  text: string,
  partitions: readonly TopicPartition[],
  part: Partial<RepairLine> = {},
): RepairLine[] {
  return partitions.length === 0 ? [] : [line(text, { ...part, partitions })]
}
