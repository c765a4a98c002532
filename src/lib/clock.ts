/** Time as a port: tests have clocks of their own, so that nothing in them waits. */
export interface Clock {
  /** Milliseconds that never run backwards; for deadlines. */
  monotonicMs(): number
  /** Wall clock; for people. */
  now(): Date
  sleep(ms: number): Promise<void>
}

export const systemClock: Clock = {
  monotonicMs: () => performance.now(),
  now: () => new Date(),
  sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
}

/**
 * The age in ms of something that expires on another machine. The monotonic clock stops while this machine is
 * suspended, and the wall clock can be set back, so the one that has advanced more counts.
 */
export function ageFromNow(): () => number {
  const [monotonic, wall] = [performance.now(), Date.now()]
  return () => Math.max(performance.now() - monotonic, Date.now() - wall)
}

/** The same for what calls back instead of waiting. Milliseconds everywhere. */
export interface Timers {
  now(): number
  /** Calls back once after `ms`; the returned function cancels it. */
  after(ms: number, run: () => void): () => void
}

/** Its time never runs backwards. */
export const monotonicTimers: Timers = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  },
}

/** Its time is that since the Unix epoch. Its timers keep no process alive. */
export const epochTimers: Timers = {
  now: () => Date.now(),
  after(ms, run) {
    const timer = setTimeout(run, Math.max(0, ms))
    timer.unref()
    return () => clearTimeout(timer)
  },
}
