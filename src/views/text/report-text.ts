import { uncountedLossLines } from '../../assessment/plan/loss-summary.js'
import type { Plan } from '../../assessment/plan/plan.js'
import type { PartitionOutcome, RecoveryReport } from '../../election/apply/outcome.js'
import {
  countsInWords,
  incompleteIn,
  isDone,
  type LossSums,
  lossSums,
  lossVerdict,
  outcomeLossText,
  RESULT_WORDS,
} from '../../election/apply/report.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { lostOffsetsText, secondsText } from '../../lib/text/wording.js'
import { columns } from './columns.js'
import { byTopic, codesText, listsEach, type Remark, reasonLines } from './grouping.js'
import type { PlanTextOptions } from './plan-text.js'
import { counted, lossText, numberText } from './words.js'

/**
 * What became of each partition, then the sums. A loss is never a bare number where a replica was not read.
 * @param failures their reasons are part of the report on a terminal; a script gets them on stderr alone
 */
export function reportText(
  report: RecoveryReport,
  plan: Plan,
  { width, all }: PlanTextOptions,
  failures: readonly Remark[] = failuresOf(report),
): string[] {
  // A row would only repeat the name of a skipped partition.
  const outcome = report.outcome.filter(({ result }) => all || result !== 'skipped')
  const incomplete = incompleteIn(plan)
  const { sums, total, unknown } = lossVerdict(report, plan)
  return [
    ...(listsEach(outcome.length, all)
      ? outcomeRows(outcome, incomplete, width)
      : topicRows(outcome, incomplete, width)),
    ...(width === null ? [] : reasonLines(failures, all)),
    ...total,
    ...(sums === null ? unknown : [lostText(sums), ...furtherLossLines(report, plan)]),
    `${summaryText(report)} in ${secondsText(report.durationMs)}`,
  ]
}

/** "Lost by 8 elections: 1,833 + ? offsets, as predicted. At least 523 had been committed." */
function lostText(sums: LossSums): string {
  const { elected, predicted, measured, measuredIn, committed } = sums
  const isAsPredicted = measuredIn === elected && measured?.atLeast === predicted.atLeast
  const measurement = measured === null ? 'not measured' : `${measuredText(sums)} measured`
  const lost = `${lostOffsetsText(predicted)}${isAsPredicted ? ', as predicted' : ` predicted, ${measurement}`}`
  const ofThese = committed === 0 ? '' : ` At least ${numberText(committed)} had been committed.`
  return `Lost by ${counted(elected, 'election')}: ${lost}.${ofThese}`
}

/** What the `?` of a counted loss stands for. */
function furtherLossLines({ outcome }: RecoveryReport, { partitions }: Plan): string[] {
  const elected = new Set(outcome.filter(({ result }) => result === 'elected').map(partitionName))
  return uncountedLossLines(partitions.filter((planned) => elected.has(partitionName(planned))))
}

function outcomeRows(
  outcome: readonly PartitionOutcome[],
  incomplete: ReadonlySet<string>,
  width: number | null,
): string[] {
  if (outcome.length === 0) return []
  return columns(
    [
      { title: 'PARTITION', mayCut: true },
      { title: 'RESULT' },
      { title: 'LEADER', align: 'right' },
      { title: 'LOSS PREDICTED', short: 'PREDICTED', align: 'right' },
      { title: 'MEASURED', align: 'right' },
    ],
    outcome.map((one) => [
      partitionName(one),
      RESULT_WORDS[one.result],
      one.leader === null ? '-' : String(one.leader),
      outcomeLossText(one, 'predicted', incomplete.has(partitionName(one))),
      outcomeLossText(one, 'measured', incomplete.has(partitionName(one))),
    ]),
    width,
  )
}

function topicRows(
  outcome: readonly PartitionOutcome[],
  incomplete: ReadonlySet<string>,
  width: number | null,
): string[] {
  const topics = byTopic(outcome)
  const shown = topics.slice(0, 10)
  return [
    ...columns(
      [
        { title: 'TOPIC', mayCut: true },
        { title: 'RESULTS' },
        { title: 'LOSS MEASURED', short: 'MEASURED', align: 'right' },
      ],
      shown.map(([topic, some]) => [
        topic,
        codesText(some.map(({ result }) => ({ code: RESULT_WORDS[result] }))),
        measuredText(lossSums(some, incomplete)),
      ]),
      width,
    ),
    ...(topics.length > shown.length ? [`and ${counted(topics.length - shown.length, 'other topic')}`] : []),
    '(--all lists every partition)',
  ]
}

/** "-" where nothing was elected, or measured: never 0 for what was not measured. */
function measuredText({ measured, measuredIn, elected }: LossSums): string {
  if (measured === null) return '-'
  const part = measuredIn < elected ? ` (in ${numberText(measuredIn)} of ${numberText(elected)})` : ''
  return `${lossText(measured)}${part}`
}

function summaryText({ summary }: RecoveryReport): string {
  const parts = countsInWords(summary, numberText)
  return parts.length === 0 ? 'nothing to do' : parts.join(', ')
}

/** Each partition that was not done, or whose assignment is not as before. */
export function failuresOf({ outcome }: RecoveryReport): Remark[] {
  return outcome
    .filter((one) => !isDone(one) || one.error !== null)
    .map(({ topic, partition, result, error, code }) => ({
      topic,
      partition,
      code: result,
      text: error ?? code ?? 'no reason was reported',
    }))
}
