import { span } from '../../../views/layout/line.js'
import { repairHeadline } from '../../../views/repair.js'
import type { ActionContext, AppView, Screen } from '../../app/screen.js'
import { PANEL_EDGES, type PanelProps, Panels, panelRows } from '../../components/panel.js'
import { moreLine } from '../../components/section.js'
import type { ConsoleData } from '../../model/console-data.js'
import type { ConsoleServices } from '../../model/services.js'
import { askingIn } from '../../state/ui-state.js'
import { keepOutput } from '../repair/repair-actions.js'
import { diagnosisLines, directoryActions } from '../repair/repair-screen.js'
import { REPAIR_SCREEN, repairIn, repairStateOf } from '../repair/repair-state.js'
import { useSummary } from '../summary/follow-summary.js'
import { nowPanel } from './panels/now-panel.js'
import { stepRows } from './panels/step-rows.js'
import { stepsPanel } from './panels/steps-panel.js'
import { stepActions } from './recovery-screen.js'

/** Recovery up to the last step about one broker, below the diagnosis of its directory. */
export function repairScreen(services: ConsoleServices): Screen<ConsoleData> {
  const outputOf = ({ control, data, view }: ActionContext<ConsoleData>) =>
    keepOutput(control, repairStateOf(data, view))
  return {
    id: REPAIR_SCREEN,
    title: 'Repair of a log directory',
    rows: stepRows,
    filters: false,
    whole: (view) => [...diagnosisLines(view), '', ...nowPanel(view, view.body.columns).lines],
    render: (view) => (
      <>
        <FollowSummary data={view.data} services={services} />
        <Panels rows={repairPanels(view)} />
      </>
    ),
    actions: [...stepActions(REPAIR_SCREEN, services, outputOf), ...directoryActions(services)],
  }
}

function FollowSummary(props: { readonly data: ConsoleData; readonly services: ConsoleServices }): null {
  useSummary(props.data, props.services)
  return null
}

/** The least height of the steps, with borders. */
const STEPS_HEIGHT = 5

/** On a small screen, the diagnosis and the next step share evenly what the steps leave. */
function repairPanels(view: AppView<ConsoleData>): PanelProps[][] {
  const { columns: width, rows } = view.body
  const { broker, logDir } = view.view.params
  const [repair, lines, now] = [repairIn(view), diagnosisLines(view), nowPanel(view, width)]
  const spare = rows - STEPS_HEIGHT
  const top = Math.min(lines.length + PANEL_EDGES, Math.max(spare - now.wanted, Math.ceil(spare / 2)))
  const next = now.within(Math.min(now.wanted, spare - top))
  const hidden = lines.length - panelRows(top)
  const title = repair === null ? `${logDir} on broker ${broker}` : repairHeadline(repair)
  const panels: PanelProps[] = [
    { title, lines, footer: hidden > 0 ? moreLine(hidden, askingIn(view.ui) !== null) : '', width, height: top },
    // Unless a step runs, its footer names keys of Recovery.
    view.data.stepRun?.state === 'running' ? next : { ...next, footer: '' },
    {
      ...stepsPanel(view, width, rows - top - next.height, false),
      title: `Steps for broker ${broker}`,
      // At 80 columns the key line has no room for these.
      footer: [span('muted', 'i details  w method  t blockers  v return')],
    },
  ]
  return panels.flatMap((panel) => (panel.height > PANEL_EDGES ? [[panel]] : []))
}
