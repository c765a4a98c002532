import type { Timers } from '../../src/lib/clock.js'

/** Moves on only when told. */
export class HandClock implements Timers {
  #now = 0
  #timers: { readonly at: number; readonly callback: () => void }[] = []

  now(): number {
    return this.#now
  }

  after(ms: number, callback: () => void): () => void {
    const timer = { at: this.#now + ms, callback }
    this.#timers.push(timer)
    return () => {
      this.#timers = this.#timers.filter((one) => one !== timer)
    }
  }

  to(ms: number): void {
    for (;;) {
      const [next] = this.#timers.filter(({ at }) => at <= ms).sort((a, b) => a.at - b.at)
      if (next === undefined) break
      this.#timers = this.#timers.filter((one) => one !== next)
      this.#now = next.at
      next.callback()
    }
    this.#now = ms
  }
}
