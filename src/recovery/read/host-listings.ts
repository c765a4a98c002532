import { answeredWithin } from '../../lib/deadline.js'

/** How long a reading waits for a host's listing. */
const LISTING_PATIENCE_MS = 5_000
/** How long a late answer is used. Files also change in ways that the cluster does not show. */
const LATE_ANSWER_MS = 60_000

interface Listing<Found> {
  readonly question: string
  readonly inTime: Promise<Found | null>
}

/**
 * Runs one search of files at a time on each broker's host, so that a hanging host delays only one reading. A reading
 * is one poll of the cluster. A slow host's answer serves the next readings, while the host is asked again.
 */
export class HostListings<Found> {
  readonly #pending = new Map<number, Listing<Found>>()
  readonly #late = new Map<number, { readonly question: string; readonly found: Found; readonly atMs: number }>()

  /**
   * Returns null if the listing has failed, or if it takes too long and no late answer is valid.
   * @param question everything in the reading that the answer depends on. An answer is used only for the same question.
   */
  async of(broker: number, question: string, list: () => Promise<Found>): Promise<Found | null> {
    const listing = this.#pending.get(broker) ?? this.#begin(broker, question, list)
    const late = this.#late.get(broker)
    if (late?.question === question && performance.now() - late.atMs < LATE_ANSWER_MS) return late.found
    const found = await listing.inTime
    if (listing.question === question) return found
    return this.#pending.get(broker) === listing ? null : this.of(broker, question, list)
  }

  #begin(broker: number, question: string, list: () => Promise<Found>): Listing<Found> {
    const answer = list().finally(() => {
      this.#pending.delete(broker)
      this.#late.delete(broker)
    })
    const listing = { question, inTime: answeredWithin(LISTING_PATIENCE_MS, answer) }
    this.#pending.set(broker, listing)
    Promise.all([answer, listing.inTime]).then(
      ([found, inTime]) => inTime === null && this.#late.set(broker, { question, found, atMs: performance.now() }),
      () => {},
    )
    return listing
  }
}
