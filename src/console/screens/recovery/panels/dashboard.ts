import type { AppView } from '../../../app/screen.js'
import { PANEL_EDGES, type PanelProps } from '../../../components/panel.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { listOf } from '../../../state/ui-state.js'
import { OFFLINE_LIST } from '../../listing/open-recovery.js'
import { brokersPanel, troubleLine } from './brokers-panel.js'
import { nowPanel } from './now-panel.js'
import { offlinePanel, replicasPanel } from './offline-panel.js'
import { offlineRows } from './offline-rows.js'
import { NEXT, stepRows } from './step-rows.js'
import { PHASES_HEIGHT, phasesPanel, stepsPanel, totalsLines } from './steps-panel.js'

/** Columns from which the replicas stand beside the offline partitions, and the brokers beside the phases. */
const [WITH_REPLICAS, WITH_BROKERS] = [76, 100]
/** Heights with borders: the least of a panel, the usual of the top one, and that of a list worth its own row. */
const [LEAST, USUAL_NOW, ROOMY] = [3, 5, 7]

/**
 * The panels of the Recovery screen, by weight: the danger or next step, a list that keys have moved in, the phases, the
 * offline partitions, and the steps. A small screen shows the steps in place of the phases while the cursor is away from the next one.
 */
export function dashboard(view: AppView<ConsoleData>): PanelProps[][] {
  const { data, list, ui } = view
  const { columns: width, rows } = view.body
  const hasSteps = stepRows(view).length > 0
  const isBrowsing = hasSteps && list.cursor !== null && list.cursor !== NEXT
  const isTall = rows >= USUAL_NOW + PHASES_HEIGHT + 2 * ROOMY
  // Its height does not depend on the step under the cursor, so a page key passes over none.
  const steps = !hasSteps
    ? 0
    : isTall
      ? Math.floor((rows - USUAL_NOW - PHASES_HEIGHT - 1) / 2)
      : isBrowsing
        ? Math.min(ROOMY, rows - 2 * LEAST)
        : 0
  const isSelecting = listOf(ui, OFFLINE_LIST).cursor !== null && offlineRows(data).length > 0
  const free = rows - steps - (isSelecting ? LEAST : 0)
  const now = nowPanel(view, width)
  const hasPhases = hasSteps && (isTall || !isBrowsing) && free >= Math.min(now.wanted, ROOMY + 1) + PHASES_HEIGHT
  const top = Math.min(Math.max(USUAL_NOW, now.wanted), free - (hasPhases ? PHASES_HEIGHT : 0))
  const side = Math.min(50, Math.max(26, Math.floor(width / 3)))
  const isBesidePhases = hasPhases && width >= WITH_BROKERS
  // The phases get the lines of the records, all or none, where that leaves a list of several rows.
  const records = totalsLines(data, isBesidePhases ? width - side : width).length
  const hasRecords = rows - top - PHASES_HEIGHT > ROOMY && free >= top + PHASES_HEIGHT + records
  const phases = hasPhases ? PHASES_HEIGHT + (hasRecords ? records : 0) : 0
  const rest = rows - top - phases - steps
  const bottom = rest >= LEAST ? rest : 0

  const hasOffline = offlineRows(data).length > 0
  const beside =
    hasOffline && width >= WITH_REPLICAS
      ? replicasPanel(view, Math.min(58, Math.floor(width / 2) - 1), bottom)
      : isBesidePhases || hasOffline
        ? null
        : brokersPanel(view, side, bottom)
  const trouble = isBesidePhases ? '' : troubleLine(view)
  const offline = offlinePanel(view, width - (beside?.width ?? 0), bottom)
  return [
    [now.within(top + rest - bottom)],
    isBesidePhases
      ? [phasesPanel(view, width - side, phases), brokersPanel(view, side, phases)]
      : [{ ...phasesPanel(view, width, phases), ...(trouble !== '' && { footer: trouble }) }],
    steps === 0 ? [] : [stepsPanel(view, width, steps, !hasPhases)],
    beside === null ? [offline] : [offline, beside],
  ].filter(([first]) => first !== undefined && first.height > PANEL_EDGES)
}
