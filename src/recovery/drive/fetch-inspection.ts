import type { Assessment } from '../../assessment/assessment.js'
import type { Step } from '../../assessment/steps/step.js'
import { record } from '../../incident/incident-stores.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { RefusedError } from '../../lib/refused.js'
import { bytesText } from '../../lib/text/bytes.js'
import { type HostCommand, runningText } from './host-command.js'
import { INSPECTION_BYTES, type JoinPorts, joinInspection, parseInspection } from './join-inspection.js'
import type { StepOutcome } from './performing.js'
import { endText, type RunOptions, runCommand, succeeded } from './run-command.js'

const SOURCE = 'its output'

/**
 * Runs the profile's inspect command, and joins what it prints with the incident record. A failure is noted there, so
 * the recovery goes on without the step. Rejects only if the record cannot be kept.
 */
export async function fetchInspection(
  { step, guide }: { readonly step: Step; readonly guide: Assessment },
  command: HostCommand,
  ports: JoinPorts,
  options: RunOptions,
): Promise<StepOutcome> {
  const note = (result: 'begun' | 'failed', text: string): Promise<unknown> =>
    record(ports, guide.view.snapshot.clusterId, { type: 'step', step, result, text, at: ports.clock.now() })
  await note('begun', runningText(command, step))
  try {
    const inspection = parseInspection(await outputOf(command, options), SOURCE)
    if (inspection.broker !== step.broker) throw new InputFileError(`${SOURCE}: is of broker ${inspection.broker}`)
    const { text, notes } = await joinInspection(guide, inspection, ports, SOURCE)
    return { isDone: true, text, notes }
  } catch (error) {
    if (!(error instanceof InputFileError || error instanceof RefusedError)) throw error
    const text = `The inspect command failed, and broker ${step.broker} stays unread: ${error.message}.`
    // An interrupted command has not failed, and is offered again.
    if (!options.signal.aborted) await note('failed', text)
    return { isDone: false, text, notes: [] }
  }
}

/** @throws InputFileError in one line if the command fails, or prints more than an inspection can be */
async function outputOf({ argv }: HostCommand, options: RunOptions): Promise<Buffer> {
  const chunks: Buffer[] = []
  const tooMuch = new AbortController()
  let bytes = 0
  const onStdout = (chunk: Buffer): void => {
    bytes += chunk.length
    if (bytes > INSPECTION_BYTES) tooMuch.abort()
    else chunks.push(chunk)
  }
  const result = await runCommand(argv, {
    ...options,
    signal: AbortSignal.any([options.signal, tooMuch.signal]),
    onStdout,
  })
  if (tooMuch.signal.aborted) throw new InputFileError(`it printed more than ${bytesText(INSPECTION_BYTES)}`)
  if (!succeeded(result)) throw new InputFileError(endText(result))
  return Buffer.concat(chunks)
}
