import { type Comparison, comparisonIn } from '../../../assessment/comparison/comparison.js'
import { historyOf } from '../../../assessment/comparison/replica-history.js'
import { checkStarts, type StartCheck } from '../../../assessment/comparison/starts.js'
import { plannedByHand } from '../../../assessment/plan/draft.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import type { PartitionState } from '../../../kafka/cluster/snapshot.js'
import type { OfflinePartition, Outage } from '../../../recovery/watch/outage.js'
import { type Contents, table } from '../../../views/document.js'
import { tableLayout } from '../../../views/layout/columns.js'
import { type Line, span } from '../../../views/layout/line.js'
import { sentenceLines } from '../../../views/layout/sentence.js'
import { BAR_COLUMNS, barLegendLines, barRows, spokenRow } from '../../../views/log-bars.js'
import { lastOf } from '../../app/list-screen.js'
import type { Look } from '../../components/look.js'
import type { ConsoleData } from '../../model/console-data.js'

export interface ComparedLogs {
  readonly kind: 'comparison'
  readonly partition: OfflinePartition
  readonly comparison: Comparison
  readonly starts: readonly StartCheck[]
}

/** reading: it is offline, and its logs were not read yet. unknown: no such partition is shown to this user. */
export type Compared =
  | ComparedLogs
  | { readonly kind: 'notOffline'; readonly state: PartitionState }
  | { readonly kind: 'reading' | 'unknown' }

const remembered = lastOf<Compared>()

export function comparedPartition({ outage, watched, draft }: ConsoleData, name: string): Compared {
  const [, topic, number] = /^(.+)-(\d+)$/s.exec(name) ?? []
  if (outage === null) return { kind: 'reading' }
  if (topic === undefined) return { kind: 'unknown' }
  const wanted = { topic, partition: Number(number) }
  const partition = findPartition(outage.partitions, wanted)
  if (partition === undefined) {
    const state = findPartition(watched.snapshot?.partitions ?? [], wanted)
    return state === undefined ? { kind: 'unknown' } : { kind: 'notOffline', state }
  }
  const { evidence, overridesRank, best } = partition
  const { assessment, planning }: Outage = outage
  if (evidence === null || assessment === null) return { kind: 'reading' }
  const drafted = plannedByHand(draft?.entries.get(name)?.choice)?.designatedLeader
  const assessed = assessment.verdicts.of(partition)?.choice
  // The steps do not follow a choice that was made for other logs.
  const byHand = assessed?.kind === 'outdated' && assessed.broker === drafted ? undefined : drafted
  const choice = byHand ?? (overridesRank ? best?.broker : undefined)
  const history = historyOf(watched.snapshot, partition)
  const make = (): Compared[] => {
    const options = { history, choice, isByHand: byHand !== undefined }
    const comparison = comparisonIn(assessment, evidence, options, planning ?? undefined)
    return [{ kind: 'comparison', partition, comparison, starts: checkStarts(assessment, partition) }]
  }
  return remembered([partition, assessment, choice, byHand, history], make)[0] ?? { kind: 'unknown' }
}

/** The bars for an election now, with their titles and legend. Empty if the logs are not compared, or the screen is spoken. */
export function replicaBarTable(data: ConsoleData, name: string, width: number, { glyphs, profile }: Look): Contents {
  const compared = comparedPartition(data, name)
  if (compared.kind !== 'comparison' || profile.screenReader) return []
  const rows = barRows(compared.comparison)
  return [...table(BAR_COLUMNS, rows), ...barLegendLines(rows, width, glyphs)]
}

/** Columns. A narrower panel has no room for IF ELECTED beside the bars. */
const WITH_LOSS = 54

/**
 * One line for each replica, without titles, and what Kafka would elect: for a narrow panel. Where the steps wait for a
 * broker, it shows no election, since they make none.
 */
export function replicaBarLines(data: ConsoleData, name: string, width: number, { glyphs, profile }: Look): Line[] {
  const compared = comparedPartition(data, name)
  if (compared.kind !== 'comparison') return [[span('muted', 'The logs are being read.')]]
  const { comparison, partition } = compared
  const { kafkaTakes, chosen, isByHand } = comparison
  const awaited = isByHand ? null : (data.outage?.assessment?.verdicts.of(partition)?.waitsFor ?? null)
  const rows = barRows(awaited === null ? comparison : { ...comparison, chosen: null })
  const hasLoss = awaited === null && width >= WITH_LOSS
  const columns = BAR_COLUMNS.filter(({ title }) => title !== 'EPOCH' && (title !== 'IF ELECTED' || hasLoss))
  const layout = tableLayout(columns, rows, width, glyphs)
  const bars = profile.screenReader
    ? rows.flatMap((row) => sentenceLines(spokenRow(row), width, 'plain', ''))
    : rows.map(layout.row)
  if (awaited !== null) return [...bars, [span('muted', `The steps wait for broker ${awaited}`)]]
  if (kafkaTakes.kind !== 'broker') return bars
  return [
    ...bars,
    [span(kafkaTakes.broker === chosen ? 'muted' : 'warning', `Kafka alone would elect broker ${kafkaTakes.broker}`)],
  ]
}
