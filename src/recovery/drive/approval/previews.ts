import { isRisky } from '../../../assessment/approval.js'
import { type Assessment, stepsAndOffersOf } from '../../../assessment/assessment.js'
import { dryRunning, dryRunningIfKilled, type ForecastStep } from '../../../assessment/dry-run.js'
import { offlineTime } from '../../../assessment/offline-time.js'
import { electText, typedName } from '../../../assessment/plan/election-policy.js'
import { runsInspectCommand } from '../../../assessment/steps/inspect-rules.js'
import type { Step } from '../../../assessment/steps/step.js'
import { nodeText } from '../../../assessment/steps/words.js'
import { runInSlices, sharedSlices } from '../../../lib/slices.js'
import { counted } from '../../../lib/text/wording.js'
import { type HostCommandSettings, hostCommandOf, pendingStopOrStartCommand } from '../nodes/host-command.js'
import { writesToClusterOrBrokerDisk } from '../perform/perform.js'
import type { DryRunPreview, HostCommand, StepPreview } from '../ports/operator.js'
import type { DrivePorts } from '../ports/performing.js'
import { type PreflightPorts, readPreflight } from './preflight.js'

// This file prepares what the operator confirms: the forecast of a step, the dry run of all steps, and the phrase that
// has to be typed for a risky one.

/** Whether the step happens on a broker's host, and not in this program. */
export function isStepOnHost({ action, args, kind }: Step): boolean {
  return runsInspectCommand(action) || (args === null && kind !== 'declare' && kind !== 'wait')
}

/** Whether the demo can perform the step on its simulated hosts. */
export function canDemoPerform({ action }: Step): boolean {
  return (
    action.kind === 'stop' || action.kind === 'start' || (action.kind === 'restoreQuorum' && action.held === undefined)
  )
}

/** Forecasts what one step truncates, saves and loses, by a dry run up to it. The step must be one of the assessment's. */
export async function forecastOfStep(assessment: Assessment, step: Step): Promise<ForecastStep> {
  const path = { ...assessment, steps: stepsAndOffersOf(assessment) }
  const { steps } = await runInSlices(dryRunning(path, step), sharedSlices)
  const forecast = steps.at(-1)
  if (forecast?.step.id !== step.id) throw new TypeError(`step ${step.id} is not of this assessment`)
  return forecast
}

export type DryRunPorts = PreflightPorts & Pick<DrivePorts, 'maxBytesPerSecond'>

/** The whole dry run, as the operator approves it. */
export async function previewDryRun(
  assessment: Assessment,
  access: HostCommandSettings,
  ports: DryRunPorts,
  isDemo: boolean,
): Promise<DryRunPreview> {
  const preflight = await readPreflight(assessment, ports)
  const forecasting = buildDryRunPreviewInSlices(assessment, access, isDemo, ports.maxBytesPerSecond)
  return { ...(await runInSlices(forecasting, sharedSlices)), preflight }
}

/** Builds the dry run of all steps, and says who would perform each step on a host. Yields where the caller can pause. */
export function* buildDryRunPreviewInSlices(
  assessment: Assessment,
  access: HostCommandSettings,
  isDemo: boolean,
  maxBytesPerSecond: number | null = null,
): Generator<void, DryRunPreview> {
  const ifKilled = yield* dryRunningIfKilled(assessment)
  const onHosts = [...(ifKilled?.assessment.steps ?? []), ...assessment.steps].filter(isStepOnHost).map((step) => {
    if (isDemo && canDemoPerform(step)) return [step.id, 'demo'] as const
    const command = hostCommandOf(step, assessment, access)
    return [step.id, command === null || typeof command === 'string' ? 'hand' : command] as const
  })
  const dryRun = yield* dryRunning(assessment)
  return {
    dryRun,
    preflight: null,
    ifKilled,
    offline: offlineTime(dryRun, maxBytesPerSecond),
    onHosts: new Map<string, HostCommand | 'hand' | 'demo'>(onHosts),
  }
}

const VERBS: Partial<Record<Step['kind'], string>> = {
  produce: 'replay',
  repeatDeletion: 'delete from',
  repairReplicas: 'repair',
  abortTransactions: 'abort in',
}

/**
 * The phrase that the operator types to confirm a risky step, or null if the step has no risk. It names the action and its
 * target, such as "stop broker 3", so that a habitual "yes" cannot confirm it. A host command that has already run also needs
 * one ("start broker 3 again"), because a second start could restart a broker that is still loading its logs.
 */
export function stepConfirmationPhrase(
  { step, assessment, forecast, replay, command }: StepPreview,
  savedAs: string | null,
): string | null {
  const { kind, partitions, accept } = step
  const isRepeated = command !== null && pendingStopOrStartCommand(step, assessment) !== null
  // A replay whose preview finds nothing to send needs no phrase. The forecast cannot show that case, in which
  // producers have already sent the records again, for example.
  if ((!isRisky(forecast) && !isRepeated) || replay?.records === 0) return null
  if (kind === 'stop' || kind === 'start')
    return `${command?.name ?? kind} ${nodeText(step.action)}${isRepeated ? ' again' : ''}`
  if (kind === 'restoreQuorum') return `start node ${step.broker}${isRepeated ? ' again' : ''}`
  if (kind === 'rebuildQuorum') return `rebuild on node ${step.broker}`
  if (kind === 'remedy') return `remedy ${nodeText(step.action)}`
  if (!writesToClusterOrBrokerDisk(step)) return `accept ${counted(accept.length, 'risk')}`
  return electText(partitions.length, savedAs, VERBS[kind] ?? kind)
}

/** The phrase that confirms a whole dry run, such as "recover prod". Null if none of its steps has a risk. */
export function dryRunConfirmationPhrase({ dryRun, ifKilled }: DryRunPreview, savedAs: string | null): string | null {
  return [...dryRun.steps, ...(ifKilled?.steps ?? [])].some(isRisky)
    ? `recover ${typedName(savedAs) ?? 'cluster'}`
    : null
}
