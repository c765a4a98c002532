import type { Assessment } from '../assessment/assessment.js'
import { type Comparison, comparisonIn } from '../assessment/comparison/comparison.js'
import { checkStarts } from '../assessment/comparison/starts.js'
import { unknownLossText } from '../assessment/plan/unknown-loss-text.js'
import type { PartitionEvidence } from '../kafka/cluster/replica-log.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { unknownLossesOf } from '../kafka/replication/loss.js'
import { count, counted } from '../lib/text/wording.js'
import {
  barsView,
  comparisonNotes,
  comparisonTitle,
  comparisonView,
  type RecordTimes,
  replicaFacts,
  replicaWarnings,
} from './comparison.js'
import { type Document, sentences, table } from './document.js'
import { EXAMPLES, examplesOf, listsEach } from './grouping.js'
import type { Column } from './layout/columns.js'
import type { TextLine } from './lines.js'
import { type BarRow, barRows } from './log-bars.js'
import { documentText, type Page } from './render.js'

/** Up to this many partitions, every replica gets a row. */
const LISTED_PARTITIONS = 50

/** The partitions whose replicas get rows: all of them, or examples from every topic. */
export function listedPartitions(partitions: readonly PartitionEvidence[], all: boolean): readonly PartitionEvidence[] {
  if (listsEach(partitions.length, all, LISTED_PARTITIONS)) return partitions
  return examplesOf(partitions.map((evidence) => ({ ...evidence.state, evidence }))).map(({ evidence }) => evidence)
}

export interface ReplicasOptions extends Omit<Page, 'glyphs'> {
  /** The timestamps of the last records, if --times asked for them. */
  readonly times?: RecordTimes | undefined
  /** For a screen reader: words in place of bars. */
  readonly isSpoken?: boolean
}

/** Shows a single partition in full. Several partitions share one table. */
export function replicasText(
  assessment: Assessment,
  partitions: readonly PartitionEvidence[],
  options: ReplicasOptions,
): TextLine[] {
  const { width, all, times = new Map(), isSpoken } = options
  const comparisons = listedPartitions(partitions, all).map((evidence) => comparisonIn(assessment, evidence))
  const [first] = comparisons
  if (first === undefined) return []
  const notes = (): Document => [
    ...sentences([
      first.isByHand ? `Chosen by hand: broker ${first.chosen}.` : null,
      // The operator has excluded the partition from elections.
      assessment.verdicts.of(first.state)?.choice?.kind === 'takenOut'
        ? 'Taken out: no plan includes this partition.'
        : null,
    ]),
    // The notes also say what the start of each stopped broker would do.
    ...comparisonNotes(first, assessment, { starts: checkStarts(assessment, first.state) }),
  ]
  const document =
    partitions.length === 1
      ? comparisonView(first, notes(), times, isSpoken)
      : severalView(comparisons, partitions, options)
  return documentText(document, { width, all: true })
}

const PARTITION: Column<BarRow> = {
  title: 'PARTITION',
  cut: 'middle',
  cell: ({ comparison }) => partitionName(comparison.state),
}

function severalView(
  listed: readonly Comparison[],
  partitions: readonly PartitionEvidence[],
  { all, times, isSpoken = false }: ReplicasOptions,
): Document {
  const rows = listed.flatMap((comparison) => barRows(comparison))
  const unknown = listed.flatMap(({ state, evidence, candidates: [best] }) =>
    state.leader === null && best?.loss.known === null ? { evidence, designatedLeader: best.broker } : [],
  )
  const warnings = rows.flatMap(({ replica }) => replicaWarnings(replica))
  const reasons = [...Map.groupBy(warnings, (text) => text)].map(
    ([text, same]) => `${text} (${counted(same.length, 'replica')})`,
  )
  const details = (comparison: Comparison): Document => [
    { heading: comparisonTitle(comparison) },
    ...replicaFacts(comparison, times ?? new Map()),
  ]
  return [
    ...barsView(rows, isSpoken, [PARTITION]),
    ...sentences([
      unknown.length === 0 ? null : `The ${unknownLossText(unknown.flatMap(unknownLossesOf))}.`,
      ...reasons.slice(0, EXAMPLES),
      reasons.length > EXAMPLES ? `There are ${counted(reasons.length - EXAMPLES, 'other reason')}.` : null,
    ]),
    ...(all || times !== undefined
      ? listed.flatMap(details)
      : sentences(['--all adds roles, log starts, high watermarks, sizes and directories.'])),
    ...(listed.length === partitions.length ? [] : topicsView(partitions)),
  ]
}

function topicsView(partitions: readonly PartitionEvidence[]): Document {
  type Topic = readonly [string, readonly PartitionEvidence[]]
  const unread = ({ replicas }: PartitionEvidence): number =>
    replicas.filter((replica) => replica.kind === 'notRead' && replica.onDisk === undefined).length / replicas.length
  const counting = (title: string, counts: (evidence: PartitionEvidence) => boolean): Column<Topic> => ({
    title,
    align: 'right',
    cell: ([, own]) => count(own.filter(counts).length),
  })
  const columns: Column<Topic>[] = [
    { title: 'TOPIC', cut: 'middle', cell: ([topic]) => topic },
    counting('PARTITIONS', () => true),
    counting('NO LEADER', ({ state }) => state.leader === null),
    counting('ALL READ', (one) => unread(one) === 0),
    counting('SOME READ', (one) => unread(one) > 0 && unread(one) < 1),
    counting('NONE READ', (one) => unread(one) === 1),
  ]
  const topics = [...Map.groupBy(partitions, ({ state }) => state.topic)].sort(([, a], [, b]) => b.length - a.length)
  const shown = `These are ${EXAMPLES} of ${counted(partitions.length, 'partition')}; --all lists every one. By topic:`
  return [...sentences([shown]), ...table(columns, topics)]
}
