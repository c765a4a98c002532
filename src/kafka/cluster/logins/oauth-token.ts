import { once } from 'node:events'
import { request as httpRequest, type IncomingMessage } from 'node:http'
import { request as httpsRequest } from 'node:https'
import { ageFromNow } from '../../../lib/clock.js'
import { parseJson } from '../../../lib/json.js'
import { LIMITS } from '../../../lib/limits.js'
import { readLimitedSync } from '../../../lib/read-limited.js'
import { decodeText } from '../../../lib/text/decode.js'
import { errorText } from '../../../lib/text/error-text.js'
import { fileFailure } from '../../config/config-error.js'
import type { OauthSettings, TokenEndpoint, TokenFile } from '../../config/oauth-settings.js'
import { Secret } from '../../config/secret.js'
import { tlsConnectionOptions } from '../../config/tls-settings.js'
import { CredentialsError } from '../../protocol/transport/login.js'
import type { BearerToken } from '../../protocol/transport/settings.js'

/** A token is refreshed after this share of its lifetime, as in Kafka's ExpiringCredentialRefreshConfig. */
const REFRESH_AT = 0.8
/**
 * A token's expiry is a whole second (RFC 7519), so it can expire this much earlier than its lifetime suggests. Without
 * this margin, a login could be renewed with a token that is about to expire.
 */
const CLAIM_ROUNDING_MS = 1_000
const MAX_ATTEMPTS = 4
const DEFAULT_TIMEOUT_MS = 10_000
/** The longest wait that a timer of Node supports. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1

/** Never carries a secret or the body of an answer. */
class TokenError extends CredentialsError {
  constructor(cause: string) {
    super(`no token for the login: ${cause}`)
  }
}

class RetriableTokenError extends TokenError {}

/** Returns a function that provides the token for each login. That function throws CredentialsError. */
export function oauthTokens({ token, extensions }: OauthSettings): () => Promise<BearerToken> {
  const value = 'url' in token ? fetchedTokens(token) : async () => reveal(token)
  return async () => ({ value: await value(), extensions })
}

function reveal(value: string | Secret | TokenFile): string {
  if (typeof value === 'string') return value
  if (value instanceof Secret) return value.reveal()
  // The path is not shown: it may come from a config provider, or be a token in the wrong setting.
  const failed = (cause: string): TokenError => new TokenError(`the file of ${value.setting} ${cause}`)
  let text: string
  try {
    text = decodeText(readLimitedSync(value.path, LIMITS.propertiesBytes)).trim()
  } catch (error) {
    throw failed(fileFailure(error))
  }
  if (!/^[\x21-\x7e]+$/.test(text) || text.startsWith('{')) throw failed('has to hold one token and nothing else')
  return text
}

/** Asks the endpoint as Kafka's and Strimzi's handlers do, and keeps each token for most of its life. */
function fetchedTokens(endpoint: TokenEndpoint): () => Promise<string> {
  let cached: { readonly value: string; readonly keepMs: number; readonly ageMs: () => number } | null = null
  let fetching: Promise<string> | null = null
  const fetchAndKeep = async (): Promise<string> => {
    const { value, lifeMs } = await fetchToken(endpoint)
    cached = { value, keepMs: (lifeMs - CLAIM_ROUNDING_MS) * REFRESH_AT, ageMs: ageFromNow() }
    return value
  }
  return async () => {
    if (cached !== null && cached.ageMs() < cached.keepMs) return cached.value
    // Connections to all brokers open at the same time, so they share one request.
    fetching ??= fetchAndKeep().finally(() => {
      fetching = null
    })
    return fetching
  }
}

interface FetchedToken {
  readonly value: string
  /** The token's lifetime, or 0 if it is unknown. Such a token is not cached. */
  readonly lifeMs: number
}

async function fetchToken(endpoint: TokenEndpoint): Promise<FetchedToken> {
  let waitMs = endpoint.retryBackoffMs
  for (let attempt = 1; ; attempt++) {
    try {
      return await requestToken(endpoint)
    } catch (error) {
      if (attempt === MAX_ATTEMPTS || !(error instanceof RetriableTokenError)) throw error
      await new Promise((resolve) => setTimeout(resolve, waitMs))
      waitMs = Math.min(waitMs * 2, endpoint.retryBackoffMaxMs)
    }
  }
}

async function requestToken(endpoint: TokenEndpoint): Promise<FetchedToken> {
  const { names } = endpoint
  const { url, shown } = addressOf(endpoint)
  const form = new URLSearchParams()
  for (const [name, value] of Object.entries(endpoint.form)) if (value !== null) form.set(name, reveal(value))
  const { status, body } = await post(endpoint, url, form.toString()).catch((error: unknown) => {
    const code = String(field(error, 'code'))
    // Where several addresses of a host refuse, the error has a code and no text.
    const cause = `${shown}: ${errorText(field(error, 'cause') ?? error) || code}`
    if (/CERT|UNABLE_TO_VERIFY/.test(code)) throw new TokenError(`${cause}; check ${names.trust}`)
    throw new RetriableTokenError(`${cause} (${names.url})`)
  })
  if (status < 200 || status > 299) {
    const denied = status === 400 || status === 401 || status === 403
    const text = `${shown} answered ${status} to the request for a token; check ${denied ? names.credentials : names.url}`
    throw status >= 500 || status === 429 ? new RetriableTokenError(text) : new TokenError(text)
  }
  // Like Kafka's JwtResponseParser, take the first of these two fields that is not blank.
  const value = ['access_token', 'id_token']
    .map((name) => field(body, name))
    .find((token): token is string => typeof token === 'string' && token.trim() !== '')
    ?.trim()
  if (value === undefined)
    throw new TokenError(`${shown} answered without an access_token or id_token; check ${names.url}`)
  const seconds = Number(field(body, 'expires_in'))
  return { value, lifeMs: seconds > 0 && seconds < 2 ** 31 ? seconds * 1000 : claimedLifeMs(value) }
}

/**
 * Posts a form, and follows no redirect. It does not use fetch, which accepts no certificate authority for a single
 * request. The returned `body` is undefined unless the response is JSON.
 */
async function post(
  endpoint: TokenEndpoint,
  url: URL,
  form: string,
): Promise<{ readonly status: number; readonly body: unknown }> {
  const { tls, connectTimeoutMs, readTimeoutMs } = endpoint
  const timeoutMs = (connectTimeoutMs ?? DEFAULT_TIMEOUT_MS) + (readTimeoutMs ?? DEFAULT_TIMEOUT_MS)
  const request = (url.protocol === 'https:' ? httpsRequest : httpRequest)(url, {
    ...(tls === null ? {} : tlsConnectionOptions(tls)),
    method: 'POST',
    agent: false,
    headers: {
      ...authorization(endpoint),
      accept: 'application/json',
      'content-type': 'application/x-www-form-urlencoded',
      'user-agent': 'kafka-recovery',
    },
    signal: AbortSignal.timeout(Math.min(timeoutMs, MAX_TIMEOUT_MS)),
  })
  // An error after the answer has begun also fails the reading of its body.
  request.on('error', () => {})
  const [response] = (await once(request.end(form), 'response')) as [IncomingMessage]
  let text = ''
  for await (const piece of response.setEncoding('utf8')) {
    text += piece
    if (text.length > LIMITS.propertiesBytes) break
  }
  return { status: response.statusCode ?? 0, body: parseJson(text) }
}

/** A URL may carry a login or a key: neither is shown, and the login is not sent (nor does Java's client send it). */
function addressOf(endpoint: TokenEndpoint): { readonly url: URL; readonly shown: string } {
  const url = new URL(endpoint.url.reveal())
  url.username = ''
  url.password = ''
  return { url, shown: `${url.origin}${url.pathname}` }
}

/**
 * Returns the lifetime from the token's own claims, exp and iat (RFC 7519, in seconds), or 0 if it lacks them. Some
 * issuers omit expires_in, and Kafka's own client reads only the claims. Their difference does not depend on this
 * machine's clock.
 */
function claimedLifeMs(token: string): number {
  const claims = parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString('utf8'))
  const life = Number(field(claims, 'exp')) - Number(field(claims, 'iat'))
  return life > 0 && life < 2 ** 31 ? life * 1000 : 0
}

function field(body: unknown, name: string): unknown {
  return typeof body === 'object' && body !== null && name in body ? (body as Record<string, unknown>)[name] : undefined
}

function authorization({ client, urlEncodeHeader }: TokenEndpoint): Record<string, string> {
  if (client === null) return {}
  const encode = (text: string): string => (urlEncodeHeader ? encodeURIComponent(text).replaceAll('%20', '+') : text)
  const login = Buffer.from(`${encode(client.id)}:${encode(client.secret.reveal())}`, 'utf8')
  return { authorization: `Basic ${login.toString('base64')}` }
}
