import { type ReplacedDisk, replacedDisks, replacedDiskText } from '../../../incident/detectors/replaced-disks.js'
import {
  type Broker,
  type BrokerState,
  controllerRole,
  type LogDir,
  SHOWN_WITH_BROKERS,
} from '../../../kafka/cluster/snapshot.js'
import { groupBy } from '../../../lib/groups.js'
import { clockText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { factLines, sentenceLines } from '../../../views/layout/sentence.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { brokerStepsText, stepNumber } from '../../steps/step-lines.js'
import { openRow } from '../listing/open-row.js'
import { scopeParams } from '../listing/partition-lists.js'
import { controllersText, countsOf, offlineCounts } from '../partitions/counts.js'
import { GROUP_SCREEN } from '../partitions/overview-screen.js'

const BROKERS_SCREEN = 'brokers'

function columnsFor(rows: readonly BrokerRow[], width: number): readonly Column<BrokerRow>[] {
  const address = width < 76 ? 10 : Math.min(28, Math.max(7, ...rows.map(({ broker }) => addressOf(broker).length)))
  const state = rows.some(({ broker }) => broker.state === 'unreachable') ? 11 : 6
  const columns: (Column<BrokerRow> & { readonly left?: boolean })[] = [
    { title: 'broker', min: 6, want: 6, align: 'right', cell: ({ broker }) => String(broker.id) },
    {
      title: 'state',
      min: 6,
      want: state,
      cell: ({ broker }) =>
        span(broker.state === 'up' ? 'ok' : broker.state === 'down' ? 'offline' : 'warning', stateWord(broker)),
    },
    { title: 'since', min: 12, want: 13, drop: 1, cell: ({ since }) => since },
    { title: 'address', min: address, want: 'rest', cut: 'middle', cell: ({ broker }) => addressOf(broker) },
    {
      title: 'rack',
      min: 4,
      want: 10,
      drop: 3,
      left: rows.every(({ broker }) => broker.rack === null),
      cell: ({ broker }) => broker.rack ?? '',
    },
    {
      title: 'controller',
      min: 10,
      want: 10,
      drop: 6,
      left: rows.every(({ role }) => role === null),
      cell: ({ role }) => role ?? '',
    },
    {
      title: 'dirs failed',
      min: 11,
      want: 11,
      align: 'right',
      drop: 5,
      left: rows.every(({ dirs }) => dirs.text === '-'),
      cell: ({ dirs }) => span(dirs.failed ? 'danger' : 'plain', dirs.text),
    },
    {
      title: 'new disk',
      min: 8,
      want: 8,
      drop: 1,
      left: rows.every(({ replaced }) => replaced.length === 0),
      cell: ({ replaced: [newest] }) =>
        span('warning', newest === undefined ? '' : newest.at === null ? 'earlier' : clockText(newest.at)),
    },
    { title: 'leads', min: 5, want: 7, align: 'right', drop: 4, cell: ({ leading }) => leading },
    { title: 'offline', min: 7, want: 7, align: 'right', cell: ({ on }) => on },

    {
      title: 'start',
      min: 7,
      want: 8,
      drop: 2,
      left: rows.every(({ start }) => start === null),
      cell: ({ start, isCurrent }) => (start === null ? '' : isCurrent ? `step ${start}` : '?'),
    },
  ]
  return columns.filter(({ left }) => left !== true)
}

interface BrokerRow {
  readonly broker: Broker
  readonly role: ReturnType<typeof controllerRole>
  /** Partitions that it leads now. */
  readonly leading: string
  /** "1 of 2"; `-`: none; `?`: it reported none of its directories. */
  readonly dirs: { readonly failed: boolean; readonly text: string }
  /** The newest first. */
  readonly replaced: readonly ReplacedDisk[]
  readonly since: string
  readonly on: string

  /** The number of the step that starts it. Null: none does. */
  readonly start: number | null
  /** False: `start` is outdated, and only keeps the rows in their order. */
  readonly isCurrent: boolean
}

/** Brokers that are not up first, in the order in which to start them; then the others. */
function brokerRows(data: ConsoleData): readonly BrokerRow[] {
  const { watched, outage, steps } = data
  const on = offlineCounts(outage?.partitions ?? []).byBroker
  const leading = watched.snapshot === null ? new Map<number, number>() : countsOf(watched.snapshot).ledBy
  const replaced = replacedDisks(watched.snapshot ?? {}) ?? []
  const starts = steps.assessment?.steps.filter(({ kind }) => kind === 'start') ?? []
  const startOf = (id: number): number | null => {
    const step = starts.find(({ broker }) => broker === id)
    return step === undefined ? null : stepNumber(steps, step)
  }
  return (watched.snapshot?.brokers ?? [])
    .map(
      (broker): BrokerRow => ({
        broker,
        role: watched.snapshot === null ? null : controllerRole(broker.id, watched.snapshot),
        replaced: replaced.filter((disk) => disk.broker === broker.id),
        since: sinceOf(broker, data),
        leading: wholeNumber(leading.get(broker.id) ?? 0),
        dirs: failedDirsOf(watched.snapshot?.logDirs ?? null, broker),
        on: outage === null ? '?' : wholeNumber(on.get(broker.id) ?? 0),

        start: startOf(broker.id),
        isCurrent: steps.isCurrent,
      }),
    )
    .sort((a, b) => place(a) - place(b) || a.broker.id - b.broker.id)
}

function place({ broker, start }: BrokerRow): number {
  if (broker.state === 'up') return Number.MAX_SAFE_INTEGER
  return start ?? Number.MAX_SAFE_INTEGER - 1
}

/** Since when it has been in that state, as far as this console saw. */
function sinceOf({ id }: Broker, { notices, firstReadAt }: ConsoleData): string {
  const change = notices.findLast((notice) => notice.kind === 'broker' && notice.broker === id)
  if (change !== undefined) return clockText(change.at)
  return firstReadAt === null ? '?' : `before ${clockText(firstReadAt)}`
}

function stateWord({ state }: Broker): string {
  return state === 'up' ? 'up' : state.toUpperCase()
}

function addressOf({ host, port }: Broker): string {
  return host === null ? 'not reported' : `${host}:${port ?? '?'}`
}

export function brokersScreen(): Screen<ConsoleData> {
  const rows = lastOf<BrokerRow>()
  return listScreen<ConsoleData, BrokerRow>({
    id: BROKERS_SCREEN,
    title: 'Brokers',
    key: ({ broker }) => String(broker.id),
    markable: false,
    sorts: [
      { id: 'state', label: 'missing first', compare: null },
      { id: 'id', label: 'by id', compare: (a, b) => a.broker.id - b.broker.id },
    ],
    all: ({ data }) => {
      const { watched, outage, notices, firstReadAt, steps } = data
      return rows([watched.snapshot, outage, notices, firstReadAt, steps], () => brokerRows(data))
    },
    columns: columnsFor,
    head: mapLines,
    empty: ({ list }) => (list.filter === '' ? 'reading' : 'no row matches the filter'),
    details: (row, { data, body }) =>
      row === null
        ? []
        : sentenceLines(
            [...row.replaced.slice(0, 1).map(replacedDiskText), detailText(row, data)].join(' '),
            body.columns,
          ),
    detailRows: () => 4,
    notes: ({ data, body }) => [
      ...controllerLines(data, body.columns),
      ...problemLines(data, body.columns).slice(0, Math.max(0, Math.min(5, body.rows - 13))),
    ],
    actions: () => [
      openRow(
        BROKERS_SCREEN,
        { label: 'offline partitions with a replica on this broker', hint: 'offline partitions' },
        (row, { control }) => control.open(GROUP_SCREEN, scopeParams({ group: 'all', broker: Number(row) })),
      ),
    ],
  })
}

/** Rows that stand around the list of brokers. */
const AROUND = 8

/** The map, where it takes nothing from the list: all fits, or the list is too long to be seen whole anyway. */
function mapLines({ data, body }: AppView<ConsoleData>): readonly Line[] {
  const { watched } = data
  const logDirs = watched.snapshot?.logDirs ?? null
  const brokers = (watched.snapshot?.brokers ?? []).map((broker) => ({
    ...broker,
    failedDirs: failedDirsOf(logDirs, broker).failed,
  }))
  const map = rackMap(brokers, body.columns)
  const listRows = brokers.length + AROUND
  const fits = listRows > body.rows ? map.length * 3 <= body.rows : map.length + listRows <= body.rows
  return fits ? map : []
}

/** Who controls the cluster: in KRaft mostly nodes of their own, which are not in the list. */
function controllerLines({ watched: { snapshot } }: ConsoleData, width: number): Line[] {
  if (snapshot === null) return []
  const text = `Controllers: ${controllersText(snapshot)}`
  return sentenceLines(text, width, snapshot.quorum?.leader === null ? 'danger' : 'muted').slice(0, 2)
}

function failedDirsOf(logDirs: readonly LogDir[] | null, { id, state }: Broker): BrokerRow['dirs'] {
  const own = logDirs?.filter(({ broker }) => broker === id) ?? []
  const failed = own.filter((dir) => dir.state === 'offline').length
  if (failed > 0) return { failed: true, text: `${failed} of ${own.length}` }
  return { failed: false, text: own.length > 0 || logDirs === null || state === 'down' ? '-' : '?' }
}

function detailText({ broker, leading, dirs }: BrokerRow, { steps }: ConsoleData): string {
  const said = broker.error === null ? '' : ` ${broker.error}.`
  const advice = brokerStepsText(steps, broker.id, broker.state === 'up')
  if (broker.state === 'up') {
    const failed = dirs.failed ? ` ${dirs.text} log directories FAILED: see [2].` : ''
    return `Broker ${broker.id} is up and leads ${leading === '1' ? '1 partition' : `${leading} partitions`}.${failed}${advice === '' ? '' : ` ${advice}`}${said}`
  }
  if (broker.state === 'unreachable') {
    return broker.host === null
      ? `Broker ${broker.id} is not down, but cannot be reached:${said}`
      : `Broker ${broker.id} is in the metadata, but does not answer: it died a moment ago, is cut off from here, or the metadata is old. It may still be elected.${said}`
  }
  const state =
    broker.state === 'fenced' ? 'is fenced: it answers, but no heartbeat of it reaches the controller' : 'is down'
  return `Broker ${broker.id} ${state}. ${advice}${said}`
}

/** What could not be read, one sentence each. */
function problemLines({ outage, watched }: ConsoleData, width: number): Line[] {
  // Who is down is reported by the rows themselves.
  const problems = (watched.snapshot?.problems ?? []).filter(({ code }) => !SHOWN_WITH_BROKERS.has(code))
  const told = [...problems.map(({ text }) => text), ...(outage?.problems ?? [])]
  return [...new Set(told)].flatMap((text) =>
    wrapSentence(`Not read: ${text}`, width - 2, '  ').map((line): Line => [' ', span('warning', line)]),
  )
}

/** A broker as the map shows it. */
export interface MappedBroker {
  readonly id: number
  readonly rack: string | null
  readonly state: BrokerState
  readonly failedDirs: boolean
}

type Standing = Exclude<BrokerState, 'up'> | 'failedDir' | 'up'

const WORDS: Readonly<Record<Standing, string>> = {
  up: 'up',
  failedDir: 'disk failed',
  down: 'down',
  fenced: 'fenced',
  unreachable: 'unreachable',
}

/** Brokers by rack, each with its state. Nothing where no rack is known. */
export function rackMap(brokers: readonly MappedBroker[], width: number): Line[] {
  if (brokers.every(({ rack }) => rack === null)) return []
  return [...groupBy([...brokers].sort(byRack), ({ rack }) => rack ?? '')].flatMap(([rack, members]) => {
    const facts = members.map((broker, index) => {
      const name = index > 0 ? '' : rack === '' ? 'No rack: ' : `Rack ${rack}: `
      const standing = standingOf(broker)
      return span(standing === 'up' ? 'plain' : 'offline', `${name}broker ${broker.id} ${WORDS[standing]}`)
    })
    return factLines(facts, width, ', ')
  })
}

function byRack(a: MappedBroker, b: MappedBroker): number {
  const [left, right] = [a.rack ?? '', b.rack ?? '']
  return left === right ? a.id - b.id : left < right ? -1 : 1
}

function standingOf({ state, failedDirs }: MappedBroker): Standing {
  return state === 'up' && failedDirs ? 'failedDir' : state
}
