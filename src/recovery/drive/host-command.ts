import type { Assessment } from '../../assessment/assessment.js'
import { type FilledCommand, fillCommand } from '../../assessment/repair/repair-commands.js'
import { lastKnownHostname, runsInspectCommand } from '../../assessment/steps/inspect-rules.js'
import type { Action, Step } from '../../assessment/steps/step.js'
import { manualStepReason } from '../../assessment/steps/text.js'
import { MAX_INSPECTION_FILE_BYTES, parseInspection } from '../../disks/inspection/inspection.js'
import { setRoles } from '../../hosts/controller-only.js'
import { type CommandResult, commandExitText, commandSucceeded } from '../../hosts/run-command.js'
import { record } from '../../incident/incident-stores.js'
import type { Progress } from '../../incident/record.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { bytesText } from '../../lib/text/bytes.js'
import { utcText } from '../../lib/text/wording.js'
import { awaitShutdown } from '../wait/shutdown.js'
import { type InspectionImportPorts, importInspectionIntoIncident } from './join-inspection.js'
import type { ConfirmationRequest, HostCommand, Operator, StepOutcome } from './operator.js'
import { brokerDiskAccess, type DrivePorts } from './performing.js'
import { type HostProbe, runWatchedCommand, shutdownProbe } from './watched-command.js'

/** What the profile allows on the brokers' hosts. */
export interface HostCommandSettings {
  /** The profile's commands for the brokers' hosts, such as start and stop. Null if it has none. */
  readonly repairCommands: RepairCommands | null
  readonly readOnly: boolean
}

/**
 * Returns the profile's command for a step, or a string that says why that command cannot be used. Returns null if the
 * profile has no command for the step, or in read-only mode.
 */
export function hostCommandOf(
  { action, broker }: Step,
  { reading, incident: { progress } }: Assessment,
  { repairCommands, readOnly }: HostCommandSettings,
): HostCommand | string | null {
  const name = commandNameOf(action)
  if (name === null || broker === null || readOnly) return null
  const filled = (which: HostCommand['name'], id: number): FilledCommand => {
    const host = lastKnownHostname(id, reading, progress)
    return fillCommand(repairCommands, which, { broker: id, host, logDir: onlyDirectoryOf(action, progress) })
  }
  const own = filled(name, broker)
  if (own.kind !== 'command') return own.kind === 'none' ? null : own.reason
  const roles = rolesOf(action, reading, progress)
  const start = action.kind === 'restoreQuorum' ? action.start : undefined
  const stops = nodesToStopFirst(action).map((id) => filled('stop', id))
  const refusal = manualStepReason(action, roles !== null)
  if (refusal !== null) return refusal
  if (stops.some(({ kind }) => kind !== 'command')) return 'The profile has no stop command that fits this step'
  // On a host with both a controller and a broker, a start command without `{broker}` would start the broker, so it is
  // not used for the controller.
  const isShared =
    start?.node.isBroker === false && reading.snapshot.brokers.some(({ host }) => host === start.node.host)
  if (isShared && repairCommands?.start?.some((word) => word.includes('{broker}')) !== true)
    return "The profile's start command would also fit the broker on the host of this controller"
  return {
    name,
    argv: own.argv,
    ...(stops.length > 0 && { stops: stops.flatMap((stop) => (stop.kind === 'command' ? [stop.argv] : [])) }),
    ...(roles !== null && { roles }),
  }
}

function nodesToStopFirst(action: Action): readonly number[] {
  if (action.kind === 'restoreQuorum') return action.start?.stops ?? []
  return action.kind === 'start' && action.restoreRoles === true ? [action.broker] : []
}

/**
 * How the step changes the node's roles. A combined node is switched to the controller role alone, provided that the
 * program can edit its server.properties. The broker role is restored only if the timeline shows that this program
 * removed it.
 */
function rolesOf(
  action: Action,
  reading: Assessment['reading'],
  { timeline }: Progress,
): NonNullable<HostCommand['roles']> | null {
  if (action.kind === 'restoreQuorum')
    return action.start?.node.isBroker && action.start.node.rolesFile ? 'controller' : null
  if (action.kind !== 'start' || reading.hostsVia === undefined) return null
  const last = timeline.findLast(
    ({ step }) =>
      step?.broker === action.broker &&
      step.result === (step.kind === 'start' ? 'done' : 'begun') &&
      ['start', 'restoreQuorum'].includes(step.kind),
  )
  return last?.step?.kind === 'restoreQuorum' ? 'own' : null
}

function commandNameOf(action: Action): HostCommand['name'] | null {
  if (action.kind === 'start') return action.isFenced ? 'restart' : 'start'
  if (action.kind === 'restoreQuorum') return action.start === undefined ? null : 'start'
  if (action.kind === 'stop') return 'stop'
  return runsInspectCommand(action) ? 'inspect' : null
}

/** The log directory that a stop or a start repairs. Null unless there is exactly one. */
function onlyDirectoryOf(action: Action, { failedDirs }: Progress): string | null {
  const only = (paths: readonly (string | null)[]): string | null =>
    new Set(paths).size === 1 ? (paths[0] ?? null) : null
  if (action.kind === 'start') return only(action.changed.map(({ path }) => path))
  if (action.kind !== 'stop' || action.cause !== 'repair') return null
  return only(failedDirs.flatMap(({ broker, path }) => (broker === action.broker ? path : [])))
}

/**
 * Finds a command that any run has begun for this stop or start, and that has neither failed nor shown its effect in the
 * cluster. Running it again could restart a broker that is still loading its logs.
 */
export function pendingStopOrStartCommand(
  { kind, broker }: Step,
  { incident }: Assessment,
): { readonly at: Date; readonly text: string } | null {
  const last = incident.progress.timeline.findLast(
    ({ step }) => step?.broker === broker && ['stop', 'start', 'restoreQuorum'].includes(step.kind),
  )
  if (last?.step?.kind !== kind || last.step.result !== 'begun') return null
  return { at: last.at, text: `The profile's command for this step ran at ${utcText(last.at)}.` }
}

/** A host command that runs outside the steps, with the details that its confirmation shows. */
export interface HostCommandRequest extends Omit<ConfirmationRequest & { readonly kind: 'command' }, 'kind'> {
  /** Called after the confirmation, to repeat the checks and record the run. If it rejects, nothing is run. */
  begin(): Promise<void>
  readonly probe: HostProbe
}

/** Returns null if the operator does not confirm the command. */
export async function confirmAndRunHostCommand(
  operator: Operator,
  order: HostCommandRequest,
): Promise<CommandResult | null> {
  const { begin, probe, ...shown } = order
  if ((await operator.confirm({ kind: 'command', ...shown })) !== 'yes') return null
  operator.progress({ type: 'reading', text: 'Reading the cluster again.' })
  await begin()
  operator.stop.throwIfAborted()
  return runWatchedCommand(operator, order.command, { timeLimitMs: order.timeLimitMs, probe })
}

type HostPorts = InspectionImportPorts & Pick<DrivePorts, 'hosts'>

/** A confirmed step, with the profile's command that performs it. */
interface HostJob {
  readonly step: Step
  readonly assessment: Assessment
  readonly command: HostCommand
  readonly timeLimitMs: number | undefined
  /** Called once the stop commands have run, so that the end of the old process does not count as a failed start. */
  beforeStart(): Promise<void>
  readonly startProbe: HostProbe
}

/**
 * Runs a step's host command, and records its beginning and any failure in the incident state. The success of a stop or
 * a start is recorded only once the cluster shows it. A failed command is an outcome. This rejects if the incident
 * state cannot be written, or on an unexpected error.
 */
export async function runHostStep(job: HostJob, ports: HostPorts, operator: Operator): Promise<StepOutcome> {
  const { step, assessment, command, timeLimitMs } = job
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(ports, assessment.reading.snapshot.clusterId, { type: 'step', step, result, text, at: ports.clock.now() })
  const roles = command.roles === undefined ? '' : ` ${ROLE_CHANGE_TEXT[command.roles]}`
  await note('begun', `Running the profile's ${command.name} command for broker ${step.broker}.${roles}`)
  if (command.name === 'inspect') {
    const outcome = await fetchInspection(job, ports, operator)
    // A failed inspection is recorded, so that the recovery continues without it. An interrupted one is offered again.
    if (!outcome.isDone && !operator.stop.aborted) await note('failed', outcome.text)
    return outcome
  }
  let isPending = false
  const run = async (one: HostCommand, broker = step.broker): Promise<StepOutcome> => {
    const probe = one.name === 'stop' ? shutdownProbe(broker, assessment, ports.hosts) : job.startProbe
    const result = await runWatchedCommand(operator, one, { timeLimitMs, probe })
    isPending = one === command && result.end.kind === 'timedOut' && result.end.leftRunning === true
    return { isDone: commandSucceeded(result), text: `The ${one.name} command: ${commandExitText(result)}.`, notes: [] }
  }
  const inTurn = async (): Promise<StepOutcome> => {
    for (const [index, argv] of (command.stops ?? []).entries()) {
      const stopped = await run({ name: 'stop', argv }, nodesToStopFirst(step.action)[index])
      if (!stopped.isDone) return stopped
    }
    const problem = await changeRoles(job, ports, operator)
    if (problem !== null) return { isDone: false, text: problem, notes: [] }
    await job.beforeStart()
    return run(command)
  }
  const outcome = await inTurn()
  // A command that still runs stays recorded as begun, so that the next run waits for it and does not repeat it.
  if (!outcome.isDone && !isPending) await note('failed', outcome.text)
  return outcome
}

/** Describes the change to server.properties, for the preview and the timeline. */
export const ROLE_CHANGE_TEXT = {
  controller:
    "Before the start, this program turns the broker's settings in its server.properties into comments. The step that starts the broker restores them.",
  own: "Before the start, this program restores the broker's settings in its server.properties.",
} as const

/**
 * Changes the node's roles if `command.roles` is set. If stop commands have run, it first waits for the node's process
 * to exit, since they may return earlier. Returns the text of a problem, or null.
 */
async function changeRoles(
  { step, assessment, command }: HostJob,
  ports: HostPorts,
  operator: Operator,
): Promise<string | null> {
  const { broker } = step
  if (command.roles === undefined || broker === null) return null
  const disks = brokerDiskAccess(ports.hosts, assessment)
  try {
    if (command.stops !== undefined) {
      const isRunning = async (): Promise<boolean> => (await disks.processOf(broker)) !== 'stopped'
      const stall = await awaitShutdown(disks, (await disks.layoutOf(broker)).logDirs, isRunning, {
        clock: ports.clock,
        stop: operator.stop,
        onProgress: (progress) => operator.progress({ type: 'waiting', ...progress }),
      })
      if (stall !== null) return `Node ${broker} still runs after its stop command. ${stall}`
    }
    await setRoles(disks, broker, command.roles)
    return null
  } catch (error) {
    if (error instanceof InputFileError) return error.message
    if (operator.stop.aborted) return `You have stopped the wait for the shutdown of node ${broker}.`
    throw error
  }
}

const SOURCE = 'its output'

/** Runs the profile's inspect command, and imports the inspection that it prints into the incident state. */
async function fetchInspection(job: HostJob, ports: InspectionImportPorts, operator: Operator): Promise<StepOutcome> {
  const { step, assessment, command, timeLimitMs } = job
  const chunks: Buffer[] = []
  const tooMuch = new AbortController()
  let bytes = 0
  const onStdout = (chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes > MAX_INSPECTION_FILE_BYTES) tooMuch.abort()
    else chunks.push(chunk)
  }
  const signal = AbortSignal.any([operator.stop, tooMuch.signal])
  const result = await runWatchedCommand(operator, command, { timeLimitMs, signal, onStdout })
  try {
    if (tooMuch.signal.aborted) throw new InputFileError(`it printed more than ${bytesText(MAX_INSPECTION_FILE_BYTES)}`)
    if (!commandSucceeded(result)) throw new InputFileError(commandExitText(result))
    const inspection = parseInspection(Buffer.concat(chunks), SOURCE)
    if (inspection.broker !== step.broker) throw new InputFileError(`${SOURCE}: is of broker ${inspection.broker}`)
    const { text, notes } = await importInspectionIntoIncident(assessment, inspection, ports, SOURCE)
    return { isDone: true, text, notes }
  } catch (error) {
    if (!(error instanceof InputFileError || error instanceof RefusedError)) throw error
    const text = `The inspect command failed, and broker ${step.broker} stays unread: ${error.message}.`
    return { isDone: false, text, notes: [] }
  }
}
