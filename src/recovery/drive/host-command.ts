import type { Assessment } from '../../assessment/assessment.js'
import { fillCommand } from '../../assessment/repair/repair-commands.js'
import { isFetch, lastHostOf } from '../../assessment/steps/inspect-rules.js'
import type { Action, Step } from '../../assessment/steps/step.js'
import { byHandReason } from '../../assessment/steps/text.js'
import { record } from '../../incident/incident-stores.js'
import type { Progress } from '../../incident/record.js'
import type { RepairCommands } from '../../kafka/config/profile-schema.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { bytesText } from '../../lib/text/bytes.js'
import { utcText } from '../../lib/text/wording.js'
import { INSPECTION_BYTES, parseInspection } from '../../salvage/inspection/inspection.js'
import { type JoinPorts, joinInspection } from './join-inspection.js'
import type { Confirmation, HostCommand, Operator, StepOutcome } from './operator.js'
import { type CommandResult, endText, type RunOptions, runCommand, succeeded } from './run-command.js'

/** What the profile allows on the brokers' hosts. */
export interface HostAccess {
  /** Null: the profile has none. */
  readonly repairCommands: RepairCommands | null
  readonly readOnly: boolean
}

/** The profile's command for a step. A string: why it cannot be used. Null: there is none, or nothing may be changed. */
export function hostCommandOf(
  { action, broker }: Step,
  { view, incident: { progress } }: Assessment,
  { repairCommands, readOnly }: HostAccess,
): HostCommand | string | null {
  const name = commandNameOf(action)
  if (name === null || broker === null || readOnly) return null
  const place = { broker, host: lastHostOf(broker, view, progress), logDir: onlyDirectoryOf(action, progress) }
  const filled = fillCommand(repairCommands, name, place)
  if (filled.kind === 'impossible') return filled.reason
  return filled.kind === 'command' ? (byHandReason(action) ?? { name, argv: filled.argv }) : null
}

function commandNameOf(action: Action): HostCommand['name'] | null {
  if (action.kind === 'start') return action.isFenced ? 'restart' : 'start'
  return action.kind === 'stop' ? 'stop' : isFetch(action) ? 'inspect' : null
}

/** The directory that a stop or a start repairs. Null: there is none, or there are several. */
function onlyDirectoryOf(action: Action, { failedDirs }: Progress): string | null {
  const paths =
    action.kind === 'start'
      ? action.changed.map(({ path }) => path)
      : action.kind === 'stop' && action.cause === 'repair'
        ? failedDirs.flatMap(({ broker, path }) => (broker === action.broker ? path : []))
        : []
  return new Set(paths).size === 1 ? (paths[0] ?? null) : null
}

/**
 * The profile's command that was run for this stop or start, by any run, if it has not failed and the cluster has not
 * shown its effect. A second one could restart a broker that is loading its logs. Null: there is none.
 */
export function awaitedCommand(
  { kind, broker }: Step,
  { incident }: Assessment,
): { readonly at: Date; readonly text: string } | null {
  const last = incident.progress.timeline.findLast(
    ({ step }) => step?.broker === broker && (step.kind === 'stop' || step.kind === 'start'),
  )
  if (last?.step?.kind !== kind || last.step.result !== 'begun') return null
  return { at: last.at, text: `The profile's command for this step ran at ${utcText(last.at)}.` }
}

/** A command that belongs to no step, with what its confirmation shows. */
export interface CommandOrder extends Omit<Confirmation & { readonly kind: 'command' }, 'kind'> {
  /** Called after the confirmation, to check again and to record the start. If it rejects, nothing is run. */
  begin(): Promise<void>
}

/** Has a command confirmed, and runs it. Null: it was not confirmed. */
export async function runHostCommand(operator: Operator, order: CommandOrder): Promise<CommandResult | null> {
  const { begin, ...shown } = order
  if ((await operator.confirm({ kind: 'command', ...shown })) !== 'yes') return null
  operator.progress({ type: 'reading', text: 'Reading the cluster again.' })
  await begin()
  operator.stop.throwIfAborted()
  return execute(operator, order.command, { timeLimitMs: order.timeLimitMs })
}

function execute(
  operator: Operator,
  command: HostCommand,
  options: Pick<RunOptions, 'timeLimitMs'> & Partial<RunOptions>,
): Promise<CommandResult> {
  operator.progress({ type: 'running', command })
  const onLine = (line: string): void => operator.progress({ type: 'output', line })
  return runCommand(command.argv, { signal: operator.stop, onLine, ...options })
}

/** A confirmed step, with the command that does it. */
interface HostJob {
  readonly step: Step
  readonly assessment: Assessment
  readonly command: HostCommand
  /** ms */
  readonly timeLimitMs: number
}

/**
 * Runs a step's command, with its beginning and its failure in the incident record. The cluster shows the success of a
 * stop or a start. Rejects only if the record cannot be kept.
 */
export async function runHostStep(job: HostJob, ports: JoinPorts, operator: Operator): Promise<StepOutcome> {
  const { step, assessment, command, timeLimitMs } = job
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(ports, assessment.view.snapshot.clusterId, { type: 'step', step, result, text, at: ports.clock.now() })
  await note('begun', `Running the profile's ${command.name} command for broker ${step.broker}.`)
  if (command.name === 'inspect') {
    const outcome = await fetchInspection(job, ports, operator)
    // The recovery goes on without a failed inspection. An interrupted one is offered again.
    if (!outcome.isDone && !operator.stop.aborted) await note('failed', outcome.text)
    return outcome
  }
  const result = await execute(operator, command, { timeLimitMs })
  const text = `The ${command.name} command: ${endText(result)}.`
  if (!succeeded(result)) await note('failed', text)
  return { isDone: succeeded(result), text, notes: [] }
}

const SOURCE = 'its output'

/** Joins what the inspect command prints with the incident record. */
async function fetchInspection(job: HostJob, ports: JoinPorts, operator: Operator): Promise<StepOutcome> {
  const { step, assessment, command, timeLimitMs } = job
  const chunks: Buffer[] = []
  const tooMuch = new AbortController()
  let bytes = 0
  const onStdout = (chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes > INSPECTION_BYTES) tooMuch.abort()
    else chunks.push(chunk)
  }
  const signal = AbortSignal.any([operator.stop, tooMuch.signal])
  const result = await execute(operator, command, { timeLimitMs, signal, onStdout })
  try {
    if (tooMuch.signal.aborted) throw new InputFileError(`it printed more than ${bytesText(INSPECTION_BYTES)}`)
    if (!succeeded(result)) throw new InputFileError(endText(result))
    const inspection = parseInspection(Buffer.concat(chunks), SOURCE)
    if (inspection.broker !== step.broker) throw new InputFileError(`${SOURCE}: is of broker ${inspection.broker}`)
    const { text, notes } = await joinInspection(assessment, inspection, ports, SOURCE)
    return { isDone: true, text, notes }
  } catch (error) {
    if (!(error instanceof InputFileError || error instanceof RefusedError)) throw error
    const text = `The inspect command failed, and broker ${step.broker} stays unread: ${error.message}.`
    return { isDone: false, text, notes: [] }
  }
}
