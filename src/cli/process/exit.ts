import { errorText } from '../../lib/text/error-text.js'
/** The exit codes that scripts rely on (docs/reference/scripts.md, "Exit codes"). */
export const EXIT = {
  done: 0,
  /** Something failed, was left undone or needs a decision. */
  failed: 1,
  /** Wrong usage or malformed input; nothing was sent. */
  usage: 2,
  /** No broker could be reached, or the login failed. */
  unreachable: 3,
  /** Refused because of --read-only, a missing confirmation, another cluster's plan or an unfinished journal. */
  refused: 4,
} as const

/** An error that stops the command with an exit code. Its one line says what happened, where, and what to do. */
export class CliError extends Error {
  override readonly name = 'CliError'
  constructor(
    readonly exit: number,
    message: string,
  ) {
    super(message)
  }
}

/** A signal stopped the command, which has cleaned up. */
export class InterruptedError extends CliError {
  constructor(signal: keyof typeof SIGNAL_EXITS) {
    super(SIGNAL_EXITS[signal], `stopped by ${signal}`)
  }
}

/** 128 + the signal's number, as shells count. */
export const SIGNAL_EXITS = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const

/** The exit codes of other layers' errors. They are matched by name, so that startup need not load those layers. */
const EXIT_OF_ERROR: Readonly<Record<string, number>> = {
  InputFileError: EXIT.usage,
  ConfigError: EXIT.usage,
  MethodNotOfferedError: EXIT.usage,
  NoBrokerReachableError: EXIT.unreachable,
  ClusterLostError: EXIT.unreachable,
  TransportError: EXIT.unreachable,
  RefusedError: EXIT.refused,
  MixedClustersError: EXIT.refused,
}

export function exitOfError(error: unknown): number {
  if (error instanceof CliError) return error.exit
  return error instanceof Error ? (EXIT_OF_ERROR[error.name] ?? EXIT.failed) : EXIT.failed
}

/** Describes any thrown value in one line, without a stack trace. */
export function messageOf(error: unknown): string {
  // A ConfigError has one line for each problem.
  return (
    errorText(error)
      .trim()
      .replace(/\s*\n\s*/g, '; ') || 'failed without a reason'
  )
}
