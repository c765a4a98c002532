import { delay } from 'es-toolkit/promise'
import { TransportError } from './transport-error.js'

/** No quota of a broker asks for more: by default at most 1 s for requests, 11 s for bytes and changes. A longer time is not obeyed. ms */
const MAX_THROTTLE_MS = 60_000

/** The pauses that a broker's quotas ask of one connection (KIP-219): what is sent meanwhile waits unread there, and would look as if it were never answered. */
export class Throttle {
  /** Monotonic, ms: before this the broker reads nothing from this connection. */
  #until = 0

  /** `ended`: aborted when the connection ends. */
  constructor(
    private readonly where: string,
    private readonly ended: AbortSignal,
  ) {}

  /** An answer asked for a pause. ms; 0: none */
  note(ms: number): void {
    if (ms > 0) this.#until = Math.max(this.#until, performance.now() + Math.min(ms, MAX_THROTTLE_MS))
  }

  /** Whether it paused at any moment since then. Monotonic, ms */
  wasOnSince(startedAt: number): boolean {
    return this.#until > startedAt
  }

  /**
   * Waits until a request may be sent, or the connection has ended.
   * @param until monotonic ms
   * @returns whether it had to wait
   * @throws TransportError, never `sent`
   */
  async wait(api: string, until: number): Promise<boolean> {
    for (let waited = false; ; waited = true) {
      const now = performance.now()
      const waitMs = this.#until - now
      if (waitMs <= 0) return waited
      if (this.ended.aborted) return true
      if (now + waitMs >= until) {
        const left = Math.max(0, Math.round(until - now))
        throw new TransportError(
          'timeout',
          `${this.where} throttles this client (quota): ${api} cannot be sent for ${Math.ceil(waitMs)} ms, ${left} ms are left`,
          false,
          true,
        )
      }
      await delay(waitMs, { signal: this.ended }).catch(() => {})
    }
  }
}

export function throttleTimeOf(response: object): number {
  const time = 'throttleTimeMs' in response ? response.throttleTimeMs : 0
  return typeof time === 'number' ? time : 0
}
