import { codeWords, partitionsNeedDecision } from '../../../../assessment/plan/code-words.js'
import { worstFirst } from '../../../../assessment/plan/gravity.js'
import { totalLossLines } from '../../../../assessment/plan/loss-summary.js'
import type { PlannedPartition, SkippedPartition } from '../../../../assessment/plan/plan.js'
import { equalLogsText } from '../../../../assessment/plan/rank-reason.js'
import { type PreviewedRequest, previewRequests, requestLines } from '../../../../election/apply/requests-preview.js'
import { type PartitionLeader, partitionName } from '../../../../kafka/cluster/snapshot.js'
import { isInternal } from '../../../../kafka/cluster/system-topics.js'
import { ACCEPTABLE_CODES, type AcceptableCode } from '../../../../kafka/replication/planning-context.js'
import { capitalized } from '../../../../lib/text/wording.js'
import { wholeNumber } from '../../../../views/layout/amounts.js'
import { type Line, plainText, span } from '../../../../views/layout/line.js'
import { wrapSentence } from '../../../../views/layout/wrap.js'
import { type OpenedPlan, type PlanNow, planToElect } from '../../../model/opened-plan.js'
import { codeExplanation } from './group-words.js'
import { codesText, lossOf, lostText, partitionsText } from './plan-words.js'

/** A row of the Plan screen. Partitions have their name as key; `#` begins the key of a row of text: no topic is called so. */
export type PlanRow =
  | {
      readonly kind: 'elect'
      readonly key: string
      readonly planned: PlannedPartition
      readonly changed: string | null
      /** The steps prefer its leader to the first by rank. */
      readonly isByStep: boolean
    }
  | {
      readonly kind: 'left'
      readonly key: string
      readonly skipped: SkippedPartition
      /** Its code, where the operator may overrule that. */
      readonly overrulable: AcceptableCode | null
    }
  | { readonly kind: 'aside'; readonly key: string; readonly why: string }
  | { readonly kind: 'text'; readonly key: string; readonly line: Line }

/** Whether a row's key names a partition: rows of text cannot be marked. */
export function isPartitionKey(key: string): boolean {
  return !key.startsWith('#')
}

export interface PlanRowsOptions {
  /** Columns for text. */
  readonly width: number
  /** ms; as in the requests. */
  readonly requestTimeoutMs: number
  readonly leaderOf: (partition: { readonly topic: string; readonly partition: number }) => PartitionLeader
  readonly internalTopics: ReadonlySet<string>
  /** What of this plan was sent (sentOfPlan). */
  readonly sent: string
}

/** All of the dry run, from top to bottom: what is elected, what is not, the totals, and every request that would be sent. */
export function planRows(plan: OpenedPlan, now: PlanNow, options: PlanRowsOptions): PlanRow[] {
  const { selection, changed } = now
  const elect = worstFirst(selection.plan.partitions).map((planned): PlanRow => {
    const key = partitionName(planned)
    const isByStep = planned.byHand && now.seen.get(key)?.choice === undefined
    return { kind: 'elect', key, planned, changed: changed.get(key) ?? null, isByStep }
  })
  return [
    // What is not elected as it was seen stands on top; the rest as on the command line.
    ...elect.filter(hasChanged),
    ...elect.filter((row) => !hasChanged(row)),
    ...selection.plan.skipped.map(
      (skipped): PlanRow => ({
        kind: 'left',
        key: partitionName(skipped),
        skipped,
        overrulable: ACCEPTABLE_CODES.find((code) => code === skipped.code) ?? null,
      }),
    ),
    ...selection.takenOut.map((one) => aside(one, 'taken out')),
    ...selection.notRead.map((one) => aside(one, 'being read')),
    ...selection.gone.map((one) => {
      const leader = options.leaderOf(one)
      return aside(
        one,
        leader === null
          ? 'not offline'
          : `led by ${leader === 'notOnListener' ? 'a broker not on this listener' : leader} now`,
      )
    }),
    ...textRows(plan, now, options),
  ]
}

/** Every word on the row, for the filter. */
export function planRowWords(row: PlanRow): string {
  switch (row.kind) {
    case 'elect': {
      const { planned, changed } = row
      const warnings = planned.warnings.map(({ code }) => `${code} ${codeWords(code)}`).join(' ')
      const replicas = planned.ranking.map(({ broker, eligible }) => `${broker}${eligible ? '+' : 'x'}`).join(' ')
      return `${row.key} ${planned.designatedLeader} ${planned.method} ${replicas} ${lostText(planned.loss)} ${warnings} ${changed === null ? 'as planned' : `changed: ${changed}`}${planned.byHand ? ` ${chooserText(row)}` : ''}`
    }
    case 'left':
      return `${row.key} your decision ${row.skipped.code} ${codeWords(row.skipped.code)} ${row.skipped.reason}`
    case 'aside':
      return `${row.key} ${row.why}`
    case 'text':
      return plainText(row.line)
  }
}

/** Who named a leader that rank did not. */
export function chooserText({ isByStep }: { readonly isByStep: boolean }): string {
  return isByStep ? 'by the steps' : 'by hand'
}

function hasChanged(row: PlanRow): boolean {
  return row.kind === 'elect' && row.changed !== null
}

function aside(partition: { readonly topic: string; readonly partition: number }, why: string): PlanRow {
  return { kind: 'aside', key: partitionName(partition), why }
}

function textRows(plan: OpenedPlan, now: PlanNow, options: PlanRowsOptions): PlanRow[] {
  const rows: PlanRow[] = []
  const add = (lines: readonly Line[]) => {
    for (const line of lines) rows.push({ kind: 'text', key: `#${rows.length}`, line })
  }
  const wrapped = (text: string, indent = '  ') => wrapSentence(text, options.width, indent)
  const toElect = planToElect(now)
  const { partitions } = toElect
  const internal = partitions.filter(({ topic }) => isInternal(topic, options.internalTopics))
  add(['', [span('title', 'Total')]])
  add(
    wrapped(
      partitions.length === 0
        ? 'nothing to elect'
        : `${partitionsText(partitions.length)} to elect, lost at least ${lostText(lossOf(partitions))}`,
    ),
  )
  for (const line of totalLossLines(partitions)) add(wrapped(line))
  const committed = partitions.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
  if (committed > 0) add(wrapped(`committed data is lost: at least ${wholeNumber(committed)} offsets`))
  if (internal.length > 0) {
    add(wrapped(`${wholeNumber(internal.length)} of internal topics: other services depend on them`))
  }
  if (toElect.skipped.length > 0) {
    add(wrapped(`${partitionsNeedDecision(toElect.skipped.length)}: ${codesText(toElect.skipped)}`))
  }
  if (partitions.length === 0) return rows
  add([
    '',
    ...wrapped('Exact requests, in the order in which they would be sent', '').map(
      (text): Line => [span('title', text)],
    ),
  ])
  add(wrapped(`The cluster is read again before each request; anything that changed is skipped. ${options.sent}`, ''))
  for (const request of requestsOf(plan, partitions, options)) add(requestText(request, options.width))
  return rows
}

function requestsOf(
  { target }: OpenedPlan,
  partitions: readonly PlannedPartition[],
  { requestTimeoutMs }: PlanRowsOptions,
): PreviewedRequest[] | string[] {
  if (target === null) return ['(asking which broker takes the requests, and in which version)']
  if ('problem' in target) return [`(no broker would take them now: ${target.problem})`]
  return previewRequests({ partitions }, target, { timeoutMs: requestTimeoutMs })
}

function requestText(request: PreviewedRequest | string, width: number): Line[] {
  if (typeof request === 'string') return wrapSentence(request, width)
  const [head = '', ...rest] = requestLines(request)
  return [
    ...wrapSentence(head, width, '  ').map((text): Line => [span('title', text)]),
    ...rest.flatMap((text) => wrapSentence(text.trimStart(), width - 2, '  ').map((part): Line => `  ${part}`)),
  ]
}

/** Everything that is known of a row, one sentence after the other. */
export function rowDetails(row: Exclude<PlanRow, { kind: 'text' }>, width: number): Line[] {
  const sentences = (texts: readonly string[], token: 'plain' | 'warning' | 'danger') =>
    texts.flatMap((text) => wrapSentence(text, width - 1, '  ').map((part): Line => [' ', span(token, part)]))
  switch (row.kind) {
    case 'elect': {
      const { planned, changed } = row
      const present = planned.evidence.state.replicas
      const order =
        planned.method === 'reorder'
          ? `re-ordered from [${present.join(', ')}] to [${planned.electionOrder.join(', ')}] for the election`
          : `no reordering needed [${present.join(', ')}]`
      const kafka = planned.kafkaWouldElect === null ? 'no replica' : `broker ${planned.kafkaWouldElect}`
      const why =
        planned.method === 'reorder' && planned.kafkaWouldElect === planned.designatedLeader
          ? 'without that, a broker that starts meanwhile could lead'
          : `on its own, Kafka would elect ${kafka}`
      return [
        ...(changed === null ? [] : sentences([`CHANGED since it was planned, and skipped: ${changed}`], 'danger')),
        ...sentences([`broker ${planned.designatedLeader} leads, ${order}; ${why}`], 'plain'),
        ...sentences(planned.equalLogs === undefined ? [] : [equalLogsText(planned.equalLogs)], 'plain'),
        ...planned.warnings.flatMap(({ code, text }) =>
          sentences([`${capitalized(text)}.`], code === 'committedLoss' ? 'warning' : 'plain'),
        ),
      ]
    }
    case 'left': {
      const { code, reason } = row.skipped
      return [
        ...sentences([`${codeWords(code)}: ${reason}`], 'warning'),
        ...(row.overrulable === null
          ? []
          : sentences(Object.values(codeExplanation(row.overrulable, 'plan')), 'plain')),
      ]
    }
    case 'aside':
      return sentences([row.why], 'plain')
  }
}
