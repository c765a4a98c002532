import { GRAVEST_WARNINGS, leadsEmpty, worstFirst } from '../../assessment/plan/gravity.js'
import { summedLoss, totalLossLines } from '../../assessment/plan/loss-summary.js'
import {
  isLedAsWanted,
  type Plan,
  type PlannedPartition,
  reasonWithNextStep,
  type SkippedPartition,
  type WarningCode,
} from '../../assessment/plan/plan.js'
import { equalLogsText } from '../../assessment/plan/rank-reason.js'
import { partitionName } from '../../kafka/cluster/snapshot.js'
import { unknownLossText } from '../../kafka/replication/loss.js'
import { countUp } from '../../lib/groups.js'
import { columns } from './columns.js'
import {
  byTopic,
  codesText,
  EXAMPLES,
  groupedLines,
  isGrouped,
  listsEach,
  namesText,
  type Remark,
  reasonLines,
} from './grouping.js'
import { isInTerms, type ShownTerms } from './terms-text.js'
import { counted, ids, leastLossText, lossText, numberText } from './words.js'

export interface PlanTextOptions {
  /** Of the terminal; null: a pipe. */
  readonly width: number | null
  /** Every partition and warning, however many. */
  readonly all: boolean
}

const TOPICS = 10

/**
 * A plan for people: what would be elected and what that loses, the warnings, what is not planned, the totals last.
 * @param terms printed beside it: their reasons are not repeated as warnings
 */
export function planText(plan: Plan, options: PlanTextOptions, terms?: ShownTerms): string[] {
  return [...planDetails(plan, options, terms), ...planSummary(plan)]
}

/** planText without the totals. */
export function planDetails(plan: Plan, { width, all }: PlanTextOptions, terms?: ShownTerms): string[] {
  return [
    ...partitionLines(plan.partitions, width, all),
    ...reasonLines(plan.partitions.flatMap(equalLogsRemark), all),
    ...warningLines(plan.partitions, all, terms),
    ...leftText(plan, { width, all }),
  ]
}

function equalLogsRemark({ topic, partition, equalLogs }: PlannedPartition): Remark[] {
  return equalLogs === undefined ? [] : [{ topic, partition, code: 'choice', text: equalLogsText(equalLogs) }]
}

function partitionLines(partitions: readonly PlannedPartition[], width: number | null, all: boolean): string[] {
  if (partitions.length === 0) return []
  if (listsEach(partitions.length, all)) return partitionRows(worstFirst(partitions), width)
  const topics = byTopic(partitions)
  const shown = topics.slice(0, TOPICS)
  const worst = worstFirst(partitions).slice(0, EXAMPLES)
  return [
    ...columns(
      [
        { title: 'TOPIC', mayCut: true },
        { title: 'TO ELECT', align: 'right' },
        { title: 'LOST AT LEAST', align: 'right' },
        { title: 'COMMITTED', align: 'right' },
        { title: 'NEW LEADERS (PARTITIONS)', short: 'NEW LEADERS' },
      ],
      shown.map(([topic, some]) => {
        return [
          topic,
          numberText(some.length),
          lossText(summedLoss(some), 'cell'),
          committedText(some),
          leadersText(some),
        ]
      }),
      width,
    ),
    ...(topics.length > shown.length ? [`and ${counted(topics.length - shown.length, 'other topic')}`] : []),
    'those that lose most (--all lists every one):',
    ...partitionRows(worst, width),
  ]
}

function leadersText(partitions: readonly PlannedPartition[]): string {
  const counts = new Map<number, number>()
  for (const { designatedLeader } of partitions) countUp(counts, designatedLeader)
  const most = [...counts].sort(([, a], [, b]) => b - a)
  const shown = most.slice(0, 3).map(([broker, number]) => `${broker} (${numberText(number)})`)
  return [...shown, ...(most.length > 3 ? ['...'] : [])].join(' ')
}

function partitionRows(partitions: readonly PlannedPartition[], width: number | null): string[] {
  return columns(
    [
      { title: 'PARTITION', mayCut: true },
      { title: 'DESIGNATED LEADER', short: 'LEADER', align: 'right' },
      { title: 'METHOD' },
      { title: 'LOST AT LEAST', align: 'right' },
      { title: 'COMMITTED', align: 'right' },
      { title: 'ELECTION ORDER', short: 'ORDER', drop: 2 },
      { title: 'ASSIGNMENT', drop: 1 },
      { title: 'KAFKA WOULD ELECT', short: "KAFKA'S", align: 'right' },
    ],
    partitions.map((entry) => [
      partitionName(entry),
      `${entry.designatedLeader}${entry.byHand ? ' by hand' : ''}`,
      entry.method,
      `${lossText(entry.loss)}${leadsEmpty(entry) ? ', EMPTY log' : ''}`,
      committedText([entry]),
      ids(entry.electionOrder),
      ids(entry.evidence.state.replicas),
      entry.kafkaWouldElect === null ? 'none' : String(entry.kafkaWouldElect),
    ]),
    width,
  )
}

function warningLines(partitions: readonly PlannedPartition[], all: boolean, terms?: ShownTerms): string[] {
  const isShown = terms === undefined ? () => false : isInTerms(terms)
  const warnings = worstFirst(partitions).flatMap((planned) =>
    planned.warnings
      .filter((warning) => !isShown(planned, warning))
      .map(({ code, text }) => warningRemark(planned, code, text)),
  )
  if (!isGrouped(warnings, all)) {
    return warnings.map((one) => `${partitionName(one)}: warning ${one.code}: ${one.text}`)
  }
  return groupedLines(warnings, GRAVEST_WARNINGS).map((line) => `warning ${line}`)
}

function warningRemark(planned: PlannedPartition, code: WarningCode, text: string): Remark {
  const { topic, partition, loss, committedAtLeast } = planned
  const weight = code === 'loss' ? loss.atLeast : code === 'committedLoss' ? committedAtLeast : undefined
  return { topic, partition, code, text, ...(weight === undefined ? {} : { weight }) }
}

/** On a terminal the reasons are part of the plan. A script gets them on stderr alone (noteReported). */
function leftText(plan: Plan, { width, all }: PlanTextOptions): string[] {
  const left = leftOf(plan).map(skipRemark)
  if (width === null || left.length === 0) return []
  return ['Not planned:', ...reasonLines(left, all).map((line) => `  ${line}`)]
}

/** The totals: how many, how, what is lost, what is left and why. What stands right above a question. */
export function planSummary(plan: Plan): string[] {
  const { partitions } = plan
  const waiting = leftOf(plan).filter(({ verdict }) => verdict === 'waiting')
  const left = leftOf(plan).filter(({ verdict }) => verdict !== 'waiting')
  const led = plan.skipped.length - left.length - waiting.length
  const later = partitions.filter(({ verdict }) => verdict === 'waiting' || verdict === 'held')
  const laterText = later.length === partitions.length ? 'these' : namesText(later, false, 3)
  const lost = summedLoss(partitions)
  const committed =
    lost.allIn !== undefined && partitions.every(({ committedAtLeast }) => committedAtLeast === 0)
      ? 'including any committed records'
      : `of it committed at least ${committedText(partitions)}`
  const unknown = partitions.filter(({ loss }) => loss.known === null && !(loss.all && lost.atLeast === 0))
  const methods = codesText(partitions.map(({ method }) => ({ code: method })))
  return [
    `plan ${plan.planId} for ${plan.clusterId}: ${counted(partitions.length, 'partition')} planned, ${waiting.length === 0 ? '' : `${numberText(waiting.length)} waiting for a broker, `}${numberText(left.length)} awaiting your decision, ${numberText(led)} with a leader already`,
    ...(partitions.length === 0
      ? []
      : [`to elect: ${numberText(partitions.length)} (${methods}), lost ${leastLossText(lost)}, ${committed}`]),
    ...(later.length === 0 ? [] : [`The recovery steps would not elect ${laterText} now.`]),
    ...(left.length === 0 ? [] : [`needs your decision: ${codesText(left)}`]),
    ...(unknown.length === 0 ? [] : [`${unknownLossText(unknown.map(({ evidence }) => evidence))}.`]),
    ...totalLossLines(partitions).map((line) => `WARNING: ${line}`),
  ]
}

/** A partition that loses all its records loses all committed ones. */
function committedText(partitions: readonly PlannedPartition[]): string {
  const atLeast = partitions.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
  const lost = summedLoss(partitions)
  if (atLeast === 0 && lost.allIn !== undefined) {
    return lost.allIn === partitions.length ? 'ALL' : lossText({ ...lost, atLeast }, 'cell')
  }
  return lossText({ known: lost.known === null ? null : atLeast, atLeast })
}

export function leftOf({ skipped }: Plan): SkippedPartition[] {
  return skipped.filter((one) => !isLedAsWanted(one))
}

export function skipRemark(skipped: SkippedPartition): Remark {
  const { topic, partition, code } = skipped
  return { topic, partition, code, text: reasonWithNextStep(skipped) }
}
