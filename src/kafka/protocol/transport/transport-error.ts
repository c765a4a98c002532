/**
 * Why an exchange with a broker failed. `connection` covers a refused, reset or closed connection, and an unknown host
 * name. `malformed` is a response that cannot be decoded. `unsupported` means that the broker lacks the API, or every
 * version that this program knows. `readOnly` is a write that was refused before it was sent.
 */
export type TransportFailure =
  'timeout' | 'connection' | 'tls' | 'authentication' | 'malformed' | 'unsupported' | 'readOnly'

export class TransportError extends Error {
  override readonly name = 'TransportError'

  /**
   * `sent` is false only if the request certainly never reached a broker. Otherwise it may have been applied.
   * `throttled` marks a timeout that a quota has caused, so that a later request can succeed.
   */
  constructor(
    readonly failure: TransportFailure,
    message: string,
    readonly sent: boolean,
    readonly throttled = false,
  ) {
    super(message)
  }
}

/** The listener answered, and then did not let this client in: whatever the kind of failure, a broker runs there. */
export class NotAdmittedError extends TransportError {}

/** The tunnel to a broker could not be opened. */
export class TunnelError extends TransportError {}

/** For `catch`, where a read can do without the broker's answer. Any other error is thrown again. */
export function nullIfUnanswered(error: unknown): null {
  if (error instanceof TransportError) return null
  throw error
}
