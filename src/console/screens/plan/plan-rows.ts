import { codeWords } from '../../../assessment/plan/code-words.js'
import { worstFirst } from '../../../assessment/plan/gravity.js'
import type { PlannedPartition, SkippedPartition } from '../../../assessment/plan/plan.js'
import { equalLogsText } from '../../../assessment/plan/rank-reason.js'
import { findPartition } from '../../../kafka/cluster/partition-map.js'
import { type PartitionState, partitionName, type TopicPartition } from '../../../kafka/cluster/snapshot.js'
import { ACCEPTABLE_CODES, type AcceptableCode } from '../../../kafka/replication/planning-context.js'
import { capitalized, lossText } from '../../../lib/text/wording.js'
import { type Document, sentences } from '../../../views/document.js'
import type { Column } from '../../../views/layout/columns.js'
import { type Span, span, textOf } from '../../../views/layout/line.js'
import { PLAN_COLUMNS, warningWords } from '../../../views/plan.js'
import type { PlanNow } from '../../model/opened-plan.js'
import { codeExplanation } from './draft/group-words.js'

/** A partition on the Plan screen; its name is the key. */
export type PlanRow = { readonly key: string } & (
  | {
      readonly kind: 'elect'
      readonly planned: PlannedPartition
      /** What has changed since it was seen. Null: nothing. */
      readonly changed: string | null
      /** The steps prefer its leader to the first by rank. */
      readonly isByStep: boolean
    }
  /** `overrulable`: its code, where the operator may override that. */
  | { readonly kind: 'left'; readonly skipped: SkippedPartition; readonly overrulable: AcceptableCode | null }
  | { readonly kind: 'aside'; readonly why: string }
)

/** What has changed comes first, then the worst. `states`: of the cluster's partitions. */
export function planRows({ selection, changed, seen }: PlanNow, states: readonly PartitionState[]): PlanRow[] {
  const elect = worstFirst(selection.plan.partitions).map((planned) => {
    const key = partitionName(planned)
    const isByStep = planned.byHand && seen.get(key)?.choice === undefined
    return { kind: 'elect', key, planned, changed: changed.get(key) ?? null, isByStep } as const
  })
  const aside = (partition: TopicPartition, why: string): PlanRow => ({
    kind: 'aside',
    key: partitionName(partition),
    why,
  })
  return [
    ...elect.filter((row) => row.changed !== null),
    ...elect.filter((row) => row.changed === null),
    ...selection.plan.skipped.map((skipped): PlanRow => {
      const overrulable = ACCEPTABLE_CODES.find((code) => code === skipped.code) ?? null
      return { kind: 'left', key: partitionName(skipped), skipped, overrulable }
    }),
    ...selection.takenOut.map((partition) => aside(partition, 'taken out')),
    ...selection.notRead.map((partition) => aside(partition, 'being read')),
    ...selection.gone.map((partition) => {
      const leader = findPartition(states, partition)?.leader ?? null
      const who = leader === 'notOnListener' ? 'a broker not on this listener' : leader
      return aside(partition, who === null ? 'not offline' : `led by ${who} now`)
    }),
  ]
}

/** The columns of `plan`, with notes in the place of the two orders of replicas, which the details name. */
export const ROW_COLUMNS: readonly Column<PlanRow>[] = [
  { title: 'PARTITION', cut: 'middle', cell: ({ key }) => key },
  {
    title: 'LEADER',
    align: 'right',
    cell: (row) => (row.kind === 'elect' && row.changed === null ? String(row.planned.designatedLeader) : '-'),
  },
  ...PLAN_COLUMNS.filter(({ title }) => ['TRUNCATED', 'COMMITTED', "KAFKA'S PICK"].includes(title)).map(
    (column): Column<PlanRow> => ({
      ...column,
      cell: (row, room) => (row.kind === 'elect' ? column.cell(row.planned, room) : '-'),
    }),
  ),
  { title: 'NOTES', min: 11, want: 'rest', cell: notesOf },
]

function notesOf(row: PlanRow): Span {
  if (row.kind === 'aside') return span('muted', row.why)
  if (row.kind === 'left') return span('warning', codeWords(row.skipped.code))
  if (row.changed !== null) return span('danger', `CHANGED: ${row.changed}`)
  const chooser = row.planned.byHand ? [row.isByStep ? 'by the steps' : 'by hand'] : []
  return span('warning', [...chooser, ...warningWords(row.planned)].join(', '))
}

/** For the filter: the row, and the codes that `--accept` knows. */
export function planRowWords(row: PlanRow): string {
  const shown = `${row.key} ${textOf(notesOf(row))}`
  if (row.kind === 'aside') return shown
  if (row.kind === 'left') return `${shown} ${row.skipped.code} ${row.skipped.reason}`
  const { designatedLeader, method, loss, warnings } = row.planned
  return `${shown} ${designatedLeader} ${method} ${lossText(loss)} ${warnings.map(({ code }) => code).join(' ')}`
}

/** All that is known of a row, the gravest first. */
export function rowDetails(row: PlanRow): Document {
  if (row.kind === 'aside') return sentences([capitalized(row.why)])
  if (row.kind === 'left') {
    return [
      ...sentences([`${codeWords(row.skipped.code)}: ${row.skipped.reason}`], 'warning'),
      ...sentences(row.overrulable === null ? [] : Object.values(codeExplanation(row.overrulable, 'plan'))),
    ]
  }
  const { designatedLeader, method, electionOrder, evidence, kafkaWouldElect, equalLogs, warnings } = row.planned
  const present = `[${evidence.state.replicas.join(', ')}]`
  const order =
    method === 'reorder'
      ? `re-ordered from ${present} to [${electionOrder.join(', ')}] for the election`
      : `no reordering needed ${present}`
  const why =
    method === 'reorder' && kafkaWouldElect === designatedLeader
      ? 'without that, a broker that starts meanwhile could lead'
      : `on its own, Kafka would elect ${kafkaWouldElect === null ? 'no replica' : `broker ${kafkaWouldElect}`}`
  return [
    ...sentences([row.changed && `CHANGED since it was planned, and skipped: ${row.changed}`], 'danger'),
    ...sentences(warnings.map(({ text }) => `${capitalized(text)}.`)),
    ...sentences([
      `Broker ${designatedLeader} leads, ${order}; ${why}.`,
      equalLogs === undefined ? null : equalLogsText(equalLogs),
    ]),
  ]
}
