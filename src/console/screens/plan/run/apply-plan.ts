import type { Assessment } from '../../../../assessment/assessment.js'
import { ruledOutBy } from '../../../../assessment/missing-replicas.js'
import { electionTerms, electText, refusedText } from '../../../../assessment/plan/election-policy.js'
import { worstFirst } from '../../../../assessment/plan/gravity.js'
import type { Plan, PlannedPartition } from '../../../../assessment/plan/plan.js'
import { countsInWords, isDone } from '../../../../election/apply/report.js'
import { readingDanger } from '../../../../kafka/cluster/failed-directories.js'
import { partitionName } from '../../../../kafka/cluster/snapshot.js'
import { errorText } from '../../../../lib/text/error-text.js'
import { brokerList, capitalized, count, counted } from '../../../../lib/text/wording.js'
import {
  type CompletedElection,
  DeclinedError,
  type ElectionJob,
  runElection,
  saveRecordsToBeTruncated,
  whyElectionIsRefused,
} from '../../../../recovery/drive/perform/election.js'
import {
  type ConfirmationAnswer,
  type ConfirmationRequest,
  type DriveEvent,
  type Operator,
  untilStopped,
} from '../../../../recovery/drive/ports/operator.js'
import { runByThisUser } from '../../../../recovery/history/kept-run.js'
import { salvageTotals, savedText } from '../../../../salvage/report.js'
import { cutBrokers, cutsRecords, expectedSalvage } from '../../../../salvage/take/expected-salvage.js'
import { cutText } from '../../../../salvage/take/saving-words.js'
import { type Document, section, sentences, table } from '../../../../views/document.js'
import { electionSummary, electionTitle, risksText, unsavedView } from '../../../../views/election.js'
import type { Column } from '../../../../views/layout/columns.js'
import { LOSS_COLUMNS, type ShownSaving, warningWords } from '../../../../views/plan.js'
import { riskSentences, riskText } from '../../../../views/risks.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { drive } from '../../../drive/operator.js'
import { drivePortsIn } from '../../../drive/shift.js'
import { type ConsoleData, confirmedIn } from '../../../model/console-data.js'
import { planToElect } from '../../../model/opened-plan.js'
import { salvageFolderFor } from '../../../model/saving-state.js'
import type { ConsoleServices } from '../../../model/services.js'
import { newList } from '../../../state/list-state.js'
import { type Question, topView } from '../../../state/ui-state.js'
import { RECOVERY_SCREEN } from '../../listing/open-recovery.js'
import { findLeftOrders } from '../../restore/left-orders.js'
import { PLAN_SCREEN } from '../draft/open-plan.js'
import { REPORT_SCREEN } from './runs.js'

type Control = ConsoleControl<ConsoleData>

/** The risks of electing these partitions of the open plan. Its confirmation accepts them, and nothing before that. */
export function termsIn(assessment: Assessment | null, plan: Plan): ElectionJob['terms'] {
  const isRuledOut = ruledOutBy(assessment)
  const terms = electionTerms(plan, { alarms: assessment?.reading.alarms ?? [], isRuledOut, tool: 'kafka-recovery' })
  return { ...terms, isAccepted: () => false }
}

/** By the log directories as they were read last. The salvage asks each broker again before it reads it. */
export function savingIn({ watched }: ConsoleData, { partitions }: Plan, folder: string | null): ShownSaving {
  const failed = watched.snapshot?.logDirs?.filter(({ state }) => state !== 'online') ?? []
  const dangers = (failed.length === 0 ? [] : cutBrokers(partitions)).flatMap((broker) => {
    const logDirs = failed.filter((dir) => dir.broker === broker)
    const danger = readingDanger(broker, { kind: 'read', logDirs, topics: new Set() })
    return danger === null ? [] : [[broker, danger] as const]
  })
  return {
    expected: expectedSalvage(partitions, new Map(dangers)),
    folder,
    howToSave: 'S on the Plan screen saves them',
    howToRead: () => 'you allow it in the question that follows',
  }
}

/** Why the open plan elects nothing. Null: it elects something, or none is open. */
export function nothingToElect({ plan }: Pick<ConsoleData, 'plan'>): string | null {
  if (plan?.now == null || planToElect(plan.now).partitions.length > 0) return null
  const { changed, selection } = plan.now
  if (changed.size > 0) return 'There is nothing to elect: c updates the plan.'
  const why =
    selection.plan.skipped.length > 0
      ? 'what is planned needs your decision; the list says why'
      : 'the plan has no leader for any partition'
  return `There is nothing to elect: ${why}.`
}

/** What the brokers offer until they have said it. It is read again after the confirmation. */
const ASSUMED = { mode: 'unknown', method: 'reorder', mayElect: null } as const

/** The election of the plan on the screen, without what has changed since it was seen. Null: a notice says what forbids it. */
function electionOnScreen(
  control: Control,
  services: ConsoleServices,
  readOnly = control.data.place.readOnly,
): ElectionJob | null {
  const { plan: opened, steps, saving, unfinished, watched } = control.data
  const refuse = (text: string): null => {
    control.notice(text, 'danger')
    return null
  }
  if (opened?.now == null || steps.assessment === null) return refuse('The cluster has not been read yet.')
  const { target } = opened
  const problem = nothingToElect(control.data)
  if (problem !== null) return refuse(problem)
  if (target !== null && 'problem' in target) return refuse(target.problem)
  const plan = planToElect(opened.now)
  const isSaved = saving.first && cutsRecords(plan.partitions)
  const election: ElectionJob = {
    plan,
    context: steps.assessment.reading.planning,
    snapshot: watched.snapshot ?? steps.assessment.reading.snapshot,
    capabilities: target?.capabilities ?? ASSUMED,
    method: services.method,
    unfinished,
    terms: termsIn(steps.assessment, plan),
    saving: isSaved ? { folder: salvageFolderFor(control.data, plan, services.salvagesFolder, new Date()) } : null,
    recoveryDurationMs: services.recoveryDurationMs,
    read: () => services.live.assessNow(),
    isOwnStep: true,
  }
  const refusal = whyElectionIsRefused(readOnly, election)
  if (refusal?.reason === 'unfinishedJournal') return refuse(`${refusal.text}; R shows what would be restored`)
  if (refusal !== null) return refuse(refusal.text)
  // A command skips what an alarm is about. Here the plan can be changed first, so nothing is left out unseen.
  const { refused } = election.terms
  const alarmed = refusedText(refused)
  if (alarmed === null) return election
  return refuse(`${alarmed}, or take ${refused.length === 1 ? 'it' : 'them'} out (:take out what an alarm is about)`)
}

const COLUMNS: readonly Column<PlannedPartition>[] = [
  ...LOSS_COLUMNS,
  { title: 'NOTES', min: 11, want: 'rest', drop: 1, cell: (planned) => warningWords(planned).join(', ') },
]

/** The one confirmation: totals and risks stay on the screen, above the table. */
function confirmationOf(data: ConsoleData, { plan, terms, saving }: ElectionJob): Typed {
  const shown = { plan, terms, cluster: confirmedIn(data), saving: savingIn(data, plan, saving?.folder ?? null) }
  const left = plan.skipped.length + (data.plan?.now?.changed.size ?? 0)
  const heading = `Worst first${left === 0 ? '' : `; ${count(left)} more on the Plan screen are NOT elected`}`
  const risks = risksText(shown)
  const expected = electText(plan.partitions.length, data.place.savedAs)
  return {
    title: `${electionTitle(shown)}${risks === null ? '' : `, and accept ${risks}`}`,
    body: [...electionSummary(shown), ...section(heading, table(COLUMNS, worstFirst(plan.partitions)))],
    label: `Type: ${expected}`,
    expected,
  }
}

/** Elects the plan on the screen. Its progress shows on the Recovery screen, and its report opens at the end. */
export async function applyPlan(control: Control, services: ConsoleServices): Promise<void> {
  const election = services.runs.isBusy(control) ? null : electionOnScreen(control, services)
  if (election === null) return
  const { plan, saving } = election
  const before = control.data.finished
  const title = `Elect leaders for ${counted(plan.partitions.length, 'partition')}.`
  await drive(control, services, { title }, async (operator) => {
    const base = planOperator(control, operator, plan)
    const confirm = async (request: ConfirmationRequest): Promise<ConfirmationAnswer> => {
      if (request.kind !== 'election') return base.confirm(request)
      if (!(await isTyped(control, operator, confirmationOf(control.data, election)))) return 'no'
      control.update((data) => ({ ...data, run: { plan, salvage: saving } }), 'now')
      return 'yes'
    }
    try {
      const { problems, ...elected } = await runElection(drivePortsIn(control.data, services), election, {
        ...base,
        confirm,
      })
      const text = sentText(elected)
      const finished = { ...elected, by: runByThisUser(), clusterName: control.data.place.name }
      control.update((data) => ({ ...data, finished, sent: [...data.sent, { at: elected.endedAt, text }] }))
      // What the plan left out was seen before. A partition whose save has failed is news.
      const isWhole = elected.report.outcome.every(
        (outcome) => isDone(outcome) || (outcome.result === 'skipped' && outcome.code !== 'salvageIncomplete'),
      )
      return { isDone: isWhole, text, notes: problems }
    } catch (error) {
      if (control.data.run === null) return error instanceof DeclinedError ? null : Promise.reject(error)
      const why = operator.stop.aborted ? 'stopped' : errorText(error).replace(/; nothing was sent$/, '')
      const { open } = control.data.saving
      const kept = open !== null && open.path === saving?.folder ? ` What was saved is in ${open.path}.` : ''
      return { isDone: false, text: `Nothing was elected: ${why}.${kept}` }
    } finally {
      control.update((data) => ({ ...data, run: null }))
    }
  })
  if (control.data.finished !== before) showReport(control)
  // A run that lost the cluster leaves its assignments to `restore`: said at once, and not only at the next start.
  await findLeftOrders(control, services)
}

function showReport(control: Control): void {
  control.changeList(newList, { screen: REPORT_SCREEN, params: {} })
  if (control.ui.overlay !== null || ![RECOVERY_SCREEN, PLAN_SCREEN].includes(topView(control.ui).screen)) {
    control.notice('The election has finished: r on the Plan screen (4) shows its report.', 'warning')
    return
  }
  control.switchTo(PLAN_SCREEN)
  control.open(REPORT_SCREEN)
}

/** "Elected 37 of 40: 2 failed, 1 stale (plan 1f3a2b4c)." What matters most comes first: a list may cut the end. */
function sentText({ plan, report }: Pick<CompletedElection, 'plan' | 'report'>): string {
  const { elected = 0, ...others } = report.summary
  const rest = countsInWords(others, count)
  const what = `Elected ${count(elected)} of ${count(plan.partitions.length)}${rest.length === 0 ? '' : `: ${rest.join(', ')}`}`
  return `${what} (plan ${plan.planId.slice(0, 8)}).`
}

/** Saves what the plan on the screen would truncate, and elects nothing. It asks first, since brokers read their disks for it. */
export async function saveOnly(control: Control, services: ConsoleServices): Promise<void> {
  const now = control.data.plan?.now
  const plan = now == null ? null : planToElect(now)
  if (plan === null || !cutsRecords(plan.partitions))
    return control.notice('This plan truncates nothing that can be saved.', 'muted')
  const folder = salvageFolderFor(control.data, plan, services.salvagesFolder, new Date())
  const body = sentences([
    `This plan would truncate ${cutText(expectedSalvage(plan.partitions))}. The records are saved to ${folder}, and nothing is elected.`,
    'Brokers read the records from their disks. A broker with a failed log directory is not asked.',
  ])
  await drive(control, services, { title: 'Save the records that the plan truncates.' }, async (operator) => {
    if (!(await isTyped(control, operator, { label: 'Save these records?', expected: 'y', body }))) return null
    operator.progress({ type: 'reading', text: `Saving to ${folder}.` })
    operator.stop.throwIfAborted()
    const report = await saveRecordsToBeTruncated(
      drivePortsIn(control.data, services),
      plan,
      { folder },
      planOperator(control, operator, plan),
    )
    control.update((data) => ({ ...data, saving: { ...data.saving, alone: report } }))
    const notes = report.partitions.flatMap((saved) =>
      saved.incomplete === null ? [] : `${partitionName(saved)}: ${saved.incomplete}`,
    )
    const text =
      notes.length === 0
        ? `Saved, nothing elected: ${savedText(salvageTotals(report))} in ${folder}`
        : `Saved in part, nothing elected. ${counted(notes.length, 'partition')} in ${folder} lack records: w on the Plan screen continues.`
    return { isDone: notes.length === 0, text, notes: notes.slice(0, 3) }
  })
}

type Typed = Partial<Question> & { readonly label: string; readonly expected: string }

async function isTyped(control: Control, { stop }: Pick<Operator, 'stop'>, question: Typed): Promise<boolean> {
  return !stop.aborted && (await untilStopped(control.ask(question), stop).catch(() => null)) !== null
}

type Elector = Pick<Operator, 'takesTimeToAnswer' | 'stop' | 'confirm' | 'progress'>

/** Adds to the console's operator the questions about what could not be saved, and notes where the run saves. */
export function planOperator(control: Control, operator: Elector, { planId }: Plan): Elector {
  const typed = (expected: string, body: Document, otherwise = 'cancel') =>
    isTyped(control, operator, { label: `Type: ${expected}`, expected, body, otherwise })
  return {
    ...operator,
    async confirm(request) {
      if (request.kind === 'failingBrokers') {
        const { brokers, phrase } = request
        const unread = `${capitalized(brokerList(brokers))} ${brokers.length === 1 ? 'was' : 'were'} not read, since a log directory there has failed, or may have.`
        const body = [...sentences([unread]), ...riskSentences([riskText('readFailingBroker')])]
        return (await typed(phrase, body, 'go on without it')) ? 'yes' : 'skip'
      }
      if (request.kind !== 'risk') return 'no'
      const { wanted, others, phrase } = request
      if (await typed(phrase, unsavedView(wanted, true), 'do not accept it')) return 'yes'
      const body = sentences([`Elect only what was saved whole: ${counted(others, 'partition')}?`])
      return others > 0 && (await typed(electText(others, control.data.place.savedAs), body)) ? 'skip' : 'no'
    },
    progress(event) {
      operator.progress(event)
      control.update((data) => afterEvent(data, event, planId))
    },
  }
}

function afterEvent(data: ConsoleData, event: DriveEvent, planId: string): ConsoleData {
  // Until an election follows, the next run of the plan goes on in the same folder.
  if (event.type === 'electing' && data.run?.salvage != null) return { ...data, saving: { ...data.saving, open: null } }
  if (event.type !== 'saving') return data
  return {
    ...data,
    saving: { ...data.saving, open: { planId, path: event.folder, partitions: event.plan.partitions } },
  }
}
