/** Something that an interrupted run sent and that may still take effect: restoring waits for it. */
export interface RestoreWait {
  /** When it is over at the latest. */
  readonly until: Date
  readonly what: 'election' | 'reordering' | 'restoring'
}

const REQUESTS: Readonly<Record<RestoreWait['what'], string>> = {
  election: 'an election',
  reordering: 'a change of the replica order',
  restoring: 'a restored replica order',
}

/** How long it still waits at most, and why. Null: the wait is over. */
export function restoreWaitText({ until, what }: RestoreWait, now: Date): string | null {
  const seconds = Math.ceil((until.getTime() - now.getTime()) / 1000)
  if (seconds <= 0) return null
  return `Waiting up to ${seconds} s: ${REQUESTS[what]} that the interrupted run sent may still take effect.`
}
