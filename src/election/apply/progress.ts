import type { RecoveryEvent, RecoveryPhase } from './outcome.js'

/** The progress of an election run, derived from its events. */
export interface RunProgress {
  /** The running batch, counted from 1. It is 0 before the first. */
  readonly batch: number
  readonly batches: number
  /** Partitions in each batch but the last. */
  readonly batchSize: number
  /** Null before the first phase. */
  readonly phase: RecoveryPhase | null
  /** The fraction of the phase that is done, from 0 to 1. */
  readonly part: number
  readonly finished: boolean
}

export const NOT_STARTED: RunProgress = {
  batch: 0,
  batches: 0,
  batchSize: 0,
  phase: null,
  part: 0,
  finished: false,
}

/** The phases of a batch in order. A batch may skip some. */
export const PHASES: readonly RecoveryPhase[] = ['read logs', 'journal', 're-order', 'elect', 'restore']

export function progressAfter(progress: RunProgress, event: RecoveryEvent): RunProgress {
  switch (event.type) {
    case 'started':
      return { ...progress, batches: event.batches, batchSize: event.batchSize }
    case 'phase':
      return { ...progress, phase: event.phase, batch: event.batch, batches: event.batches, part: 0 }
    case 'progress': {
      const part = event.total === 0 ? 0 : Math.min(1, event.done / event.total)
      // A retry counts from zero again, but the displayed progress must not go back.
      return { ...progress, part: Math.max(progress.part, part) }
    }
    case 'finished':
      return { ...progress, finished: true }
    case 'request':
    case 'outcome':
    case 'retry':
    case 'notice':
    case 'stopping':
      return progress
  }
}

/**
 * The fraction of the run that is done, from 0 to 1. For lack of a better estimate, all phases count as equally long.
 * @param lastBatch whether the run stops after the running batch, which then counts as the last one
 */
export function shareDone({ phase, part, batch, batches, finished }: RunProgress, lastBatch = false): number {
  if (finished) return 1
  if (phase === null || batches === 0) return 0
  const inBatch = (PHASES.indexOf(phase) + part) / PHASES.length
  return (batch - 1 + inBatch) / (lastBatch ? batch : batches)
}

/** Estimates the remaining time from the pace so far. Null during the first batch, since phases vary too much. */
export function remainingMs(progress: RunProgress, elapsedMs: number, lastBatch = false): number | null {
  const share = shareDone(progress, lastBatch)
  if (share < 0.1 || (progress.batch < 2 && !progress.finished)) return null
  return (elapsedMs * (1 - share)) / share
}
