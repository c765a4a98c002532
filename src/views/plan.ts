import { type ElectionTerms, type IsAccepted, missingAcknowledgements } from '../assessment/plan/election-policy.js'
import { GRAVEST_WARNINGS, leadsEmpty, worstFirst } from '../assessment/plan/gravity.js'
import { summedLoss, totalLossLines } from '../assessment/plan/loss-summary.js'
import {
  isLedAsWanted,
  type Plan,
  type PlannedPartition,
  reasonWithNextStep,
  type SkippedPartition,
} from '../assessment/plan/plan.js'
import { equalLogsText } from '../assessment/plan/rank-reason.js'
import { unknownLossText } from '../assessment/plan/unknown-loss-text.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { unknownLossesOf } from '../kafka/replication/loss.js'
import { bytesText } from '../lib/text/bytes.js'
import { brokerList, count, counted, lossText, offsetsText } from '../lib/text/wording.js'
import { cutsRecords, type ExpectedSalvage } from '../salvage/take/expected-salvage.js'
import { notReadTexts, onlyOnDisksLines } from '../salvage/take/saving-words.js'
import { type Document, type Fact, facts, section, sentences, table } from './document.js'
import {
  byTopic,
  codesText,
  EXAMPLES,
  groupedLines,
  isGrouped,
  namesText,
  type Remark,
  reasonLines,
} from './grouping.js'
import type { Column } from './layout/columns.js'
import { span, type Token } from './layout/line.js'
import { riskSentences, riskText } from './risks.js'

type Partitions = readonly PlannedPartition[]

export type ShownTerms = ElectionTerms & { readonly isAccepted: IsAccepted }

/** How an election saves the records that it truncates. The front end supplies the advice, since options differ. */
export interface ShownSaving {
  readonly expected: ExpectedSalvage
  /** The folder for the saved records. Null if nothing is saved. */
  readonly folder: string | null
  /** Advice on how to switch saving on. */
  readonly howToSave: string
  /** Advice on how to have these brokers read, although one of their log directories has failed. */
  howToRead(brokers: readonly number[]): string
}

/** Shows a whole plan: totals, risks, the partitions with the worst first, and the reason for each warning. */
export function planView(plan: Plan, terms: ShownTerms | undefined, all: boolean, columns = PLAN_COLUMNS): Document {
  return [
    ...sentences([countsText(plan)], 'title'),
    ...planTotals(plan.partitions),
    ...sentences([notNowText(plan.partitions)], 'warning'),
    ...(terms === undefined ? [] : termsView(terms)),
    ...planDetails(plan.partitions, terms, all, columns),
  ]
}

/** Shows an election's cost, total losses first. `saving` is absent while it is undecided whether records are saved. */
export function planTotals(partitions: Partitions, saving?: ShownSaving): Document {
  if (partitions.length === 0) return []
  const isSaving = saving !== undefined && cutsRecords(partitions)
  return [
    ...sentences(totalLossLines(partitions), 'danger'),
    ...facts(truncatedFact(partitions), isSaving ? savedFact(saving) : null, unknownFact(partitions)),
    ...sentences(onlyOnDisksLines(partitions), 'warning'),
    ...sentences(isSaving && saving.folder !== null ? notReadTexts(saving.expected, saving.howToRead) : [], 'warning'),
  ]
}

function truncatedFact(partitions: Partitions): Fact {
  const { known, atLeast, allIn } = summedLoss(partitions)
  if (atLeast === 0 && allIn !== undefined)
    return ['Truncates', `ALL records of ${counted(allIn, 'partition')}`, 'danger']
  if (atLeast === 0)
    return known === null ? ['Truncates', 'nothing in the logs that were read'] : ['Truncates', 'nothing', 'ok']
  const committed = committedIn(partitions)
  const ofThese = committed === 0 ? '' : `; ${committed < atLeast ? 'at least ' : ''}${count(committed)} committed`
  const losing = counted(partitions.filter(({ loss }) => loss.atLeast > 0).length, 'partition')
  return [
    'Truncates',
    `${known === null ? 'at least ' : ''}${offsetsText(atLeast)} in ${losing}${ofThese}`,
    committed > 0 ? 'danger' : 'warning',
  ]
}

function savedFact({ expected: { offsets, brokers, bytes, notSaved }, folder, howToSave }: ShownSaving): Fact {
  // Without leader epochs, the records that Kafka truncates cannot be counted.
  const what =
    brokers.length === 0 ? 'an unknown number of offsets' : `${offsetsText(offsets)} on ${brokerList(brokers)}`
  if (folder === null) return ['NOT saved', `${what}: ${howToSave}`, 'danger']
  if (notSaved === null) return ['Saves', `${what} first${bytes === null ? '' : `, about ${bytesText(bytes)}`}`, 'ok']
  if (notSaved.offsets >= offsets) return ['NOT saved', what, 'danger']
  return [
    'Saves',
    `${count(offsets - notSaved.offsets)} of ${what}; ${count(notSaved.offsets)} are NOT saved`,
    'danger',
  ]
}

/** Explains why a loss is shown as `+ ?`. Null if every loss is known. */
export function unknownFact(partitions: Partitions, verb = 'may lose'): Fact | null {
  const unknown = partitions.filter(({ loss }) => loss.known === null && !(loss.all && loss.atLeast === 0))
  if (unknown.length === 0) return null
  return [
    'Unknown',
    `${counted(unknown.length, 'partition')} ${verb} more (?): ${unknownLossText(unknown.flatMap(unknownLossesOf), 'why')}`,
    'unknown',
  ]
}

/** Describes each risk that the operator accepts by electing. */
export function risksView({ wanted }: Pick<ElectionTerms, 'wanted'>): Document {
  return riskSentences(wanted.map(({ code, partitions }) => riskText(code, partitions)))
}

/** Lists the elections that are refused whatever risks are accepted, with one sentence for each reason. */
export function refusedView({ refused }: Pick<ElectionTerms, 'refused'>): Document {
  const texts = [...Map.groupBy(refused, ({ reason }) => reason)].map(([reason, some]) => {
    const names = namesText(some.map(({ planned }) => planned))
    return `REFUSED (alarmedLeader): ${counted(some.length, 'partition')}: ${names}: ${reason}`
  })
  return listed(texts, 'danger')
}

/** Shows the risks, how a script accepts the outstanding ones, and the elections that `elect` refuses. */
export function termsView(terms: ShownTerms): Document {
  const missing = missingAcknowledgements(terms, terms.isAccepted)
  const { size } = new Set(missing.flatMap(({ partitions }) => partitions))
  const skipped = `${counted(size, 'partition')} ${size === 1 ? 'is' : 'are'} skipped unless you accept the risks`
  const how = `at the prompt, or with --accept ${missing.map(({ code }) => code).join(',')}`
  return [...risksView(terms), ...sentences(size === 0 ? [] : [`${skipped} ${how}`]), ...refusedView(terms)]
}

/** Scripts read this line, so its format must not change. */
function countsText(plan: Plan): string {
  const left = unresolvedSkipsOf(plan)
  const waiting = left.filter(({ verdict }) => verdict === 'waiting').length
  const counts = [
    `${counted(plan.partitions.length, 'partition')} planned`,
    ...(waiting === 0 ? [] : [`${count(waiting)} waiting for a broker`]),
    `${count(left.length - waiting)} awaiting your decision`,
    `${count(plan.skipped.length - left.length)} with a leader already`,
  ]
  return `plan ${plan.planId} for ${plan.clusterId}: ${counts.join(', ')}`
}

/**
 * Warns that the recovery steps would not elect some of these partitions now. Null if they would, or were not assessed.
 */
export function notNowText(partitions: Partitions): string | null {
  const later = partitions.filter(({ verdict }) => verdict === 'waiting' || verdict === 'held')
  if (later.length === 0) return null
  const which = later.length === partitions.length ? 'these' : namesText(later, false, 3)
  const why = later.every(({ verdict }) => verdict === 'waiting')
    ? 'They wait for the return of a replica that may hold more.'
    : 'Another step comes first.'
  return `The recovery steps would not elect ${which} now. ${why}`
}

/**
 * The table of partitions, and the reason for each warning. With `terms`, `refusedView` explains the refusals instead.
 */
export function planDetails(
  partitions: Partitions,
  terms: ElectionTerms | undefined,
  all: boolean,
  columns = PLAN_COLUMNS,
): Document {
  const rows = worstFirst(partitions)
  const warnings = rows.flatMap(({ topic, partition, loss, committedAtLeast, warnings: own }) =>
    own.flatMap(({ code, text }): Remark[] => {
      if (code === 'alarmedLeader' && terms !== undefined) return []
      const weight = code === 'loss' ? loss.atLeast : code === 'committedLoss' ? committedAtLeast : undefined
      return [{ topic, partition, code, text, ...(weight === undefined ? {} : { weight }) }]
    }),
  )
  const choices = partitions.flatMap(({ topic, partition, equalLogs }) =>
    equalLogs === undefined ? [] : { topic, partition, code: 'choice', text: equalLogsText(equalLogs) },
  )
  const warned = isGrouped(warnings, all)
    ? groupedLines(warnings, GRAVEST_WARNINGS).map((line) => `warning ${line}`)
    : warnings.map((warning) => `${partitionName(warning)}: warning ${warning.code}: ${warning.text}`)
  return [
    ...section(
      'Worst first',
      table(columns, rows, () => byTopicView(rows, columns)),
    ),
    ...section('Reasons', listed([...warned, ...reasonLines(choices, all)])),
  ]
}

/** Why each partition that was asked for is not planned. */
export function notPlannedView(plan: Plan, all: boolean): Document {
  return section('Not planned', listed(reasonLines(unresolvedSkipsOf(plan).map(skipRemark), all)))
}

/** Formats texts as a list, with a hanging indent. */
export function listed(texts: readonly string[], token: Token = 'plain'): Document {
  return texts.map((sentence) => ({ sentence, token, hanging: '  ' }))
}

const PLAN_COLUMNS: readonly Column<PlannedPartition>[] = [
  { title: 'PARTITION', cut: 'middle', cell: partitionName },
  {
    title: 'LEADER',
    align: 'right',
    cell: ({ designatedLeader, byHand }) => `${designatedLeader}${byHand ? ' by hand' : ''}`,
  },
  { title: 'METHOD', drop: 2, cell: ({ method }) => method },
  {
    title: 'TRUNCATED',
    align: 'right',
    cell: (planned) =>
      span(
        planned.loss.all ? 'danger' : 'plain',
        `${lossText(planned.loss)}${leadsEmpty(planned) ? ', EMPTY log' : ''}`,
      ),
  },
  {
    title: 'COMMITTED',
    align: 'right',
    cell: (planned) => span(planned.committedAtLeast > 0 ? 'danger' : 'plain', committedText([planned])),
  },
  { title: 'ELECTION ORDER', drop: 3, cell: ({ electionOrder }) => electionOrder.join(',') },
  { title: 'ASSIGNMENT', drop: 4, cell: ({ evidence }) => evidence.state.replicas.join(',') },
  { title: "KAFKA'S PICK", align: 'right', drop: 1, cell: ({ kafkaWouldElect }) => String(kafkaWouldElect ?? 'none') },
]

const TOPIC_COLUMNS: readonly Column<readonly [string, Partitions]>[] = [
  { title: 'TOPIC', cut: 'middle', cell: ([topic]) => topic },
  { title: 'TO ELECT', align: 'right', cell: ([, some]) => count(some.length) },
  { title: 'TRUNCATED', align: 'right', cell: ([, some]) => lossText(summedLoss(some), 'cell') },
  { title: 'COMMITTED', align: 'right', cell: ([, some]) => committedText(some) },
  {
    title: 'NEW LEADERS',
    cut: 'end',
    cell: ([, some]) => {
      const leaders = [...Map.groupBy(some, ({ designatedLeader }) => designatedLeader)].sort(
        ([, a], [, b]) => b.length - a.length,
      )
      return leaders.map(([broker, led]) => `${broker} (${count(led.length)})`).join(' ')
    },
  },
]

function byTopicView(worst: Partitions, columns: readonly Column<PlannedPartition>[]): Document {
  const rest = `--all lists ${counted(worst.length - EXAMPLES, 'more partition')}`
  return [
    ...table(columns, worst.slice(0, EXAMPLES)),
    ...sentences([rest], 'muted'),
    ...section('By topic', table(TOPIC_COLUMNS, byTopic(worst))),
  ]
}

function committedIn(partitions: Partitions): number {
  return partitions.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
}

/**
 * The committed offsets that are truncated. A known high watermark may lag, so the count is exact only if it equals the
 * whole truncation. A partition that loses all its records loses all its committed ones.
 */
function committedText(partitions: Partitions): string {
  const atLeast = committedIn(partitions)
  const lost = summedLoss(partitions)
  if (atLeast === 0 && lost.allIn !== undefined) {
    return lost.allIn === partitions.length ? 'ALL' : lossText({ ...lost, atLeast }, 'cell')
  }
  return lossText({ known: lost.known === atLeast ? atLeast : null, atLeast })
}

const KIP_TITLES: Readonly<Record<string, string>> = {
  LEADER: 'DESIGNATED LEADER',
  TRUNCATED: 'LOST AT LEAST',
  "KAFKA'S PICK": 'KAFKA WOULD ELECT',
}

/**
 * `planView` for KIP-1275's tool. Scripts may read its column titles and its `to elect` line, so they must not change.
 */
export function kipPlanView(plan: Plan, all: boolean): Document {
  const { partitions } = plan
  const columns = PLAN_COLUMNS.map((column) => ({ ...column, title: KIP_TITLES[column.title] ?? column.title }))
  const methods = codesText(partitions.map(({ method }) => ({ code: method })))
  const lost = `lost at least ${lossText(summedLoss(partitions))}, of it committed at least ${committedText(partitions)}`
  const totals = partitions.length === 0 ? null : `to elect: ${count(partitions.length)} (${methods}), ${lost}`
  return [...planView(plan, undefined, all, columns), ...sentences([totals])]
}

/**
 * The skipped partitions that still need something: they are offline or unknown, or have another leader than wanted.
 */
export function unresolvedSkipsOf({ skipped }: Plan): SkippedPartition[] {
  return skipped.filter((partition) => !isLedAsWanted(partition))
}

export function skipRemark(skipped: SkippedPartition): Remark {
  const { topic, partition, code } = skipped
  return { topic, partition, code, text: reasonWithNextStep(skipped) }
}
