/**
 * Why an exchange with a broker failed.
 * timeout: no answer within the deadline. connection: refused, reset, closed, name not found. tls, authentication: the login.
 * malformed: the answer does not decode. unsupported: the broker lacks the API or every version spoken here.
 * readOnly: a writing request, refused here and never sent.
 */
export type TransportFailure =
  'timeout' | 'connection' | 'tls' | 'authentication' | 'malformed' | 'unsupported' | 'readOnly'

export class TransportError extends Error {
  override readonly name = 'TransportError'

  /**
   * @param failure the kind
   * @param sent false: the request certainly never reached a broker. true: it may have been carried out.
   * @param throttled a timeout because the broker limits this client (a quota): asked later, it answers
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
