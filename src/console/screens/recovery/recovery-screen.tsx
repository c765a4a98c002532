import type { ReactElement } from 'react'
import { forget } from '../../../assessment/plan/draft.js'
import { partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { Panels } from '../../components/panel.js'
import { type Advised, askToSkip, doStep, stepHint } from '../../drive/steps.js'
import type { Action } from '../../engine/keys/registry.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { cursorOf, moveCursor } from '../../state/list-state.js'
import { useAccount } from '../account/follow-account.js'
import { openCompare } from '../compare/open-compare.js'
import { groupPlanActions } from '../listing/list-actions.js'
import { openPartitions } from '../listing/open-partitions.js'
import { RECOVERY_SCREEN } from '../listing/open-recovery.js'
import { changeDraft } from '../plan/draft/change-draft.js'
import { alarmActions } from './alarm-actions.js'
import { dashboard } from './panels/dashboard.js'
import { nowPanel } from './panels/now-panel.js'
import { OFFLINE_LIST, offlineList, offlineRows, selectedOffline } from './panels/offline-rows.js'
import { NEXT, stepRows } from './panels/step-rows.js'

type Context = ActionContext<ConsoleData>

/** The first screen. The cursor is on the steps, and Enter does the one that is ready. */
export function recoveryScreen(services: ConsoleServices): Screen<ConsoleData> {
  return {
    id: RECOVERY_SCREEN,
    title: 'Recovery',
    rows: ({ data }) => stepRows(data),
    filters: false,
    whole: (view) => nowPanel(view, view.body.columns).lines,
    render: (view) => <Dashboard view={view} services={services} />,
    actions: [
      ...stepActions(services),
      ...partitionActions(),
      ...alarmActions(services),
      // Without hints: this screen leads to the steps, and the Partitions screen to plans by hand.
      ...groupPlanActions(RECOVERY_SCREEN, services).map((action) => ({ ...action, hint: '' })),
    ],
  }
}

function Dashboard({
  view,
  services,
}: {
  readonly view: AppView<ConsoleData>
  readonly services: ConsoleServices
}): ReactElement {
  useAccount(view.data, services)
  return <Panels rows={dashboard(view)} />
}

function stepActions(services: ConsoleServices): Action<Context>[] {
  /** The step under the cursor if it can be done now, else why not. */
  const ready = (context: Context): Advised | string => {
    const { steps, stepRun } = context.data
    if (stepRun?.state === 'running') return 'a step is running: ctrl-c stops it'
    if (!steps.isCurrent || steps.assessment === null) return 'the steps are not current: wait a moment'
    const step = stepRows(context.data).rows.find(({ key }) => key === context.row)?.step ?? null
    if (step?.state === 'ready') return { step, assessment: steps.assessment }
    return steps.assessment.steps.length === 0 ? 'no step is left' : 'move to a step that is ready'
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
      id: 'recovery.do',
      keys: ['enter', 'right'],
      label: 'do this step',
      changes: true,
      hint(context) {
        const found = ready(context)
        return typeof found === 'string' ? '' : stepHint(context.data, services, found)
      },
      hintOrder: 10,
      scope: RECOVERY_SCREEN,
      enabled(context) {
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
      id: 'recovery.undoChoices',
      keys: ['='],
      label: 'undo the choices made by hand that change this step',
      changes: true,
      hint: 'undo',
      hintOrder: 12,
      scope: RECOVERY_SCREEN,
      enabled: (context) => chosen(context).length > 0 || 'no choice made by hand changes this step',
      run(context) {
        changeDraft(context.control, (draft) => forget(draft, chosen(context)))
        context.control.notice('Choice undone: the step elects the best log.', 'ok')
      },
    },
    {
      id: 'recovery.skip',
      keys: ['S'],
      label: 'skip this optional step',
      changes: true,
      hint: 'skip',
      hintOrder: 15,
      scope: RECOVERY_SCREEN,
      enabled(context) {
        const found = ready(context)
        return typeof found === 'string' ? found : found.step.isOptional || 'later steps are unsafe without this one'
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
      hint: 'choose a leader',
      hintOrder: 16,
      run(context) {
        const row = selectedOffline(context)
        if (row !== null) openCompare(context.control, partitionName(row.partition), false)
      },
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
