import type { ReactElement } from 'react'
import type { IncidentTotals } from '../../../../incident/totals.js'
import { count, counted } from '../../../../lib/text/wording.js'
import { uncertainOf } from '../../../../views/account-parts.js'
import { type Line, span } from '../../../../views/layout/line.js'
import { clauseWithin } from '../../../../views/layout/sentence.js'
import { Lines } from '../../../components/lines.js'
import { Meter } from '../../../components/meter.js'
import { PANEL_EDGES, Panel, panelColumns } from '../../../components/panel.js'
import { shownAccount } from '../../account/follow-account.js'
import { countsOf } from '../../partitions/counts.js'
import { sentSoFar } from '../../plan/run/runs.js'
import type { PanelPlace } from './panel-place.js'

export const PROGRESS_HEIGHT = 2 + PANEL_EDGES

/** How much is online, and what the incident has cost so far. */
export function ProgressPanel({ view: { data, look }, width, height }: PanelPlace): ReactElement {
  const columns = panelColumns(width)
  const { partitions = 0, led: online = 0 } = data.watched.snapshot === null ? {} : countsOf(data.watched.snapshot)
  const { lesson } = data.place
  const note = lesson === null ? sentSoFar(data) : clauseWithin(`Demo: ${lesson}`, width - 6, look.glyphs.ellipsis)
  return (
    <Panel title="Progress" footer={[span('muted', note)]} width={width} height={height}>
      <Meter
        label="Online "
        share={partitions === 0 ? 0 : online / partitions}
        text={data.outage === null ? '?' : `${count(online)} of ${counted(partitions, 'partition')}`}
        width={columns}
      />
      <Lines lines={[totalsLine(shownAccount(data)?.totals)]} width={columns} />
    </Panel>
  )
}

function totalsLine(totals: IncidentTotals | undefined): Line {
  if (totals === undefined) return 'Records  ?'
  const { cut, saved, produced, lostEntirely } = totals
  const unknown = uncertainOf(totals).length
  return [
    'Records  ',
    span('offline', lostEntirely.length === 0 ? '' : `${counted(lostEntirely.length, 'partition')} LOST ENTIRELY, `),
    span(cut > saved ? 'offline' : 'plain', `${count(cut)} cut`),
    cut === 0 ? '' : `, ${count(saved)} of them saved`,
    `, ${count(produced)} produced again`,
    span('unknown', unknown === 0 ? '' : `, loss unknown in ${counted(unknown, 'partition')}`),
  ]
}
