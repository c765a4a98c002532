/** How often, and after which pauses, something transient is tried again. */
export interface RetryPolicy {
  /** Tries after the first one. */
  readonly retries: number
  /** The delay before the first retry. It doubles for each further one. */
  readonly firstDelayMs: number
  readonly maxDelayMs: number
}

/** The delay in milliseconds before retry `n`, counted from 1. */
export function delayBeforeRetry({ firstDelayMs, maxDelayMs }: RetryPolicy, n: number): number {
  return Math.min(maxDelayMs, firstDelayMs * 2 ** (n - 1))
}

/**
 * How long after its timeout an unanswered write may still be applied. Without a controller, a broker queues a
 * forwarded request for 60 s, whatever the request's own timeout is (measured on 4.4.0).
 */
export const LATE_WRITE_MS = 75_000

/**
 * The backoff for polling until a change appears in the metadata. Brokers showed a new leader after about 100 ms, and
 * the last of a thousand after a second (measured on 4.4.0).
 */
export const LOOK_AGAIN: RetryPolicy = { retries: Number.POSITIVE_INFINITY, firstDelayMs: 50, maxDelayMs: 250 }

/** The retries for the requests of an election, and for restoring the replica assignments afterwards. */
export function electionRetries(retries: number): RetryPolicy {
  return { retries, firstDelayMs: 250, maxDelayMs: 5_000 }
}

/** The retries for writes outside an election plan, to which --recovery-election-attempts does not apply. */
export const STEP_RETRIES: RetryPolicy = { retries: 3, firstDelayMs: 200, maxDelayMs: 2_000 }

/**
 * The retries of a save of records, which waits about 12 s in total for a broker or a host that it has lost. A later
 * run can save what this one could not read.
 */
export const SAVE_RETRIES: RetryPolicy = { retries: 5, firstDelayMs: 500, maxDelayMs: 5_000 }
