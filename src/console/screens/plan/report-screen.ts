import type { OutcomeResult, PartitionOutcome, RecoveryReport } from '../../../election/apply/outcome.js'
import {
  countedResults,
  incompleteIn,
  isDone,
  type LossSums,
  lossVerdict,
  outcomeLossText,
  RESULT_WORDS,
} from '../../../election/apply/report.js'
import { restoredByToolText } from '../../../election/apply/restore-guard.js'
import { partitionName, someNames } from '../../../kafka/cluster/snapshot.js'
import { diskLogOn } from '../../../kafka/replication/loss.js'
import { commandText } from '../../../lib/text/command-text.js'
import { capitalized } from '../../../lib/text/wording.js'
import { salvageTotals, savedText } from '../../../salvage/report.js'
import { durationText, wholeNumber } from '../../../views/layout/amounts.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Line, plainText, type Span, span } from '../../../views/layout/line.js'
import { factLines, headingLines, sentenceLines } from '../../../views/layout/sentence.js'
import { wrapSentence } from '../../../views/layout/wrap.js'
import { lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import { partitionsPosition } from '../../components/partitions-position.js'
import { ruleLine } from '../../components/section.js'
import { copySequence } from '../../engine/terminal/sequences.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { FinishedRun } from '../../model/run-progress.js'
import type { ConsoleServices } from '../../model/services.js'
import { nextStepLines } from '../../steps/step-lines.js'
import { afterLines } from './after-lines.js'
import { openPlan } from './draft/open-plan.js'
import { lostText, partitionsText } from './draft/plan-words.js'
import { salvageCommands } from './draft/salvage-words.js'
import { REPORT_SCREEN } from './run/runs.js'

type ReportRow =
  | {
      readonly kind: 'outcome'
      readonly key: string
      readonly outcome: PartitionOutcome
      /** It has no leader by this run. */
      readonly open: boolean
      /** Some replica of it was not read: what is lost is a lower bound. */
      readonly bound: boolean
    }
  | { readonly kind: 'text'; readonly key: string; readonly line: Line }

const COLUMNS: readonly Column<ReportRow>[] = [
  { title: 'partition', min: 16, want: 'rest', cut: 'middle', cell: ({ key }) => key },
  {
    title: 'result',
    min: 13,
    want: 20,
    cell: (row) => (row.kind === 'text' ? '' : span(row.open ? 'danger' : 'ok', RESULT_WORDS[row.outcome.result])),
  },
  {
    title: 'leader',
    min: 6,
    want: 6,
    align: 'right',
    cell: (row) => (row.kind === 'text' || row.outcome.leader === null ? '-' : String(row.outcome.leader)),
  },
  { title: 'predicted', min: 9, want: 13, align: 'right', drop: 1, cell: (row) => lostCell(row, 'predicted') },
  { title: 'measured', min: 9, want: 13, align: 'right', cell: (row) => lostCell(row, 'measured') },
]

/** What went wrong stands first. */
const ORDER: readonly OutcomeResult[] = [
  'unknown',
  'failed',
  'stale',
  'notAttempted',
  'skipped',
  'alreadyHasLeader',
  'elected',
]

/** What became of the last recovery: losses predicted and measured, what is still offline and why, and orders that were left. */
export function reportScreen(services: ConsoleServices): Screen<ConsoleData> {
  const rows = lastOf<ReportRow>()
  const all = (view: AppView<ConsoleData>) => {
    const run = shownRun(view)
    const { data, body } = view
    return rows([run, body.columns, data.watched.snapshot?.clusterId], () =>
      run === null ? [] : reportRows(run, data, body.columns - 4),
    )
  }
  return listScreen<ConsoleData, ReportRow>({
    id: REPORT_SCREEN,
    title: 'Report',
    key: ({ key }) => key,
    markable: false,
    words: (row) =>
      row.kind === 'text'
        ? plainText(row.line)
        : `${row.key} ${row.outcome.result} ${row.outcome.code ?? ''} ${row.outcome.error ?? ''} ${row.outcome.leader ?? ''}`,
    sorts: [{ id: 'result', label: 'what went wrong first', compare: null }],
    all,
    columns: (shown) => (shown.length === 0 ? [] : COLUMNS),
    line: (row) => (row.kind === 'text' ? row.line : null),
    head(view) {
      const run = shownRun(view)
      if (run === null) return []
      const { data, body, look } = view
      const room = { width: body.columns, ellipsis: look.glyphs.ellipsis, later: 0, hasReason: false }
      const next = isEarlier(view.view) ? [] : nextStepLines(data, room)
      return [...headLines(run, afterLines(run, view), body.columns), ...next]
    },
    empty: (view) =>
      shownRun(view) === null
        ? 'No recovery has finished here yet. E lists earlier ones.'
        : 'no row matches the filter',
    details: detailLines,
    position: (shown, view) =>
      shownRun(view) === null ? '' : partitionsPosition(shown, all(view), view.list, view.look.glyphs),
    actions: () => [
      {
        id: 'report.copy',
        keys: ['y'],
        label: 'copy the command that shows what was saved',
        hint: 'copy command',
        hintOrder: 20,
        scope: REPORT_SCREEN,
        enabled: (view) => shownRun(view)?.salvage != null || 'nothing was saved',
        run(view) {
          const { control, data } = view
          const folder = shownRun(view)?.salvage?.folder
          if (folder === undefined) return
          const line = commandText(salvageCommands(data.place, folder).show)
          control.send(copySequence(line))
          control.notice(`Copied: ${line}`, 'ok')
        },
      },
      {
        id: 'report.again',
        keys: ['r'],
        label: 'plan again what has no leader yet',
        changes: true,
        hint: 'plan again',
        hintOrder: 10,
        scope: REPORT_SCREEN,
        enabled: ({ data, view }) =>
          isEarlier(view)
            ? 'an earlier election: [1] shows what is offline now'
            : stillOpen(data.finished).length > 0 || 'every partition of this run has a leader',
        run({ control, data }) {
          const partitions = stillOpen(data.finished).map(({ topic, partition }) => ({ topic, partition }))
          openPlan(control, services, {
            title: `${partitionsText(partitions.length)} without a leader after the last run`,
            partitions,
          })
        },
      },
    ],
  })
}

/** An earlier one that was opened from the list, else the last one of this console. */
function shownRun({ data, view }: Pick<AppView<ConsoleData>, 'data' | 'view'>): FinishedRun | null {
  return isEarlier(view) ? data.openedRun : data.finished
}

function isEarlier({ params }: AppView<ConsoleData>['view']): boolean {
  return params.run !== undefined
}

function stillOpen(run: FinishedRun | null): readonly PartitionOutcome[] {
  return (run?.report.outcome ?? []).filter(({ result }) => result !== 'elected' && result !== 'alreadyHasLeader')
}

function reportRows(run: FinishedRun, { place, watched }: ConsoleData, width: number): ReportRow[] {
  const { report, salvage } = run
  const outcomes = [...report.outcome].sort((a, b) => ORDER.indexOf(a.result) - ORDER.indexOf(b.result))
  const open = new Set(stillOpen(run))
  const bounds = incompleteIn(run.plan)
  const text: Line[] = []
  const add = (sentence: string, token: 'plain' | 'danger' | 'title') => {
    for (const part of wrapSentence(sentence, width, '  ')) text.push([span(token, part)])
  }
  if (report.ordersLeft.length > 0) {
    text.push('')
    add(`${partitionsText(report.ordersLeft.length)} with the assignment left re-ordered`, 'title')
    for (const left of report.ordersLeft) {
      add(`${partitionName(left)}: ${left.reason}`, 'danger')
      if (left.reassignmentJson !== null) add(capitalized(restoredByToolText(left.reassignmentJson)), 'plain')
    }
  }
  if (report.openJournal !== null) {
    add(
      `Some assignments are not known to be as before (${report.openJournal}): R shows what would be restored.`,
      'danger',
    )
  }
  // Commands connect to the cluster of this console: an earlier election may be of another.
  const isHere = watched.snapshot?.clusterId === run.plan.clusterId
  if (isHere && salvage !== null && salvageTotals(salvage).records > 0) {
    const { show, produce } = salvageCommands(place, salvage.folder)
    text.push('')
    add('Look at what was saved, and produce it again', 'title')
    for (const words of [show, produce]) add(commandText(words), 'plain')
  }
  for (const { broker, partitions } of run.unreadDisks) {
    text.push('')
    const isRead = run.plan.partitions.some(({ evidence }) => diskLogOn(broker, evidence) !== undefined)
    add(`${isRead ? 'Not saved' : 'Not read'}: broker ${broker}`, 'title')
    const steps = isHere ? 'Recovery (!)' : 'the recover command on that cluster'
    add(`Only its disk may hold records of ${someNames(partitions)}. Follow ${steps} before it starts.`, 'plain')
  }
  return [
    ...outcomes.map((outcome): ReportRow => {
      const key = partitionName(outcome)
      return { kind: 'outcome', key, outcome, open: open.has(outcome), bound: bounds.has(key) }
    }),
    ...text.map((line, index): ReportRow => ({ kind: 'text', key: `#${index}`, line })),
  ]
}

/** `after`: what the cluster has done since. */
function headLines(run: FinishedRun, after: readonly Line[], width: number): Line[] {
  const { report, plan, saved, salvage } = run
  const { sums, total, unknown } = lossVerdict(report, plan)
  const where =
    saved === null
      ? []
      : 'path' in saved
        ? sentenceLines(`Saved: ${saved.path}`, width, 'muted')
        : sentenceLines(`The report is not saved: ${saved.problem}`, width, 'danger')
  return [
    ...headingLines(`Report: ${run.title}`, [span('muted', `took ${durationText(report.durationMs)}`)], width),
    ...factLines(summarySpans(report.summary), width, ', '),
    ...total.flatMap((line) => sentenceLines(line, width, 'danger')),
    ...unknown.flatMap((line) => sentenceLines(line, width, 'warning')),
    ...(sums === null ? [] : factLines(lostSpans(sums), width, ', ')),
    ...after,
    ...(salvage === null
      ? []
      : sentenceLines(
          `Salvage: ${savedText(salvageTotals(salvage))}, in ${salvage.folder}`,
          width,
          total.length > 0 ? 'warning' : 'ok',
        )),
    ...where,
  ]
}

function summarySpans(summary: RecoveryReport['summary']): Span[] {
  const counted = countedResults(summary)
  if (counted.length === 0) return ['nothing to do']
  return counted.map(({ result, number }) =>
    span(isDone({ result }) ? 'ok' : 'danger', `${wholeNumber(number)} ${RESULT_WORDS[result]}`),
  )
}

function lostSpans({ elected, predicted, committed, measured, measuredIn }: LossSums): Span[] {
  const part = measuredIn < elected ? ` in ${wholeNumber(measuredIn)} of ${wholeNumber(elected)}` : ''
  return [
    `offsets lost: predicted at least ${lostText(predicted)}`,
    ...(committed > 0 ? [span('danger', `committed: at least ${wholeNumber(committed)}`)] : []),
    `measured ${measured === null ? '-' : `${lostText(measured)}${part}`}`,
  ]
}

function lostCell(row: ReportRow, which: 'predicted' | 'measured'): string {
  return row.kind === 'text' ? '-' : outcomeLossText(row.outcome, which, row.bound)
}

/** Why the one under the cursor is still offline, or not known to be anything. */
function detailLines(row: ReportRow | null, { body, look, view }: AppView<ConsoleData>): Line[] {
  if (row === null || row.kind === 'text') return []
  const { result, code, error } = row.outcome
  if (error === null && !row.open) return []
  const what =
    result === 'unknown'
      ? 'NOT KNOWN whether it was elected'
      : row.open && !isEarlier(view)
        ? 'still offline'
        : RESULT_WORDS[result]
  const why = `${what}${code === null ? '' : `, ${code}`}: ${error ?? 'no reason was reported'}`
  const lines = sentenceLines(why, body.columns, 'warning')
  return [ruleLine(row.key, body.columns, look.glyphs), ...lines.slice(0, 4)]
}
