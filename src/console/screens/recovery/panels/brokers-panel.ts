import { brokersToStopForAlarms } from '../../../../incident/detectors/alarm.js'
import type { Broker } from '../../../../kafka/cluster/snapshot.js'
import { groupBy } from '../../../../lib/groups.js'
import { counted } from '../../../../lib/text/wording.js'
import { pad } from '../../../../views/layout/cut.js'
import type { Glyphs } from '../../../../views/layout/glyphs.js'
import type { Token } from '../../../../views/layout/line.js'
import { type Line, lineWidth, span } from '../../../../views/layout/line.js'
import { supervisedLabel, supervisedSummary } from '../../../../views/supervised-nodes.js'
import type { AppView } from '../../../app/screen.js'
import { type PanelProps, panelColumns, panelRows } from '../../../components/panel.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { failedDirRows } from '../../cluster/log-dirs-screen.js'

interface BrokerStanding {
  readonly broker: Broker
  readonly text: string
  readonly token: Token
  /** Lower is graver. */
  readonly rank: number
}

/** The failed disks, crash loops and holds, for a screen without room for the brokers. Empty if there are none. */
export function troubleLine({ data }: AppView<ConsoleData>): Line {
  const disks = failedDirRows(data).map(({ broker, path }) => `${path} on broker ${broker}`)
  const nodes = data.steps.assessment === null ? '' : supervisedSummary(data.steps.assessment.reading)
  const parts = [
    nodes !== '' && `Node ${nodes}`,
    disks.length > 0 && `${disks.length === 1 ? 'Disk' : 'Disks'} out of service: ${disks.join(', ')}`,
  ].filter(Boolean)
  return parts.length === 0 ? '' : [span('offline', parts.join('. '))]
}

/** Brokers and failed disks: a row for each kind of trouble, the gravest first. */
export function brokersPanel({ data, look }: AppView<ConsoleData>, width: number, height: number): PanelProps {
  const lines = groupLines(standingsOf(data, look.glyphs), panelColumns(width))
  const hidden = lines.length - panelRows(height)
  const title = data.watched.failure === null ? 'Brokers' : 'Brokers: last known'
  return { title, lines, footer: hidden > 0 ? [span('muted', `press 3 for all brokers`)] : '', width, height }
}

function standingsOf(data: ConsoleData, glyphs: Glyphs): BrokerStanding[] {
  const failed = groupBy(failedDirRows(data), ({ broker }) => broker)
  const alarmed = brokersToStopForAlarms(data.outage?.alarms ?? [])
  return (data.watched.snapshot?.brokers ?? []).map((broker): BrokerStanding => {
    const paths = failed.get(broker.id)?.map(({ path }) => path)
    const { state } = broker
    const label = supervisedLabel(data.steps.assessment?.reading.supervised?.get(broker.id))
    if (paths !== undefined) {
      const text = `${glyphs.failed} ${state === 'up' ? '' : `${label || state}, `}${paths.join(', ')} failed`
      return { broker, text, token: 'offline', rank: 0 }
    }
    if (label !== '' && state !== 'up') return { broker, text: `${glyphs.failed} ${label}`, token: 'offline', rank: 2 }
    if (state === 'down') return { broker, text: `${glyphs.failed} down`, token: 'offline', rank: 2 }
    if (state !== 'up') return { broker, text: `${glyphs.warning} ${state}`, token: 'warning', rank: 3 }
    if (alarmed.has(broker.id)) return { broker, text: `${glyphs.warning} up, ALARM`, token: 'danger', rank: 1 }
    if (label !== '') return { broker, text: `${glyphs.warning} up, ${label}`, token: 'warning', rank: 3 }
    return { broker, text: `${glyphs.ok} up`, token: 'ok', rank: 4 }
  })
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
