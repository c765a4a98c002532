import { InterruptedError, SIGNAL_EXITS } from './exit.js'

type Signal = keyof typeof SIGNAL_EXITS

/** Reports SIGINT, SIGTERM and SIGHUP to a command, so that the command can stop cleanly. */
export interface Interruption {
  /** Aborted by the first signal. */
  readonly signal: AbortSignal
  /** The exit code for the first signal, or null if none has arrived. */
  readonly exit: number | null
  /**
   * Waits for work that is safe to abandon at any time, such as a read. A signal makes it throw an InterruptedError.
   * The work itself is not cancelled: the caller's `finally` must clean up.
   */
  whileReading<T>(work: Promise<T>): Promise<T>
  /**
   * Protects a write from signals. From this call on, a repeated signal no longer exits the process, and `say` gets a
   * line for the operator at each signal. Pass null to remove the protection.
   */
  deferTo(say: ((line: string) => void) | null): void
  dispose(): void
}

export function listenForSignals(): Interruption {
  const controller = new AbortController()
  let received: Signal | null = null
  let deferred: ((line: string) => void) | null = null
  const onSignal = (signal: Signal) => {
    if (received !== null) {
      if (deferred === null) process.exit(SIGNAL_EXITS[signal])
      deferred(`${signal}: still stopping cleanly, please wait`)
      return
    }
    received = signal
    deferred?.(`${signal}: no further batch starts; the running batch is finished and its assignments are restored`)
    controller.abort(new InterruptedError(signal))
  }
  const signals = Object.keys(SIGNAL_EXITS) as Signal[]
  for (const signal of signals) process.on(signal, onSignal)
  return {
    signal: controller.signal,
    get exit() {
      return received === null ? null : SIGNAL_EXITS[received]
    },
    async whileReading(work) {
      if (controller.signal.aborted) {
        work.catch(() => {})
        throw controller.signal.reason
      }
      let stop = () => {}
      const interrupted = new Promise<never>((_, reject) => {
        stop = () => reject(controller.signal.reason)
        controller.signal.addEventListener('abort', stop)
      })
      try {
        return await Promise.race([work, interrupted])
      } finally {
        controller.signal.removeEventListener('abort', stop)
      }
    },
    deferTo(say) {
      deferred = say
    },
    dispose() {
      for (const signal of signals) process.off(signal, onSignal)
    },
  }
}
