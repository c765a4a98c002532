import { useMemo, useState } from 'react'
import type { Selection } from '../../assessment/plan/select-partitions.js'
import { unservedPartitionsOf } from '../../incident/outcome/outcome.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  isUnderReplicated,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { ledStanding } from '../../kafka/replication/in-sync.js'
import { NONE } from '../../lib/shared-lists.js'
import type { OfflinePartition } from '../../recovery/watch/outage.js'
import { isOffline, type PartitionRow } from '../../views/partitions.js'
import { useConsole } from '../hooks/use-console.js'
import { useCursor } from '../hooks/use-cursor.js'

/** The states of a partition, in the order of the list. */
export const STATES = ['offline', 'not served', 'refuses writes', 'under-replicated', 'in sync'] as const
export type PartitionStateWord = (typeof STATES)[number]

const STANDINGS = { underMinIsr: 'refuses writes', outOfSync: 'under-replicated', inSync: 'in sync' } as const

type Partitions = Pick<ClusterSnapshot, 'partitions' | 'topicConfigs'>

export type PartitionList = ReturnType<typeof usePartitionList>

/**
 * The rows of the Partitions tab, with its cursor, filter and marks. The app holds this state instead of the tab,
 * because the keys for the dry run and the recovery use the marks on every tab.
 */
export function usePartitionList() {
  const { outage, watched } = useConsole().data
  // The cursor begins on the first row, so the list waits for the offline partitions, which follow the snapshot.
  const snapshot = outage === null ? null : watched.snapshot
  const offline = outage?.partitions ?? NONE
  const reading = outage?.assessment?.reading
  const [filter, setFilter] = useState('')
  const [isFiltering, setFiltering] = useState(false)
  const [marks, setMarks] = useState<ReadonlyMap<string, TopicPartition>>(new Map())

  const unserved = useMemo(() => new Set(reading && unservedPartitionsOf(reading).map(partitionName)), [reading])
  // Most readings find the partitions unchanged, and sorting 200,000 into groups would delay a key.
  const { partitions = NONE, topicConfigs } = snapshot ?? {}
  const groups = useMemo(
    () => groupsOf(offline, topicConfigs ? { partitions, topicConfigs } : null, unserved),
    [offline, partitions, topicConfigs, unserved],
  )
  const listed = useMemo(() => rowsOf(groups, filter), [groups, filter])
  const cursor = useCursor(listed, {
    keyOf: partitionName,
    refreshed: (row) => findPartition(offline, row) ?? findPartition(snapshot?.partitions ?? NONE, row) ?? row,
  })
  const selection = useMemo(
    (): Selection | null => (marks.size === 0 ? null : { kind: 'named', partitions: [...marks.values()] }),
    [marks],
  )

  return {
    cursor,
    groups,
    marks,
    /** Null: nothing is marked. */
    selection,
    filter,
    isFiltering,
    setFiltering,
    stateOf: (row: PartitionRow): PartitionStateWord | 'deleted' =>
      snapshot !== null && findPartition(snapshot.partitions, row) ? stateOf(row, snapshot, unserved) : 'deleted',
    changeFilter(text: string): void {
      setFilter(text)
      if (text !== '') cursor.reset()
    },
    /** Marks the rows that are not in sync, or unmarks them if all are marked. Returns false if there are none. */
    toggleMarks(rows: readonly PartitionRow[]): boolean {
      const names = rows
        .filter((row) => isOffline(row) || isUnderReplicated(row))
        .map(({ topic, partition }) => ({ topic, partition }))
      const next = new Map(marks)
      if (names.every((one) => marks.has(partitionName(one)))) for (const one of names) next.delete(partitionName(one))
      else for (const one of names) next.set(partitionName(one), one)
      setMarks(next)
      return names.length > 0
    },
    clearMarks: () => setMarks(new Map()),
    /** The marked partitions, or else the selected one, as far as they are still offline. */
    targets: (): TopicPartition[] =>
      (marks.size > 0 ? [...marks.values()] : [cursor.row ?? []].flat()).filter((one) => findPartition(offline, one)),
  }
}

function stateOf(row: PartitionRow, snapshot: Partitions, unserved: ReadonlySet<string>): PartitionStateWord {
  if (isOffline(row)) return 'offline'
  if (unserved.size > 0 && unserved.has(partitionName(row))) return 'not served'
  const standing = ledStanding(row, snapshot)
  return standing === null ? 'offline' : STANDINGS[standing]
}

type Groups = Readonly<Record<PartitionStateWord, readonly PartitionRow[]>>

/** Each group is in the order of the names, so neither a choice nor a verdict moves a row. */
function groupsOf(
  offline: readonly OfflinePartition[],
  snapshot: Partitions | null,
  unserved: ReadonlySet<string>,
): Groups {
  const led: Record<PartitionStateWord, PartitionRow[]> = {
    offline: [],
    'not served': [],
    'refuses writes': [],
    'under-replicated': [],
    'in sync': [],
  }
  if (snapshot === null) return led
  let next = 0
  for (const state of snapshot.partitions) {
    if (state.leader === null) continue
    // The outage can be a moment older than the snapshot, and no partition may have two rows. Both are sorted by name.
    let other = offline[next]
    while (other !== undefined && byTopicPartition(other, state) < 0) other = offline[++next]
    if (other === undefined || byTopicPartition(other, state) !== 0) led[stateOf(state, snapshot, unserved)].push(state)
  }
  return { ...led, offline }
}

/** Only a filter finds the partitions that are in sync. */
function rowsOf(groups: Groups, filter: string): readonly PartitionRow[] {
  const needle = filter.trim().toLowerCase()
  const matches = (row: PartitionRow): boolean => partitionName(row).toLowerCase().includes(needle)
  const shown = STATES.map((state) => {
    if (needle === '') return state === 'in sync' ? NONE : groups[state]
    return needle.length > 2 && state.startsWith(needle) ? groups[state] : groups[state].filter(matches)
  })
  return ([] as PartitionRow[]).concat(...shown)
}
