/** The pause after a failed read, so that a host that is down does not get a login at every reading. */
const RETRY_AFTER_MS = 30_000

/**
 * One fact that is read from the hosts once, and then kept. A read that fails or returns null is repeated after a pause.
 * Only the first read is awaited, so a hanging host delays only one reading. A later reading gets the retry's result.
 */
export class KeptRead<Fact> {
  #fact: Promise<Fact | null> | null
  /** By `performance.now()`. It is infinite unless the last read has failed. */
  #retryAt = Number.POSITIVE_INFINITY

  constructor(known?: Fact) {
    this.#fact = known === undefined ? null : Promise.resolve(known)
  }

  /** Returns null while the fact is unknown. It never rejects. */
  get(read: () => Promise<Fact | null>): Promise<Fact | null> {
    if (performance.now() >= this.#retryAt) void this.#attempt(read)
    this.#fact ??= this.#attempt(read)
    return this.#fact
  }

  async #attempt(read: () => Promise<Fact | null>): Promise<Fact | null> {
    this.#retryAt = Number.POSITIVE_INFINITY
    const fact = await read().catch(() => null)
    if (fact === null) this.#retryAt = performance.now() + RETRY_AFTER_MS
    else this.#fact = Promise.resolve(fact)
    return fact
  }
}
