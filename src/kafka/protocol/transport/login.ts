import KafkaJsEncoder from 'kafkajs/src/protocol/encoder.js'
import { ErrorCode } from '../error-codes.js'
import type { BearerToken, SaslExchange, SaslLogin } from './settings.js'

/** The broker refused the login, in words of its own. */
class LoginRefusedError extends Error {
  override readonly name = 'LoginRefusedError'
}

/** This side has no token, ticket or key to log in with. The message is the whole line, and never carries a secret. */
export class CredentialsError extends Error {
  override readonly name = 'CredentialsError'
}

/** One message of a login and the broker's answer to it, as kafkajs lets a login of someone else's making send them. */
type SaslAuthenticate = (message: {
  readonly request: { readonly encode: () => Promise<Buffer> }
  readonly response: {
    readonly decode: (answer: Buffer) => Promise<Buffer>
    readonly parse: (decoded: Buffer) => Promise<Buffer>
  }
}) => Promise<Buffer>

/** Sends one message of a login, and returns the broker's challenge. */
type Send = (bytes: Buffer) => Promise<Buffer>

/** The login as kafkajs takes it. `host`: the broker's advertised name, also where it is reached through a tunnel. */
export function kafkaJsLogin(login: SaslLogin, host: string): object {
  const provided = (run: (send: Send) => Promise<unknown>): object => ({
    mechanism: login.mechanism,
    authenticationProvider: ({ saslAuthenticate }: { readonly saslAuthenticate: SaslAuthenticate }) => ({
      authenticate: () => run((bytes) => saslAuthenticate({ request: message(bytes), response: BYTES })),
    }),
  })
  switch (login.mechanism) {
    case 'OAUTHBEARER':
      return provided(async (send) => bearerLogin(send, await login.token(host)))
    case 'AWS_MSK_IAM':
      return provided(async (send) => send(await login.payload(host)))
    case 'GSSAPI':
      return provided(async (send) => kerberosLogin(send, await login.begin(host)))
    default:
      return { mechanism: login.mechanism.toLowerCase(), username: login.username, password: login.password }
  }
}

/** Whether a broker answered that the login failed, in whatever words. */
export function isRefusedLogin(error: unknown): boolean {
  if (error instanceof LoginRefusedError) return true
  return error instanceof Error && 'code' in error && error.code === ErrorCode.SASL_AUTHENTICATION_FAILED
}

async function kerberosLogin(send: Send, exchange: SaslExchange): Promise<void> {
  try {
    let challenge: Buffer = Buffer.alloc(0)
    for (;;) {
      const { response, isLast, service } = await exchange.respond(challenge)
      // Whatever is wrong with a ticket, a broker says only "invalid credentials".
      challenge = await send(response).catch((error: unknown) => {
        throw isRefusedLogin(error) ? new LoginRefusedError(`the broker rejects the ticket for ${service}`) : error
      })
      if (isLast) return
    }
  } finally {
    exchange.close()
  }
}

/**
 * OAUTHBEARER. Not kafkajs's own: a broker does not refuse a token with an error, but with a challenge that shows why (RFC 7628,
 * 3.2.3; OAuthBearerSaslServer), which kafkajs takes for a success; the next request then breaks the connection. The answer to a
 * challenge is one byte, 0x01, and only then the broker says that the login failed.
 */
async function bearerLogin(send: Send, token: BearerToken): Promise<void> {
  const challenge = await send(initialResponse(token))
  if (challenge.length === 0) return
  try {
    await send(Buffer.of(1))
  } catch {
    // That it failed is known, and the challenge says more.
  }
  throw new LoginRefusedError(`the token was refused${statusIn(challenge)}`)
}

/** OAuthBearerClientInitialResponse of 4.4.0: no authorization id, the token, then the extensions (KIP-342). */
function initialResponse({ value, extensions }: BearerToken): Buffer {
  const more = Object.entries(extensions).map(([name, text]) => `\u0001${name}=${text}`)
  return Buffer.from(`n,,\u0001auth=Bearer ${value}${more.join('')}\u0001\u0001`, 'utf8')
}

/** `invalid_token`, as the challenge (JSON) has it; only what looks like a code is repeated. */
function statusIn(challenge: Buffer): string {
  const status = /"status"\s*:\s*"([a-z_]{1,40})"/.exec(challenge.toString('utf8'))?.[1]
  return status === undefined ? '' : ` (${status})`
}

function message(bytes: Buffer) {
  return { encode: async () => new KafkaJsEncoder(bytes.length + 4).writeBytes(bytes).buffer }
}

/** kafkajs hands an answer on with its length (4 bytes; -1: none) in front. */
const BYTES = {
  decode: async (answer: Buffer) => answer.subarray(4),
  parse: async (decoded: Buffer) => decoded,
}
