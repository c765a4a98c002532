import type { Assessment } from '../../assessment/assessment.js'
import { endsByItself, type Step } from '../../assessment/steps/step.js'
import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import { canDemoPerform, isStepOnHost, previewDryRun } from '../../recovery/drive/approval/ceremony.js'
import { chooseOptions } from '../../recovery/drive/approval/choose-options.js'
import { readPreflight } from '../../recovery/drive/approval/preflight.js'
import {
  type AssessedCluster,
  type DriveSession,
  POLL_MS,
  type StepAttemptResult,
} from '../../recovery/drive/drive-session.js'
import { Driver } from '../../recovery/drive/driver.js'
import { hostCommandOf } from '../../recovery/drive/nodes/host-command.js'
import { skipWarningText, writesToClusterOrBrokerDisk } from '../../recovery/drive/perform/perform.js'
import { untilStopped } from '../../recovery/drive/ports/operator.js'
import type { ConsoleControl } from '../app/screen.js'
import type { ConsoleData } from '../model/console-data.js'
import type { ConsoleServices } from '../model/services.js'
import { drive, headingOf } from './operator.js'
import { drivePortsIn } from './shift.js'

type Control = ConsoleControl<ConsoleData>

/** A step with the reading that it was advised from. */
export interface Advised {
  readonly step: Step
  readonly assessment: Assessment
  /** Makes of a fresh reading the steps that `assessment` has. Absent: they are the reading's own. */
  readonly readvise?: (fresh: Assessment) => Promise<Assessment>
}

function sessionOf(
  data: ConsoleData,
  services: ConsoleServices,
  { readvise }: Partial<Advised>,
): DriveSession<AssessedCluster> {
  const ports = { ...services.recordPorts, ...drivePortsIn(data, services) }
  return {
    ...data.place,
    pollMs: POLL_MS,
    async read() {
      const fresh = await services.live.assessNow()
      return { assessment: (await readvise?.(fresh)) ?? fresh }
    },
    portsAt: ({ assessment }) => (assessment.reading.isLive ? ports : { ...ports, cluster: null }),
  }
}

/** Takes one turn of the driver at a ready step. */
export async function doStep(control: Control, services: ConsoleServices, shown: Advised): Promise<void> {
  const { step } = shown
  if (endsByItself(step)) return control.notice(`No key is needed: this step ends by itself. ${step.title}`, 'muted')
  await drive(control, services, { title: step.title }, async (operator) => {
    await new Driver(sessionOf(control.data, services, shown), operator).takeStep(step, shown)
    return null
  })
}

/** Why Auto has ended, by the driver's last turn. */
const AUTO_ENDS: Readonly<Record<StepAttemptResult, string>> = {
  next: 'No step is left.',
  decision: 'You have not confirmed, so Auto has stopped. Press u to go on, or Enter for a single step.',
  byHand: 'You have to do the next step by hand. Then press u to go on.',
  failed: 'A step has failed. Fix the cause, then press u to go on.',
  timedOut: 'The cluster did not show the effect of a step. Press u to wait again.',
}

/** Runs the whole recovery: one form, a dry run, one confirmation. */
export function startAuto(control: Control, services: ConsoleServices): Promise<void> {
  return drive(control, services, { title: 'Automated recovery.', isAuto: true }, async (operator) => {
    const session = sessionOf(control.data, services, {})
    const driver = new Driver(session, operator)
    operator.progress({ type: 'reading', text: 'The program is reading the cluster.' })
    const { turn } = await driver.runAuto(await untilStopped(session.read(), operator.stop))
    // A failed start is followed by its hold, which succeeds.
    const last = driver.performed.findLast(({ step, outcome }) => !(isRestartHold(step) && outcome.isDone))
    const notes = turn === 'failed' && last?.outcome.isDone === false ? [last.outcome.text, ...last.outcome.notes] : []
    if (turn === 'decision') control.notice(AUTO_ENDS.decision, 'muted')
    return turn === 'decision'
      ? null
      : { isDone: turn === 'next', isPaused: turn === 'byHand', text: AUTO_ENDS[turn], notes }
  })
}

/** Opens the form of the topics to replay and the folder for saves. */
export function changeOptions(control: Control, services: ConsoleServices, assessment: Assessment): Promise<void> {
  return drive(control, services, { title: 'Options of the recovery.' }, async (operator) => {
    const session = sessionOf(control.data, services, {})
    const ports = session.portsAt({ assessment })
    await chooseOptions(
      operator,
      await previewDryRun(assessment, session, ports, services.stepTools.demo !== null),
      ports,
    )
    services.live.outdate()
    return null
  })
}

/** Reads the facts that the dry run's screens show beside the forecast. */
export async function refreshPreflight(
  control: Control,
  services: ConsoleServices,
  assessment: Assessment,
): Promise<void> {
  const preflight = await readPreflight(assessment, sessionOf(control.data, services, {}).portsAt({ assessment }))
  control.update((data) => ({ ...data, preflight }))
}

/** What `doStep` will do first, for the key's hint. Empty: the step needs no key. */
export function stepHint(
  { place }: ConsoleData,
  { stepTools }: ConsoleServices,
  { step, assessment }: Advised,
): string {
  if (endsByItself(step)) return ''
  if (isStepOnHost(step) && !(stepTools.demo !== null && canDemoPerform(step))) {
    const command = hostCommandOf(step, assessment, place)
    if (command === null || typeof command === 'string') return 'how to do this step'
  }
  const asks =
    isStepOnHost(step) || step.kind === 'declare' || step.accept.length > 0 || writesToClusterOrBrokerDisk(step)
  return asks ? 'do this step, asks first' : 'do this step at once'
}

/** Leaves an optional step out for the rest of the incident. */
export function askToSkip(control: Control, services: ConsoleServices, shown: Advised): Promise<void> {
  const { step } = shown
  const cost = skipWarningText(step)
  const later =
    step.kind === 'produce'
      ? 'You can still replay them from the Saved tab.'
      : 'This step does not come back in this incident.'
  const costs = cost === null ? [] : [{ sentence: cost, token: 'danger' as const }]
  const body = [...headingOf(step), ...costs, { sentence: later }]
  return drive(control, services, { title: step.title }, async (operator) => {
    if ((await control.ask({ label: 'Type: skip', expected: 'skip', body })) === null) return null
    operator.progress({ type: 'reading', text: '' })
    operator.stop.throwIfAborted()
    await new Driver(sessionOf(control.data, services, shown), operator).skip(step, shown)
    return null
  })
}
