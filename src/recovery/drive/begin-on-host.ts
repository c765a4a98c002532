import { isStartUnderWay } from '../../assessment/starts-under-way.js'
import { runsInspectCommand } from '../../assessment/steps/inspect-rules.js'
import type { Step } from '../../assessment/steps/step.js'
import { isStartThatRisksRecords, needsAcknowledgementByHand } from '../../assessment/steps/step-queries.js'
import { stopOutageText } from '../../assessment/steps/stop-outage.js'
import { verifyBeforeHolds } from '../../hosts/supervisors/preflight.js'
import { record } from '../../incident/incident-stores.js'
import { isRestartHold } from '../../incident/nodes/restart-holds.js'
import { isBlackout } from '../../kafka/cluster/snapshot.js'
import { markOf } from '../../kafka/cluster/supervision.js'
import { nodePlaceOf } from '../read/node-place.js'
import { canDemoPerform } from './approval/previews.js'
import { confirmAndRecheck, followsRepair, previewStep } from './confirm-step.js'
import type { DriveRun } from './drive-run.js'
import type { AssessedCluster, StepAttemptResult } from './drive-session.js'
import { hostCommandOf } from './nodes/host-command.js'
import { type HostJob, runHostStep } from './nodes/run-host-command.js'
import { type HostCommand, type HostStep, untilStopped } from './ports/operator.js'
import { brokerDiskAccess } from './ports/performing.js'

/** Asks for the confirmation of a step on a host, and then runs its command or asks the operator to do it by hand. */
export async function beginOnHost<R extends AssessedCluster>(
  run: DriveRun<R>,
  step: Step,
  first: R,
  isNamed: boolean,
): Promise<StepAttemptResult> {
  const { operator, session } = run
  const { assessment } = first
  run.waits.reset()
  // The operator can force a second start by naming the step. A restart cannot be forced, because the broker would have
  // to recover its logs from the beginning.
  const isRestart = step.action.kind === 'start' && step.action.isFenced
  const isDemanded = isNamed && !isRestart && (operator.takesTimeToAnswer || session.timeLimitMs !== undefined)
  if (!isDemanded && isStartUnderWay(step, assessment)) {
    run.awaited.add(step)
    return 'next'
  }
  const play = canDemoPerform(step) ? operator.onHost : undefined
  const found = play === undefined ? hostCommandOf(step, assessment, session) : null
  if (typeof found === 'string') run.note(found)
  const command = typeof found === 'string' ? null : found
  const outage = step.action.kind === 'stop' ? stopOutageText(step.action.broker, step.action.outage) : null
  if (outage !== null) run.note(outage)
  if (step.kind === 'start' && command === null && step.id !== assessment.steps[0]?.id)
    await recordRequest(run, step, first)
  const awaitsRepair = followsRepair(step) && run.performed.some(({ step: done }) => isStopForRepair(step.broker, done))
  if (!operator.isPresent && (command === null || awaitsRepair)) {
    if (!isStartThatRisksRecords(step)) return 'byHand'
    // Whether a person or a script reads the instruction, it will be followed. So a start that can lose records has to
    // be confirmed before it is requested.
    const confirmed = await confirmAndRecheck(run, await previewStep(run, step, first), first, false)
    return typeof confirmed === 'string' ? confirmed : 'byHand'
  }
  if (!isNamed && command?.own?.change.verify !== undefined) await verifyBeforeFirstHold(run, step, first)
  const changes = command !== null || (play !== undefined && operator.takesTimeToAnswer)
  let assessed = first
  if (changes || needsAcknowledgementByHand(step)) {
    const confirmed = await confirmAndRecheck(run, await previewStep(run, step, first, command), first, changes)
    if (typeof confirmed === 'string') return confirmed
    assessed = confirmed.assessed
  }
  run.approval.spend(step)
  run.awaited.forgetStart(step)
  await run.saves.cover(step, assessed.assessment, run.stepPortsAt(assessed))
  if (command === null) await run.awaited.watchStart(step, assessed.assessment, () => session.portsAt(assessed))
  else {
    const outcome = await runHostStep(hostJobOf(run, step, assessed, command), session.portsAt(assessed), operator)
    run.performed.push({ step, outcome })
    if (step.kind === 'start') run.awaited.forgetControllerStart(step)
    operator.progress(runsInspectCommand(step.action) ? { type: 'performed', outcome } : { type: 'result', ...outcome })
    operator.stop.throwIfAborted()
    // An inspect command changes nothing that could be awaited, and the recovery continues even if it has failed.
    if (runsInspectCommand(step.action)) return 'next'
    if (!outcome.isDone) return 'failed'
  }
  await play?.(step)
  operator.progress({ type: 'awaiting', step, assessment, by: play ? 'demo' : command ? 'command' : 'hand' })
  run.awaited.add(step)
  run.announced = { step, sinceMs: performance.now() }
  return 'next'
}

/**
 * Records that the operator was asked to start a broker by hand. A reading of the cluster records that only for its
 * first step, so a later step needs this. Without it, the broker's return would count as a restart that no one asked
 * for.
 */
async function recordRequest<R extends AssessedCluster>(run: DriveRun<R>, next: Step, assessed: R): Promise<void> {
  const ports = run.session.portsAt(assessed)
  const { snapshot, missingFolders } = assessed.assessment.reading
  await record(ports, snapshot.clusterId, { type: 'advised', next, missingFolders, at: ports.clock.now() })
}

/**
 * While all brokers are down (a blackout), tests that all nodes can be recovered before the first one is held, which
 * means stopped so that its supervisor cannot restart it. Outside a blackout no hold depends on another, so each tests
 * only its own node. A step that the operator names skips this test, which lets them go on after a refusal.
 */
async function verifyBeforeFirstHold<R extends AssessedCluster>(
  run: DriveRun<R>,
  step: Step,
  assessed: R,
): Promise<void> {
  const { session, operator } = run
  const { assessment } = assessed
  const { snapshot, supervised } = assessment.reading
  const isFirst = ![...(supervised?.values() ?? [])].some((node) => markOf(node, 'held') !== null)
  if (session.supervisor === undefined || !isRestartHold(step) || !isBlackout(snapshot) || !isFirst) return
  const changed = assessment.steps.filter((next) => isRestartHold(next) || next.kind === 'restoreQuorum')
  const nodes = [...new Set(changed.flatMap(({ broker }) => broker ?? []))].map((id) => nodePlaceOf(id, assessment))
  const disks = brokerDiskAccess(session.portsAt(assessed).hosts, assessment)
  for (const limit of await untilStopped(verifyBeforeHolds(session.supervisor, disks, nodes), operator.stop))
    run.note(limit)
}

/** Bundles a confirmed command with the callbacks that watch the broker's start on its host. */
function hostJobOf<R extends AssessedCluster>(
  { session, awaited }: DriveRun<R>,
  step: HostStep,
  assessed: R,
  command: HostCommand,
): HostJob {
  const { assessment } = assessed
  const getPorts = () => session.portsAt(assessed)
  return {
    step,
    assessment,
    command,
    timeLimitMs: session.timeLimitMs,
    beforeStart: () => awaited.watchStart(step, assessment, getPorts),
    startProbe: () => awaited.stateOfStart(step, assessment, getPorts),
  }
}

function isStopForRepair(broker: number | null, { action }: Step): boolean {
  return action.kind === 'stop' && action.cause === 'repair' && action.broker === broker
}
