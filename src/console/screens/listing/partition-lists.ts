import type { Draft } from '../../../assessment/plan/draft.js'
import { byTopicPartition, groupByTopic, partitionName } from '../../../kafka/cluster/snapshot.js'
import { lossText, type ShownLoss } from '../../../lib/text/wording.js'
import { type GroupId, lossOver, type OfflinePartition, type Outage } from '../../../recovery/watch/outage.js'
import { wholeNumber } from '../../../views/layout/amounts.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ListState } from '../../state/list-state.js'
import { createScopedRows, type Rows, type SortOrder } from '../../state/rows.js'
import type { ViewEntry } from '../../state/ui-state.js'
import { createLedLists, type LedLists } from './led-lists.js'
import { choiceText, partitionWords } from './partition-cells.js'

/** Which partitions a list is of. */
export interface ListScope {
  readonly group: GroupId | 'all'
  /** Only this topic's. */
  readonly topic?: string
  /** Only those with a replica on it. */
  readonly broker?: number
}

/** A topic's partitions in one list. */
export interface TopicRollUp {
  readonly topic: string
  readonly partitions: readonly OfflinePartition[]
  readonly loss: ShownLoss | null
}

/** Marks of partitions are the same in every list of them. */
export const PARTITION_MARKS = 'partitions'

/** The parameters of a view of this scope. */
export function scopeParams({ group, topic, broker }: ListScope): Readonly<Record<string, string>> {
  return {
    group,
    ...(topic === undefined ? {} : { topic }),
    ...(broker === undefined ? {} : { broker: String(broker) }),
    marks: PARTITION_MARKS,
  }
}

export function scopeOf({ params }: ViewEntry): ListScope {
  return {
    group: (params.group ?? 'all') as GroupId | 'all',
    ...(params.topic === undefined ? {} : { topic: params.topic }),
    ...(params.broker === undefined ? {} : { broker: Number(params.broker) }),
  }
}

/** The lists of offline partitions, after filter and sort. Remembers the last answer for each scope. */
export interface PartitionLists {
  rows(data: ConsoleData, scope: ListScope, list: Pick<ListState, 'filter' | 'sort'>): Rows<OfflinePartition>
  topics(data: ConsoleData, scope: ListScope, list: Pick<ListState, 'filter' | 'sort'>): Rows<TopicRollUp>
  /** Those of all other partitions. */
  readonly led: LedLists
}

const NONE: readonly OfflinePartition[] = []

const SORTS: readonly SortOrder<OfflinePartition>[] = [
  { id: 'group', label: 'internal first', compare: null },
  { id: 'name', label: 'by name', compare: byTopicPartition },
  { id: 'lost', label: 'most lost first', compare: (a, b) => (b.loss?.atLeast ?? -1) - (a.loss?.atLeast ?? -1) },
  { id: 'since', label: 'longest offline first', compare: (a, b) => a.since.at.getTime() - b.since.at.getTime() },
]

const partitionRows = (draft: Draft | null) =>
  createScopedRows<ListScope, OfflinePartition>({
    key: partitionName,
    wordsKept: true,
    words: (partition) => words(partition, choiceText(draft?.entries.get(partitionName(partition))?.choice)),
    sorts: SORTS,
  })

export function createPartitionLists(): PartitionLists {
  let draft: Draft | null = null
  let rowsFor = partitionRows(draft)
  const topicRows = createScopedRows<ListScope, TopicRollUp>({
    key: ({ topic }) => topic,
    words: ({ topic, partitions, loss }) =>
      `${topic} ${wholeNumber(partitions.length)} ${loss === null ? '' : lossText(loss, 'cell')}`,
    sorts: [
      { id: 'group', label: 'internal first', compare: null },
      { id: 'name', label: 'by name', compare: (a, b) => (a.topic < b.topic ? -1 : 1) },
      { id: 'many', label: 'most partitions first', compare: (a, b) => b.partitions.length - a.partitions.length },
      { id: 'lost', label: 'most lost first', compare: (a, b) => (b.loss?.atLeast ?? -1) - (a.loss?.atLeast ?? -1) },
    ],
  })
  const narrowed = new WeakMap<readonly OfflinePartition[], Map<string, readonly OfflinePartition[]>>()
  const rolledUp = new WeakMap<readonly OfflinePartition[], readonly TopicRollUp[]>()

  function partitionsOf(outage: Outage | null, { group, topic, broker }: ListScope) {
    const all =
      outage === null
        ? NONE
        : group === 'all'
          ? outage.partitions
          : (outage.groups.find(({ id }) => id === group)?.partitions ?? NONE)
    if (topic === undefined && broker === undefined) return all
    const found = narrowed.get(all) ?? new Map<string, readonly OfflinePartition[]>()
    narrowed.set(all, found)
    const key = `${topic} ${broker}`
    const passed =
      found.get(key) ??
      all.filter(
        (one) =>
          (topic === undefined || one.topic === topic) && (broker === undefined || one.state.replicas.includes(broker)),
      )
    found.set(key, passed)
    return passed
  }

  return {
    led: createLedLists(),
    rows(data, scope, list) {
      // What was chosen by hand is a word that shows.
      if (data.draft !== draft) {
        draft = data.draft
        rowsFor = partitionRows(draft)
      }
      return rowsFor(scope, partitionsOf(data.outage, scope), list)
    },
    topics(data, scope, list) {
      const partitions = partitionsOf(data.outage, scope)
      const topics =
        rolledUp.get(partitions) ??
        [...groupByTopic(partitions)].map(([topic, own]) => ({ topic, partitions: own, loss: lossOver(own) }))
      rolledUp.set(partitions, topics)
      return topicRows(scope, topics, list)
    },
  }
}

/** Every word that shows on its row. */
function words(partition: OfflinePartition, choice: string | null): string {
  const own = partitionWords(partition)
  return choice === null ? own : `${own}  ${choice.toLowerCase()}`
}
