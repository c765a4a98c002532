import { useContext, useMemo } from 'react'
import { type Assessment, rankedEvidenceOf } from '../../assessment/assessment.js'
import { type Comparison, comparisonIn } from '../../assessment/comparison/comparison.js'
import { checkStarts } from '../../assessment/comparison/starts.js'
import { type ClusterSnapshot, leaderText, partitionName } from '../../kafka/cluster/snapshot.js'
import { isUnderMinIsr, neededInSync } from '../../kafka/replication/in-sync.js'
import { counted } from '../../lib/text/wording.js'
import { assessedLogsOf } from '../../recovery/watch/outage.js'
import { comparisonNotes, replicaFacts } from '../../views/comparison.js'
import { type Document, facts, sentences, table } from '../../views/document.js'
import { BAR_COLUMNS, type BarRow, barLegend, barRows, spokenRow } from '../../views/log-bars.js'
import { isOffline, type PartitionRow, replicasText, stateOf } from '../../views/partitions.js'
import { Lines, linesOf } from '../components/line.js'
import { FRAME, Panel } from '../components/panel.js'
import { useConsole } from '../hooks/use-console.js'
import { type ConsoleData, commandOn } from '../model/console-data.js'
import { type Look, LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'

/** The height of the panel for this many replicas: its border, the titles, one bar for each replica, and a sentence. */
export function replicasHeight(replicas: number): number {
  return FRAME.height + Math.max(2, replicas) + 2
}

/** The logs of the selected partition, side by side. */
export function Replicas({ row, height }: { readonly row: PartitionRow; readonly height: number }) {
  const { outage, watched } = useConsole().data
  const look = useContext(LookContext)
  const width = useContext(Room).width - FRAME.width
  const assessment = outage?.assessment ?? null
  const comparison = useMemo(() => comparisonOf(row, assessment), [row, assessment])
  const rows = comparison === null ? [] : barRows(comparison)
  const document =
    comparison === null || assessment === null
      ? withoutLogs(row, watched.snapshot)
      : [...barsOf(rows, look), ...remark(comparison, assessment)]
  const lines = linesOf(document, width, look)
  return (
    <Panel title={partitionName(row)} footer={look.isSpoken ? '' : barLegend(rows, look.glyphs)} height={height}>
      <Lines lines={look.isSpoken ? lines : lines.slice(0, height - FRAME.height)} />
    </Panel>
  )
}

function barsOf(rows: readonly BarRow[], { isSpoken }: Look): Document {
  return isSpoken ? sentences(rows.map(spokenRow)) : table(BAR_COLUMNS, rows)
}

function comparisonOf(row: PartitionRow, assessment: Assessment | null): Comparison | null {
  const logs = isOffline(row) ? assessedLogsOf(row.state, assessment) : undefined
  if (logs === undefined || assessment === null) return null
  return comparisonIn(assessment, rankedEvidenceOf(assessment, row) ?? logs)
}

function remark({ state, kafkaTakes, chosen }: Comparison, { verdicts }: Assessment): Document {
  const { waitsFor = null, choice = null } = verdicts.of(state) ?? {}
  if (choice?.kind === 'outdated')
    return sentences([`Your choice of broker ${choice.broker} no longer holds: ${choice.change}.`], 'warning')
  const waits = waitsFor === null ? '' : `The steps wait for broker ${waitsFor}. `
  const kafka = kafkaTakes.kind === 'broker' ? `Kafka alone would elect broker ${kafkaTakes.broker}.` : ''
  return sentences([waits + kafka], kafkaTakes.kind === 'broker' && kafkaTakes.broker !== chosen ? 'warning' : 'muted')
}

/** The panel's text for a partition without a comparison, because it has a leader or its logs are not read yet. */
function withoutLogs(row: PartitionRow, snapshot: ClusterSnapshot | null): Document {
  const state = stateOf(row)
  if (state.leader === null || snapshot === null) return sentences(['Its logs are being read.'], 'muted')
  const needed = neededInSync(state, snapshot.topicConfigs)
  const inSync = `${state.isr.length} of ${counted(state.replicas.length, 'replica')}`
  return facts(
    ['Leader', `${leaderText(state.leader)}, epoch ${state.leaderEpoch}`],
    ['Replicas', replicasText(state, snapshot, null)],
    isUnderMinIsr(state, snapshot)
      ? ['In sync', `${inSync}; writes with acks=all fail until ${needed} are`, 'offline']
      : ['In sync', inSync],
  )
}

/** All that is known of a partition, as `replicas` prints it. */
export function partitionDetails(row: PartitionRow, { outage, watched, place }: ConsoleData, look: Look): Document {
  const assessment = outage?.assessment ?? null
  const comparison = comparisonOf(row, assessment)
  const records: Document = [
    { line: '' },
    { sentence: 'To see the records in which the logs differ, run:', token: 'muted' },
    { command: commandOn(place, 'replicas', `${row.topic}:${row.partition}`, '--records', '5') },
  ]
  if (comparison === null || assessment === null) return [...withoutLogs(row, watched.snapshot), ...records]
  const notes = comparisonNotes(comparison, assessment, { starts: checkStarts(assessment, row) })
  const rows = barRows(comparison)
  const legend = look.isSpoken ? '' : barLegend(rows, look.glyphs)
  const blank = { line: '' }
  return [
    ...barsOf(rows, look),
    { line: legend },
    blank,
    ...notes,
    blank,
    ...replicaFacts(comparison, new Map()),
    ...records,
  ]
}
