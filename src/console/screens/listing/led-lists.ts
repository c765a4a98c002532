import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../../kafka/cluster/snapshot.js'
import { isUnderMinIsr, type LedStanding, ledStanding } from '../../../kafka/replication/in-sync.js'
import { groupBy } from '../../../lib/groups.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ListState } from '../../state/list-state.js'
import { createScopedRows, type Rows } from '../../state/rows.js'
import type { ViewEntry } from '../../state/ui-state.js'

/** Partitions that have a leader: those under min ISR, and all others. */
export type LedGroup = 'underMinIsr' | 'others'
export const LED_GROUPS: readonly LedGroup[] = ['underMinIsr', 'others']

export interface LedScope {
  readonly group: LedGroup
  /** Only this topic's. */
  readonly topic?: string
}

export function ledParams({ group, topic }: LedScope): Readonly<Record<string, string>> {
  return { group, ...(topic === undefined ? {} : { topic }) }
}

export function ledScopeOf({ params }: ViewEntry): LedScope {
  return {
    group: params.group === 'underMinIsr' ? 'underMinIsr' : 'others',
    ...(params.topic === undefined ? {} : { topic: params.topic }),
  }
}

/** A topic's partitions in one of these groups. */
export interface LedTopic {
  readonly topic: string
  readonly partitions: number
  /** Of these, partitions with fewer replicas in sync than assigned. */
  readonly outOfSync: number
}

type Listed = Pick<ListState, 'filter' | 'sort'>

/** The lists of partitions that have a leader, after filter and sort. Remembers the last answer for each scope. */
export interface LedLists {
  rows(data: ConsoleData, scope: LedScope, list: Listed): Rows<PartitionState>
  topics(data: ConsoleData, scope: LedScope, list: Listed): Rows<LedTopic>
}

/** What a row calls its standing; the filter finds these words, too. */
export const STANDING_WORDS: Readonly<Record<LedStanding, string>> = {
  underMinIsr: 'under min ISR',
  outOfSync: 'out of sync',
  inSync: 'in sync',
}

const NONE: readonly PartitionState[] = []

export function createLedLists(): LedLists {
  const rolledUp = new WeakMap<readonly PartitionState[], readonly LedTopic[]>()
  const partitionsOf = createScopes()
  let configs: ClusterSnapshot['topicConfigs'] = new Map()
  const partitionRows = createScopedRows<LedScope, PartitionState>({
    key: partitionName,
    words: partitionName,
    matcher: (needle) => ledMatcher(needle, configs),
    markable: false,
    sorts: [
      { id: 'name', label: 'by name', compare: null },
      { id: 'sync', label: 'fewest in sync first', compare: (a, b) => a.isr.length - b.isr.length },
    ],
  })
  const topicRows = createScopedRows<LedScope, LedTopic>({
    key: ({ topic }) => topic,
    words: ({ topic, partitions }) => `${topic} ${wholeNumber(partitions)}`,
    markable: false,
    sorts: [
      { id: 'name', label: 'by name', compare: null },
      { id: 'many', label: 'most partitions first', compare: (a, b) => b.partitions - a.partitions },
    ],
  })
  return {
    rows({ watched: { snapshot } }, scope, list) {
      if (snapshot !== null) configs = snapshot.topicConfigs
      return partitionRows(scope, snapshot === null ? NONE : partitionsOf(snapshot, scope), list)
    },
    topics({ watched: { snapshot } }, scope, list) {
      const partitions = snapshot === null ? NONE : partitionsOf(snapshot, scope)
      const topics = rolledUp.get(partitions) ?? ledTopics(partitions)
      rolledUp.set(partitions, topics)
      return topicRows(scope, topics, list)
    },
  }
}

/** By name, or by the words of its standing. */
function ledMatcher(needle: string, topicConfigs: ClusterSnapshot['topicConfigs']): (state: PartitionState) => boolean {
  const named = nameMatcher(needle)
  const isWord = Object.values(STANDING_WORDS).some((words) => words.toLowerCase().includes(needle))
  if (!isWord) return named
  return (state) => {
    const standing = ledStanding(state, { topicConfigs })
    return named(state) || (standing !== null && STANDING_WORDS[standing].toLowerCase().includes(needle))
  }
}

function ledTopics(partitions: readonly PartitionState[]): LedTopic[] {
  return [...groupBy(partitions, ({ topic }) => topic)].map(([topic, of]) => ({
    topic,
    partitions: of.length,
    outOfSync: of.filter(({ isr, replicas }) => isr.length < replicas.length).length,
  }))
}

/** Looked for once for each reading, and only when it is asked for. */
function createScopes(): (snapshot: ClusterSnapshot, scope: LedScope) => readonly PartitionState[] {
  let last: Pick<ClusterSnapshot, 'partitions' | 'topicConfigs'> | null = null
  let known = new Map<string, readonly PartitionState[]>()
  return (snapshot, { group, topic }) => {
    const { partitions, topicConfigs } = snapshot
    if (last?.partitions !== partitions || last.topicConfigs !== topicConfigs) known = new Map()
    last = { partitions, topicConfigs }
    const key = `${group} ${topic ?? ''}`
    const wanted = group === 'underMinIsr'
    const found =
      known.get(key) ??
      partitions.filter(
        (state) =>
          state.leader !== null &&
          (topic === undefined || state.topic === topic) &&
          isUnderMinIsr(state, snapshot) === wanted,
      )
    known.set(key, found)
    return found
  }
}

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
