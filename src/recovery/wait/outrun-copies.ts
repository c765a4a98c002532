import { partitionName, type TopicPartition } from '../../kafka/cluster/snapshot.js'

/** A throttled follower fetches in bursts, so its lag is judged over this time. */
const WINDOW_MS = 60_000

/** Finds the copies that advance, and still fall behind because producers write faster. */
export class OutrunCopies {
  /** The lowest lag of each copy, when it was seen, and what the copy held then. */
  readonly #lows = new Map<string, { readonly left: number; readonly held: number; readonly atMs: number }>()
  readonly #windowMs: number

  /** @param stallMs the time after which a wait without progress ends. The cause has to be known before that. */
  constructor(stallMs: number) {
    this.#windowMs = Math.min(WINDOW_MS, stallMs / 2)
  }

  /** Notes the bytes that a partition's new replicas hold and lack. Returns whether its producers outrun them. */
  isOutrun(partition: TopicPartition, held: number, left: number, atMs: number): boolean {
    const low = this.#lows.get(partitionName(partition))
    if (low !== undefined && left >= low.left)
      return left > low.left && held > low.held && atMs - low.atMs >= this.#windowMs
    this.#lows.set(partitionName(partition), { left, held, atMs })
    return false
  }
}
