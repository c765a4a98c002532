import { missingAcknowledgements } from '../assessment/plan/election-policy.js'
import type { Plan } from '../assessment/plan/plan.js'
import type { BrokerChange } from '../assessment/saved-plan.js'
import { type PreviewedRequest, requestLines } from '../election/apply/requests-preview.js'
import { partitionName } from '../kafka/cluster/snapshot.js'
import { count, counted, durationText } from '../lib/text/wording.js'
import { byTopic, listsEach, type Remark, reasonLines } from './grouping.js'
import type { TextLine } from './lines.js'
import { kipPlanView, notPlannedView, planView, type ShownTerms, termsView } from './plan.js'
import { documentText } from './render.js'

export interface PlanTextOptions {
  /** The terminal's width, or null for a pipe. */
  readonly width: number | null
  /** Whether to list every partition and warning. */
  readonly all: boolean
}

/** A plan for stdout. In a pipe it omits why partitions are skipped, because scripts get that on stderr. */
export function planText(plan: Plan, page: PlanTextOptions, terms?: ShownTerms | 'kip'): TextLine[] {
  const view = terms === 'kip' ? kipPlanView(plan, page.all) : planView(plan, terms, page.all)
  return [...documentText([...view, ...(page.width === null ? [] : notPlannedView(plan, page.all))], page), '']
}

/** Whether every risk of the plan has been accepted. */
export function isAcknowledged(terms: ShownTerms): boolean {
  return missingAcknowledgements(terms, terms.isAccepted).length === 0
}

export function termsText(terms: ShownTerms): TextLine[] {
  return documentText(termsView(terms), { width: null, all: true })
}

/** Says when the plan was made, and which brokers have changed their state since. */
export function ageText({ createdAt }: Plan, now: Date, changes: readonly BrokerChange[]): string {
  const since = changes.map(({ broker, is }) => `broker ${broker} ${is === 'up' ? 'came up' : `went ${is}`}`)
  return `This plan was made ${durationText(now.getTime() - createdAt.getTime())} ago (${createdAt.toISOString()}); the figures below are from that time.${since.length === 0 ? '' : ` Since then: ${since.join(', ')}.`}`
}

/**
 * Counts the partitions of a saved plan that are stale. The reasons follow on a terminal. Scripts get them on stderr.
 */
export function staleText(stale: readonly Remark[], planned: number, { width, all }: PlanTextOptions): string[] {
  if (stale.length === 0) return []
  const lines = width === null ? [] : reasonLines(stale, all, (one) => `${partitionName(one)}: ${one.text}`)
  return [
    `CHANGED SINCE THE PLAN, and skipped by elect: ${count(stale.length)} of ${counted(planned, 'partition')}`,
    ...lines.map((line) => `  ${line}`),
  ]
}

/**
 * Lists the requests that would be sent. A request with many partitions shows only a count for each topic.
 * `acknowledged` means that every risk has been accepted.
 */
export function requestsText(
  requests: readonly PreviewedRequest[],
  { all, acknowledged = true }: Pick<PlanTextOptions, 'all'> & { readonly acknowledged?: boolean },
): string[] {
  if (requests.length === 0) return ['Nothing would be sent.']
  const when = acknowledged
    ? 'after the cluster is read again'
    : 'once you have accepted the risks and the cluster is read again'
  return [
    `These requests would be sent, in this order, ${when}:`,
    ...requests.flatMap((request) => {
      const partitions = request.api === 'ElectLeaders' ? request.partitions : request.orders
      const lines = requestLines(request)
      if (listsEach(partitions.length, all)) return lines
      const [head = ''] = lines
      const topics = byTopic<{ topic: string; partition: number }>([...partitions])
      return [
        head,
        ...topics.slice(0, 3).map(([topic, some]) => `  ${topic}: ${counted(some.length, 'partition')}`),
        ...(topics.length > 3 ? [`  and ${counted(topics.length - 3, 'other topic')}`] : []),
      ]
    }),
    ...(requests.some(
      (request) => !listsEach((request.api === 'ElectLeaders' ? request.partitions : request.orders).length, all),
    )
      ? ['(--all names every partition in them)']
      : []),
  ].map((line, index) => (index === 0 ? line : `  ${line}`))
}
