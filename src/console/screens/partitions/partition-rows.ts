import { unservedPartitionsOf } from '../../../incident/outcome/outcome.js'
import type { Reading } from '../../../incident/state/reading.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../../kafka/cluster/snapshot.js'
import { isInternal } from '../../../kafka/cluster/system-topics.js'
import { isUnderMinIsr } from '../../../kafka/replication/in-sync.js'
import { groupBy } from '../../../lib/groups.js'
import { NONE } from '../../../lib/shared-lists.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { plainText, spansOf, textOf } from '../../../views/layout/line.js'
import {
  isOffline,
  partitionColumns,
  type RowContext,
  STANDING_WORDS,
  startsOf,
  stateOf,
  VERDICTS,
  verdictCell,
  verdictClass,
} from '../../../views/partitions.js'
import { lastOf } from '../../app/list-screen.js'
import type { AppView } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { createRows, parseFilter, type Rows } from '../../state/rows.js'
import { dirRows } from '../cluster/log-dirs-screen.js'
import { onceFor } from '../listing/counts.js'
import { type PartitionScope, scopeOf } from '../listing/open-partitions.js'

export type Row = OfflinePartition | PartitionState

type View = Pick<AppView<ConsoleData>, 'data' | 'view' | 'list'>

export const offlineAmong = (rows: readonly Row[]): OfflinePartition[] => rows.filter((row) => 'group' in row)

const unservedIn = onceFor((reading: Reading) => new Set(unservedPartitionsOf(reading).map(partitionName)))

export function rowContext({ watched, outage, draft }: ConsoleData): RowContext {
  const entries = draft?.entries
  return {
    // A list that is off the screen keeps its context, and must not keep an old snapshot.
    snapshot: { brokers: watched.snapshot?.brokers ?? NONE, topicConfigs: watched.snapshot?.topicConfigs ?? new Map() },
    starts: startsOf(outage?.assessment ?? null),
    ...(outage?.assessment && { unserved: unservedIn(outage.assessment.reading) }),
    choiceOf: (row) => (entries?.size ? entries.get(partitionName(row))?.choice : undefined),
  }
}

const SEVERITY = Object.keys(VERDICTS)

/** Offsets. A total loss outweighs any number, and so does a partition of which no replica can be elected. */
export function lossWeight({ loss }: Pick<OfflinePartition, 'loss'>): number {
  return loss === null || loss.all === true || loss.allIn !== undefined ? Number.MAX_SAFE_INTEGER : loss.atLeast
}

/** By verdict, then internal topics, then by loss. */
function worstFirst(partitions: readonly OfflinePartition[], internalTopics: ReadonlySet<string>): OfflinePartition[] {
  const place = (one: OfflinePartition): number =>
    2 * SEVERITY.indexOf(verdictClass(one)) + (isInternal(one.topic, internalTopics) ? 0 : 1)
  const places = [...groupBy(partitions, place)].sort(([a], [b]) => a - b)
  return places.flatMap(([, same]) => same.sort((a, b) => lossWeight(b) - lossWeight(a)))
}

const sorted = lastOf<OfflinePartition>()

function rowsIn(data: ConsoleData, snapshot: ClusterSnapshot, scope: PartitionScope, isSearched: boolean): Row[] {
  const { topic, broker, logDir } = scope
  const ofDir =
    logDir === undefined
      ? null
      : (dirRows(data).find((dir) => dir.broker === broker && dir.path === logDir)?.offline ?? NONE)
  const isInScope = (row: Row): boolean =>
    (topic === undefined || row.topic === topic) &&
    (broker === undefined || stateOf(row).replicas.includes(broker)) &&
    (ofDir === null || findPartition(ofDir, row) !== undefined)
  const partitions = data.outage?.partitions ?? NONE
  const offline: Row[] = sorted([partitions], () => worstFirst(partitions, snapshot.internalTopics)).filter(isInScope)
  if (scope.isOffline === true) return offline
  const [failing, under, others]: [Row[], Row[], Row[]] = [[], [], []]
  const { unserved } = rowContext(data)
  let next = 0
  // The outage may be older than the snapshot, and no partition may have two rows. Both are sorted by name.
  const isListed = (state: PartitionState): boolean => {
    for (let one = partitions[next]; one !== undefined; one = partitions[++next]) {
      const order = byTopicPartition(one, state)
      if (order >= 0) return order === 0
    }
    return false
  }
  for (const state of snapshot.partitions) {
    if (state.leader === null || !isInScope(state)) continue
    const led = isUnderMinIsr(state, snapshot) ? under : isSearched || ofDir !== null ? others : null
    const list = unserved?.size && unserved.has(partitionName(state)) ? failing : led
    if (list !== null && !isListed(state)) list.push(state)
  }
  return offline.concat(failing, under, others)
}

/** Makes the rows of a view's scope, before its filter: the same array until something that they show changes. */
export function scopedRows(): (view: View) => readonly Row[] {
  const remembered = lastOf<Row>()
  return ({ data, view, list }) => {
    const { outage, draft, noted } = data
    const { snapshot } = data.watched
    const scope = scopeOf(view)
    const isSearched = parseFilter(list.filter)?.invert === false
    const parts = [outage?.partitions, snapshot?.partitions, snapshot?.topicConfigs, draft, scope.logDir && noted]
    const { starts, unserved } = rowContext(data)
    const key = JSON.stringify([scope, isSearched, starts])
    return remembered([...parts, key, unserved?.size && unserved], () =>
      outage === null || snapshot === null ? NONE : rowsIn(data, snapshot, scope, isSearched),
    )
  }
}

const loss = (row: Row): number => ('group' in row ? lossWeight(row) : -1)
const since = (row: Row): number => ('group' in row ? row.since.at.getTime() : Number.MAX_SAFE_INTEGER)

/** Makes the rows as they show. The cursor waits for the first verdict, so that it begins on the worst partition. */
export function partitionRows(): (view: View) => Rows<Row> {
  const all = scopedRows()
  const shown = lastOf<Rows<Row>>()
  let context: RowContext | null = null
  const make = createRows<Row>({
    key: partitionName,
    words: partitionName,
    matcher: (needle) => (context === null ? nameMatcher(needle) : rowMatcher(needle, context)),
    sorts: [
      { id: 'worst', label: 'worst first', compare: null },
      { id: 'name', label: 'by name', compare: byTopicPartition },
      { id: 'lost', label: 'most truncated first', compare: (a, b) => loss(b) - loss(a) },
      { id: 'since', label: 'longest offline first', compare: (a, b) => since(a) - since(b) },
    ],
  })
  return (view) => {
    context = rowContext(view.data)
    const rows = make(all(view), view.list)
    const [first] = rows.rows
    const start = first !== undefined && isOffline(first) && first.group === 'reading' ? null : 0
    return shown([rows], () => [{ ...rows, start }])[0] ?? rows
  }
}

/** Kept from the first filter on, since each of its keys asks for all rows. */
const cellWords = new WeakMap<Row, string>()

/** An offline partition is found by every word of its row. One with a leader is found by its name and its verdict. */
function rowMatcher(needle: string, context: RowContext): (row: Row) => boolean {
  const isNamed = nameMatcher(needle)
  const isStanding = Object.values(STANDING_WORDS).some((words) => words.toLowerCase().includes(needle))
  const hasVerdict = (row: Row): boolean => textOf(verdictCell(row, context)).toLowerCase().includes(needle)
  const { replicas, loss, best } = partitionColumns(context)
  const wordsOf = (row: Row): string => {
    const words =
      cellWords.get(row) ??
      [replicas, loss, best]
        .map(({ cell }) => plainText(spansOf(cell(row, null))))
        .join('  ')
        .toLowerCase()
    cellWords.set(row, words)
    return words
  }
  return (row) =>
    isNamed(row) || (isOffline(row) ? hasVerdict(row) || wordsOf(row).includes(needle) : isStanding && hasVerdict(row))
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
