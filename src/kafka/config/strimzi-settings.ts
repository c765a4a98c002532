import { resolve } from 'node:path'
import type { ClientProperties } from './client-properties.js'
import type { ProviderEnvironment } from './config-providers.js'
import { JAAS, type JaasOptions, optionText } from './login-module.js'
import {
  isWebAddress,
  type OauthSettings,
  readBackoff,
  readEndpointTls,
  readExtensions,
  type TokenEndpoint,
  type TokenFile,
} from './oauth-settings.js'
import { Secret } from './secret.js'

const URL_OPTION = 'oauth.token.endpoint.uri'
const JWT_ASSERTION = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer'

/** Reads the options of Strimzi's JaasClientOauthLoginCallbackHandler (0.16). Null after recording a problem. */
export async function readStrimziSettings(
  properties: ClientProperties,
  jaasOptions: JaasOptions,
  { env, workingDirectory }: ProviderEnvironment,
): Promise<OauthSettings | null> {
  const before = properties.problems.length
  const options = withEnvironment(jaasOptions, env)
  const token =
    givenToken(options, 'oauth.access.token', workingDirectory) ??
    (await readEndpoint(properties, options, workingDirectory))
  const extensions = readExtensions(properties, jaasOptions, 'oauth.sasl.extension.')
  return token === null || properties.problems.length > before
    ? null
    : { mechanism: 'OAUTHBEARER', handler: 'strimzi', token, extensions }
}

/** As in Strimzi, a variable such as OAUTH_CLIENT_ID overrides its option, here oauth.client.id. */
function withEnvironment(options: JaasOptions, env: ProviderEnvironment['env']): JaasOptions {
  const merged = new Map(options)
  for (const [name, value] of Object.entries(env)) {
    if (value === undefined || !/^(?:OAUTH_|oauth\.)/.test(name)) continue
    merged.set(name.toLowerCase().replaceAll('_', '.'), new Secret(value))
  }
  return merged
}

/** Returns the file in the option `<name>.location`, or else the value of the option `<name>`. */
function givenToken(options: JaasOptions, name: string, workingDirectory: string): Secret | TokenFile | null {
  const setting = `${name}.location`
  const path = optionText(options, setting)
  return path === null ? (options.get(name) ?? null) : { path: resolve(workingDirectory, path), setting }
}

async function readEndpoint(
  properties: ClientProperties,
  options: JaasOptions,
  workingDirectory: string,
): Promise<TokenEndpoint | null> {
  const url = optionText(options, URL_OPTION)
  if (url === null) properties.problem(JAAS, `needs option ${URL_OPTION}, or oauth.access.token`)
  else if (!isWebAddress(url)) properties.problem(JAAS, `option ${URL_OPTION} has to be an http or https URL`)
  const id = optionText(options, 'oauth.client.id')
  if (id === null) properties.problem(JAAS, 'needs option oauth.client.id')
  const grant = readGrant(properties, options, id ?? '', workingDirectory)
  const tls = await readEndpointTls(properties, url, tlsOptions(options), 'oauth.', workingDirectory)
  if (url === null || grant === null) return null
  return {
    url: new Secret(url),
    tls,
    client: grant.client,
    urlEncodeHeader: false,
    form: { ...grant.form, scope: optionText(options, 'oauth.scope'), audience: optionText(options, 'oauth.audience') },
    names: { url: URL_OPTION, credentials: `the options oauth.* of ${JAAS}`, trust: 'oauth.ssl.truststore.*' },
    connectTimeoutMs: timeoutMs(options, 'oauth.connect.timeout.seconds'),
    readTimeoutMs: timeoutMs(options, 'oauth.read.timeout.seconds'),
    ...readBackoff(properties),
  }
}

/** The first grant that the options allow, in Strimzi's order. */
function readGrant(
  properties: ClientProperties,
  options: JaasOptions,
  id: string,
  workingDirectory: string,
): Pick<TokenEndpoint, 'client' | 'form'> | null {
  const secret = options.get('oauth.client.secret')
  const client = secret === undefined ? null : { id, secret }
  const refreshToken = givenToken(options, 'oauth.refresh.token', workingDirectory)
  if (refreshToken !== null) {
    return { client, form: { grant_type: 'refresh_token', refresh_token: refreshToken, client_id: id } }
  }
  const username = optionText(options, 'oauth.password.grant.username')
  if (username !== null) {
    const password = options.get('oauth.password.grant.password') ?? null
    if (password === null) properties.problem(JAAS, 'needs option oauth.password.grant.password')
    return { client: client ?? { id, secret: new Secret('') }, form: { grant_type: 'password', username, password } }
  }
  if (client !== null) return { client, form: { grant_type: 'client_credentials' } }
  const assertion = givenToken(options, 'oauth.client.assertion', workingDirectory)
  if (assertion !== null) {
    const type = optionText(options, 'oauth.client.assertion.type') ?? JWT_ASSERTION
    return {
      client,
      form: {
        grant_type: 'client_credentials',
        client_id: id,
        client_assertion: assertion,
        client_assertion_type: type,
      },
    }
  }
  properties.problem(
    JAAS,
    'needs one of the options oauth.client.secret, oauth.refresh.token, oauth.password.grant.username, oauth.client.assertion',
  )
  return null
}

/**
 * Strimzi is more lenient than Kafka: it takes `pem` in any case, and ignores the options that the type does not use.
 */
function tlsOptions(options: JaasOptions): JaasOptions {
  const store = 'oauth.ssl.truststore'
  const used = new Map(options)
  if (optionText(options, `${store}.type`)?.toUpperCase() === 'PEM') {
    used.set(`${store}.type`, new Secret('PEM'))
    used.delete(`${store}.password`)
    if (used.has(`${store}.certificates`)) used.delete(`${store}.location`)
  } else used.delete(`${store}.certificates`)
  if (!used.has(`${store}.location`)) used.delete(`${store}.password`)
  return used
}

function timeoutMs(options: JaasOptions, name: string): number | null {
  const seconds = Number(optionText(options, name))
  return seconds > 0 ? seconds * 1000 : null
}
