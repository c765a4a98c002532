import { answeredWithin } from '../../lib/deadline.js'

/** How long a reading waits for a host's listing. */
const LISTING_PATIENCE_MS = 5_000

/** Runs one search of files at a time on each broker's host, so that a hanging host delays only one reading. */
export class HostListings<Found> {
  readonly #pending = new Map<number, Promise<Found | null>>()

  /** Returns null if the listing has failed, or takes too long. */
  of(broker: number, list: () => Promise<Found>): Promise<Found | null> {
    const listing =
      this.#pending.get(broker) ??
      answeredWithin(
        LISTING_PATIENCE_MS,
        list().finally(() => this.#pending.delete(broker)),
      )
    this.#pending.set(broker, listing)
    return listing
  }
}
