import { fileURLToPath, pathToFileURL } from 'node:url'
import { clientConfig, refusalOf } from './client-configs.js'
import type { ClientProperties } from './client-properties.js'
import { KAFKA_OAUTH_HANDLERS } from './login-classes.js'
import { JAAS, type JaasOptions, optionText } from './login-module.js'
import { printable } from './printable.js'
import { Secret } from './secret.js'
import { readTlsSettings, type TlsSettings } from './tls-settings.js'

/** OAUTHBEARER with a token that is given, read from a file or fetched. */
export interface OauthSettings {
  readonly mechanism: 'OAUTHBEARER'
  readonly handler: 'kafka' | 'strimzi'
  readonly token: Secret | TokenFile | TokenEndpoint
  /** SASL extensions sent with the token, by name. */
  readonly extensions: Readonly<Record<string, string>>
}

/** A token file. It is read at each use, because another process replaces the token before it expires. */
export interface TokenFile {
  readonly path: string
  /** The setting that names it, for messages. */
  readonly setting: string
}

/** An OAuth token endpoint and the request to send to it (RFC 6749). */
export interface TokenEndpoint {
  readonly url: Secret
  /** The TLS settings for an https URL. If null, Node's defaults apply. */
  readonly tls: TlsSettings | null
  /** The credentials for the Authorization header. If null, the form identifies the client. */
  readonly client: { readonly id: string; readonly secret: Secret } | null
  /** Client id and secret are form-encoded inside the Authorization header (RFC 6749, 2.3.1). */
  readonly urlEncodeHeader: boolean
  /** The fields of the request; those that are null are left out. */
  readonly form: Readonly<Record<string, string | Secret | TokenFile | null>>
  /** The names of the settings, for error messages. */
  readonly names: { readonly url: string; readonly credentials: string; readonly trust: string }
  /** Null if it is not set, or is 0. This program's default then applies, and likewise for `readTimeoutMs`. */
  readonly connectTimeoutMs: number | null
  readonly readTimeoutMs: number | null
  /** The wait between retries grows from this value to `retryBackoffMaxMs`. */
  readonly retryBackoffMs: number
  readonly retryBackoffMaxMs: number
}

const URL_SETTING = 'sasl.oauthbearer.token.endpoint.url'
const CLIENT_ID = 'sasl.oauthbearer.client.credentials.client.id'
const CLIENT_SECRET = 'sasl.oauthbearer.client.credentials.client.secret'

/** Reads the settings of Kafka's OAuthBearerLoginCallbackHandler. Null after adding a problem to `properties`. */
export async function readOauthSettings(
  properties: ClientProperties,
  options: JaasOptions,
  workingDirectory: string,
): Promise<OauthSettings | null> {
  const before = properties.problems.length
  for (const name of [...options.keys()].filter((option) => option.startsWith('unsecuredLogin'))) {
    properties.problem(JAAS, `option ${printable(name)} is not supported; supported: client credentials, a token file`)
  }
  const url = properties.text(URL_SETTING)
  if (url === null && properties.text('sasl.login.callback.handler.class') === null) {
    properties.problem(
      'sasl.login.callback.handler.class',
      `is not set, which means unsecured tokens: not supported; supported: ${KAFKA_OAUTH_HANDLERS[0]}`,
    )
  }
  const token =
    url !== null && /^file:/i.test(url)
      ? readTokenFile(properties, url, workingDirectory)
      : await readEndpoint(properties, url, options, workingDirectory)
  const extensions = readExtensions(properties, options, 'extension_')
  return token === null || properties.problems.length > before
    ? null
    : { mechanism: 'OAUTHBEARER', handler: 'kafka', token, extensions }
}

function readTokenFile(properties: ClientProperties, url: string, workingDirectory: string): TokenFile | null {
  try {
    return { path: fileURLToPath(new URL(url, pathToFileURL(`${workingDirectory}/`))), setting: URL_SETTING }
  } catch {
    properties.problem(URL_SETTING, 'names no file on this machine: write file:///PATH')
    return null
  }
}

async function readEndpoint(
  properties: ClientProperties,
  url: string | null,
  options: JaasOptions,
  workingDirectory: string,
): Promise<TokenEndpoint | null> {
  if (url === null) properties.problem(URL_SETTING, 'is needed for OAUTHBEARER')
  else if (!isWebAddress(url)) properties.problem(URL_SETTING, 'has to be an http, https or file URL')
  // As in Kafka 4.4.0 (ConfigOrJaas), the setting overrides the deprecated JAAS option.
  const id = properties.text(CLIENT_ID) ?? optionText(options, 'clientId')
  const secretText = properties.text(CLIENT_SECRET)
  const secret = secretText === null ? options.get('clientSecret') : new Secret(secretText)
  if (id === null) properties.problem(CLIENT_ID, 'is needed for OAUTHBEARER')
  if (secret === undefined) properties.problem(CLIENT_SECRET, 'is needed for OAUTHBEARER')
  const tls = await readEndpointTls(properties, url, options, '', workingDirectory)
  if (url === null || id === null || secret === undefined) return null
  return {
    url: new Secret(url),
    tls,
    client: { id, secret },
    urlEncodeHeader: properties.text('sasl.oauthbearer.header.urlencode')?.toLowerCase() === 'true',
    form: {
      grant_type: 'client_credentials',
      scope: properties.text('sasl.oauthbearer.scope') ?? optionText(options, 'scope'),
    },
    names: {
      url: URL_SETTING,
      credentials: 'sasl.oauthbearer.client.credentials.* and sasl.oauthbearer.scope',
      trust: `the options ssl.truststore.* of ${JAAS}`,
    },
    connectTimeoutMs: milliseconds(properties, 'sasl.login.connect.timeout.ms') || null,
    readTimeoutMs: milliseconds(properties, 'sasl.login.read.timeout.ms') || null,
    ...readBackoff(properties),
  }
}

export function readBackoff(properties: ClientProperties): Pick<TokenEndpoint, 'retryBackoffMs' | 'retryBackoffMaxMs'> {
  return {
    retryBackoffMs: milliseconds(properties, 'sasl.login.retry.backoff.ms') ?? 100,
    retryBackoffMaxMs: milliseconds(properties, 'sasl.login.retry.backoff.max.ms') ?? 10_000,
  }
}

/** Reads an https endpoint's TLS from the JAAS options `<prefix>ssl.*`. As in Java, the brokers' ssl.* do not apply. */
export async function readEndpointTls(
  properties: ClientProperties,
  url: string | null,
  options: JaasOptions,
  prefix: string,
  workingDirectory: string,
): Promise<TlsSettings | null> {
  if (url === null || !/^https:/i.test(url)) return null
  const nested = properties.nested(JAAS, options, prefix)
  for (const setting of nested.all()) {
    const config = setting.key.startsWith('ssl.') ? clientConfig(setting.key) : null
    const refusal = config === null ? null : refusalOf(config, setting)
    if (refusal !== null) nested.problem(setting.key, refusal)
  }
  return readTlsSettings(nested, workingDirectory)
}

/** Reads the options `<prefix>name="value"`, and validates them as Kafka's OAuthBearerClientInitialResponse does. */
export function readExtensions(
  properties: ClientProperties,
  options: JaasOptions,
  prefix: string,
): Record<string, string> {
  const extensions: Record<string, string> = {}
  for (const [option, value] of options) {
    if (!option.startsWith(prefix)) continue
    const name = option.slice(prefix.length)
    if (!/^[A-Za-z]+$/.test(name) || name === 'auth' || !/^[\x20-\x7e\t\r\n]+$/.test(value.reveal())) {
      properties.problem(JAAS, `option ${printable(option)} is not a valid SASL extension`)
    } else extensions[name] = value.reveal()
  }
  return extensions
}

export function isWebAddress(text: string): boolean {
  return URL.canParse(text) && /^https?:$/.test(new URL(text).protocol)
}

/** Needs no validation, because `readCommandConfig` has already checked each value against its type. */
function milliseconds(properties: ClientProperties, key: string): number | null {
  const text = properties.text(key)
  return text === null ? null : Number.parseInt(text, 10)
}
