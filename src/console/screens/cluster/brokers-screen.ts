import { type Alarm, brokersToStopForAlarms } from '../../../incident/detectors/alarm.js'
import type { Declaration } from '../../../incident/detectors/declarations.js'
import { type ReplacedDisk, replacedDisks, replacedDiskText } from '../../../incident/detectors/replaced-disks.js'
import { type Broker, controllerRole, SHOWN_WITH_BROKERS } from '../../../kafka/cluster/snapshot.js'
import type { SupervisedNode } from '../../../kafka/cluster/supervised-node.js'
import { groupBy } from '../../../lib/groups.js'
import { count, counted } from '../../../lib/text/wording.js'
import { type Document, type Fact, facts, sentences } from '../../../views/document.js'
import { clockText } from '../../../views/layout/amounts.js'
import type { Cell, Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { supervisedLabel, supervisedSentences } from '../../../views/supervised-nodes.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { brokerStepsText, stepNumber } from '../../steps/step-lines.js'
import { controllersFact, countsOf, offlineCounts } from '../listing/counts.js'
import { offlineOn } from '../listing/offline-on.js'
import { openPartitions } from '../listing/open-partitions.js'
import { openRow } from '../listing/open-row.js'
import { dirRows, failedDirRows } from './log-dirs-screen.js'

const BROKERS_SCREEN = 'brokers'

interface BrokerRow extends Broker {
  readonly role: ReturnType<typeof controllerRole>
  readonly leads: number
  /** Offline partitions with a replica on it. Null: not known yet. */
  readonly offline: number | null
  /** The paths of its failed directories. Null: it reports no directory, and none is known to have failed. */
  readonly failed: readonly string[] | null
  /** The newest first. */
  readonly replaced: readonly ReplacedDisk[]
  readonly alarms: readonly Alarm[]
  readonly supervised: SupervisedNode | undefined
  readonly declared: readonly Declaration[]
  /** The number of the step that starts it. Null: none does. */
  readonly start: string | null
  /** False: `start` is outdated, and only keeps the rows in their order. */
  readonly isCurrent: boolean
}

export function brokersScreen(): Screen<ConsoleData> {
  const rows = lastOf<BrokerRow>()
  const names = { label: 'list the offline partitions with a replica on this broker', hint: 'offline partitions' }
  return listScreen<ConsoleData, BrokerRow>({
    id: BROKERS_SCREEN,
    title: 'Brokers',
    key: ({ id }) => String(id),
    words: (row) => [row.id, row.state, addressOf(row), row.rack, row.role, row.failed, declaredText(row)].join(' '),
    markable: false,
    sorts: [
      { id: 'state', label: 'missing first', compare: null },
      { id: 'id', label: 'by id', compare: (a, b) => a.id - b.id },
      { id: 'rack', label: 'by rack', compare: (a, b) => (a.rack ?? '').localeCompare(b.rack ?? '') },
    ],
    all: ({ data }) => rows([data.watched.snapshot, data.outage, data.noted, data.steps], () => brokerRows(data)),
    columns: (shown) => COLUMNS.filter(({ has }) => has === undefined || shown.some(has)),
    empty: ({ list }) => (list.filter === '' ? 'The cluster is being read.' : 'No broker matches the filter.'),
    headTitle: () => 'Cluster',
    head: ({ data }) => clusterFacts(data),
    detailsTitle: (row, { data }) =>
      row === null ? 'Details' : `Broker ${row.id}: ${addressOf(row)}, ${row.state} ${sinceText(row.id, data)}`,
    details: (row, view) =>
      row === null
        ? []
        : [...brokerDetails(row, view.data), ...offlineOn(view, ({ replicas }) => replicas.includes(row.id))],
    detailRows: () => 4,
    actions: () => [
      openRow(BROKERS_SCREEN, names, (row, { control }) => openPartitions(control, { broker: Number(row) })),
    ],
  })
}

/** Brokers that are not up come first, in the order in which to start them; then those with an alarm or a failed disk. */
function brokerRows(data: ConsoleData): BrokerRow[] {
  const { outage, steps } = data
  const { snapshot } = data.watched
  if (snapshot === null) return []
  const offline = outage && offlineCounts(outage.partitions).byBroker
  const failed = groupBy(failedDirRows(data), ({ broker }) => broker)
  const reporting = new Set(dirRows(data).flatMap(({ broker, dir }) => (dir === null ? [] : broker)))
  const replaced = replacedDisks(snapshot) ?? []
  const declarations = steps.assessment?.incident.remembered.declarations ?? []
  const rows = snapshot.brokers.map((broker): BrokerRow => {
    const { id } = broker
    const start = steps.assessment?.steps.find((step) => step.kind === 'start' && step.broker === id)
    return {
      ...broker,
      role: controllerRole(id, snapshot),
      leads: countsOf(snapshot).ledBy.get(id) ?? 0,
      offline: offline && (offline.get(id) ?? 0),
      failed: failed.get(id)?.map(({ path }) => path) ?? (reporting.has(id) ? [] : null),
      replaced: replaced.filter((disk) => disk.broker === id),
      alarms: (outage?.alarms ?? []).filter((alarm) => alarm.broker === id || brokersToStopForAlarms([alarm]).has(id)),
      declared: declarations.filter((fact) => fact.broker === id && fact.by === 'operator' && fact.phase !== 'past'),
      supervised: steps.assessment?.reading.supervised?.get(id),
      start: start === undefined ? null : stepNumber(data, start),
      isCurrent: steps.isCurrent,
    }
  })
  const rank = ({ state, alarms, failed }: BrokerRow): number =>
    state !== 'up' ? 0 : alarms.length > 0 ? 1 : failed?.length ? 2 : 3
  const starts = steps.assessment?.steps.flatMap(({ kind, broker }) => (kind === 'start' ? [broker] : [])) ?? []
  const turn = ({ id, start }: BrokerRow): number => (start === null ? starts.length : starts.indexOf(id))
  return rows.sort((a, b) => rank(a) - rank(b) || turn(a) - turn(b) || a.id - b.id)
}

/** `has`: the column shows only where some row has a value for it. */
const COLUMNS: readonly (Column<BrokerRow> & { readonly has?: (row: BrokerRow) => unknown })[] = [
  { title: 'BROKER', align: 'right', cell: ({ id }) => String(id) },
  { title: 'STATE', cell: stateCell },
  { title: 'DISKS', cut: 'middle', cell: disksCell },
  { title: 'TREATED AS', cut: 'end', has: ({ declared }) => declared.length, cell: declaredText },
  { title: 'ADDRESS', cut: 'middle', drop: 5, cell: addressOf },
  { title: 'RACK', cut: 'end', drop: 3, has: ({ rack }) => rack, cell: ({ rack }) => rack ?? '' },
  { title: 'CONTROLLER', drop: 4, has: ({ role }) => role, cell: ({ role }) => role ?? '' },
  { title: 'LEADS', align: 'right', drop: 2, cell: ({ leads }) => count(leads) },
  { title: 'OFFLINE', align: 'right', drop: 1, cell: ({ offline }) => (offline === null ? '?' : count(offline)) },
  {
    title: 'START',
    has: ({ start }) => start,
    cell: ({ start, isCurrent }) => (start === null ? '' : isCurrent ? `step ${start}` : '?'),
  },
]

function stateCell({ state, alarms, supervised }: BrokerRow): Cell {
  const word = [state === 'up' ? state : state.toUpperCase(), supervisedLabel(supervised)].filter(Boolean).join(', ')
  if (alarms.length > 0) return span('danger', `${word}, ALARM`)
  return span(state === 'up' ? 'ok' : state === 'down' ? 'offline' : 'warning', word)
}

function disksCell({ failed, replaced: [newest] }: BrokerRow): Cell {
  if (failed?.length) return span('danger', `${failed.length === 1 ? failed[0] : failed.length} FAILED`)
  if (newest !== undefined) return span('warning', `replaced${newest.at === null ? '' : ` ${clockText(newest.at)}`}`)
  return failed === null ? span('unknown', 'unknown') : 'online'
}

function declaredText({ declared }: BrokerRow): string {
  return [...new Set(declared.map(({ disks, contradiction }) => (contradiction ? `NOT ${disks}` : disks)))].join(', ')
}

function addressOf({ host, port }: Broker): string {
  return host === null ? 'not reported' : `${host}:${port ?? '?'}`
}

/** The controllers, which are mostly nodes of their own; the alarms that name no broker; what could not be read. */
function clusterFacts({ watched: { snapshot }, outage, steps }: ConsoleData): Document {
  if (snapshot === null) return []
  const unread = snapshot.problems.flatMap(({ code, text }) => (SHOWN_WITH_BROKERS.has(code) ? [] : text))
  const racks = [...groupBy(snapshot.brokers, ({ rack }) => rack)].flatMap(([rack, members]) => {
    const up = members.filter(({ state }) => state === 'up').length
    return rack === null ? [] : `${rack} ${up}/${members.length} up`
  })
  const withoutRow = [...(steps.assessment?.reading.supervised ?? [])].filter(([node]) =>
    snapshot.brokers.every(({ id }) => id !== node),
  )
  return facts(
    controllersFact(snapshot),
    ...withoutRow.flatMap(([id, node]) => supervisedSentences(id, node)).map((text): Fact => ['', text, 'warning']),
    racks.length === 0 ? null : ['Racks', racks.sort().join(', ')],
    ...(outage?.alarms ?? []).map(({ broker, text }): Fact | null =>
      broker === null ? ['ALARM', text, 'danger'] : null,
    ),
    ...[...new Set([...unread, ...(outage?.problems ?? [])])].map((text): Fact => ['Not read', text, 'warning']),
  )
}

function brokerDetails(row: BrokerRow, data: ConsoleData): Document {
  const { id, state, alarms, failed, declared, replaced, error } = row
  return [
    ...facts(
      failed?.length ? ['FAILED', `${failed.join(', ')} (2: Log dirs)`, 'danger'] : null,
      ...declared.map(({ disks, logDir, at, contradiction }): Fact => {
        // The incident state does not record whether the operator has stated this, or a step has read it on the host.
        const [since, subject] = [`Since ${clockText(at)}`, logDir ?? 'all disks']
        return contradiction
          ? [since, `The steps treated ${subject} as ${disks}, but ${contradiction}.`, 'danger']
          : [since, `The steps treat ${subject} as ${disks}.`]
      }),
    ),
    ...sentences(
      alarms.map(({ text }) => `ALARM: ${text}`),
      'danger',
    ),
    ...sentences(supervisedSentences(id, row.supervised), 'warning'),
    ...sentences([`${stateText(row)} ${brokerStepsText(data, id, state === 'up')}`]),
    ...sentences(replaced.slice(0, 1).map(replacedDiskText), 'warning'),
    ...sentences([error], 'muted'),
  ]
}

function stateText({ id, state, host, leads }: BrokerRow): string {
  if (state === 'up') return `Broker ${id} is up and leads ${counted(leads, 'partition')}.`
  if (state === 'down') return `Broker ${id} is down.`
  if (state === 'fenced') return `Broker ${id} is fenced: it answers, but its heartbeats do not reach the controller.`
  return host === null
    ? `Broker ${id} is not down, but cannot be reached.`
    : `Broker ${id} is in the metadata, but does not answer: it died a moment ago, is cut off from here, or the metadata is old. It may still be elected.`
}

/** Since when the broker has been in its state, as far as this console saw. */
function sinceText(id: number, { notices, firstReadAt }: ConsoleData): string {
  const change = notices.findLast((notice) => notice.kind === 'broker' && notice.broker === id)
  if (change !== undefined) return `since ${clockText(change.at)}`
  return firstReadAt === null ? '' : `since before ${clockText(firstReadAt)}`
}
