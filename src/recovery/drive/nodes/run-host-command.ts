import { MAX_INSPECTION_FILE_BYTES, parseInspection } from '../../../disks/inspection/inspection.js'
import { commandExitText, commandSucceeded } from '../../../hosts/run-command.js'
import { record } from '../../../incident/incident-stores.js'
import { nodeNameOf } from '../../../incident/nodes/node-state.js'
import { InputFileError } from '../../../lib/input-file-error.js'
import { RefusedError } from '../../../lib/refused.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { type InspectionImportPorts, importInspectionIntoIncident } from '../inspection/join-inspection.js'
import type { HostStep, Operator, StepOutcome } from '../ports/operator.js'
import { commandNotesOf } from '../ports/operator.js'
import type { DrivePorts } from '../ports/performing.js'
import { type ChangeJob, NodeChanger } from './change-nodes.js'
import { runWatchedCommand } from './watched-command.js'

type HostPorts = InspectionImportPorts & Pick<DrivePorts, 'hosts'>

/** A confirmed step, with the command that performs it. */
export interface HostJob extends ChangeJob {
  readonly step: HostStep
}

/**
 * Runs a step's host command, and records its beginning and any failure in the incident state. The success of a stop or
 * a start is recorded only once the cluster shows it. A failed command is an outcome. This rejects if the incident
 * state cannot be written, or on an unexpected error.
 */
export async function runHostStep(job: HostJob, ports: HostPorts, operator: Operator): Promise<StepOutcome> {
  const { step, assessment, command } = job
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(ports, assessment.reading.snapshot.clusterId, {
      type: 'step',
      step,
      result,
      text,
      at: ports.clock.now(),
    })
  const node = step.broker === null ? 'the cluster' : nodeNameOf(assessment, step.broker)
  await note('begun', [`Running the ${command.name} command for ${node}.`, ...commandNotesOf(command)].join(' '))
  if (command.own === undefined) {
    const outcome = await fetchInspection(job, ports, operator)
    // A failed inspection is recorded, so that the recovery continues without it. An interrupted one is offered again.
    if (!outcome.isDone && !operator.stop.aborted) await note('failed', outcome.text)
    return outcome
  }
  const { isPending, ...outcome } = await new NodeChanger(job, ports, operator).run(command.own)
  // A command that still runs stays recorded as begun, so that the next run waits for it and does not repeat it.
  if (!outcome.isDone && !isPending) await note('failed', outcome.text)
  return { ...outcome, notes: [] }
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
