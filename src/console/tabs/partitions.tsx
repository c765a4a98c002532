import { useContext, useMemo } from 'react'
import type { Assessment } from '../../assessment/assessment.js'
import { truncationOf } from '../../assessment/dry-run.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { count, counted, durationText } from '../../lib/text/wording.js'
import type { OfflinePartition } from '../../recovery/watch/outage.js'
import { type Document, sentences } from '../../views/document.js'
import type { Column } from '../../views/layout/columns.js'
import { type Line, type Span, span, type Token } from '../../views/layout/line.js'
import { isFailed } from '../../views/log-dirs.js'
import {
  isOffline,
  type PartitionRow,
  replicasText,
  type stateOf,
  truncationCell,
  verdictCell,
} from '../../views/partitions.js'
import { Hints } from '../components/hints.js'
import { Lines, linesOf } from '../components/line.js'
import { FRAME, Panel } from '../components/panel.js'
import { positionText, Table } from '../components/table.js'
import { edited, TextField } from '../components/text-field.js'
import { useConsole } from '../hooks/use-console.js'
import { useDirectories } from '../hooks/use-directories.js'
import type { ConsoleData } from '../model/console-data.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { useKeyPresses, useKeys } from '../terminal/use-keys.js'
import { failedDiskText } from './disks.js'
import { partitionDetails, Replicas, replicasHeight } from './replicas.js'
import { type PartitionList, STATES } from './use-partition-list.js'

interface PartitionsProps {
  readonly list: PartitionList
  readonly show: (title: string, document: Document) => void
  readonly tell: (notice: string) => void
  readonly onChooseLeader: () => void
}

/** The partitions that need attention, the replicas of the selected one, and the failed directories. */
export function PartitionsTab({ list, show, tell, onChooseLeader }: PartitionsProps) {
  const { data } = useConsole()
  const look = useContext(LookContext)
  const { width, height } = useContext(Room)
  const { cursor, marks, filter, isFiltering } = list
  const { row, rows } = cursor

  const mark = (some: readonly PartitionRow[]): void => {
    if (!list.toggleMarks(some)) tell('Only offline and under-replicated partitions can be marked.')
  }
  useKeys(
    {
      enter: row && (() => show(partitionName(row), partitionDetails(row, data, look))),
      space: row && (() => [mark([row]), cursor.move(1)]),
      t: row && (() => mark(rows.filter(({ topic }) => topic === row.topic))),
      a: () => mark(rows),
      l: onChooseLeader,
      '/': () => list.setFiltering(true),
      esc: filter === '' ? list.clearMarks : () => list.changeFilter(''),
    },
    !isFiltering,
  )
  useKeyPresses((press) => {
    if (press.name === 'enter' || press.name === 'esc') list.setFiltering(false)
    const text = press.name === 'esc' ? '' : edited(filter, press)
    if (text !== filter) list.changeFilter(text)
  }, isFiltering)

  const widest = useMemo(() => widestOf(data.watched.snapshot?.partitions ?? []), [data.watched.snapshot?.partitions])
  const failed = useDirectories().filter(isFailed)
  const disks = failed.slice(0, height < 26 ? 1 : 3).map((dir, index, { length }): Line => {
    const more = index === length - 1 && failed.length > length ? `; ${failed.length - length} more on tab 3` : ''
    return [' ', span('danger', 'Failed disk'), `  ${failedDiskText(dir)}${more}`]
  })
  const free = height - disks.length - 1
  const barsHeight = row === undefined ? 0 : Math.min(replicasHeight(widest.replicas), free - 5)
  return (
    <>
      <Panel title={titleOf(list, data)} footer={positionText(cursor)} height={free - barsHeight}>
        {row === undefined ? (
          <Lines lines={linesOf(emptyList(filter, data), width - FRAME.width, look)} />
        ) : (
          <Table
            columns={columnsOf(list, data, widest)}
            cursor={cursor}
            isMarked={(one) => marks.size > 0 && marks.has(partitionName(one))}
            hasLetters={!isFiltering}
          />
        )}
      </Panel>
      {row !== undefined && <Replicas row={row} height={barsHeight} />}
      <Lines lines={disks} />
      {isFiltering ? (
        <TextField label="Filter:" value={filter} />
      ) : (
        <Hints
          hints={[
            ['r', marks.size > 0 ? 'recover marked' : 'recover'],
            ['d', 'dry run'],
            ['l', 'choose leader'],
            (filter !== '' || marks.size > 0) && ['esc', filter === '' ? 'unmark' : 'clear filter'],
            ['space', 'mark'],
            ['t', 'topic'],
            ['/', 'filter'],
            ['enter', 'details'],
            ['i', 'incident'],
            ['?', 'help'],
            ['q', 'quit'],
          ]}
        />
      )}
    </>
  )
}

function titleOf({ groups, filter }: PartitionList, { outage }: ConsoleData): string {
  const counts = STATES.flatMap((state) =>
    state === 'in sync' || groups[state].length === 0
      ? []
      : `${count(groups[state].length)} ${state === 'refuses writes' && groups[state].length > 1 ? 'refuse writes' : state}`,
  )
  const unread = outage?.isReading ? '; reading logs' : ''
  return `${counts.join(', ') || 'Partitions'}${unread}${filter === '' ? '' : `; filter "${filter}"`}`
}

function emptyList(filter: string, { watched: { snapshot, failure }, outage }: ConsoleData): Document {
  if (snapshot === null || outage === null) return sentences(['The cluster is being read.'], 'muted')
  if (filter !== '') return sentences(['No partition matches the filter.'], 'warning')
  if (snapshot.partitions.length === 0) return sentences(['The cluster shows no partitions.'], 'warning')
  const all = counted(snapshot.partitions.length, 'partition')
  if (failure !== null) return sentences([`At the last reading, none of the ${all} was offline.`], 'warning')
  return sentences([`None of the ${all} is offline or under-replicated. Press / to find one.`], 'ok')
}

/** Columns keep their widths while the cursor moves, so they are sized by the whole cluster. */
function widestOf(partitions: readonly ReturnType<typeof stateOf>[]) {
  const widest = { name: 'PARTITION'.length, replicas: 1 }
  for (const { topic, partition, replicas } of partitions) {
    widest.name = Math.max(widest.name, topic.length + 1 + String(partition).length)
    widest.replicas = Math.max(widest.replicas, replicas.length)
  }
  return widest
}

const STATE_TOKENS: Readonly<Record<ReturnType<PartitionList['stateOf']>, Token>> = {
  offline: 'danger',
  'not served': 'danger',
  'refuses writes': 'offline',
  'under-replicated': 'warning',
  'in sync': 'ok',
  deleted: 'muted',
}

function columnsOf(list: PartitionList, data: ConsoleData, widest: { readonly name: number }): Column<PartitionRow>[] {
  const { snapshot } = data.watched
  const assessment = data.outage?.assessment ?? null
  if (snapshot === null) return []
  const stateCell = (row: PartitionRow): Span => {
    const state = list.stateOf(row)
    // The time of a partition that was offline before the console opened is not known.
    const { since } = row as Partial<OfflinePartition>
    const minutes = since?.kind === 'at' ? Math.floor((snapshot.readAt.getTime() - since.at.getTime()) / 60_000) : 0
    return span(STATE_TOKENS[state], minutes > 0 ? `${state} ${durationText(minutes * 60_000)}` : state)
  }
  return [
    { title: 'PARTITION', cut: 'middle', min: Math.min(widest.name, 18), want: widest.name, cell: partitionName },
    { title: 'STATE', min: 16, want: 16, cell: stateCell },
    { title: 'REPLICAS', min: 18, want: 'rest', drop: 2, cell: (row) => replicasText(row, snapshot, assessment) },
    { title: 'NEXT', min: 19, want: 28, cell: (row) => (assessment === null ? '' : nextCell(row, list, assessment)) },
    {
      title: 'TRUNCATES',
      min: 13,
      want: 16,
      drop: 1,
      cell: (row) => (assessment === null || !isOffline(row) ? '' : truncationCell(truncationOf(assessment, row))),
    },
  ]
}

/** What the steps do for the partition, and who leads it. */
function nextCell(row: PartitionRow, list: PartitionList, assessment: Assessment): Span {
  if (isOffline(row)) return verdictCell(row, assessment)
  if (list.stateOf(row) === 'not served') return `check broker ${row.leader}`
  const isMissing = (broker: number | null): boolean =>
    broker !== null && row.replicas.includes(broker) && !row.isr.includes(broker)
  const start = assessment.steps.find(({ kind, broker }) => kind === 'start' && isMissing(broker))
  // A start before its turn can delete records, so only a ready one reads as an instruction.
  const next = start === undefined ? null : `${start.state === 'ready' ? 'start' : 'awaits'} ${start.broker}`
  if (row.leader === null) return next ?? ''
  return next === null ? `broker ${row.leader} leads` : `${row.leader} leads; ${next}`
}
