import { isRisky } from '../../assessment/approval.js'
import type { Assessment } from '../../assessment/assessment.js'
import { dryRunning, dryRunningIfKilled, type ForecastStep } from '../../assessment/dry-run.js'
import { offlineTime } from '../../assessment/offline-time.js'
import { electText, typedName } from '../../assessment/plan/election-policy.js'
import { isFetch } from '../../assessment/steps/inspect-rules.js'
import type { Step } from '../../assessment/steps/step.js'
import { runInSlices, sharedSlices } from '../../lib/slices.js'
import { counted } from '../../lib/text/wording.js'
import { awaitedCommand, type HostAccess, hostCommandOf } from './host-command.js'
import type { HostCommand, PathPreview, Preview } from './operator.js'
import { writesToCluster } from './perform.js'

/** Whether the step happens on a broker's host, and not in this program. */
export function isOnHost({ action, args, kind }: Step): boolean {
  return isFetch(action) || (args === null && kind !== 'declare' && kind !== 'wait')
}

/** Whether a demo can do the step on its simulated hosts. */
export function isPlayable({ action }: Step): boolean {
  return (
    action.kind === 'stop' || action.kind === 'start' || (action.kind === 'restoreQuorum' && action.held === undefined)
  )
}

/** `step`: one of the assessment's. */
export async function forecastOf(assessment: Assessment, step: Step): Promise<ForecastStep> {
  const { steps } = await runInSlices(dryRunning(assessment, step), sharedSlices)
  const forecast = steps.at(-1)
  if (forecast?.step.id !== step.id) throw new TypeError(`step ${step.id} is not of this assessment`)
  return forecast
}

/** The whole path, as it would be run with this access to the hosts. Yields where a caller can pause. */
export function* previewingPath(
  assessment: Assessment,
  access: HostAccess,
  isDemo: boolean,
  maxBytesPerSecond: number | null = null,
): Generator<void, PathPreview> {
  const ifKilled = yield* dryRunningIfKilled(assessment)
  const onHosts = [...(ifKilled?.assessment.steps ?? []), ...assessment.steps].filter(isOnHost).map((step) => {
    if (isDemo && isPlayable(step)) return [step.id, 'demo'] as const
    const command = hostCommandOf(step, assessment, access)
    return [step.id, command === null || typeof command === 'string' ? 'hand' : command] as const
  })
  const dryRun = yield* dryRunning(assessment)
  return {
    dryRun,
    ifKilled,
    offline: offlineTime(dryRun, maxBytesPerSecond),
    onHosts: new Map<string, HostCommand | 'hand' | 'demo'>(onHosts),
  }
}

/** What the operator types to confirm a previewed step on the cluster that is saved under this name. Null: it has no risk. */
export function phraseOf(
  { step, assessment, forecast, replay, command }: Preview,
  savedAs: string | null,
): string | null {
  const { kind, partitions, accept } = step
  const isRepeated = command !== null && awaitedCommand(step, assessment) !== null
  // Only the preview of a replay shows whether anything is left to send: producers may have sent the records again.
  if ((!isRisky(forecast) && !isRepeated) || replay?.records === 0) return null
  if (kind === 'stop' || kind === 'start')
    return `${command?.name ?? kind} broker ${step.broker}${isRepeated ? ' again' : ''}`
  if (kind === 'restoreQuorum') return `start node ${step.broker}${isRepeated ? ' again' : ''}`
  if (kind === 'remedy') return `remedy broker ${step.broker}`
  if (!writesToCluster(step)) return `accept ${counted(accept.length, 'risk')}`
  return electText(partitions.length, savedAs, kind === 'produce' ? 'replay' : kind)
}

/** The same for a whole dry run. */
export function phraseOfPath({ dryRun, ifKilled }: PathPreview, savedAs: string | null): string | null {
  return [...dryRun.steps, ...(ifKilled?.steps ?? [])].some(isRisky)
    ? `recover ${typedName(savedAs) ?? 'cluster'}`
    : null
}
