import type { Clock } from './clock.js'

/** Waits are split into pieces of this length, so that a stop is noticed soon. */
const PIECE_MS = 250

/** Keeps a transfer below a rate. A reader calls `ready` and `received`, and a writer calls `admit`. */
export class Pace {
  private freeAt = 0

  /** @param bytesPerSecond null for no limit */
  constructor(
    private readonly clock: Clock,
    readonly bytesPerSecond: number | null,
    private readonly isStopped: () => boolean,
  ) {}

  /** Resolves when the next request may be sent. */
  async ready(): Promise<void> {
    await this.pause(this.freeAt - this.clock.monotonicMs())
  }

  /** Counts received bytes, which delay the next `ready`. */
  received(bytes: number): void {
    if (this.bytesPerSecond === null) return
    this.freeAt = Math.max(this.freeAt, this.clock.monotonicMs()) + (bytes * 1000) / this.bytesPerSecond
  }

  /**
   * Resolves when these bytes may be sent. Time since the last call counts towards the wait, but allows no later burst.
   */
  async admit(bytes: number): Promise<void> {
    if (this.bytesPerSecond === null) return
    const now = this.clock.monotonicMs()
    this.freeAt = Math.max(now, (this.freeAt || now) + (bytes * 1000) / this.bytesPerSecond)
    await this.ready()
  }

  /** Resolves after `ms`, or soon after a stop. */
  async pause(ms: number): Promise<void> {
    for (let left = ms; left > 0 && !this.isStopped(); left -= PIECE_MS) {
      await this.clock.sleep(Math.min(left, PIECE_MS))
    }
  }
}
