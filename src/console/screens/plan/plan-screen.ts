import { needDecision } from '../../../assessment/plan/code-words.js'
import { previewRequests, requestLines } from '../../../election/apply/requests-preview.js'
import { count } from '../../../lib/text/wording.js'
import { type Block, type Document, section, sentences } from '../../../views/document.js'
import { ageText } from '../../../views/layout/amounts.js'
import {
  leftView,
  listed,
  planTotals,
  planView,
  refusedView,
  risksView,
  type ShownSaving,
} from '../../../views/plan.js'
import { documentScreen, lastOf, listScreen } from '../../app/list-screen.js'
import type { AppView, Screen } from '../../app/screen.js'
import type { ConsoleData } from '../../model/console-data.js'
import { evidenceTime, type PlanNow, planToElect } from '../../model/opened-plan.js'
import { salvageParentOf } from '../../model/saving-state.js'
import type { ConsoleServices } from '../../model/services.js'
import { PLAN_SCREEN } from './draft/open-plan.js'
import { PLANNED_SCREEN, planActions } from './plan-actions.js'
import { type PlanRow, planRows, planRowWords, ROW_COLUMNS, rowDetails } from './plan-rows.js'
import { nothingToElect, savingIn, termsIn } from './run/apply-plan.js'
import { sentOfPlan } from './run/runs.js'

const NOTHING_PLANNED =
  'Nothing is planned. To plan by hand, go to Partitions (1): p plans the marked rows, or the current one.'

/** The plan that was made by hand, and the screen that shows one of its partitions or all of it as text. */
export function planScreens(services: ConsoleServices): Screen<ConsoleData>[] {
  const [rows, summary, savings] = [lastOf<PlanRow>(), lastOf<Block>(), lastOf<ShownSaving>()]
  const all = ({ data: { plan, watched } }: AppView<ConsoleData>) =>
    rows([plan?.now ?? null], () => (plan?.now == null ? [] : planRows(plan.now, watched.snapshot?.partitions ?? [])))
  const lossOf = (row: PlanRow) => (row.kind === 'elect' ? row.planned.loss.atLeast : -1)
  return [
    listScreen<ConsoleData, PlanRow>({
      id: PLAN_SCREEN,
      title: 'Plan',
      key: ({ key }) => key,
      words: planRowWords,
      sorts: [
        { id: 'plan', label: 'worst first', compare: null },
        { id: 'loss', label: 'most truncated first', compare: (a, b) => lossOf(b) - lossOf(a) },
      ],
      all,
      columns: () => ROW_COLUMNS,
      heading: ({ data: { plan } }) =>
        plan === null
          ? 'Plan'
          : `Plan ${plan.file?.kind === 'opened' ? `${plan.file.path}:` : 'for'} ${plan.scope.title}`,
      headTitle: ({ data, look }) => titleOf(data, look.profile.screenReader),
      head({ data }) {
        const { plan, saving, steps, watched } = data
        if (plan?.now == null) return []
        const { now } = plan
        // Each refresh brings new log directories, but only failed ones change what can be saved.
        const failed = watched.snapshot?.logDirs?.flatMap(({ state, broker, path }) =>
          state === 'online' ? [] : broker + path,
        )
        const folder = saving.first ? salvageParentOf(data, services.salvagesFolder) : null
        const [saved] = savings([now, folder, failed?.join()], () => [savingIn(data, planToElect(now), folder)])
        return summary([saved, steps.assessment], () => summaryOf(data, now, saved))
      },
      empty: ({ data: { plan } }) =>
        plan === null ? NOTHING_PLANNED : plan.now === null ? 'reading' : 'no row matches the filter',
      details: (row) => (row === null ? [] : rowDetails(row)),
      detailsTitle: (row) => (row === null ? 'Details' : `${row.key} (i shows all)`),
      detailRows: () => 2,
      actions: (rowsOf) => planActions(services, rowsOf),
    }),
    documentScreen<ConsoleData>({
      id: PLANNED_SCREEN,
      title: 'Planned partition',
      heading: ({ view }) => view.params.partition ?? 'The whole plan',
      parts: ({ data, view }) => [data.plan, data.finished, data.run, view.params.partition ?? ''],
      document(view) {
        const { partition } = view.view.params
        if (partition === undefined) return wholePlan(view.data, services)
        const row = all(view).find(({ key }) => key === partition)
        return row === undefined ? [] : rowDetails(row)
      },
      empty: 'this partition is not in the plan any more',
    }),
  ]
}

/** `isSpoken`: without what changes every second. */
function titleOf({ plan, outage, now }: ConsoleData, isSpoken: boolean): string {
  if (plan?.now == null) return ''
  const toElect = planToElect(plan.now)
  const readAt = isSpoken ? null : evidenceTime(toElect, outage)
  const { partitions, skipped } = toElect
  const { notRead, gone } = plan.now.selection
  return [
    partitions.length === 0 ? 'nothing to elect' : `${count(partitions.length)} to elect`,
    ...(skipped.length === 0 ? [] : [needDecision(skipped.length)]),
    ...(notRead.length === 0 ? [] : [`${count(notRead.length)} being read`]),
    ...(gone.length === 0 ? [] : [`${count(gone.length)} not offline any more`]),
    ...(readAt === null ? [] : [`logs read ${ageText(now.getTime() - readAt.getTime())}`]),
  ].join(', ')
}

function summaryOf(data: ConsoleData, now: PlanNow, saving: ShownSaving | undefined): Document {
  const plan = planToElect(now)
  const terms = termsIn(data.steps.assessment, plan)
  return [
    ...sentences(
      [now.changed.size === 0 ? null : `${count(now.changed.size)} CHANGED, and left out: c updates the plan`],
      'danger',
    ),
    ...sentences([nothingToElect(data)]),
    ...planTotals(plan.partitions, saving),
    ...risksView(terms),
    ...refusedView(terms),
  ]
}

/** What `plan --dry-run` prints. */
function wholePlan(data: ConsoleData, { requestTimeoutMs: timeoutMs }: ConsoleServices): Document {
  const { plan: opened, steps } = data
  if (opened?.now == null) return []
  const plan = planToElect(opened.now)
  const { target } = opened
  const requests =
    target === null
      ? ['(asking which broker takes the requests, and in which version)']
      : 'problem' in target
        ? [`(no broker would take them now: ${target.problem})`]
        : previewRequests(plan, target, { timeoutMs }).flatMap(requestLines)
  const checked = `The cluster is read again before each request; anything that changed is skipped. ${sentOfPlan(data, plan.planId)}`
  return [
    ...planView(plan, termsIn(steps.assessment, plan), false),
    ...leftView(plan, false),
    ...section('Exact requests, in order', sentences([checked]), listed(plan.partitions.length === 0 ? [] : requests)),
  ]
}
