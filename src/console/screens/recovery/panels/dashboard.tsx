import { Box } from 'ink'
import type { ReactElement } from 'react'
import type { AppView } from '../../../app/screen.js'
import { PANEL_EDGES, PanelRow } from '../../../components/panel.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { ConsoleServices } from '../../../model/services.js'
import { useAccount } from '../../account/follow-account.js'
import { BrokersPanel } from './brokers-panel.js'
import { NowPanel, nowOf } from './now-panel.js'
import { OfflinePanel, ReplicasPanel } from './offline-panel.js'
import { offlineRows } from './offline-rows.js'
import { PROGRESS_HEIGHT, ProgressPanel } from './progress-panel.js'
import { StepsPanel } from './steps-panel.js'

/** Columns from which the steps have a panel beside them. */
const WIDE = 96
/** Heights with borders: the least of a panel, the least beside the progress panel, and the usual of the top one. */
const LEAST = 4
const ROOMY = 7
const USUAL_NOW = 5

/** The panels of the Recovery screen. On a small screen the progress goes first, then the replicas. */
export function Dashboard({
  view,
  services,
}: {
  readonly view: AppView<ConsoleData>
  readonly services: ConsoleServices
}): ReactElement {
  useAccount(view.data, services)
  const { columns, rows } = view.body
  const now = nowOf(view, columns)
  const heights = shareRows(rows, now.lines.length + (now.share === null ? 0 : 1) + PANEL_EDGES)
  const isWide = columns >= WIDE
  const side = isWide ? Math.min(50, Math.floor(columns * 0.36)) : Math.max(26, Math.floor(columns * 0.34))
  const hasReplicas = offlineRows(view.data).length > 0
  return (
    <Box flexDirection="column">
      <NowPanel now={now} width={columns} height={heights.now} />
      {heights.steps > 0 && (
        <PanelRow>
          <StepsPanel view={view} width={isWide ? columns - side : columns} height={heights.steps} />
          {isWide && <BrokersPanel view={view} width={side} height={heights.steps} />}
        </PanelRow>
      )}
      {heights.partitions > 0 && (
        <PanelRow>
          <OfflinePanel
            view={view}
            width={isWide && !hasReplicas ? columns : columns - side}
            height={heights.partitions}
          />
          {isWide ? (
            <ReplicasPanel view={view} width={side} height={heights.partitions} />
          ) : (
            <BrokersPanel view={view} width={side} height={heights.partitions} />
          )}
        </PanelRow>
      )}
      {heights.progress > 0 && <ProgressPanel view={view} width={columns} height={heights.progress} />}
    </Box>
  )
}

/** The height of each row of panels; 0: it is left out. `wanted`: by the top panel, to show all its lines. */
function shareRows(rows: number, wanted: number): Record<'now' | 'steps' | 'partitions' | 'progress', number> {
  if (rows < USUAL_NOW + LEAST) return { now: rows, steps: 0, partitions: 0, progress: 0 }
  const hasPartitions = rows >= USUAL_NOW + 2 * LEAST
  const now = Math.min(Math.max(USUAL_NOW, wanted), rows - (hasPartitions ? 2 : 1) * LEAST)
  const progress = rows - now >= 2 * ROOMY + PROGRESS_HEIGHT ? PROGRESS_HEIGHT : 0
  const rest = rows - now - progress
  const partitions = hasPartitions ? Math.floor(rest / 2) : 0
  return { now, steps: rest - partitions, partitions, progress }
}
