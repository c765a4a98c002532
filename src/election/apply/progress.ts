import type { RecoveryEvent, RecoveryPhase } from './outcome.js'

/** How far a run has come, worked out from its events. Immutable. */
export interface RunProgress {
  /** From 1; 0: nothing has begun. */
  readonly batch: number
  readonly batches: number
  /** Partitions in each batch but the last. */
  readonly batchSize: number
  /** Null: nothing has begun yet. */
  readonly phase: RecoveryPhase | null
  /** Share of the phase that is done, 0 to 1. */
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

/** In the order in which a batch goes through them; it may leave some out. */
export const PHASES: readonly RecoveryPhase[] = ['read logs', 'journal', 're-order', 'elect', 'restore']

export function progressAfter(progress: RunProgress, event: RecoveryEvent): RunProgress {
  switch (event.type) {
    case 'started':
      return { ...progress, batches: event.batches, batchSize: event.batchSize }
    case 'phase':
      return { ...progress, phase: event.phase, batch: event.batch, batches: event.batches, part: 0 }
    case 'progress': {
      const part = event.total === 0 ? 0 : Math.min(1, event.done / event.total)
      // A retry begins to count again; what is shown never goes back.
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
 * Share of the whole that is done, 0 to 1: batches, the phases of the one in progress (each as long as another: nothing better is known), and
 * the part of that phase. `lastBatch`: the run stops after the batch in progress, which then is the end of the whole.
 */
export function shareDone({ phase, part, batch, batches, finished }: RunProgress, lastBatch = false): number {
  if (finished) return 1
  if (phase === null || batches === 0) return 0
  const inBatch = (PHASES.indexOf(phase) + part) / PHASES.length
  return (batch - 1 + inBatch) / (lastBatch ? batch : batches)
}

/** Time that is left, if it goes on as it went; null: no batch has ended yet, and phases take as long as they like. ms */
export function remainingMs(progress: RunProgress, elapsedMs: number, lastBatch = false): number | null {
  const share = shareDone(progress, lastBatch)
  if (share < 0.1 || (progress.batch < 2 && !progress.finished)) return null
  return (elapsedMs * (1 - share)) / share
}
