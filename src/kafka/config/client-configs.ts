import { LOGIN_CLASSES, SUPPORTED_LOGINS } from './login-classes.js'
import { SECURITY_PROTOCOLS } from './security-protocols.js'

/** Types of Kafka's ConfigDef. Passwords are never shown. */
type ConfigType = 'string' | 'password' | 'int' | 'long' | 'short' | 'double' | 'boolean' | 'list' | 'class'

/** A setting of Kafka's admin client, and how this program treats it. */
export interface ClientConfig {
  readonly type: ConfigType
  readonly min?: number
  readonly max?: number
  /** All values that Kafka accepts. They are compared case-insensitively if `anyCase` is set. */
  readonly oneOf?: readonly string[]
  readonly anyCase?: boolean
  readonly use:
    | { readonly kind: 'honoured' }
    /** The setting does not affect trust or identity. It is validated as in Kafka, and listed by --verbose. */
    | { readonly kind: 'ignored' }
    /** The setting affects security and is not supported. Only the `harmless` values and an empty one are accepted. */
    | { readonly kind: 'refused'; readonly harmless: readonly string[]; readonly instead: string }
}

const HONOURED = { kind: 'honoured' } as const
const IGNORED = { kind: 'ignored' } as const
const refused = (instead: string, ...harmless: string[]) => ({ kind: 'refused', harmless, instead }) as const

const ASSERTION = refused(
  'the login by assertion is not supported; supported: client credentials (client.id, client.secret)',
)
const VALIDATION = refused('tokens are checked by the broker; remove it from the file used here')
const loginClass = (key: keyof typeof LOGIN_CLASSES): ClientConfig => ({
  type: 'class',
  use: refused(
    `Java classes cannot be loaded here; supported logins: ${SUPPORTED_LOGINS} with the handler of Kafka, Strimzi or AWS`,
    ...LOGIN_CLASSES[key],
  ),
})
const JAVA_ONLY = refused(
  'it selects a part of the Java runtime, which this program does not use; remove it from this file',
)

/**
 * Every setting of Kafka 4.4.0's admin client, with the types and ranges of AdminClientConfig.configDef() (recorded in
 * test/kafka/config/fixtures/admin-client-configs.json).
 */
export const CLIENT_CONFIGS: Readonly<Record<string, ClientConfig>> = {
  'bootstrap.controllers': { type: 'list', use: HONOURED },
  'bootstrap.resolve.timeout.ms': { type: 'long', min: 0, use: IGNORED },
  'bootstrap.servers': { type: 'list', use: HONOURED },
  'client.dns.lookup': {
    type: 'string',
    oneOf: ['use_all_dns_ips', 'resolve_canonical_bootstrap_servers_only'],
    use: IGNORED,
  },
  'client.id': { type: 'string', use: HONOURED },
  'config.providers': { type: 'list', use: HONOURED },
  'connections.max.idle.ms': { type: 'long', use: IGNORED },
  'default.api.timeout.ms': { type: 'int', min: 0, use: IGNORED },
  'enable.metrics.push': { type: 'boolean', use: IGNORED },
  'metadata.cluster.check.enable': { type: 'boolean', use: IGNORED },
  'metadata.max.age.ms': { type: 'long', min: 0, use: IGNORED },
  'metadata.recovery.rebootstrap.trigger.ms': { type: 'long', min: 0, use: IGNORED },
  'metadata.recovery.strategy': { type: 'string', oneOf: ['REBOOTSTRAP', 'NONE'], anyCase: true, use: IGNORED },
  'metric.reporters': { type: 'list', use: IGNORED },
  'metrics.num.samples': { type: 'int', min: 1, use: IGNORED },
  'metrics.recording.level': { type: 'string', oneOf: ['INFO', 'DEBUG', 'TRACE'], use: IGNORED },
  'metrics.sample.window.ms': { type: 'long', min: 0, use: IGNORED },
  'receive.buffer.bytes': { type: 'int', min: -1, use: IGNORED },
  'reconnect.backoff.max.ms': { type: 'long', min: 0, use: IGNORED },
  'reconnect.backoff.ms': { type: 'long', min: 0, use: IGNORED },
  // Kafka also accepts 0, but then every request times out.
  'request.timeout.ms': { type: 'int', min: 1, use: HONOURED },
  retries: { type: 'int', min: 0, use: IGNORED },
  'retry.backoff.max.ms': { type: 'long', min: 0, use: IGNORED },
  'retry.backoff.ms': { type: 'long', min: 0, use: IGNORED },
  'send.buffer.bytes': { type: 'int', min: -1, use: IGNORED },
  'socket.connection.setup.timeout.max.ms': { type: 'long', use: IGNORED },
  'socket.connection.setup.timeout.ms': { type: 'long', use: IGNORED },

  'security.protocol': {
    type: 'string',
    oneOf: SECURITY_PROTOCOLS,
    anyCase: true,
    use: HONOURED,
  },
  'security.providers': { type: 'string', use: JAVA_ONLY },

  'sasl.client.callback.handler.class': loginClass('sasl.client.callback.handler.class'),
  'sasl.jaas.config': { type: 'password', use: HONOURED },
  // These time Java's renewal of tickets. Here each login reads the cache or the keytab again.
  'sasl.kerberos.kinit.cmd': { type: 'string', use: IGNORED },
  'sasl.kerberos.min.time.before.relogin': { type: 'long', use: IGNORED },
  'sasl.kerberos.service.name': { type: 'string', use: HONOURED },
  'sasl.kerberos.ticket.renew.jitter': { type: 'double', use: IGNORED },
  'sasl.kerberos.ticket.renew.window.factor': { type: 'double', use: IGNORED },
  'sasl.login.callback.handler.class': loginClass('sasl.login.callback.handler.class'),
  'sasl.login.class': loginClass('sasl.login.class'),
  'sasl.login.connect.timeout.ms': { type: 'int', min: 0, use: HONOURED },
  'sasl.login.read.timeout.ms': { type: 'int', min: 0, use: HONOURED },
  'sasl.login.refresh.buffer.seconds': { type: 'short', min: 0, max: 3600, use: IGNORED },
  'sasl.login.refresh.min.period.seconds': { type: 'short', min: 0, max: 900, use: IGNORED },
  'sasl.login.refresh.window.factor': { type: 'double', min: 0.5, max: 1, use: IGNORED },
  'sasl.login.refresh.window.jitter': { type: 'double', min: 0, max: 0.25, use: IGNORED },
  'sasl.login.retry.backoff.max.ms': { type: 'long', min: 0, use: HONOURED },
  'sasl.login.retry.backoff.ms': { type: 'long', min: 0, use: HONOURED },
  'sasl.mechanism': { type: 'string', use: HONOURED },
  'sasl.oauthbearer.allow.unverified.audience': { type: 'boolean', use: refused(VALIDATION.instead, 'false') },
  'sasl.oauthbearer.allow.unverified.issuer': { type: 'boolean', use: refused(VALIDATION.instead, 'false') },
  'sasl.oauthbearer.assertion.algorithm': { type: 'string', use: refused(ASSERTION.instead, 'RS256') },
  'sasl.oauthbearer.assertion.claim.aud': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.assertion.claim.exp.seconds': { type: 'int', use: refused(ASSERTION.instead, '300') },
  'sasl.oauthbearer.assertion.claim.iss': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.assertion.claim.jti.include': { type: 'boolean', use: refused(ASSERTION.instead, 'false') },
  'sasl.oauthbearer.assertion.claim.nbf.seconds': { type: 'int', use: refused(ASSERTION.instead, '60') },
  'sasl.oauthbearer.assertion.claim.sub': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.assertion.file': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.assertion.private.key.file': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.assertion.private.key.passphrase': { type: 'password', use: ASSERTION },
  'sasl.oauthbearer.assertion.template.file': { type: 'string', use: ASSERTION },
  'sasl.oauthbearer.client.credentials.client.id': { type: 'string', use: HONOURED },
  'sasl.oauthbearer.client.credentials.client.secret': { type: 'password', use: HONOURED },
  'sasl.oauthbearer.clock.skew.seconds': { type: 'int', use: IGNORED },
  'sasl.oauthbearer.expected.audience': { type: 'list', use: VALIDATION },
  'sasl.oauthbearer.expected.issuer': { type: 'string', use: VALIDATION },
  'sasl.oauthbearer.header.urlencode': { type: 'boolean', use: HONOURED },
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': { type: 'long', use: IGNORED },
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': { type: 'long', use: IGNORED },
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': { type: 'long', use: IGNORED },
  'sasl.oauthbearer.jwks.endpoint.url': { type: 'string', use: VALIDATION },
  'sasl.oauthbearer.jwt.retriever.class': {
    type: 'class',
    use: refused(
      'supported: DefaultJwtRetriever, ClientCredentialsJwtRetriever and FileJwtRetriever of org.apache.kafka.common.security.oauthbearer',
      'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
      'org.apache.kafka.common.security.oauthbearer.ClientCredentialsJwtRetriever',
      'org.apache.kafka.common.security.oauthbearer.FileJwtRetriever',
    ),
  },
  'sasl.oauthbearer.jwt.validator.class': {
    type: 'class',
    use: refused(
      'supported: DefaultJwtValidator and ClientJwtValidator of org.apache.kafka.common.security.oauthbearer',
      'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
      'org.apache.kafka.common.security.oauthbearer.ClientJwtValidator',
    ),
  },
  'sasl.oauthbearer.scope': { type: 'string', use: HONOURED },
  'sasl.oauthbearer.scope.claim.name': { type: 'string', use: IGNORED },
  'sasl.oauthbearer.sub.claim.name': { type: 'string', use: IGNORED },
  'sasl.oauthbearer.token.endpoint.url': { type: 'string', use: HONOURED },

  'ssl.cipher.suites': { type: 'list', use: HONOURED },
  'ssl.enabled.protocols': { type: 'list', use: HONOURED },
  'ssl.endpoint.identification.algorithm': { type: 'string', use: HONOURED },
  'ssl.engine.factory.class': {
    type: 'class',
    use: refused(
      'Java classes cannot be loaded here; supported: stores of type JKS, PKCS12 and PEM',
      'org.apache.kafka.common.security.ssl.DefaultSslEngineFactory',
    ),
  },
  'ssl.key.password': { type: 'password', use: HONOURED },
  'ssl.keymanager.algorithm': { type: 'string', use: refused(JAVA_ONLY.instead, 'SunX509', 'NewSunX509', 'PKIX') },
  'ssl.keystore.certificate.chain': { type: 'password', use: HONOURED },
  'ssl.keystore.key': { type: 'password', use: HONOURED },
  'ssl.keystore.location': { type: 'string', use: HONOURED },
  'ssl.keystore.password': { type: 'password', use: HONOURED },
  'ssl.keystore.type': { type: 'string', use: HONOURED },
  'ssl.protocol': { type: 'string', use: HONOURED },
  'ssl.provider': { type: 'string', use: JAVA_ONLY },
  'ssl.secure.random.implementation': { type: 'string', use: JAVA_ONLY },
  'ssl.trustmanager.algorithm': { type: 'string', use: refused(JAVA_ONLY.instead, 'PKIX', 'SunPKIX', 'X509', 'X.509') },
  'ssl.truststore.certificates': { type: 'password', use: HONOURED },
  'ssl.truststore.location': { type: 'string', use: HONOURED },
  'ssl.truststore.password': { type: 'password', use: HONOURED },
  'ssl.truststore.type': { type: 'string', use: HONOURED },
}

/** Returns null if `key` is not a setting of the admin client. */
export function clientConfig(key: string): ClientConfig | null {
  return Object.hasOwn(CLIENT_CONFIGS, key) ? (CLIENT_CONFIGS[key] ?? null) : null
}

/** Returns the reason why a setting is refused, or null if it is accepted. */
export function refusalOf(
  { type, use }: ClientConfig,
  { value, shown }: { readonly value: string; readonly shown: string },
): string | null {
  if (use.kind !== 'refused' || value === '' || use.harmless.includes(value)) return null
  return `${type === 'class' || type === 'boolean' ? `${shown} ` : ''}is not supported: ${use.instead}`
}

const INTEGER_RANGES = { short: 2n ** 15n, int: 2n ** 31n, long: 2n ** 63n } as const

/**
 * Validates a trimmed value as Kafka's ConfigDef does: booleans ignore case, and integers may have a sign. Returns the
 * problem, without quoting the value, or null.
 */
export function invalidValue(config: ClientConfig, value: string): string | null {
  if (config.oneOf !== undefined) {
    const found = config.oneOf.some((one) => one === value || (config.anyCase && one === value.toUpperCase()))
    return found ? null : `has to be one of ${config.oneOf.join(', ')}`
  }
  switch (config.type) {
    case 'boolean':
      return /^(?:true|false)$/i.test(value) ? null : 'has to be true or false'
    case 'short':
    case 'int':
    case 'long': {
      const half = INTEGER_RANGES[config.type]
      if (!/^[+-]?[0-9]{1,19}$/.test(value)) return 'has to be a whole number'
      const number = BigInt(value.replace('+', ''))
      if (number < -half || number >= half) return `is out of range for a number of type ${config.type}`
      return outOfBounds(config, Number(number))
    }
    case 'double':
      return /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?[fFdD]?$/.test(value)
        ? outOfBounds(config, Number.parseFloat(value))
        : 'has to be a number'
    default:
      return null
  }
}

function outOfBounds({ min, max }: ClientConfig, number: number): string | null {
  if (min !== undefined && number < min) return `has to be at least ${min}`
  if (max !== undefined && number > max) return `has to be at most ${max}`
  return null
}
