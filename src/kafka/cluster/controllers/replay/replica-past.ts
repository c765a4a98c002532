import { NONE } from '../../../../lib/shared-lists.js'
import type { ReplicaHistory } from '../facts.js'

/** A start of a broker without the directory that held a replica. */
interface StartWithout {
  readonly directory: string
  /** Null if the start was before the snapshot. */
  readonly at: Date | null
  readonly leaderEpoch: number
}

/**
 * What happened to one replica since its partition was last fully in sync. It shows whether the replica was emptied.
 *
 * Example: orders-0 is in directory A of broker 1. The broker registers with B instead of A, and then reports orders-0
 * in B. That log began empty, and counts as emptied until it has caught up with another leader.
 */
export class ReplicaPast {
  leftIsrAt: Date | null = null
  passedOver: ReplicaHistory['passedOver']
  /** Whether every later leader came from the ISR, so that none lacks this replica's committed records. */
  isSucceeded = false
  /** Set while the broker runs without the assigned directory, and has reported no other. */
  #missing: StartWithout | null = null
  /** Whether a new directory replaces the missing one. The broker then creates the log there before it reports that. */
  #isReplaced = false
  /** Each directory that the replica had to leave, oldest first. */
  #left: readonly StartWithout[] = NONE
  /** The missing directory, if the replica caught up in another one before its broker reported which. */
  #refilledFrom: string | null = null

  constructor(readonly broker: number) {}

  /** @param isReplaced whether the broker has a new directory for each one that is missing */
  startedWithout(start: StartWithout, isReplaced: boolean): void {
    if (isReplaced) this.#refilledFrom = null
    if (this.#refilledFrom === start.directory || (this.#isReplaced && !isReplaced)) return
    this.#missing = start
    this.#isReplaced = isReplaced
  }

  /**
   * Notes the directories that the broker started with. A directory that the replica had left still holds its old log.
   * @returns whether one of them holds a log of the replica
   */
  startedWith(directories: readonly string[], assigned: string): boolean {
    const hasAssigned = directories.includes(assigned)
    const returned = hasAssigned ? -1 : this.#left.findIndex(({ directory }) => directories.includes(directory))
    if (returned >= 0) this.#left = this.#left.slice(0, returned)
    if (returned < 0 && !hasAssigned) return false
    this.#forgetMissing()
    this.#refilledFrom = hasAssigned ? null : assigned
    return true
  }

  /**
   * Notes that the broker has served for a long time without reporting the replica. Its new directory is therefore an
   * addition, and the missing one has failed and may still hold the log.
   */
  notTakenIn(): void {
    this.#isReplaced = false
  }

  /**
   * Notes that the broker reported the replica in the directory `to`.
   * @param start null if the broker started with the earlier directory, and so has moved the log
   */
  reassigned(start: StartWithout | null, to: string): void {
    if (start !== null && this.#refilledFrom !== start.directory) {
      const returned = this.#left.findIndex(({ directory }) => directory === to)
      this.#left = returned >= 0 ? this.#left.slice(0, returned) : [...this.#left, this.#missing ?? start]
    }
    this.#forgetMissing()
    this.#refilledFrom = null
  }

  /** The replica is in sync with another leader, so it no longer counts as emptied. */
  caughtUp(): void {
    this.#refilledFrom = this.#missing?.directory ?? this.#refilledFrom
    this.#left = NONE
    this.#forgetMissing()
  }

  /** Whether a directory report is still due. This object must then be kept, even if the partition is fully in sync. */
  get awaitsReport(): boolean {
    return this.#refilledFrom !== null
  }

  get emptied(): ReplicaHistory['emptied'] {
    const missing = this.#missing
    if (missing !== null && this.#isReplaced) {
      return { at: missing.at, leaderEpoch: missing.leaderEpoch, unreported: true }
    }
    const last = this.#left.at(-1)
    return last === undefined ? null : { at: last.at, leaderEpoch: last.leaderEpoch }
  }

  #forgetMissing(): void {
    this.#missing = null
    this.#isReplaced = false
  }
}
