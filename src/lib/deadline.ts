import { setMaxListeners } from 'node:events'

/** The work did not finish before its deadline. */
export class DeadlineError extends Error {
  override readonly name = 'DeadlineError'
}

/** Awaits `work`, without cancelling it at the deadline. @throws DeadlineError with the message that `late` returns */
export async function withDeadline<T>(timeMs: number, late: () => string, work: () => Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined
  const deadline = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new DeadlineError(late())), Math.max(0, timeMs))
  })
  try {
    return await Promise.race([work(), deadline])
  } finally {
    clearTimeout(timer)
  }
}

/** Awaits `answer`. Returns null if it rejects, or has not resolved in time. */
export function answeredWithin<T>(timeMs: number, answer: Promise<T>): Promise<T | null> {
  return withDeadline(
    timeMs,
    () => '',
    () => answer,
  ).catch(() => null)
}

/** Waits for work that may be abandoned at any time. Rejects with the signal's reason as soon as it is aborted. */
export function untilStopped<T>(work: Promise<T>, stop: AbortSignal): Promise<T> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => reject(stop.reason)
    if (stop.aborted) onAbort()
    // Hundreds of partitions wait at once, which Node.js would report as a leak.
    setMaxListeners(0, stop)
    stop.addEventListener('abort', onAbort, { once: true })
    void work.then(resolve, reject).finally(() => stop.removeEventListener('abort', onAbort))
  })
}

/** Like `untilStopped`, but returns null when the signal aborts. */
export function unlessStopped<T>(work: Promise<T>, stop: AbortSignal): Promise<T | null> {
  return untilStopped(work, stop).catch((error: unknown) => (stop.aborted ? null : Promise.reject(error)))
}
