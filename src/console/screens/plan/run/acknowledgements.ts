import type { Assessment } from '../../../../assessment/assessment.js'
import { codeWords, needDecision } from '../../../../assessment/plan/code-words.js'
import type { WantedAcknowledgement } from '../../../../assessment/plan/election-policy.js'
import {
  acknowledgementReason,
  electionTerms,
  holdersOfMore,
  type IsAccepted,
} from '../../../../assessment/plan/election-policy.js'
import { onlyOnDisks, totalLossLines } from '../../../../assessment/plan/loss-summary.js'
import type { AcknowledgedCode, Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { lostLogsOf } from '../../../../assessment/plan-of.js'
import { previewRequests } from '../../../../election/apply/requests-preview.js'
import { groupByTopic, INTERNAL_TOPICS, partitionName } from '../../../../kafka/cluster/snapshot.js'
import { internalLossWarning } from '../../../../kafka/cluster/system-topics.js'
import { counted } from '../../../../lib/text/wording.js'
import type { Election } from '../../../../recovery/drive/election.js'
import { wholeNumber } from '../../../../views/layout/amounts.js'
import type { Line } from '../../../../views/layout/line.js'
import type { Sentence } from '../../../../views/layout/sentence.js'
import type { ConsoleData } from '../../../model/console-data.js'
import type { OpenedPlan } from '../../../model/opened-plan.js'
import { lossOf, lostText, partitionsText } from '../draft/plan-words.js'
import { savingSentences } from '../draft/salvage-words.js'
import { sentOfPlan } from './runs.js'

/** What electing these partitions of the open plan needs, and what of it the operator has typed already. */
export function termsIn(
  assessment: Assessment,
  { acknowledged, scope }: Pick<OpenedPlan, 'acknowledged' | 'scope'>,
  plan: Pick<Plan, 'partitions'>,
): Election['terms'] {
  // In the plan for a repair, as on the command line, the broker's logs are lost with its directory.
  const { whileDown, gone = [] } = scope
  const repaired = whileDown === undefined ? [] : [[whileDown, new Set(scope.partitions.map(partitionName))] as const]
  const lost = lostLogsOf(assessment, new Map(repaired))
  const terms = electionTerms(plan, { alarms: assessment.view.alarms, lost, tool: 'kafka-recovery' })
  // That these brokers are gone was typed when it was planned: it is not asked twice.
  const isKnownGone: IsAccepted = (code, planned) =>
    code === 'betterMissing' && holdersOfMore(planned, lost).every((broker) => gone.includes(broker))
  // A text that was typed for a part of the partitions does not count for the set that is listed now.
  const typed = terms.wanted.filter(({ code, partitions }) =>
    partitions.every((planned) => acknowledged.get(code)?.has(partitionName(planned)) || isKnownGone(code, planned)),
  )
  const isAccepted: IsAccepted = (code, planned) => typed.some((one) => one.code === code) || isKnownGone(code, planned)
  return { ...terms, isAccepted }
}

/** The text of the question about one risk. */
export function riskWords({ code, partitions }: WantedAcknowledgement): Sentence[] {
  const reasons = code === 'internalTopic' ? byTopic(partitions) : partitions.map((one) => reasonOf(code, one))
  return [
    { sentence: whyAsked(code, partitionsText(partitions.length)) },
    ...reasons.map((sentence): Sentence => ({ sentence, token: 'warning', hanging: '  ' })),
  ]
}

function whyAsked(code: AcknowledgedCode, many: string): string {
  switch (code) {
    case 'internalTopic':
      return `${many} of internal topics: consumer offsets or transactions can go back to an earlier state.`
    case 'committedLoss':
      return `${many}: COMMITTED data is lost.`
    case 'salvageIncomplete':
      return `The salvage of ${many} is incomplete. Nothing was elected yet.`
    case 'betterMissing':
      return `${many}: a replica that cannot be elected may hold more. The records that only it holds are lost.`
    default:
      return `${many}: skipped as ${codeWords(code)} unless you decide otherwise; a leader was chosen anyway.`
  }
}

/** With this set acknowledged. */
export function withAcknowledged(
  plan: OpenedPlan,
  code: AcknowledgedCode,
  partitions: readonly { readonly topic: string; readonly partition: number }[],
): OpenedPlan {
  const names = new Set([...(plan.acknowledged.get(code) ?? []), ...partitions.map(partitionName)])
  return { ...plan, acknowledged: new Map(plan.acknowledged).set(code, names) }
}

/** "__consumer_offsets: 1 3 4 7" for each topic, then the consequences that the heading does not cover. */
function byTopic(partitions: readonly PlannedPartition[]): string[] {
  const topics = [...groupByTopic(partitions)]
  return [
    ...topics.map(([topic, some]) => `${topic}: ${some.map((one) => one.partition).join(' ')}`),
    ...topics.flatMap(([topic]) => (INTERNAL_TOPICS.has(topic) ? [] : internalLossWarning(topic))),
  ]
}

function reasonOf(code: AcknowledgedCode, planned: PlannedPartition): string {
  return `${partitionName(planned)}: ${acknowledgementReason(code, planned)}`
}

/** The text above the phrase that confirms an election. */
export function lastWords(
  data: ConsoleData,
  { target, now, scope, planId }: OpenedPlan,
  plan: Plan,
  salvageFolder: string | null,
  timeoutMs: number,
): (Line | Sentence)[] {
  const { partitions, skipped } = plan
  const how =
    target === null || 'problem' in target
      ? ''
      : ` by ${counted(previewRequests(plan, target, { timeoutMs }).length, 'request')} to ${target.to}`
  const leftOut = now?.changed.size ?? 0
  const notIncluded = `Not included: ${needDecision(skipped.length)}, ${wholeNumber(leftOut)} changed since they were seen.`
  return [
    // First: where there is little room the end is cut.
    ...gravest(partitions).map((text): Sentence => ({ sentence: text, token: 'warning' })),
    {
      sentence: `This elects leaders for ${partitionsText(partitions.length)} (${scope.title})${how}. Lost at least: ${lostText(lossOf(partitions))}.`,
    },
    ...savingSentences(partitions, salvageFolder, data.watched.snapshot?.logDirs ?? null),
    ...(skipped.length + leftOut > 0 ? [{ sentence: notIncluded }] : []),
    sentOfPlan(data, planId),
  ]
}

/** What must not be overlooked even where the plan is long: committed data that is lost, who may hold more, what was chosen by hand. */
function gravest(partitions: readonly PlannedPartition[]): string[] {
  const committed = partitions.reduce((sum, { committedAtLeast }) => sum + committedAtLeast, 0)
  const awaiting = partitions.filter(({ warnings }) => warnings.some(({ code }) => code === 'betterMissing'))
  const hasMore = awaiting.filter((planned) => onlyOnDisks(planned).length > 0).length
  const mayHaveMore = awaiting.length - hasMore
  const byHand = partitions.filter((one) => one.byHand).length
  return [
    ...(committed > 0 ? [`COMMITTED data is lost: at least ${wholeNumber(committed)} offsets.`] : []),
    ...totalLossLines(partitions),
    ...(hasMore > 0 ? [`For ${partitionsText(hasMore)} the disk of a stopped broker holds more.`] : []),
    ...(mayHaveMore > 0
      ? [
          `For ${partitionsText(mayHaveMore)} an unread replica probably holds more. That data is lost when the replica returns.`,
        ]
      : []),
    ...(byHand > 0 ? [`Chosen by hand: ${wholeNumber(byHand)}.`] : []),
  ]
}
