import { codeWords, needDecision } from '../../../../assessment/plan/code-words.js'
import { electText, refusedText } from '../../../../assessment/plan/election-policy.js'
import { electionRefusal } from '../../../../assessment/plan/election-refusal.js'
import { onlyOnDisks, totalLossLines } from '../../../../assessment/plan/loss-summary.js'
import type { AcknowledgedCode, Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { previewRequests } from '../../../../election/apply/requests-preview.js'
import { cutsRecords } from '../../../../salvage/take/expected-salvage.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { wholeNumber } from '../../../engine/layout/amounts.js'
import type { Line } from '../../../engine/layout/line.js'
import type { Sentence } from '../../../engine/layout/sentence.js'
import { type ConsoleData, confirmedIn } from '../../../model/console-data.js'
import { type OpenedPlan, planToElect } from '../../../model/opened-plan.js'
import { salvageFolderFor } from '../../../model/saving-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { findLeftOrders } from '../../restore/left-orders.js'
import { askTarget, changePlan } from '../draft/open-plan.js'
import { lossOf, lostText, partitionsText } from '../draft/plan-words.js'
import { savingSentences } from '../draft/salvage-words.js'
import { type Acknowledgement, missingAcknowledgement, termsIn, withAcknowledged } from './acknowledgements.js'
import { sentOfPlan } from './sent-so-far.js'

type Control = ConsoleControl<ConsoleData>

/**
 * From the plan on the screen to the run: what forbids it, the acknowledgements that are missing, then the text that confirms it.
 * What is applied is the plan as it stood when that text was asked for; each partition is checked again before anything is sent.
 * Up to the first question nothing is waited for: keys that come right after the one that asked for it must find the question there.
 */
export async function confirmAndApply(control: Control, services: ConsoleServices): Promise<void> {
  if (services.runs.isBusy(control)) return
  const planId = control.data.plan?.planId
  if (planId === undefined) return
  for (;;) {
    const ready = readyToElect(control, planId)
    if (ready === null) return
    const { toElect, opened, diagnosis } = ready
    const refusal = refusalOf(control.data, services, opened, opened.target, toElect)
    if (refusal !== null) return control.notice(refusal, 'danger')
    const missing = missingAcknowledgement(control.data, termsIn(control.data, opened.scope, toElect), opened)
    if (missing !== null) {
      if ((await askFor(control, missing)) === null) return
      changePlan(control, planId, (plan) => withAcknowledged(plan, missing.code, missing.partitions))
      continue
    }
    const folder =
      control.data.saving.first && cutsRecords(toElect.partitions)
        ? salvageFolderFor(control.data.saving, toElect, services.salvagesFolder, new Date())
        : null
    const text = electText(toElect.partitions.length, confirmedIn(control.data))
    const typed = await control.ask({
      label: `Type: ${text}`,
      expected: text,
      body: lastWords(ready, services, control.data, folder),
    })
    if (typed === null) return
    return services.runs.start(control, {
      plan: toElect,
      title: opened.scope.title,
      context: diagnosis.context,
      salvageFolder: folder,
      async lookAgain() {
        const [now] = await Promise.all([askTarget(services.cluster), findLeftOrders(control, services)])
        if ('problem' in now) return { refusal: now.problem }
        const refusal = refusalOf(control.data, services, opened, now, toElect)
        return refusal === null ? { mode: now.capabilities.mode } : { refusal }
      },
    })
  }
}

function askFor(control: Control, { code, text, partitions, reasons }: Acknowledgement): Promise<string | null> {
  const why = whyAsked(code, partitionsText(partitions.length))
  const body = [
    { sentence: why },
    ...reasons.map((reason): Sentence => ({ sentence: reason, token: 'warning', hanging: '  ' })),
  ]
  return control.ask({ label: `Type: ${text}`, expected: text, body })
}

function whyAsked(code: AcknowledgedCode, many: string): string {
  switch (code) {
    case 'internalTopic':
      return `${many} of internal topics: consumer offsets or transactions can go back to an earlier state.`
    case 'committedLoss':
      return `${many}: COMMITTED data is lost.`
    case 'salvageIncomplete':
      return `${many}: some of what is cut could not be saved.`
    case 'betterMissing':
      return `${many}: a replica that cannot be elected may hold more. The records that only it holds are lost.`
    default:
      return `${many}: skipped as ${codeWords(code)} unless you decide otherwise; a leader was chosen anyway.`
  }
}

export function readyToElect(control: Control, planId: string) {
  const { plan: opened, diagnosis } = control.data
  if (opened?.planId !== planId || opened.now === null || diagnosis === null) return null
  const toElect = planToElect(opened.now)
  if (toElect.partitions.length > 0) return { opened, diagnosis, toElect }
  const why = nothingToElect(control.data)
  if (why !== null) control.notice(why, 'warning')
  return null
}

/** Why a plan that is open elects nothing, as it stands now; null: it does, or none is open. */
export function nothingToElect({ plan }: Pick<ConsoleData, 'plan'>): string | null {
  if (plan?.now == null || planToElect(plan.now).partitions.length > 0) return null
  const { changed, selection } = plan.now
  const why =
    changed.size > 0
      ? 'c updates the plan'
      : selection.plan.skipped.length > 0
        ? 'what is planned needs your decision; the list says why'
        : 'none of it is planned'
  return `There is nothing to elect: ${why}.`
}

/** Why this must not be applied now, one line; null: nothing forbids it. */
export function refusalOf(
  data: ConsoleData,
  { method }: ConsoleServices,
  { scope }: Pick<OpenedPlan, 'scope'>,
  target: OpenedPlan['target'],
  plan: Plan,
): string | null {
  const { diagnosis, watched, place, unfinished } = data
  if (watched.snapshot === null || diagnosis === null) return 'the cluster has not been read yet'
  if (target !== null && 'problem' in target) return target.problem
  // What is not known yet is asked for after the confirmation, and then it counts.
  const capabilities = target?.capabilities ?? { method: 'reorder', mayElect: null }
  const refusal = electionRefusal(watched.snapshot, capabilities, {
    readOnly: place.readOnly,
    method,
    unfinished,
    whileDown: scope.whileDown ?? null,
  })
  if (refusal?.reason === 'unfinishedJournal') return `${refusal.text}; R shows what would be restored`
  if (refusal !== null) return refusal.text
  const { refused } = termsIn(data, scope, plan)
  const text = refusedText(refused)
  return text === null
    ? null
    : `${text}, or take ${refused.length === 1 ? 'it' : 'them'} out (:take out what an alarm is about)`
}

function lastWords(
  { opened, toElect }: NonNullable<ReturnType<typeof readyToElect>>,
  services: ConsoleServices,
  data: ConsoleData,
  salvageFolder: string | null,
): (Line | Sentence)[] {
  const { partitions, skipped } = toElect
  const { target } = opened
  const how =
    target === null || 'problem' in target
      ? ''
      : ` by ${requestsText(previewRequests(toElect, target, { timeoutMs: services.requestTimeoutMs }).length)} to ${target.to}`
  const leftOut = opened.now === null ? 0 : opened.now.changed.size
  return [
    // First: where there is little room the end is cut.
    ...gravest(partitions).map((text): Sentence => ({ sentence: text, token: 'warning' })),
    {
      sentence: `This elects leaders for ${partitionsText(partitions.length)} (${opened.scope.title})${how}. Lost at least: ${lostText(lossOf(partitions))}.`,
    },
    ...savingSentences(partitions, salvageFolder, data.watched.snapshot?.logDirs ?? null),
    ...(skipped.length + leftOut > 0
      ? [
          {
            sentence: `Not included: ${needDecision(skipped.length)}, ${wholeNumber(leftOut)} changed since they were seen.`,
          },
        ]
      : []),
    sentOfPlan(data, opened.planId),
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

function requestsText(number: number): string {
  return `${wholeNumber(number)} ${number === 1 ? 'request' : 'requests'}`
}
