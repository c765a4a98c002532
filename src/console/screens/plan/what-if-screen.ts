import { count } from '../../../lib/text/wording.js'
import { type Change, changeText } from '../../../recovery/rehearsal/what-if/change.js'
import { type Document, sentences } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import { span } from '../../../views/layout/line.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, Screen } from '../../app/screen.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import { stateOnCopy, type WhatIfState } from '../../model/rehearsal-state.js'
import { openRow } from '../listing/open-row.js'
import { openChanged, tryChange, undoChange, WHAT_IF_SCREEN } from './run/what-if.js'

type Context = ActionContext<ConsoleData>

interface BrokerRow {
  readonly key: string
  readonly state: string
  readonly host: string
  readonly rack: string
  /** What was done to it, in words. */
  readonly tried: string
}

const BROKER_COLUMNS: readonly Column<BrokerRow>[] = [
  { title: 'BROKER', align: 'right', cell: ({ key }) => key },
  { title: 'ON THE COPY', cell: ({ state }) => (state === 'up' ? state : span('offline', state.toUpperCase())) },
  { title: 'HOST', cut: 'middle', drop: 2, cell: ({ host }) => host },
  { title: 'RACK', drop: 1, cell: ({ rack }) => rack },
  { title: 'TRIED', min: 20, want: 'rest', cell: ({ tried }) => tried },
]

/** The brokers of a copy on which the plan was applied, to start and stop them. */
export function whatIfScreen(): Screen<ConsoleData> {
  const rows = lastOf<BrokerRow>()
  return listScreen<ConsoleData, BrokerRow>({
    id: WHAT_IF_SCREEN,
    title: 'What if',
    key: ({ key }) => key,
    markable: false,
    sorts: [{ id: 'down', label: 'those that are down first', compare: null }],
    all: ({ data: { whatIf, watched } }) =>
      rows([whatIf, watched.snapshot], () =>
        whatIf === null ? [] : brokerRows(whatIf, watched.snapshot?.brokers ?? []),
      ),
    columns: () => BROKER_COLUMNS,
    heading: () => 'Brokers of the copy',
    headTitle: () => 'What if a broker starts or stops after this plan?',
    head: ({ data }) => copyState(data.whatIf),
    empty: ({ data: { whatIf }, list }) => (list.filter === '' ? readingText(whatIf) : 'no row matches the filter'),
    actions: () => [
      ...WAYS.map(changeAction),
      undoAction(WHAT_IF_SCREEN),
      {
        ...openRow(WHAT_IF_SCREEN, { label: 'what the last change did', hint: 'last result' }, (_, { control, data }) =>
          openChanged(control, data.whatIf?.results.length ?? 0),
        ),
        hintOrder: 50,
        enabled: ({ data }) => (data.whatIf?.results.length ?? 0) > 0 || 'nothing was tried yet',
      },
    ],
  })
}

/** Above both screens of the copy: that it is one, and what was done to it. */
export function copyState(whatIf: WhatIfState | null): Document {
  const { notElected = 0, results = [], problem = null } = whatIf ?? {}
  const stale = `${count(notElected)} of the planned partitions were not elected on this copy: the cluster has changed since the dry run.`
  return [
    ...sentences(
      ['This is a simulated copy. No broker of the real cluster starts or stops.', notElected === 0 ? null : stale],
      'warning',
    ),
    ...sentences([problem], 'danger'),
    ...sentences([
      results.length === 0 ? null : `So far: ${results.map(({ change }) => changeText(change)).join(', then ')}`,
    ]),
  ]
}

export function undoAction(scope: string): Action<Context> {
  return {
    id: `${scope}.undo`,
    keys: ['u'],
    label: 'undo the last change',
    hint: 'undo',
    hintOrder: 40,
    scope,
    enabled: ({ data: { whatIf } }) =>
      (whatIf?.trying === null && whatIf.results.length > 0) || 'there is no change to undo',
    run: ({ control }) => undoChange(control),
  }
}

interface Way {
  readonly id: string
  readonly key: string
  readonly label: string
  readonly hint: string
  /** The disk that the broker starts with; null: it stops. */
  readonly disk: Extract<Change, { kind: 'start' }>['disk'] | null
}

/** What can be done to a broker, in the order of the key line. */
const WAYS: readonly Way[] = [
  { id: 'old', key: 'o', label: 'start this broker with its old disk', hint: 'start', disk: 'old' },
  { id: 'empty', key: 'e', label: 'start this broker with an empty disk', hint: 'start empty', disk: 'empty' },
  { id: 'stop', key: 'x', label: 'stop this broker', hint: 'stop', disk: null },
  {
    id: 'killed',
    key: 'K',
    label: 'start this broker with its old disk, as after a kill',
    hint: 'start killed',
    disk: 'killed',
  },
]

/** Does it to the broker under the cursor. */
function changeAction({ id, key, label, hint, disk }: Way, index: number): Action<Context> {
  return {
    id: `whatIf.${id}`,
    keys: [key],
    label,
    hint,
    hintOrder: 10 + index,
    scope: WHAT_IF_SCREEN,
    enabled({ data: { whatIf }, row }) {
      if (whatIf === null || whatIf.scenario === null) return 'the cluster is not copied yet'
      if (whatIf.trying !== null) return `${changeText(whatIf.trying)} is being tried`
      if (row === null) return 'move to a broker first'
      const state = stateOnCopy(whatIf, Number(row))
      if (disk === null) return state !== 'down' || `broker ${row} is down already`
      // An empty disk means that it was stopped for it.
      return disk === 'empty' || state !== 'up' || `broker ${row} is up: x stops it first`
    },
    run({ control, row }) {
      if (row === null) return
      const broker = Number(row)
      return tryChange(control, disk === null ? { kind: 'stop', broker } : { kind: 'start', broker, disk })
    },
  }
}

function brokerRows(
  whatIf: WhatIfState,
  known: readonly { readonly id: number; readonly host: string | null }[],
): BrokerRow[] {
  return (whatIf.scenario?.brokers ?? [])
    .map(
      ({ id, rack = '' }): BrokerRow => ({
        key: String(id),
        state: stateOnCopy(whatIf, id) ?? '?',
        host: known.find((broker) => broker.id === id)?.host ?? '',
        rack,
        tried: whatIf.results.flatMap(({ change }) => (change.broker === id ? [actionWords(change)] : [])).join(', '),
      }),
    )
    .sort((a, b) => Number(a.state === 'up') - Number(b.state === 'up') || Number(a.key) - Number(b.key))
}

function actionWords(change: Change): string {
  if (change.kind === 'stop') return 'stopped'
  return { old: 'started', empty: 'started, EMPTY disk', killed: 'started, killed' }[change.disk]
}

function readingText(whatIf: WhatIfState | null): string {
  if (whatIf === null) return 'Press d on the Plan screen to try a plan on a simulated copy.'
  if (whatIf.problem !== null) return 'There is no copy.'
  const { reading } = whatIf
  if (reading === null) return 'reading the whole cluster'
  const done = reading.answered + reading.failed
  return `reading the whole cluster: ${count(done)} of ${count(reading.asked)} logs`
}
