/** A request of an interrupted run that may still take effect, so that restoring must wait for it. */
export interface RestoreWait {
  /** The latest time at which the wait ends. */
  readonly until: Date
  readonly what: 'election' | 'reordering' | 'restoring'
}

const REQUESTS: Readonly<Record<RestoreWait['what'], string>> = {
  election: 'an election',
  reordering: 'a change of the replica order',
  restoring: 'a restored replica order',
}

/** Says how much longer restoring waits at most, and why. Returns null once the wait has ended. */
export function restoreWaitText({ until, what }: RestoreWait, now: Date): string | null {
  const seconds = Math.ceil((until.getTime() - now.getTime()) / 1000)
  if (seconds <= 0) return null
  return `Waiting up to ${seconds} s: ${REQUESTS[what]} that the interrupted run sent may still take effect.`
}
