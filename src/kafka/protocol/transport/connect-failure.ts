import { DeadlineError } from '../../../lib/deadline.js'
import { codeOf } from '../../../lib/text/error-text.js'
import { ErrorCode } from '../error-codes.js'
import { CredentialsError, isRefusedLogin } from './login.js'
import type { SaslLogin, TransportSettings } from './settings.js'
import { TransportError, type TransportFailure, TunnelError } from './transport-error.js'

/** OpenSSL and Node codes of a certificate that is not accepted, with what to do about it. */
const CERTIFICATE_CAUSES: Readonly<Record<string, string>> = {
  SELF_SIGNED_CERT_IN_CHAIN: 'its certificate is not signed by a trusted authority: check ssl.truststore.*',
  DEPTH_ZERO_SELF_SIGNED_CERT: 'its certificate is self-signed and not trusted: check ssl.truststore.*',
  UNABLE_TO_GET_ISSUER_CERT: 'its certificate is not signed by a trusted authority: check ssl.truststore.*',
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: 'its certificate is not signed by a trusted authority: check ssl.truststore.*',
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: 'its certificate is not signed by a trusted authority: check ssl.truststore.*',
  CERT_SIGNATURE_FAILURE: 'its certificate is not signed by the authority that it names: check ssl.truststore.*',
  CERT_HAS_EXPIRED: 'its certificate has expired: the broker needs a new one (or check the clocks)',
  CERT_NOT_YET_VALID: 'its certificate is not valid yet: check the clocks',
  ERR_TLS_CERT_ALTNAME_INVALID:
    'its certificate is for another host name: connect by a name in the certificate, or see ssl.endpoint.identification.algorithm',
}

const NETWORK_CAUSES: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused: no broker listens there',
  ENOTFOUND: 'host name not found',
  EAI_AGAIN: 'host name not found (name server does not answer)',
  EHOSTUNREACH: 'host not reachable',
  ENETUNREACH: 'network not reachable',
  ETIMEDOUT: 'no answer from the host',
  EACCES: 'not permitted by this machine',
}

/** Docker's proxy and kubectl accept a connection while the broker is still starting, and then close it. */
const NOT_LISTENING = 'the port is forwarded, but no broker listens behind it'

/** Describes a failed connection attempt in one line that names the cause and contains no credentials. */
export function describeConnectFailure(
  error: unknown,
  closedReason: Error | null,
  where: string,
  settings: TransportSettings,
): TransportError {
  if (error instanceof TunnelError) return error
  if (error instanceof TransportError && error.failure !== 'connection') {
    return error.failure === 'malformed' ? notKafka(where, settings) : error
  }
  const failed = (failure: TransportFailure, cause: string) => new TransportError(failure, `${where}: ${cause}`, false)
  const cause = error instanceof Error ? error : new Error(String(error))
  if (cause instanceof DeadlineError) return new TransportError('timeout', cause.message, false)
  const code = codeOf(closedReason) ?? codeOf(cause)
  if (code !== undefined && code in CERTIFICATE_CAUSES) return failed('tls', CERTIFICATE_CAUSES[code] ?? code)
  if (code !== undefined && code in NETWORK_CAUSES) return failed('connection', NETWORK_CAUSES[code] ?? code)
  if (code?.startsWith('ERR_SSL_') || code === 'EPROTO') {
    return failed('tls', tlsCause(`${code} ${closedReason?.message ?? cause.message}`, settings))
  }
  const refused = refusedLogin(cause, settings)
  if (refused !== null) return failed('authentication', refused)
  if (cause.name === 'FrameError' || closedReason?.name === 'FrameError') return notKafka(where, settings)
  if (
    code === 'ECONNRESET' &&
    settings.tls !== null &&
    /before secure TLS connection/.test(closedReason?.message ?? '')
  ) {
    if (settings.hasPublishedPorts) return failed('connection', NOT_LISTENING)
    return failed('tls', 'it closed the connection when TLS was begun: a listener without TLS? Check security.protocol')
  }
  if (closedReason !== null || code === 'ECONNRESET' || /clos/i.test(cause.message)) {
    return failed('connection', closedHint(settings, cause))
  }
  // A failed ApiVersions request has been described already.
  return error instanceof TransportError ? error : failed('connection', firstLine(cause.message))
}

/**
 * Explains a TLS alert or a failed handshake, from OpenSSL's code and message in `text`. In TLS 1.3 the broker checks
 * the client's certificate after the client has finished its handshake, so its alert fails the first request.
 */
function tlsCause(text: string, { tls }: TransportSettings): string {
  if (/alert[_ ](?:number )?.*certificate|unknown[_ ]ca|access[_ ]denied|alert number (?:4[2-9]|116)/i.test(text)) {
    return tls?.cert === undefined
      ? 'the broker wants a client certificate: set ssl.keystore.*'
      : 'the broker did not accept the client certificate: check ssl.keystore.* (who signed it, whether it has expired)'
  }
  if (/wrong[_ ]version[_ ]number|packet[_ ]length|http[_ ]request/i.test(text)) {
    return 'it does not speak TLS: is this listener plain text? Check security.protocol'
  }
  if (/protocol[_ ]version|unsupported[_ ]protocol/i.test(text)) {
    return 'it speaks no version of TLS that is allowed here: check ssl.enabled.protocols'
  }
  if (/handshake[_ ]failure|no[_ ]shared[_ ]cipher|insufficient/i.test(text)) {
    return 'no agreement on how to encrypt, or it wants a client certificate: check ssl.cipher.suites, ssl.enabled.protocols and ssl.keystore.*'
  }
  return `TLS failed (${text.split(' ', 1)[0]}): check security.protocol and ssl.*`
}

const NO_LOGIN = 'wants no login: check security.protocol and the port'

/** The two errors that mean a wrong listener or mechanism rather than wrong credentials. */
const LISTENER_CAUSES = new Map<number, (mechanism: string) => string>([
  [ErrorCode.UNSUPPORTED_SASL_MECHANISM, (mechanism: string) => `does not offer ${mechanism}: check sasl.mechanism`],
  [ErrorCode.ILLEGAL_SASL_STATE, () => NO_LOGIN],
])

/** Explains a failed login, or returns null if `cause` is another kind of failure. */
function refusedLogin(cause: Error, { sasl }: TransportSettings): string | null {
  // A TransportError here is a connection that broke before the login, whatever settings its hint names.
  if (sasl === null || cause instanceof TransportError) return null
  if (cause instanceof CredentialsError) return firstLine(cause.message)
  // The listener's versions include no SaslHandshake.
  if (cause.name === 'KafkaJSServerDoesNotSupportApiKey') return `this listener ${NO_LOGIN}`
  const code = 'code' in cause && typeof cause.code === 'number' ? cause.code : null
  const listener = code === null ? undefined : LISTENER_CAUSES.get(code)
  if (listener !== undefined) return `this listener ${listener(sasl.mechanism)}`
  if (!isRefusedLogin(cause) && !/SASL|authenticat/i.test(cause.name + cause.message)) return null
  const words = firstLine(cause.message)
    // Remove the prefixes that kafkajs and Kafka add.
    .replace(/^SASL .{1,40}? authentication failed: /, '')
    .replace(/^Authentication failed(?:: | during authentication )/, '')
  return `the login with ${sasl.mechanism} was refused: ${words}; check ${loginHints(sasl).check}`
}

interface LoginHints {
  /** What to check when a broker refuses the login. */
  readonly check: string
  /** A hint for a login that timed out, naming the other service that it depends on. Null if there is none. */
  readonly late: string | null
}

const HINTS = {
  password: { check: 'sasl.jaas.config (user name and password)', late: null },
  kafka: { check: 'sasl.oauthbearer.*', late: 'the token endpoint did not: sasl.oauthbearer.token.endpoint.url' },
  strimzi: {
    check: 'the options oauth.* of sasl.jaas.config',
    late: 'the token endpoint did not: oauth.token.endpoint.uri',
  },
  aws: { check: 'the AWS identity, its permission kafka-cluster:Connect, and the region', late: 'AWS did not answer' },
  kerberos: {
    check: "sasl.kerberos.service.name, the broker's keytab, and clock skew on the broker",
    late: 'the KDC did not answer',
  },
} as const

export function loginHints(sasl: SaslLogin): LoginHints {
  if (sasl.mechanism === 'OAUTHBEARER') return HINTS[sasl.handler]
  return sasl.mechanism === 'GSSAPI' ? HINTS.kerberos : sasl.mechanism === 'AWS_MSK_IAM' ? HINTS.aws : HINTS.password
}

function closedHint(settings: TransportSettings, cause: Error): string {
  const isBeforeLogin = settings.sasl === null || cause instanceof TransportError
  if (settings.tls === null && settings.hasPublishedPorts && isBeforeLogin) return NOT_LISTENING
  if (settings.sasl !== null)
    return 'the broker closed the connection during the login: check sasl.* and security.protocol'
  return settings.tls === null
    ? 'the broker closed the connection: does this listener want TLS or a login? Check security.protocol'
    : 'the broker closed the connection: does it want a client certificate or a login? Check ssl.keystore.* and security.protocol'
}

function notKafka(where: string, settings: TransportSettings): TransportError {
  const hint = settings.tls === null ? ' (a TLS listener? Check security.protocol)' : ''
  return new TransportError(
    settings.tls === null ? 'tls' : 'malformed',
    `${where} does not answer as a Kafka broker does${hint}`,
    false,
  )
}

function firstLine(text: string): string {
  return text.split('\n', 1)[0] ?? ''
}
