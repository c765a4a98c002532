import type { Comparison } from '../../../assessment/comparison/comparison.js'
import { diskLog } from '../../../kafka/cluster/replica-log.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import { systemClock } from '../../../lib/clock.js'
import { brokerList, offsetsText } from '../../../lib/text/wording.js'
import type { OfflinePartition } from '../../../recovery/watch/outage.js'
import { compareRecords, type SeenReplica } from '../../../salvage/compare/diverging-records.js'
import { type RecordCells, recordCells } from '../../../salvage/show/record-cells.js'
import { ageText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, type Span, span } from '../../../views/layout/line.js'
import { headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, ConsoleControl, Screen } from '../../app/screen.js'
import { sectionLines } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'

const RECORDS_SCREEN = 'records'

/** Of the first records of each replica beyond the agreement, and of the last ones. */
const RECORDS = 5

export type RecordRow =
  | { readonly kind: 'record'; readonly key: string; readonly cells: RecordCells }
  | { readonly kind: 'text'; readonly key: string; readonly line: Line }

/** Asks first: brokers read their disks for it. Then the records of each replica are read and shown. */
export async function askForRecords(
  control: ConsoleControl<ConsoleData>,
  { cluster, requestTimeoutMs }: ConsoleServices,
  { evidence }: OfflinePartition,
  { differing }: Comparison,
): Promise<void> {
  if (evidence === null || differing.length === 0) {
    const isRead = evidence?.replicas.some(({ kind }) => kind === 'read') === true
    const logs =
      evidence?.replicas.some(diskLog) === true ? 'the logs of the running brokers' : 'the logs that were read'
    const why = isRead ? `${logs} are the same to their ends` : 'no log of this partition was read'
    return control.notice(`There is nothing to look at: ${why}.`, 'muted')
  }
  const name = partitionName(evidence.state)
  const answer = await control.ask({
    label: `Type y to read records of ${brokerList(differing)}, or anything else to cancel:`,
    body: [
      {
        sentence: `This makes these brokers read segments of ${name} from their disks. An error on a failing disk would take the whole directory offline. A broker with a failed directory is not asked.`,
      },
    ],
    expected: 'y',
  })
  if (answer === null) return
  const show = (records: ConsoleData['records']) => control.update((data) => ({ ...data, records }), 'now')
  show({ name, seen: null, readAt: new Date() })
  control.open(RECORDS_SCREEN, { partition: name })
  const options = { records: RECORDS, clock: systemClock, timeoutMs: requestTimeoutMs }
  const [seen] = await compareRecords(cluster, [evidence], options)
  if (seen !== undefined && control.data.records?.name === name) show({ name, seen, readAt: new Date() })
}

/** The first and last records of each replica beyond the point where the logs part, as they were read last. */
export function recordsScreen(): Screen<ConsoleData> {
  const rows = lastOf<RecordRow>()
  const recordsIn = ({ data: { records }, view }: AppView<ConsoleData>) =>
    records?.name === view.params.partition ? records : null
  return listScreen<ConsoleData, RecordRow>({
    id: RECORDS_SCREEN,
    title: 'Records',
    key: ({ key }) => key,
    markable: false,
    words: (row) => (row.kind === 'text' ? '' : Object.values(row.cells).join(' ')),
    sorts: [{ id: 'log', label: 'by replica and offset', compare: null }],
    all(view) {
      const seen = recordsIn(view)?.seen ?? null
      const width = view.body.columns - 4
      return rows([seen, width], () => seen?.replicas.flatMap((one) => replicaRows(one, width)) ?? [])
    },
    columns: recordColumns,
    line: (row) => (row.kind === 'text' ? row.line : null),
    head: (view) => headLines(view, recordsIn(view)),
    empty: (view) => (recordsIn(view)?.seen === null ? 'reading' : 'no record passes the filter'),
    details: recordDetails,
  })
}

function headLines({ data: { now }, body }: AppView<ConsoleData>, records: ConsoleData['records']): Line[] {
  if (records === null) return []
  const { name, seen, readAt } = records
  const from = seen?.from == null ? '' : placeText(seen.from, seen.parts)
  return headingLines(`${name}${from}`, [span('muted', ageText(now.getTime() - readAt.getTime()))], body.columns)
}

function placeText(from: number, parts: boolean): string {
  const offset = `offset ${wholeNumber(from)}`
  return parts
    ? ` from ${offset} on, where the logs part`
    : `: no difference between the logs that can be compared, up to their end at ${offset}`
}

function replicaRows(replica: SeenReplica, width: number): RecordRow[] {
  const { broker } = replica
  const text = (id: string, line: Line): RecordRow => ({ kind: 'text', key: `#${broker} ${id}`, line })
  if (replica.kind === 'notRead') {
    return wrapSentence(`broker ${broker}  not read: ${replica.reason}`, width, '  ').map((line, index) =>
      text(`line ${index}`, [span('warning', line)]),
    )
  }
  const { first, last, between } = replica
  const records = (entries: typeof first) =>
    entries.map((entry): RecordRow => ({ kind: 'record', key: `${broker} ${entry.offset}`, cells: recordCells(entry) }))
  const none: Span = first.length === 0 ? span('muted', '  no record from there on') : ''
  return [
    text('head', [span('title', `broker ${broker}`), none]),
    ...records(first),
    ...(between === 0 ? [] : [text('between', [span('muted', `   ${offsetsText(between)} between them`)])]),
    ...records(last),
  ]
}

/** "2026-12-17 ": where all records are of one day its title says it, and the cells have the time alone. */
const DAY = 'YYYY-MM-DD '.length

export function recordColumns(rows: readonly RecordRow[]): readonly Column<RecordRow>[] {
  const cells = rows.flatMap((row) => (row.kind === 'record' ? row.cells : []))
  const days = new Set(cells.map(({ time }) => time.slice(0, DAY)))
  const [day = ''] = days
  const from = days.size === 1 && day.length === DAY ? DAY : 0
  const widest = (least: number, of: (one: RecordCells) => string) =>
    cells.reduce((width, one) => Math.max(width, of(one).length), least)
  const cell = (of: (one: RecordCells) => string) => (row: RecordRow) => (row.kind === 'record' ? of(row.cells) : '')
  const offset = widest(6, (one) => one.offset)
  const time = widest(5, (one) => one.time.slice(from))
  const key = widest(3, (one) => one.key)
  const noted = cells.some(({ note }) => note !== '')
  return [
    { title: 'offset', min: offset, want: offset, align: 'right', cell: cell((one) => one.offset) },
    { title: 'epoch', min: 5, want: 5, align: 'right', cell: cell((one) => one.epoch) },
    { title: 'time, UTC', min: time, want: time, drop: 2, cell: cell((one) => one.time.slice(from)) },
    { title: 'key', min: Math.min(12, key), want: key, cell: cell((one) => one.key) },
    { title: 'value', min: 12, want: 'rest', cell: cell((one) => one.value) },
    ...(noted
      ? [{ title: 'notes', min: 12, want: 30, drop: 1, cell: cell((one) => one.note) } satisfies Column<RecordRow>]
      : []),
  ]
}

/** The record under the cursor with all that its row has no room for. */
export function recordDetails(row: RecordRow | null, { body, look }: AppView<ConsoleData>): Line[] {
  const cells = row?.kind === 'record' ? row.cells : null
  const parts: readonly (readonly [string, string])[] =
    cells === null
      ? []
      : [
          ['key', cells.key],
          ['value', cells.value],
          ['headers', cells.headers],
          ['notes', cells.note],
        ]
  const lines = parts.flatMap(([name, text]) => (text === '' ? [] : sentenceLines(`${name}: ${text}`, body.columns)))
  return sectionLines(
    { title: cells === null ? '' : `offset ${cells.offset}, ${cells.time}`, lines, width: body.columns, height: 5 },
    look.glyphs,
  )
}
