/**
 * JavaScript throws these for a mistake in a program, and so do this program's own assertions. A subclass is an
 * expected failure.
 */
const MISTAKES: ReadonlySet<unknown> = new Set([TypeError, RangeError, ReferenceError])
/**
 * Node.js also uses those classes for bad input, such as a malformed URL. Only these of its codes mean a wrong call.
 */
const WRONG_CALLS: ReadonlySet<unknown> = new Set([
  'ERR_INVALID_ARG_TYPE',
  'ERR_OUT_OF_RANGE',
  'ERR_BUFFER_OUT_OF_BOUNDS',
])

let describeInternalError = (error: Error): string => error.message

/**
 * The text of whatever was thrown. It is not escaped, and can have several lines.
 *
 * Many callers catch every error, show its text and go on, so that a failure never abandons an election or closes the
 * console. An internal error therefore often never reaches `main`, and is recognised here instead.
 */
export function errorText(error: unknown): string {
  if (!(error instanceof Error)) return String(error)
  return isInternalError(error) ? describeInternalError(error) : error.message
}

/** The code of an error of the system or of Node.js, such as ENOENT. */
export function codeOf(error: unknown): string | undefined {
  return error instanceof Error && 'code' in error && typeof error.code === 'string' ? error.code : undefined
}

/** Sets the function that records an internal error, and returns the text to show in place of its message. */
export function onInternalError(describe: (error: Error) => string): void {
  describeInternalError = describe
}

/** Whether the error is a bug of this program, and not a failure of its input, the cluster or the machine. */
function isInternalError(error: Error): boolean {
  if (!MISTAKES.has(error.constructor)) return false
  return !('code' in error) || WRONG_CALLS.has(error.code)
}

/** Wraps what no code has caught. Whatever its class, the missing handler is an internal error. */
export function uncaughtError(cause: unknown): unknown {
  if (cause instanceof Error && isInternalError(cause)) return cause
  return new TypeError(errorText(cause), { cause })
}
