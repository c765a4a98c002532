/** How often, and after which pauses, something transient is tried again. */
export interface RetryPolicy {
  /** Tries after the first one. */
  readonly retries: number
  /** Before the first retry; doubled before each further one. ms */
  readonly firstDelayMs: number
  readonly maxDelayMs: number
}

/** The pause before retry `n`, from 1. ms */
export function delayBeforeRetry({ firstDelayMs, maxDelayMs }: RetryPolicy, n: number): number {
  return Math.min(maxDelayMs, firstDelayMs * 2 ** (n - 1))
}

/**
 * How long a writing request without an answer may still be applied, counted from when we gave up on it. Without a controller
 * a broker holds what it has to forward for 60 s, whatever the request's own time limit says (measured on 4.4.0). ms
 */
export const LATE_WRITE_MS = 75_000

/**
 * Pauses between looks at something that should show soon: brokers showed a new leader about 100 ms late, and the last of a thousand after a second
 * (measured on 4.4.0).
 */
export const LOOK_AGAIN: RetryPolicy = { retries: Number.POSITIVE_INFINITY, firstDelayMs: 50, maxDelayMs: 250 }

/** For the requests of an election, and for restoring its assignments. */
export function electionRetries(retries: number): RetryPolicy {
  return { retries, firstDelayMs: 250, maxDelayMs: 5_000 }
}

/** For writes outside a plan, which have no --recovery-election-attempts. */
export const STEP_RETRIES: RetryPolicy = { retries: 3, firstDelayMs: 200, maxDelayMs: 2_000 }

/** A save waits some 15 s for a broker or a host that it has lost. What it could not read then stays to be saved. */
export const SAVE_RETRIES: RetryPolicy = { retries: 5, firstDelayMs: 500, maxDelayMs: 5_000 }
