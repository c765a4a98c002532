import { runPlan } from '../../../../election/apply/apply-plan.js'
import type { RecoveryEvent } from '../../../../election/apply/outcome.js'
import { countsInWords } from '../../../../election/apply/report.js'
import { keepRun } from '../../../../election/history/keep-run.js'
import type { SeenEmptyStorage } from '../../../../incident/detectors/remembered.js'
import { applyNotingDisks, keepUnreadDisks } from '../../../../incident/detectors/unread-disks-memory.js'
import { systemClock } from '../../../../lib/clock.js'
import { errorText } from '../../../../lib/text/error-text.js'
import type { LiveDiagnosis } from '../../../../recovery/use-cases/live-diagnosis.js'
import type { ConsoleControl } from '../../../app/screen.js'
import { wholeNumber } from '../../../engine/layout/amounts.js'
import type { ConsoleData } from '../../../model/console-data.js'
import { afterEvent, type FinishedRun, newRun } from '../../../model/run-progress.js'
import type { ConsoleServices, RunOrder, Runs } from '../../../model/services.js'
import { newList } from '../../../state/list-state.js'
import { findLeftOrders } from '../../restore/left-orders.js'
import { PLAN_SCREEN } from '../draft/open-plan.js'
import { saveFirst } from './save-first.js'
import { underWayText } from './sent-so-far.js'
import { aborted } from './take-on-screen.js'

/** Id of the Report screen. */
export const REPORT_SCREEN = 'report'

/** Retries of transient failures of election requests, as --recovery-election-attempts has it by default. */
export const ELECTION_ATTEMPTS = 3

export interface RunServices {
  readonly cluster: ConsoleServices['cluster']
  readonly live: LiveDiagnosis
  readonly journals: ConsoleServices['journals']
  readonly guidePorts: ConsoleServices['guidePorts']
  readonly readOnly: boolean
  readonly requestTimeoutMs: number
  readonly recoveryDurationMs: number
  readonly reportsFolder: string
  /** How reports name the cluster. */
  readonly clusterName: string
  /** Which disks elections left unread, from run to run. */
  readonly memory: SeenEmptyStorage
}

export function createRuns(services: RunServices): Runs {
  let current: { readonly abort: AbortController; readonly ended: Promise<void> } | null = null
  function isBusy(control: ConsoleControl<ConsoleData>): boolean {
    if (current !== null) control.notice(`Not now: ${underWayText(control.data)}.`, 'warning')
    return current !== null
  }
  async function begin(
    control: ConsoleControl<ConsoleData>,
    abort: AbortController,
    work: (over: () => void) => Promise<void>,
  ): Promise<void> {
    // To answer a question may have taken minutes: something else may have begun.
    if (isBusy(control)) return
    const run = { abort, ended: Promise.resolve() }
    current = run
    const over = () => {
      if (current === run) current = null
    }
    run.ended = work(over).finally(over)
    await run.ended
  }
  return {
    isBusy,
    get underWay() {
      return current?.ended ?? null
    },
    start(control, order) {
      const abort = new AbortController()
      return begin(control, abort, (over) => carryOut(control, services, order, abort.signal, over))
    },
    hold: (control, work, stop) => begin(control, stop ?? new AbortController(), work),
    stop() {
      if (current === null || current.abort.signal.aborted) return false
      current.abort.abort()
      return true
    },
  }
}

async function carryOut(
  control: ConsoleControl<ConsoleData>,
  services: RunServices,
  { plan: ordered, title, context, salvageFolder, lookAgain }: RunOrder,
  stop: AbortSignal,
  over: () => void,
): Promise<void> {
  const { cluster, live, journals, readOnly, requestTimeoutMs, recoveryDurationMs } = services
  const run = newRun(ordered, title, new Date(), salvageFolder ?? undefined)
  control.update((data) => ({ ...data, run }), 'now')
  const notBegun = () => {
    over()
    control.update((data) => ({ ...data, run: null }), 'now')
  }
  const now = (await Promise.race([lookAgain(), aborted(stop)])) ?? { refusal: 'stopped' }
  if ('refusal' in now) {
    notBegun()
    return control.notice(`Nothing was elected: ${now.refusal}`, 'danger')
  }
  const { mode } = now
  const saved =
    salvageFolder === null
      ? { plan: ordered, report: null }
      : await saveFirst(control, services, ordered, { folder: salvageFolder, lookAgain }, stop)
  if (saved === null) return notBegun()
  const { plan } = saved
  const leadersAreOurs = live.electing(plan.partitions)
  try {
    const apply = () =>
      runPlan(
        cluster,
        plan,
        { journals, clock: systemClock },
        {
          context,
          mode,
          readOnly,
          electionAttempts: ELECTION_ATTEMPTS,
          recoveryDurationMs,
          requestTimeoutMs,
          timeLimitMs: null,
          salvageFolder: saved.report?.folder ?? null,
          stop,
        },
        (event) => control.update((data) => afterRunEvent(data, event)),
      )
    const report = await applyNotingDisks(services.memory, plan, apply)
    await showReport(control, services, { plan, title, report, salvage: saved.report, endedAt: new Date() }, over)
  } catch (error) {
    // Refused before anything was sent; afterwards runPlan never rejects.
    over()
    control.update((data) => ({ ...data, run: null }), 'now')
    control.notice(errorText(error), 'danger')
  } finally {
    // A run that lost the cluster leaves its orders to `restore`: said at once, and not only at the next start.
    await findLeftOrders(control, services)
    // What it reads now is the work of this program, and not leaders that came back by themselves.
    void live
      .readNow()
      .catch(() => {})
      .finally(leadersAreOurs)
  }
}

function afterRunEvent(data: ConsoleData, event: RecoveryEvent): ConsoleData {
  const requestsSent = data.requestsSent + (event.type === 'request' ? 1 : 0)
  return { ...data, requestsSent, run: data.run === null ? null : afterEvent(data.run, event, new Date()) }
}

async function showReport(
  control: ConsoleControl<ConsoleData>,
  { reportsFolder, clusterName, memory }: RunServices,
  ended: Omit<FinishedRun, 'saved' | 'unreadDisks'>,
  over: () => void,
): Promise<void> {
  const saved = await keepRun(reportsFolder, { ...ended, clusterName })
  const path = 'path' in saved ? saved.path : null
  const { disks, problem } = await keepUnreadDisks(memory, ended.plan, ended.report, path)
  const entry = { at: ended.endedAt, text: sentText(ended) }
  // What follows reads only: with the report on the screen nothing is left to wait for.
  over()
  control.update(
    (data) => ({ ...data, run: null, finished: { ...ended, saved, unreadDisks: disks }, sent: [...data.sent, entry] }),
    'now',
  )
  // Its rows are others than those of the report before: the cursor begins at what went wrong.
  control.changeList(newList, { screen: REPORT_SCREEN, params: {} })
  if (control.ui.stack.at(-1)?.screen === PLAN_SCREEN && control.ui.overlay === null) control.open(REPORT_SCREEN)
  else control.notice('The recovery has finished: the report is at [4] Plan, r', 'warning')
  if (problem !== null && disks.length > 0) control.notice(problem, 'danger')
}

/** "Elected 37 of 40: 2 failed, 1 stale (plan 1f3a2b4c)." What matters most comes first: a list may cut the end. */
function sentText({ plan, report }: Pick<FinishedRun, 'plan' | 'report'>): string {
  const { elected = 0, ...others } = report.summary
  const rest = countsInWords(others, wholeNumber)
  const what = `Elected ${wholeNumber(elected)} of ${wholeNumber(plan.partitions.length)}${rest.length === 0 ? '' : `: ${rest.join(', ')}`}`
  return `${what} (plan ${plan.planId.slice(0, 8)}).`
}
