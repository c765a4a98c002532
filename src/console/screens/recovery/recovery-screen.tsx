import type { ReactElement } from 'react'
import { forget } from '../../../assessment/plan/draft.js'
import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { canSkipStep } from '../../../recovery/drive/perform/perform.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { Panels } from '../../components/panel.js'
import { type Advised, askToSkip, doStep, stepHint } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, moveCursor } from '../../state/list-state.js'
import { openCompare } from '../compare/open-compare.js'
import { groupPlanActions } from '../listing/list-actions.js'
import { openPartitions } from '../listing/open-partitions.js'
import { OFFLINE_LIST, RECOVERY_SCREEN } from '../listing/open-recovery.js'
import { changeDraft } from '../plan/draft/change-draft.js'
import { alarmActions } from './alarm-actions.js'
import { dashboard } from './panels/dashboard.js'
import { nowPanel } from './panels/now-panel.js'
import { hasOfflineFocus, offlineList, offlineRows, selectedOffline } from './panels/offline-rows.js'
import { NEXT, stepRows } from './panels/step-rows.js'

type Context = ActionContext<ConsoleData>

/** The first screen. The cursor is on the steps, and Enter does the one that is ready. */
export function recoveryScreen(services: ConsoleServices): Screen<ConsoleData> {
  return {
    id: RECOVERY_SCREEN,
    title: 'Recovery',
    rows: stepRows,
    focused(view) {
      const rows = offlineRows(view.data)
      return hasOfflineFocus(view) ? { entry: OFFLINE_LIST, list: offlineList(view.ui, rows), rows } : null
    },
    filters: false,
    whole: (view) => nowPanel(view, view.body.columns).lines,
    render: (view) => <Dashboard view={view} />,
    actions: [
      ...focusActions(),
      ...stepActions(RECOVERY_SCREEN, services),
      ...partitionActions(),
      ...alarmActions(services),
      // Without hints: this screen leads to the steps, and the Partitions screen to plans by hand.
      ...groupPlanActions(RECOVERY_SCREEN, services).map((action) => ({ ...action, hint: '' })),
    ],
  }
}

function Dashboard({ view }: { readonly view: AppView<ConsoleData> }): ReactElement {
  return <Panels rows={dashboard(view)} />
}

/** Tab goes through the steps, the partitions and then the next view, so it still reaches every view. */
function focusActions(): Action<Context>[] {
  const focus = ({ data, ui, control }: Context, hasFocus: boolean): void => {
    control.changeList(() => ({ ...offlineList(ui, offlineRows(data)), hasFocus }), OFFLINE_LIST)
    // The keys of a step must not act on one that a small screen no longer shows.
    control.changeList((list) => ({ ...list, cursor: stepRows({ data }).length > 0 ? NEXT : null }))
  }
  const actions: Omit<Action<Context>, 'scope'>[] = [
    {
      id: 'recovery.toPartitions',
      keys: ['tab'],
      label: 'move the focus to the offline partitions; from there, to the next view',
      hint: 'partitions',
      hintOrder: 13,
      enabled: (context) => !hasOfflineFocus(context) && offlineRows(context.data).length > 0,
      run: (context) => focus(context, true),
    },
    {
      id: 'recovery.toSteps',
      keys: ['shift+tab', 'esc'],
      label: 'move the focus back to the next step',
      enabled: (context) => hasOfflineFocus(context) || (context.row !== null && context.row !== NEXT),
      run: (context) => focus(context, false),
    },
    {
      id: 'recovery.open-partition',
      keys: ['enter', 'right'],
      label: 'with the focus on the partitions: compare the replicas of the selected one',
      hint: 'compare or elect',
      hintOrder: 10,
      enabled: hasOfflineFocus,
      run: compareSelected,
    },
  ]
  return actions.map((action) => ({ ...action, keysOnly: true, scope: RECOVERY_SCREEN }))
}

function compareSelected(context: Context): void {
  const row = selectedOffline(context)
  if (row !== null) openCompare(context.control, partitionName(row.partition), false)
}

function stepActions(scope: string, services: ConsoleServices): Action<Context>[] {
  /** The step under the cursor if it can be done now, else why not. */
  const ready = (context: Context): Advised | string => {
    const { steps, stepRun } = context.data
    if (stepRun?.state === 'running') return 'a step is running: ctrl-c stops it'
    if (!steps.isCurrent || steps.assessment === null) return 'the steps are not current: wait a moment'
    const step = stepRows(context).rows.find(({ key }) => key === context.row)?.step ?? null
    if (step?.state === 'ready') return { step, assessment: steps.assessment }
    return stepRows(context).rows.some((row) => row.step !== null) ? 'move to a step that is ready' : 'no step is left'
  }
  /** The leaders chosen for the step under the cursor, and the partitions that were taken out of every step. */
  const chosen = (context: Context): TopicPartition[] => {
    const found = ready(context)
    const action = typeof found === 'string' ? null : found.step.action
    const entries = [...(context.data.draft?.entries.values() ?? [])]
    const takenOut = entries.filter(({ choice }) => choice.kind === 'takenOut')
    return [...(action?.kind === 'elect' ? (action.choices ?? []) : []), ...takenOut]
  }
  return [
    {
      id: `${scope}.do`,
      keys: ['enter', 'right'],
      label: 'do this step',
      changes: true,
      hint(context) {
        const found = ready(context)
        return typeof found === 'string' ? '' : stepHint(context.data, services, found)
      },
      hintOrder: 10,
      scope,
      enabled(context) {
        if (hasOfflineFocus(context)) return false
        const found = ready(context)
        return typeof found === 'string' ? found : true
      },
      run(context) {
        const found = ready(context)
        if (typeof found === 'string') return
        // The list has another next step afterwards, and the cursor follows it.
        context.control.changeList((list) => ({ ...list, cursor: NEXT }))
        return doStep(context.control, services, found)
      },
    },
    {
      id: `${scope}.undoChoices`,
      keys: ['='],
      label: 'undo the choices made by hand that change this step',
      changes: true,
      hint: 'undo',
      hintOrder: 12,
      scope,
      enabled: (context) => chosen(context).length > 0 || 'no choice made by hand changes this step',
      run(context) {
        changeDraft(context.control, (draft) => forget(draft, chosen(context)))
        context.control.notice('Your choice is undone, and the step elects the best log.', 'ok')
      },
    },
    {
      id: `${scope}.skip`,
      keys: ['S'],
      label: 'skip this optional step',
      changes: true,
      hint: 'skip',
      hintOrder: 15,
      scope,
      enabled(context) {
        const found = ready(context)
        return typeof found === 'string' ? found : canSkipStep(found.step) || 'later steps are unsafe without this one'
      },
      run(context) {
        const found = ready(context)
        return typeof found === 'string' ? undefined : askToSkip(context.control, services, found)
      },
    },
  ]
}

function partitionActions(): Action<Context>[] {
  const onOffline = {
    scope: RECOVERY_SCREEN,
    enabled: ({ data }: Context) => offlineRows(data).length > 0 || 'nothing is offline',
  }
  const select = ({ data, ui, control }: Context, by: number): void => {
    const rows = offlineRows(data)
    const list = offlineList(ui, rows)
    const to = (cursorOf(list, rows).index + by + rows.length) % rows.length
    control.changeList(() => moveCursor(list, rows, { to }), OFFLINE_LIST)
  }
  return [
    {
      ...onOffline,
      id: 'recovery.compare',
      keys: ['c'],
      label: 'compare the replicas of the selected partition, and choose its leader by hand',
      aliases: ['elect'],
      hint: 'compare',
      hintOrder: 16,
      run: compareSelected,
    },
    {
      ...onOffline,
      id: 'recovery.nextPartition',
      keys: ['n'],
      label: 'select the next row of offline partitions',
      hint: 'next partition',
      hintOrder: 17,
      run: (context) => select(context, 1),
    },
    {
      ...onOffline,
      id: 'recovery.previousPartition',
      keys: ['N'],
      label: 'select the previous row of offline partitions',
      run: (context) => select(context, -1),
    },
    {
      ...onOffline,
      id: 'recovery.offline',
      keys: ['o'],
      label: 'list all offline partitions',
      run: ({ control }) => openPartitions(control, { isOffline: true }),
    },
  ]
}
