import { delay } from 'es-toolkit/promise'
import { TransportError } from './transport-error.js'

/**
 * The longest pause that is obeyed. By default, a broker's quotas ask for at most 1 s (requests) or 11 s (bytes and
 * mutations).
 */
const MAX_THROTTLE_MS = 60_000

/**
 * Pauses one connection as the broker's quotas ask (KIP-219). The broker does not read from a throttled connection, so
 * a request sent during the pause would seem to get no response.
 */
export class Throttle {
  /** The end of the pause, in the time of `performance.now()`. */
  #until = 0

  /** @param ended aborts when the connection closes */
  constructor(
    private readonly where: string,
    private readonly ended: AbortSignal,
  ) {}

  /** Records the throttle time of a response. 0 means no pause. */
  note(ms: number): void {
    if (ms > 0) this.#until = Math.max(this.#until, performance.now() + Math.min(ms, MAX_THROTTLE_MS))
  }

  /** Whether the connection was throttled at any moment since `startedAt`, a time of `performance.now()`. */
  wasOnSince(startedAt: number): boolean {
    return this.#until > startedAt
  }

  /**
   * Waits until a request may be sent, or the connection has closed.
   * @param until the request's deadline, in the time of `performance.now()`
   * @returns whether it had to wait
   * @throws TransportError with `sent` false, if the pause outlasts the deadline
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
