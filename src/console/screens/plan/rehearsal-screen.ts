import type { PartitionOutcome } from '../../../election/apply/outcome.js'
import { incompleteIn, outcomeLossText, RESULT_WORDS } from '../../../election/apply/report.js'
import { partitionName } from '../../../kafka/cluster/snapshot.js'
import type { RehearsedPartition } from '../../../recovery/rehearsal/compare.js'
import { differenceText } from '../../../recovery/rehearsal/compare.js'
import { ageText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, type Span, span } from '../../../views/layout/line.js'
import { factLines, headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { ruleLine } from '../../components/section.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { RehearsalState } from '../../model/rehearsal-state.js'
import type { ConsoleServices } from '../../model/services.js'
import { PLAN_SCREEN } from './draft/open-plan.js'
import { partitionsText } from './draft/plan-words.js'
import { REHEARSAL_SCREEN, rehearsePlan } from './run/rehearse-plan.js'
import { openWhatIf } from './run/what-if.js'

interface RehearsalRow {
  readonly key: string
  readonly partition: RehearsedPartition
  /** Null: the run on the copy reported none. */
  readonly outcome: PartitionOutcome | null
  /** Some replica was not read: what is lost is a lower bound. */
  readonly bound: boolean
}

const COLUMNS: readonly Column<RehearsalRow>[] = [
  { title: 'partition', min: 16, want: 'rest', cut: 'middle', cell: ({ key }) => key },
  { title: 'leader', min: 6, want: 6, align: 'right', cell: ({ partition }) => String(partition.leader ?? '-') },
  { title: 'in sync', min: 7, want: 12, drop: 1, cell: ({ partition }) => partition.isr.join(' ') || '-' },
  { title: 'lost', min: 8, want: 13, align: 'right', cell: lostCell },
  {
    title: 'compared with the plan',
    min: 14,
    want: 24,
    cell: ({ partition: { differences } }) =>
      differences.length === 0
        ? span('ok', 'as predicted')
        : span('danger', `DIFFERS: ${differences.map((one) => one.of).join(', ')}`),
  },
]

/** `t` on the Plan screen. */
export function rehearsalAction(
  services: ConsoleServices,
  planned: (context: ActionContext<ConsoleData>) => true | string,
): Action<ActionContext<ConsoleData>> {
  return {
    id: 'plan.rehearse',
    keys: ['t'],
    label: 'rehearse on a simulated copy of the cluster',
    hint: 'rehearse',
    hintOrder: 15,
    scope: PLAN_SCREEN,
    enabled: (context) => {
      const may = planned(context)
      return may === true && context.data.rehearsal?.result.kind === 'running' ? 'a rehearsal is running' : may
    },
    run: ({ control }) => rehearsePlan(control, services),
  }
}

/** What the plan did on the copy, beside what it predicts. */
export function rehearsalScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<RehearsalRow>()
  return listScreen<ConsoleData, RehearsalRow>({
    id: REHEARSAL_SCREEN,
    title: 'Rehearsal',
    key: ({ key }) => key,
    markable: false,
    sorts: [{ id: 'differences', label: 'what differs first', compare: null }],
    all: ({ data: { rehearsal } }) => rows([rehearsal], () => (rehearsal === null ? [] : rowsOf(rehearsal))),
    columns: (shown) => (shown.length === 0 ? [] : COLUMNS),
    head: (view) => (view.data.rehearsal === null ? [] : headLines(view.data.rehearsal, view)),
    empty: ({ data: { rehearsal } }) => EMPTY[rehearsal?.result.kind ?? 'none'],
    details: detailLines,
    actions: () => [
      {
        id: 'rehearsal.whatIf',
        keys: ['w'],
        label: 'what if a broker starts or stops after it',
        hint: 'what if',
        hintOrder: 10,
        scope: REHEARSAL_SCREEN,
        enabled: ({ data }) => data.rehearsal?.result.kind === 'done' || 'finish a rehearsal first',
        run: ({ control }) => openWhatIf(control, services),
      },
    ],
  })
}

const EMPTY = {
  none: 'Press t on the Plan screen to rehearse a plan.',
  running: 'reading the cluster, and electing on the copy',
  failed: 'The rehearsal did not finish.',
  done: 'no row matches the filter',
} as const

function rowsOf({ plan, result }: RehearsalState): RehearsalRow[] {
  if (result.kind !== 'done') return []
  const { report, partitions } = result.rehearsal
  const outcomes = new Map(report.outcome.map((one) => [partitionName(one), one]))
  const bounds = incompleteIn(plan)
  return [...partitions]
    .sort((a, b) => Number(b.differences.length > 0) - Number(a.differences.length > 0))
    .map((partition) => {
      const key = partitionName(partition)
      return { key, partition, outcome: outcomes.get(key) ?? null, bound: bounds.has(key) }
    })
}

function headLines({ title, at, result }: RehearsalState, { data: { now }, body }: AppView<ConsoleData>): Line[] {
  const age = [span('muted', ageText(now.getTime() - at.getTime()))]
  return [
    ...headingLines(`REHEARSAL: ${title}`, age, body.columns),
    ...sentenceLines(
      'On a simulated copy. The real cluster was only read: nothing was elected.',
      body.columns,
      'warning',
    ),
    ...(result.kind === 'failed' ? sentenceLines(result.text, body.columns, 'danger') : []),
    ...(result.kind === 'done' ? factLines(factsOf(result.rehearsal.partitions), body.columns) : []),
  ]
}

function factsOf(partitions: readonly RehearsedPartition[]): Span[] {
  const different = partitions.filter(({ differences }) => differences.length > 0).length
  const same = partitions.length - different
  return [
    ...(different === 0 ? [] : [span('danger', `${wholeNumber(different)} NOT as the plan predicts`)]),
    ...(same === 0 ? [] : [span('ok', `${partitionsText(same)} as the plan predicts: leader, loss, assignment`)]),
  ]
}

function lostCell({ outcome, bound }: RehearsalRow): string {
  return outcome === null ? '-' : outcomeLossText(outcome, 'measured', bound)
}

/** What differs for the one under the cursor, and why it was not elected. */
function detailLines(row: RehearsalRow | null, { body, look }: AppView<ConsoleData>): Line[] {
  if (row === null || row.partition.differences.length === 0) return []
  const { key, partition, outcome } = row
  const reasons = [
    ...partition.differences.map(differenceText),
    ...(outcome === null || outcome.error === null ? [] : [`${RESULT_WORDS[outcome.result]}: ${outcome.error}`]),
  ]
  const lines = reasons.flatMap((reason) => sentenceLines(reason, body.columns, 'warning'))
  return [ruleLine(key, body.columns, look.glyphs), ...lines.slice(0, 4)]
}
