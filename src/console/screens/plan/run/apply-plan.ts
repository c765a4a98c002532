import type { Assessment } from '../../../../assessment/assessment.js'
import { electText, refusedText } from '../../../../assessment/plan/election-policy.js'
import type { Plan } from '../../../../assessment/plan/plan.js'
import { countsInWords } from '../../../../election/apply/report.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { brokerList, capitalized } from '../../../../lib/text/wording.js'
import {
  DeclinedError,
  type Elected,
  type Election,
  refusalOf,
  runElection,
  saveCut,
} from '../../../../recovery/drive/election.js'
import type { Answer, Confirmation, DriveEvent, Operator } from '../../../../recovery/drive/operator.js'
import { salvageTotals, savedText } from '../../../../salvage/report.js'
import { cutsRecords } from '../../../../salvage/take/expected-salvage.js'
import { wholeNumber } from '../../../../views/layout/amounts.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { drivePortsIn, inShift, type Shift } from '../../../drive/shift.js'
import { type ConsoleData, confirmedIn } from '../../../model/console-data.js'
import { type OpenedPlan, planToElect } from '../../../model/opened-plan.js'
import { afterDriveEvent, newRun } from '../../../model/run-progress.js'
import { salvageFolderFor } from '../../../model/saving-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { newList } from '../../../state/list-state.js'
import { findLeftOrders } from '../../restore/left-orders.js'
import { changePlan, PLAN_SCREEN } from '../draft/open-plan.js'
import { partitionsText } from '../draft/plan-words.js'
import { cutOfPlan } from '../draft/salvage-words.js'
import { lastWords, riskWords, termsIn, withAcknowledged } from './acknowledgements.js'
import { REPORT_SCREEN } from './runs.js'

type Control = ConsoleControl<ConsoleData>

/** The plan on the screen, without what has changed since it was seen. */
interface Ready {
  readonly opened: OpenedPlan
  readonly assessment: Assessment
  readonly plan: Plan
}

/** Null: there is nothing to elect, and a notice says why. */
function readyPlan(control: Control): Ready | null {
  const { plan: opened, steps } = control.data
  if (opened?.now == null) return null
  const why = steps.assessment === null ? 'The cluster has not been read yet.' : nothingToElect(control.data)
  if (why !== null) control.notice(why, 'warning')
  return why !== null || steps.assessment === null
    ? null
    : { opened, assessment: steps.assessment, plan: planToElect(opened.now) }
}

/** Why the open plan elects nothing. Null: it elects something, or none is open. */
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

/** What the brokers offer until they have said it. It is read again after the confirmation. */
const ASSUMED = { mode: 'unknown', method: 'reorder', mayElect: null } as const

/** The election of the plan on the screen. Null: something forbids it, and a notice says what. */
export function electionOnScreen(
  control: Control,
  services: ConsoleServices,
  readOnly = control.data.place.readOnly,
): { readonly election: Election; readonly opened: OpenedPlan } | null {
  const ready = readyPlan(control)
  if (ready === null) return null
  const { opened, assessment, plan } = ready
  const { saving, unfinished, watched } = control.data
  const { target, scope } = opened
  const refuse = (text: string): null => {
    control.notice(text, 'danger')
    return null
  }
  if (target !== null && 'problem' in target) return refuse(target.problem)
  const isSaved = saving.first && cutsRecords(plan.partitions)
  const election: Election = {
    plan,
    context: assessment.view.planning,
    snapshot: watched.snapshot ?? assessment.view.snapshot,
    capabilities: target?.capabilities ?? ASSUMED,
    method: services.method,
    unfinished,
    whileDown: scope.whileDown,
    terms: termsIn(assessment, opened, plan),
    saving: isSaved ? { folder: salvageFolderFor(saving, plan, services.salvagesFolder, new Date()) } : null,
    recoveryDurationMs: services.recoveryDurationMs,
    read: () => services.live.assessNow(),
  }
  const refusal = refusalOf(readOnly, election)
  if (refusal?.reason === 'unfinishedJournal') return refuse(`${refusal.text}; R shows what would be restored`)
  if (refusal !== null) return refuse(refusal.text)
  // A command skips what an alarm is about. Here the plan can be changed first, so nothing is left out unseen.
  const { refused } = election.terms
  const alarmed = refusedText(refused)
  if (alarmed === null) return { election, opened }
  return refuse(`${alarmed}, or take ${refused.length === 1 ? 'it' : 'them'} out (:take out what an alarm is about)`)
}

/** Elects the plan on the screen, as it is when the text that confirms it is asked for. */
export async function applyPlan(control: Control, services: ConsoleServices): Promise<void> {
  let hasChanged = false
  await inShift(control, services, async (shift) => {
    const ready = electionOnScreen(control, services)
    if (ready === null) return
    const { election, opened } = ready
    const { planId, scope } = opened
    const folder = election.saving?.folder ?? null
    const base = planOperator(control, shift)
    const confirm = async (request: Confirmation): Promise<Answer> => {
      if (request.kind === 'risk' && request.wanted.code !== 'salvageIncomplete') {
        const { code, partitions } = request.wanted
        if (!(await shift.typed(request.phrase, riskWords(request.wanted)))) return 'no'
        changePlan(control, planId, (plan) => withAcknowledged(plan, code, partitions))
        const { plan: shown } = control.data
        hasChanged = shown?.planId === planId && shown.now !== opened.now
        return shown?.now === opened.now ? 'yes' : 'no'
      }
      if (request.kind !== 'election') return base.confirm(request)
      const phrase = electText(request.plan.partitions.length, confirmedIn(control.data))
      const body = lastWords(control.data, opened, request.plan, folder, services.requestTimeoutMs)
      return (await shift.typed(phrase, body)) && beginRun(control, shift, request.plan, scope.title, folder)
        ? 'yes'
        : 'no'
    }
    try {
      const elected = await runElection(drivePortsIn(control.data, services), election, { ...base, confirm })
      showReport(control, shift, elected, scope.title)
    } catch (error) {
      if (!shift.isHeld) return error instanceof DeclinedError ? undefined : Promise.reject(error)
      endRun(control, shift)
      const why = shift.stop.aborted ? 'stopped' : errorText(error).replace(/; nothing was sent$/, '')
      const kept = control.data.saving.open?.path === folder ? `. What was saved is in ${folder}.` : ''
      const isMeant = shift.stop.aborted || error instanceof DeclinedError
      control.notice(`Nothing was elected: ${why}${kept}`, isMeant ? 'warning' : 'danger')
    }
    // A run that lost the cluster leaves its assignments to `restore`: said at once, and not only at the next start.
    await findLeftOrders(control, services)
  })
  // The plan follows the cluster. The acknowledgement is kept, and the questions go on about the plan as it is now.
  if (hasChanged) await applyPlan(control, services)
}

/** Saves what the plan on the screen would cut, and elects nothing. It asks first, since brokers read their disks for it. */
export function saveOnly(control: Control, services: ConsoleServices): Promise<void> {
  return inShift(control, services, async (shift) => {
    const ready = readyPlan(control)
    if (ready === null) return
    const { plan, opened } = ready
    if (!cutsRecords(plan.partitions)) return control.notice('This plan cuts nothing that can be saved.', 'muted')
    const folder = salvageFolderFor(control.data.saving, plan, services.salvagesFolder, new Date())
    const cut = `This plan would cut ${cutOfPlan(plan.partitions)}. The records are saved to ${folder}, and nothing is elected.`
    const load = 'Brokers read the records from their disks. A broker with a failed log directory is not asked.'
    const label = 'Type y to save these records, or anything else to cancel:'
    const answer = await control.ask({ label, expected: 'y', body: [{ sentence: cut }, { sentence: load }] })
    if (answer === null || !beginRun(control, shift, plan, opened.scope.title, folder)) return
    const saving = saveCut(drivePortsIn(control.data, services), plan, { folder }, planOperator(control, shift))
    const report = await saving.catch((error: unknown) => {
      endRun(control, shift)
      throw error
    })
    const text = `${savedText(salvageTotals(report))} in ${folder}`
    const entry = { at: new Date(), text: `salvage: ${text}` }
    endRun(control, shift, ({ saving, ran }) => ({ saving: { ...saving, alone: report }, ran: [...ran, entry] }))
    const [first, ...others] = report.partitions.filter(({ incomplete }) => incomplete !== null)
    if (first === undefined) return control.notice(`Saved, nothing elected: ${text}`, 'ok')
    const why = `${partitionName(first)}: ${first.incomplete}${others.length === 0 ? '' : `, and ${others.length} more`}`
    control.notice(
      `Saved in part, nothing elected. ${why}. The salvage is in ${folder}: press w to continue it.`,
      'warning',
    )
  })
}

/** The person at the Plan screen during a run: sees its progress, and decides about what could not be saved. */
export function planOperator(
  control: Control,
  shift: Shift,
): Pick<Operator, 'deliberates' | 'stop' | 'confirm' | 'progress'> {
  return {
    deliberates: true,
    stop: shift.stop,
    async confirm(request) {
      if (request.kind === 'failingBrokers') {
        const brokers = brokerList(request.brokers)
        const risk = `${capitalized(brokers)} ${request.brokers.length === 1 ? 'was' : 'were'} not read: a log directory there has failed, or may have. Reading the other directories can take them offline, too.`
        const body = [
          { sentence: risk, token: 'warning' as const },
          { sentence: `Type the text to save what ${brokers} would lose anyway.` },
        ]
        return (await shift.typed(request.phrase, body, 'go on without it')) ? 'yes' : 'skip'
      }
      if (request.kind !== 'risk') return 'no'
      const { wanted, others, phrase } = request
      if (await shift.typed(phrase, riskWords(wanted), 'do not accept it')) return 'yes'
      const body = [{ sentence: `Elect only what was saved whole: ${partitionsText(others)}?` }]
      return others > 0 && (await shift.typed(electText(others, confirmedIn(control.data)), body)) ? 'skip' : 'no'
    },
    progress(event) {
      if (event.type === 'electing') shift.electing(event.plan.partitions)
      if (event.type === 'warning') control.notice(capitalized(event.text), 'warning')
      control.update((data) => afterEventIn(data, event), event.type === 'electing' ? 'now' : 'soon')
    },
  }
}

function afterEventIn(before: ConsoleData, event: DriveEvent): ConsoleData {
  const data = { ...before, run: before.run && afterDriveEvent(before.run, event, new Date()) }
  if (event.type === 'election' && event.event.type === 'request')
    return { ...data, requestsSent: data.requestsSent + 1 }
  if (event.type === 'warning') return { ...data, ran: [...data.ran, { at: new Date(), text: event.text }] }
  // Until an election follows, the next run of the plan goes on in the same folder.
  if (event.type === 'electing' && data.run?.salvage != null) return { ...data, saving: { ...data.saving, open: null } }
  if (event.type !== 'saving' || data.run === null) return data
  const open = { planId: data.run.plan.planId, path: event.folder, partitions: event.plan.partitions }
  return { ...data, saving: { ...data.saving, open } }
}

/** False: other work has begun during the question. */
function beginRun(control: Control, shift: Shift, plan: Plan, title: string, folder: string | null): boolean {
  shift.hold()
  if (shift.isHeld) control.update((data) => ({ ...data, run: newRun(plan, title, new Date(), folder) }), 'now')
  return shift.isHeld
}

function endRun(
  control: Control,
  shift: Shift,
  result: (data: ConsoleData) => Partial<ConsoleData> = () => ({}),
): void {
  shift.release()
  control.update((data) => ({ ...data, ...result(data), run: null }), 'now')
}

function showReport(control: Control, shift: Shift, { problems, ...elected }: Elected, title: string): void {
  const entry = { at: elected.endedAt, text: sentText(elected) }
  endRun(control, shift, ({ sent }) => ({ finished: { ...elected, title }, sent: [...sent, entry] }))
  // Its rows are others than those of the report before: the cursor begins at what went wrong.
  control.changeList(newList, { screen: REPORT_SCREEN, params: {} })
  if (control.ui.stack.at(-1)?.screen === PLAN_SCREEN && control.ui.overlay === null) control.open(REPORT_SCREEN)
  else control.notice('The recovery has finished: the report is at [4] Plan, r', 'warning')
  if (problems.length > 0) control.notice(problems.join('; '), 'danger')
}

/** "Elected 37 of 40: 2 failed, 1 stale (plan 1f3a2b4c)." What matters most comes first: a list may cut the end. */
function sentText({ plan, report }: Pick<Elected, 'plan' | 'report'>): string {
  const { elected = 0, ...others } = report.summary
  const rest = countsInWords(others, wholeNumber)
  const what = `Elected ${wholeNumber(elected)} of ${wholeNumber(plan.partitions.length)}${rest.length === 0 ? '' : `: ${rest.join(', ')}`}`
  return `${what} (plan ${plan.planId.slice(0, 8)}).`
}
