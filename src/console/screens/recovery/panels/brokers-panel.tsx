import type { ReactElement } from 'react'
import { alarmedBrokers } from '../../../../incident/detectors/alarm.js'
import type { Broker } from '../../../../kafka/cluster/snapshot.js'
import { groupBy } from '../../../../lib/groups.js'
import { counted } from '../../../../lib/text/wording.js'
import { cutEnd, pad } from '../../../../views/layout/cut.js'
import type { Glyphs } from '../../../../views/layout/glyphs.js'
import type { Token } from '../../../../views/layout/line.js'
import { type Line, lineWidth, span } from '../../../../views/layout/line.js'
import { Panel, panelColumns, panelRows } from '../../../components/panel.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { failedDirRows } from '../../cluster/log-dirs-screen.js'
import type { PanelPlace } from './panel-place.js'

interface BrokerStanding {
  readonly broker: Broker
  readonly text: string
  readonly token: Token
  /** Lower is graver. */
  readonly rank: number
}

/** Columns of a rack's name, and of the narrowest panel that shows it. */
const RACK = 10
const WITH_RACKS = 30

/** Brokers and failed disks: a row for each broker where they fit, else a row for each kind of trouble. */
export function BrokersPanel({ view: { data, look }, width, height }: PanelPlace): ReactElement {
  const standings = standingsOf(data, look.glyphs)
  const room = panelRows(height)
  const lines =
    standings.length <= room
      ? brokerLines(standings, panelColumns(width), look.glyphs)
      : groupLines(standings, panelColumns(width))
  const up = standings.filter(({ broker }) => broker.state === 'up').length
  const isKnown = data.watched.failure === null && standings.length > 0
  const failed = failedDirRows(data).length
  const hidden = lines.length > room ? [span('muted', `${lines.length - room} more: see [3]`)] : ''
  return (
    <Panel
      title={
        isKnown
          ? `Brokers: ${up} of ${standings.length} up`
          : standings.length === 0
            ? 'Brokers'
            : 'Brokers: last known'
      }
      lines={lines}
      footer={failed === 0 ? hidden : [span('offline', `${counted(failed, 'disk')} FAILED`)]}
      width={width}
      height={height}
    />
  )
}

function standingsOf(data: ConsoleData, glyphs: Glyphs): BrokerStanding[] {
  const failed = groupBy(failedDirRows(data), ({ broker }) => broker)
  const alarmed = alarmedBrokers(data.outage?.alarms ?? [])
  return (data.watched.snapshot?.brokers ?? []).map((broker): BrokerStanding => {
    const paths = failed.get(broker.id)?.map(({ path }) => path)
    const { state } = broker
    if (paths !== undefined) {
      const text = `${glyphs.failed} ${state === 'up' ? '' : `${state}, `}${paths.join(', ')} failed`
      return { broker, text, token: 'offline', rank: 0 }
    }
    if (state === 'down') return { broker, text: `${glyphs.failed} down`, token: 'offline', rank: 2 }
    if (state !== 'up') return { broker, text: `${glyphs.warning} ${state}`, token: 'warning', rank: 3 }
    if (alarmed.has(broker.id)) return { broker, text: `${glyphs.warning} up, ALARM`, token: 'danger', rank: 1 }
    return { broker, text: `${glyphs.ok} up`, token: 'ok', rank: 4 }
  })
}

function brokerLines(standings: readonly BrokerStanding[], width: number, { ellipsis }: Glyphs): Line[] {
  const rackOf = ({ rack }: Broker): string =>
    rack === null || width < WITH_RACKS ? '' : `${cutEnd(rack, RACK, ellipsis)}  `
  const ids = Math.max(0, ...standings.map(({ broker }) => String(broker.id).length))
  const racks = Math.max(0, ...standings.map(({ broker }) => lineWidth(rackOf(broker))))
  return standings.map(({ broker, text, token }) => [
    `${pad(String(broker.id), ids, 'right')}  `,
    span('muted', pad(rackOf(broker), racks, 'left')),
    span(token, text),
  ])
}

function groupLines(standings: readonly BrokerStanding[], width: number): Line[] {
  const graveFirst = standings.toSorted((a, b) => a.rank - b.rank)
  const groups = [...groupBy(graveFirst, ({ text }) => text)].map(([text, same]) => {
    const ids = same.map(({ broker }) => broker.id).join(', ')
    const fits = same.length === 1 || ids.length + 2 + lineWidth(text) <= width
    return { name: fits ? ids : counted(same.length, 'broker'), state: span(same[0]?.token ?? 'plain', text) }
  })
  const names = Math.max(...groups.map(({ name }) => name.length))
  // In line with each other, as far as that cuts no state.
  return groups.map(({ name, state }) => [
    pad(name, Math.min(names, width - 2 - lineWidth([state])), 'left'),
    '  ',
    state,
  ])
}
