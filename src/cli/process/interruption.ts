import { isatty } from 'node:tty'
import { InterruptedError, SIGNAL_EXITS } from './exit.js'

type Signal = keyof typeof SIGNAL_EXITS

/** SIGINT, SIGTERM and SIGHUP, as a command sees them: it is reported, and ends in its own way. */
export interface Interruption {
  /** Aborted by the first of them. */
  readonly signal: AbortSignal
  /** Its exit code; null: none came. */
  readonly exit: number | null
  /**
   * Waits for something that may be given up at any time (reading). A signal makes it throw an InterruptedError; what was
   * in progress is left to the caller's `finally`.
   */
  whileReading<T>(work: Promise<T>): Promise<T>
  /** From here on a signal lets the work end in order; each further one is answered with this line. Null: it ends what is being read again. */
  deferTo(say: ((line: string) => void) | null): void
  dispose(): void
}

export function listenForSignals(): Interruption {
  const controller = new AbortController()
  let received: Signal | null = null
  let deferred: ((line: string) => void) | null = null
  const onSignal = (signal: Signal) => {
    if (received !== null) {
      if (deferred === null) leaveProcess(SIGNAL_EXITS[signal])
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

const TERMINALS = [0, 1, 2].filter((descriptor) => isatty(descriptor))

/**
 * Ends the process with that exit code, also where the terminal is gone: there Node 20 aborts at its own exit, because it cannot give the
 * terminal its old modes back (nodejs/node#51519, measured on 20.20.2), and a core dump would hold passwords. A hangup's own effect
 * ends it then, which shells tell as 129, too. To be called when everything is in order again: listeners of `exit` are not reported then.
 */
export function leaveProcess(exit: number): never {
  // What was a terminal is none any more: it was hung up.
  if (TERMINALS.some((descriptor) => !isatty(descriptor))) {
    process.removeAllListeners('SIGHUP')
    process.kill(process.pid, 'SIGHUP')
  }
  process.exit(exit)
}
