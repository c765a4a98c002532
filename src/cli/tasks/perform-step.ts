import type { Step } from '../../assessment/steps/step.js'
import { systemClock } from '../../lib/clock.js'
import { isLocal, performStep } from '../../recovery/drive/perform.js'
import type { Performer, StepEvent, StepOutcome } from '../../recovery/drive/performing.js'
import type { CommandContext } from '../process/context.js'
import type { GuideSession, SessionRead } from './guide-session.js'
import { type Progress, startProgress } from './progress.js'

export type PerformOptions = Pick<Performer, 'folders' | 'maxBytesPerSecond' | 'previewed'>

/** Does a confirmed step with its progress on stderr. A signal lets it end in order. */
export async function performWithProgress(
  { output, interruption }: CommandContext,
  { ports, target }: GuideSession,
  { step, reading }: { readonly step: Step; readonly reading: SessionRead },
  { folders, maxBytesPerSecond, previewed }: PerformOptions,
): Promise<StepOutcome> {
  if (reading.connected === null && !isLocal(step)) throw reading.error
  const cluster = reading.connected?.cluster ?? null
  const { journals, readOnly } = target
  const { requestTimeoutMs = 0, reportName = null } = reading.connected ?? {}
  const progress = startProgress(output)
  // The signal's own line speaks of batches and assignments, which only an election has.
  interruption.deferTo(step.kind === 'elect' ? progress.note : () => progress.note('Stopping cleanly, please wait.'))
  try {
    return await performStep(reading.guide, step, {
      cluster,
      journals,
      memory: ports.memory,
      progress: ports.progress,
      clock: systemClock,
      folders,
      clusterName: reportName,
      readOnly,
      requestTimeoutMs,
      maxBytesPerSecond,
      previewed,
      stop: interruption.signal,
      accepted: new Set(step.accept),
      onEvent: (event) => show(progress, step, event, output.stderrColumns !== null),
    })
  } finally {
    progress.stop()
    interruption.deferTo(null)
  }
}

/** Without a bar, the step's title and result already say what the first line and the phases of a small job would. */
function show(progress: Progress, { kind }: Step, happened: StepEvent, isBar: boolean): void {
  if (happened.type === 'count')
    progress.count(happened.unit === 'byte' ? `${kind}, bytes` : kind, happened.done, happened.total)
  else if (happened.type === 'salvage') {
    const { event } = happened
    progress.salvage(isBar || event.type !== 'started' ? event : { ...event, partitions: 0 })
  } else {
    const { event } = happened
    if (isBar || !(event.type === 'started' || (event.type === 'phase' && event.batches === 1))) progress.event(event)
  }
}
