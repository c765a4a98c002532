export const DAY_MS = 86_400_000

/** The source of time. Tests supply their own, so that they never have to wait. */
export interface Clock {
  /** Milliseconds that never run backwards, for deadlines. */
  monotonicMs(): number
  /** The wall clock, for times that are shown to people. */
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

/** Like `Clock`, for code that uses callbacks. All times are in milliseconds. */
export interface Timers {
  now(): number
  /** Calls back once after `ms`; the returned function cancels it. */
  after(ms: number, run: () => void): () => void
}

/** Timers whose `now` never runs backwards. */
export const monotonicTimers: Timers = {
  now: () => performance.now(),
  after(ms, run) {
    const timer = setTimeout(run, ms)
    return () => clearTimeout(timer)
  },
}

/** Timers whose `now` is the time since the Unix epoch. They do not keep the process alive. */
export const epochTimers: Timers = {
  now: () => Date.now(),
  after(ms, run) {
    const timer = setTimeout(run, Math.max(0, ms))
    timer.unref()
    return () => clearTimeout(timer)
  },
}
