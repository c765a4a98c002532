import { useContext, useMemo } from 'react'
import { type Assessment, rankedEvidenceOf } from '../../assessment/assessment.js'
import { type Comparison, comparisonIn } from '../../assessment/comparison/comparison.js'
import { checkStarts } from '../../assessment/comparison/starts.js'
import type { Reading } from '../../incident/state/reading.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import { faultyPartitionsOf } from '../../kafka/cluster/service.js'
import { type ClusterSnapshot, leaderText, partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'
import { isUnderMinIsr, neededInSync } from '../../kafka/replication/in-sync.js'
import { reachabilityOf } from '../../kafka/replication/reachability.js'
import { counted } from '../../lib/text/wording.js'
import { assessedLogsOf } from '../../recovery/watch/outage.js'
import { comparisonNotes, replicaFacts } from '../../views/comparison.js'
import { type Document, type Fact, facts, sentences, table } from '../../views/document.js'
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
      ? withoutLogs(row, watched.snapshot, assessment)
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
function withoutLogs(row: PartitionRow, snapshot: ClusterSnapshot | null, assessment: Assessment | null): Document {
  const state = stateOf(row)
  if (state.leader === null || snapshot === null) return sentences(['Its logs are being read.'], 'muted')
  const needed = neededInSync(state, snapshot.topicConfigs)
  const inSync = `${state.isr.length} of ${counted(state.replicas.length, 'replica')}`
  const unserved = assessment === null ? undefined : whyUnserved(state, assessment.reading)
  const health: Fact = isUnderMinIsr(state, snapshot)
    ? ['In sync', `${inSync}; writes with acks=all fail until ${needed} are`, 'offline']
    : ['In sync', inSync]
  return facts(
    ['Leader', `${leaderText(state.leader)}, epoch ${state.leaderEpoch}`],
    ['Replicas', replicasText(state, snapshot, null)],
    // A leader that does not serve may not update its ISR either, so the count would only reassure.
    unserved === undefined ? health : ['Not served', unserved, 'danger'],
  )
}

/** Caches the causes for each reading, because finding them looks at every partition, and the panel is drawn for each key. */
const unservedCauses = new WeakMap<Reading, PartitionMap<string>>()

/** Why a partition with a leader is not served, or undefined if nothing shows that. */
function whyUnserved(partition: TopicPartition, reading: Reading): string | undefined {
  let causes = unservedCauses.get(reading)
  if (causes === undefined) {
    causes = new PartitionMap<string>()
    const { unserved, ledByUnreachable } = reachabilityOf(reading.snapshot)
    for (const one of faultyPartitionsOf(reading.service)) causes.set(one, 'a fault makes its clients fail')
    for (const one of ledByUnreachable) causes.set(one, 'its leader does not answer')
    for (const one of unserved) causes.set(one, `its leader cannot serve it (${one.reason})`)
    unservedCauses.set(reading, causes)
  }
  return causes.get(partition)
}

/**
 * All that is known of a partition, as `replicas` prints it. `place` has the connection options for a printed command.
 */
export function partitionDetails(row: PartitionRow, { outage, watched, place }: ConsoleData, look: Look): Document {
  const assessment = outage?.assessment ?? null
  const comparison = comparisonOf(row, assessment)
  const records: Document = [
    { line: '' },
    { sentence: 'To see the records in which the logs differ, run:', token: 'muted' },
    { command: commandOn(place, 'replicas', `${row.topic}:${row.partition}`, '--records', '5') },
  ]
  if (comparison === null || assessment === null) return [...withoutLogs(row, watched.snapshot, assessment), ...records]
  // The notes also say what the start of each stopped broker would do.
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
