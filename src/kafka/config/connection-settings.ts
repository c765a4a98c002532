import { resolve } from 'node:path'
import { LIMITS } from '../../lib/limits.js'
import { readLimitedSync } from '../../lib/read-limited.js'
import { standardInput } from '../../lib/standard-input.js'
import type { Tunnel } from '../protocol/transport/tunnel.js'
import { protocolWarning, readServerList } from './bootstrap-servers.js'
import { clientConfig, invalidValue, refusalOf } from './client-configs.js'
import { ClientProperties } from './client-properties.js'
import { ConfigError, fileFailure } from './config-error.js'
import { isProviderSetting, type ProviderEnvironment, resolvePlaceholders } from './config-providers.js'
import type { Endpoint } from './endpoint.js'
import type { PropertyEntry } from './java-properties.js'
import { type JavaProperties, readJavaProperties } from './java-properties.js'
import { isJaasFile, jaasFileWarning } from './login-module.js'
import { printable } from './printable.js'
import { readSaslSettings, type SaslSettings } from './sasl-settings.js'
import { readTlsSettings, type TlsSettings } from './tls-settings.js'

/** The encryption and authentication of the connections. */
type SecuritySettings =
  | { readonly protocol: 'PLAINTEXT' }
  | { readonly protocol: 'SSL'; readonly tls: TlsSettings }
  | { readonly protocol: 'SASL_PLAINTEXT'; readonly sasl: SaslSettings }
  | { readonly protocol: 'SASL_SSL'; readonly tls: TlsSettings; readonly sasl: SaslSettings }

/** Everything needed to connect to a cluster. Each secret value is wrapped in a `Secret`. */
export interface ConnectionSettings {
  /** If this is empty, the brokers' addresses come from the controllers. */
  readonly bootstrapServers: readonly Endpoint[]
  /** Absent if no controller is known. */
  readonly controllers?: Pick<ConnectionSettings, 'bootstrapServers' | 'clientId' | 'security' | 'tunnel'>
  readonly clientId: string
  readonly requestTimeoutMs: number
  readonly security: SecuritySettings
  /** Addresses that replace the brokers' advertised ones, by broker id. */
  readonly brokerEndpoints: ReadonlyMap<number, Endpoint>
  /** Set if the servers were not named, but found through Docker or Kubernetes. Their ports may be forwarded ones. */
  readonly hasPublishedPorts?: true
  readonly tunnel?: Tunnel
  /** Whether every request that writes is refused. */
  readonly readOnly: boolean
  /** The configured API key of GetReplicaLogInfo (KIP-1275). No Kafka release has one, so null disables the request. */
  readonly replicaLogInfoApiKey: number | null
}

/** The contents of a `--command-config` file. A setting that the file does not have is null. */
export interface CommandConfig {
  readonly bootstrapServers: readonly Endpoint[] | null
  readonly bootstrapControllers: readonly Endpoint[] | null
  readonly clientId: string | null
  readonly requestTimeoutMs: number | null
  readonly replicaLogInfoApiKey: number | null
  /** Null if the security settings are invalid; `problems` has the reasons. */
  readonly security: SecuritySettings | null
  readonly problems: readonly string[]
  readonly warnings: readonly string[]
  /** The keys of the settings that this program ignores, in file order. */
  readonly ignored: readonly string[]
}

/**
 * Reads a `--command-config` file, the Java properties of a Kafka client. Invalid settings do not throw. They are
 * collected in `problems`, so that the operator can fix them all at once.
 *
 * @param serversGiven whether the caller already has bootstrap servers, so that the file's are ignored
 * @param option the option that named the file, for messages
 * @throws ConfigError if the file cannot be read at all
 */
export async function readCommandConfig(
  file: string,
  environment: ProviderEnvironment,
  serversGiven = false,
  option = '--command-config',
): Promise<CommandConfig> {
  // An empty name usually comes from an unset shell variable.
  if (file === '') throw new ConfigError(`${option}: it is empty: leave it out, or name a file`)
  let bytes: Buffer
  try {
    bytes = standardInput(file) ?? readLimitedSync(resolve(environment.workingDirectory, file), LIMITS.propertiesBytes)
  } catch (error) {
    throw new ConfigError(`${printable(file)} ${fileFailure(error)} (${option})`)
  }
  // Kafka's tools read the file as ISO-8859-1, so a password means the same to both.
  const whole = readJavaProperties(bytes.toString('latin1'), file)
  const content = serversGiven ? without(whole, SERVER_LISTS) : whole
  const resolved = resolvePlaceholders(content, file, environment)
  const properties = new ClientProperties(file, resolved)
  properties.problems.push(...resolved.problems)
  const hasTemplateTexts = noteTemplateTexts(properties, content)
  const isJaas = isJaasFile(bytes)
  properties.warnings.push(...(isJaas ? [jaasFileWarning(file)] : content.warnings), ...resolved.warnings)
  const ignored = checkKnown(properties)
  // This runs even with unresolved placeholders, to report all problems at once. Its result is then discarded.
  const security = await readSecurity(properties, environment)
  const timeout = properties.get('request.timeout.ms')
  const timeoutMs = timeout === null ? Number.NaN : Number(timeout.value)
  return {
    bootstrapServers: readServers(properties, 'bootstrap.servers'),
    bootstrapControllers: readServers(properties, 'bootstrap.controllers'),
    clientId: properties.text('client.id'),
    requestTimeoutMs: Number.isInteger(timeoutMs) && timeoutMs > 0 ? timeoutMs : null,
    replicaLogInfoApiKey: readApiKey(properties),
    security: resolved.unresolved.size > 0 || hasTemplateTexts ? null : security,
    problems: properties.problems,
    warnings: properties.warnings,
    // A JAAS file parsed as properties has arbitrary pieces of text as keys, which may include a password.
    ignored: isJaas ? [] : ignored,
  }
}

const SERVER_LISTS = ['bootstrap.servers', 'metadata.broker.list']

function without({ entries, warnings }: JavaProperties, keys: readonly string[]): JavaProperties {
  return { entries: new Map([...entries].filter(([key]) => !keys.includes(key))), warnings }
}

/** Reports unfilled template variables in the file's own values, not in those from providers. True if it found any. */
function noteTemplateTexts(properties: ClientProperties, { entries }: JavaProperties): boolean {
  let found = false
  for (const entry of entries.values()) {
    const text = isProviderSetting(entry.key) ? null : templateText(entry)
    if (text === null) continue
    found = true
    properties.problem(
      entry.key,
      `${printable(text)} is not filled in: write the value itself (Kafka does not replace it)`,
    )
    properties.settle(entry.key)
  }
  return found
}

/** Validates each setting as Kafka's client would, and returns the keys that this program ignores. */
function checkKnown(properties: ClientProperties): string[] {
  const ignored: string[] = []
  for (const { key, value, shown } of properties.all()) {
    if (isProviderSetting(key) || key === REPLICA_LOG_INFO_API_KEY) continue
    const config = clientConfig(key)
    if (config === null) {
      const foreign = librdkafkaName(key)
      if (foreign !== null) noteForeignName(properties, key, foreign)
      else if (/^\W*(?:ssl|sasl|security)\./.test(key)) {
        properties.warn(key, 'is not a setting of Kafka clients (4.4); they ignore it, and so does this program')
      } else ignored.push(printable(key))
      continue
    }
    const { use } = config
    if (use.kind === 'refused') {
      const refusal = refusalOf(config, { value, shown })
      if (refusal !== null) properties.problem(key, refusal)
      continue
    }
    const invalid =
      value === '' && TEXT_TYPES.has(config.type) && config.oneOf === undefined ? null : invalidValue(config, value)
    if (invalid !== null) properties.problem(key, `${shown === '' ? 'the empty value' : shown} ${invalid}`)
    if (use.kind === 'ignored') ignored.push(printable(key))
  }
  return ignored
}

function noteForeignName(properties: ClientProperties, key: string, { java, instead }: LibrdkafkaName): void {
  const set = java.filter((name) => properties.get(name) !== null)
  if (set.length > 0) properties.warn(key, `is librdkafka's name and has no effect: ${set.join(', ')} counts`)
  else {
    properties.problem(key, `is librdkafka's name; ${instead}`)
    for (const name of java) properties.settle(name)
  }
}

/** This program's own setting. KIP-1275 is in no Kafka release, so its API key may differ from the draft's. */
const REPLICA_LOG_INFO_API_KEY = 'unstable.getReplicaLogInfoApiKey'

function readApiKey(properties: ClientProperties): number | null {
  const setting = properties.get(REPLICA_LOG_INFO_API_KEY)
  if (setting === null) return null
  if (/^\d{1,5}$/.test(setting.value) && Number(setting.value) <= 32_767) return Number(setting.value)
  properties.problem(REPLICA_LOG_INFO_API_KEY, `${setting.shown} is not an api key: a whole number from 0 to 32767`)
  return null
}

const TEXT_TYPES = new Set(['string', 'password', 'list', 'class'])

function readServers(properties: ClientProperties, key: string): readonly Endpoint[] | null {
  const value = properties.get(key)?.value ?? ''
  if (value === '') return null
  const { endpoints, problems } = readServerList(value)
  if (problems.length === 0) {
    const warning = protocolWarning(value, securityProtocol(properties))
    if (warning !== null) properties.warn(key, warning)
    return endpoints
  }
  // The problems quote the value, which must stay hidden if it came from a provider.
  if (properties.shownPart(key, value) === printable(value)) {
    for (const problem of problems) properties.problem(key, problem)
  } else properties.problem(key, 'the value that a provider gave is not a list of host:port')
  return null
}

function securityProtocol(properties: ClientProperties): string {
  return properties.get('security.protocol')?.value.toUpperCase() ?? 'PLAINTEXT'
}

async function readSecurity(
  properties: ClientProperties,
  environment: ProviderEnvironment,
): Promise<SecuritySettings | null> {
  const { workingDirectory } = environment
  const protocol = securityProtocol(properties)
  switch (protocol) {
    case 'PLAINTEXT':
      warnWithoutEffect(properties, protocol, /^(?:ssl|sasl)\./)
      return { protocol }
    case 'SSL': {
      warnWithoutEffect(properties, protocol, /^sasl\./)
      const tls = await readTlsSettings(properties, workingDirectory)
      return tls === null ? null : { protocol, tls }
    }
    case 'SASL_PLAINTEXT': {
      warnWithoutEffect(properties, protocol, /^ssl\./)
      const sasl = await readSaslSettings(properties, environment)
      return sasl === null ? null : { protocol, sasl }
    }
    case 'SASL_SSL': {
      const sasl = await readSaslSettings(properties, environment)
      const tls = await readTlsSettings(properties, workingDirectory)
      return sasl === null || tls === null ? null : { protocol, tls, sasl }
    }
    default:
      return null
  }
}

/** Warns of settings that the protocol ignores. Without security.protocol, Kafka silently ignores a login. */
function warnWithoutEffect(properties: ClientProperties, protocol: string, names: RegExp): void {
  const without = [...properties.all()]
    .map(({ key }) => key)
    .filter((key) => names.test(key) && clientConfig(key) !== null)
  if (without.length === 0) return
  const origin = properties.get('security.protocol') === null ? ' (its default)' : ''
  properties.warn(
    'security.protocol',
    `is ${protocol}${origin}: ${without.join(', ')} ${without.length === 1 ? 'has' : 'have'} no effect`,
  )
}

/** The Java equivalent of a librdkafka setting. */
interface LibrdkafkaName {
  /** The equivalent Java settings. If the file has one of them, the librdkafka name only causes a warning. */
  readonly java: readonly string[]
  /** What to write instead. */
  readonly instead: string
}

const LOGIN: LibrdkafkaName = {
  java: ['sasl.jaas.config'],
  instead: 'Java clients use sasl.jaas.config (options username and password)',
}
const KEY_AND_CHAIN: LibrdkafkaName = {
  java: ['ssl.keystore.location'],
  instead:
    'Java clients use ssl.keystore.location, with ssl.keystore.type=PEM and both key and certificates in that file',
}

const renamed = (java: string, hint = ''): LibrdkafkaName => ({
  java: [java],
  instead: `Java clients use ${java}${hint}`,
})

/**
 * The librdkafka settings (CONFIGURATION.md of 2.6) for servers, trust and identity that Java clients do not know.
 * Kafka's own tools ignore them, so a file that has one would not connect as its author intended.
 */
const NAMES: Readonly<Record<string, LibrdkafkaName>> = {
  'metadata.broker.list': renamed('bootstrap.servers'),
  'sasl.mechanisms': renamed('sasl.mechanism'),
  'sasl.username': LOGIN,
  'sasl.password': LOGIN,
  'sasl.kerberos.keytab': LOGIN,
  'sasl.kerberos.principal': LOGIN,
  'sasl.oauthbearer.client.id': renamed('sasl.oauthbearer.client.credentials.client.id'),
  'sasl.oauthbearer.client.secret': renamed('sasl.oauthbearer.client.credentials.client.secret'),
  'sasl.oauthbearer.config': LOGIN,
  'sasl.oauthbearer.extensions': {
    java: ['sasl.jaas.config'],
    instead: 'Java clients use sasl.jaas.config (options extension_NAME)',
  },
  'ssl.ca.location': renamed('ssl.truststore.location', ', with ssl.truststore.type=PEM'),
  'ssl.ca.pem': renamed('ssl.truststore.certificates', ', with ssl.truststore.type=PEM'),
  'ssl.certificate.location': KEY_AND_CHAIN,
  'ssl.key.location': KEY_AND_CHAIN,
  'ssl.certificate.pem': renamed('ssl.keystore.certificate.chain', ', with ssl.keystore.type=PEM'),
  'ssl.key.pem': renamed('ssl.keystore.key', ', with ssl.keystore.type=PEM'),
  'enable.ssl.certificate.verification': {
    java: [],
    instead: 'Java clients always verify: put the certificate authority into ssl.truststore.location',
  },
}

/** Returns null unless `key` is a name that only librdkafka uses. */
function librdkafkaName(key: string): LibrdkafkaName | null {
  return Object.hasOwn(NAMES, key) ? (NAMES[key] ?? null) : null
}

/** A shell, template or CI variable: `${NAME}`, `${{ secrets.NAME }}`. Config providers' placeholders have a colon. */
const VARIABLE = /\$\{(?:([A-Za-z_][\w.-]*)|\{\s*([A-Za-z_][\w.-]*)\s*\})\}/g
/** A blank to fill in, such as `<enter bootstrap server>`. */
const BRACKETED = /<[A-Za-z][^<>]*>/g
/** In a secret, only a whole option value in angle brackets is a blank, since a password may contain brackets. */
const BRACKETED_OPTION = /([A-Za-z]\w*)\s*=\s*(["'])<[A-Za-z][^<>"']*>\2/g

/**
 * Describes the unfilled parts of a template in a setting's value, which Kafka would send literally: variables, and
 * texts in angle brackets. For a secret it quotes only the name of the variable or option. To keep such a text in a
 * JAAS value, the operator can write it with an octal escape (`\\044{`, `\\074`).
 *
 * @returns null if there are none, or if this program ignores the setting
 */
function templateText({ key, value }: PropertyEntry): string | null {
  const config = clientConfig(key)
  if (config === null || config.use.kind === 'ignored') return null
  const found = [...value.matchAll(VARIABLE)].map(([, plain, inner]) => `\${${plain ?? inner}}`)
  if (config.type !== 'password') found.push(...[...value.matchAll(BRACKETED)].map(([text]) => text))
  else if (/^\s*<[A-Za-z][^<>]*>\s*$/.test(value)) found.push('a text in angle brackets')
  else
    found.push(
      ...[...value.matchAll(BRACKETED_OPTION)].map(([, option]) => `option ${option} (a text in angle brackets)`),
    )
  return found.length === 0 ? null : [...new Set(found)].join(', ')
}
