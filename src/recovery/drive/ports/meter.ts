import { NOT_STARTED, progressAfter, remainingMs, shareDone } from '../../../election/apply/progress.js'
import type { OnCount } from '../../../lib/counting.js'
import { bytesText } from '../../../lib/text/bytes.js'
import { count, counted, durationText } from '../../../lib/text/wording.js'
import { amountSaved, NO_SALVAGE, remainingSalvageMs, salvageAfter, shareSaved } from '../../../salvage/progress.js'
import type { DriveEvent } from './operator.js'

/** The progress of the work of one step. */
export interface StepProgress {
  /** The finished share, from 0 to 1. Null if the total is unknown. */
  readonly share: number | null
  /** The finished amount and the rate, such as "176 MiB of about 293 MiB, 31 MiB/s". */
  readonly amount: string
  /** The estimated time left. Null if it is too early to estimate, or the total is unknown. */
  readonly remainingMs: number | null
}

type Count = DriveEvent & { readonly type: 'count' }

/**
 * Runs a preparatory phase, and reports how many partitions it has processed, and then its end. `work` can `report` a
 * further phase of its own.
 *
 * No other event shows that end. A dry run reads disks outside any step, and a reading that fails never reaches its
 * total. Its other partitions may still be counted after the failure, so late counts are dropped.
 */
export async function withPartitionCount<T>(
  onEvent: ((event: DriveEvent) => void) | undefined,
  phase: NonNullable<Count['phase']>,
  work: (onCount: OnCount, report: (count: Omit<Count, 'type'>) => void) => Promise<T>,
): Promise<T> {
  let isRunning = true
  const report = (count: Omit<Count, 'type'>): void => {
    if (isRunning) onEvent?.({ type: 'count', ...count })
  }
  try {
    return await work((done, total) => report({ phase, done, total, unit: 'partition' }), report)
  } finally {
    isRunning = false
    onEvent?.({ type: 'counted' })
  }
}

/** A rate is shown only after this much time, because an earlier one would be unreliable. */
const SETTLED_MS = 1_000

/** Computes the finished share, the rate and the remaining time from the events of one step. */
export class StepProgressMeter {
  #salvage = NO_SALVAGE
  #election = NOT_STARTED
  #elected = 0
  #toElect = 0
  #phase: Count['phase']
  /** When the current phase began, and when the last event arrived. Both count from the beginning of the step's work. */
  #sinceMs = 0
  #heardMs = 0

  /** Returns the progress after an event, or null if the event has none. `workedMs` is the time since the work began. */
  after(event: DriveEvent, workedMs: number): StepProgress | null {
    const phase = event.type === 'count' ? event.phase : undefined
    // Events without a `phase` are timed from the last event of the preceding phase, because the first of them may come
    // long after their work began.
    if (phase !== this.#phase) this.#sinceMs = phase === undefined ? this.#heardMs : workedMs
    this.#phase = phase
    this.#heardMs = workedMs
    const elapsedMs = workedMs - this.#sinceMs
    switch (event.type) {
      case 'count':
        return progressOfCount(event, elapsedMs)
      case 'salvage': {
        const saved = salvageAfter(this.#salvage, event.event)
        this.#salvage = saved
        return {
          share: saved.totalBytes === null ? null : shareSaved(saved),
          amount: amountSaved(saved, elapsedMs),
          remainingMs: remainingSalvageMs(saved, elapsedMs),
        }
      }
      case 'election': {
        if (event.event.type === 'started') this.#toElect = event.event.total
        if (event.event.type === 'outcome') this.#elected += 1
        this.#election = progressAfter(this.#election, event.event)
        const { amount } = progressOfCount({ done: this.#elected, total: this.#toElect, unit: 'partition' }, elapsedMs)
        const left = remainingMs(this.#election, elapsedMs, false)
        return { share: shareDone(this.#election, false), amount, remainingMs: left }
      }
      default:
        return null
    }
  }
}

export function progressOfCount({ done, total, unit }: Omit<Count, 'type'>, elapsedMs: number): StepProgress {
  const share = total === 0 ? 1 : Math.min(1, done / total)
  const isSettled = elapsedMs >= SETTLED_MS && done > 0
  const text = unit === 'byte' ? bytesText : count
  const rate = isSettled ? `, ${text(Math.round((done * 1_000) / elapsedMs))}/s` : ''
  return {
    share,
    amount: `${text(done)} of ${unit === 'byte' ? bytesText(total) : counted(total, unit)}${rate}`,
    remainingMs: isSettled ? (elapsedMs * (1 - share)) / share : null,
  }
}

/** Formats progress, such as "176 MiB of about 293 MiB, 31 MiB/s, 4 s left". */
export function stepProgressText({ amount, remainingMs: left }: Omit<StepProgress, 'share'>): string {
  return left === null ? amount : `${amount}, ${durationText(Math.max(1_000, left))} left`
}
