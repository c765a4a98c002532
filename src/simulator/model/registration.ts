/** The controller's metadata for one partition. It is immutable: each change makes a new object. */
export interface Registration {
  /** The assignment, in order; during a reassignment the target followed by what is being removed. */
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
  readonly elr: readonly number[]
  readonly lastKnownElr: readonly number[]
  /** The leader's broker id, or NO_LEADER. */
  readonly leader: number
  readonly leaderEpoch: number
  readonly removing: readonly number[]
  readonly adding: readonly number[]
  /**
   * Marks a reassignment in a captured cluster, whose added and removed replicas are unknown. The next change clears
   * it.
   */
  readonly reassigning?: true
}

export const NO_LEADER = -1

export function hasLeader(registration: Registration): boolean {
  return registration.leader !== NO_LEADER
}

export function isReassigning({ removing, adding, reassigning }: Registration): boolean {
  return reassigning === true || removing.length > 0 || adding.length > 0
}

export function sameList(a: readonly number[], b: readonly number[]): boolean {
  return a === b || (a.length === b.length && a.every((value, index) => value === b[index]))
}
