import KafkaJsEncoder from 'kafkajs/src/protocol/encoder.js'
import { ErrorCode } from '../error-codes.js'
import type { BearerToken, SaslExchange, SaslLogin } from './settings.js'

/** A refused login, with a more precise message than the broker's error. */
class LoginRefusedError extends Error {
  override readonly name = 'LoginRefusedError'
}

/** The client has no token, ticket or key to log in with. The message is shown as it is, and contains no secret. */
export class CredentialsError extends Error {
  override readonly name = 'CredentialsError'
}

/** The function that kafkajs gives a custom SASL mechanism to send one message and read the response. */
type SaslAuthenticate = (message: {
  readonly request: { readonly encode: () => Promise<Buffer> }
  readonly response: {
    readonly decode: (answer: Buffer) => Promise<Buffer>
    readonly parse: (decoded: Buffer) => Promise<Buffer>
  }
}) => Promise<Buffer>

/** Sends one message of a login, and returns the broker's challenge. */
type Send = (bytes: Buffer) => Promise<Buffer>

/** Builds kafkajs's `sasl` option. `host` is the broker's advertised name, even if a tunnel leads to it. */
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

/** Whether the error means that a broker refused the login. */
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
 * Logs in with OAUTHBEARER. kafkajs's implementation misses a refused token.
 *
 * A broker refuses a token with a challenge that gives the reason, not with an error (RFC 7628, 3.2.3;
 * OAuthBearerSaslServer). It reports the failure only after the client has replied with the byte 0x01. kafkajs takes
 * the challenge for a success, and its next request then breaks the connection.
 */
async function bearerLogin(send: Send, token: BearerToken): Promise<void> {
  const challenge = await send(initialResponse(token))
  if (challenge.length === 0) return
  try {
    await send(Buffer.of(1))
  } catch {
    // This failure is expected, and the challenge has the more precise reason.
  }
  throw new LoginRefusedError(`the token was refused${statusIn(challenge)}`)
}

/** OAuthBearerClientInitialResponse of 4.4.0: no authorization id, the token, then the extensions (KIP-342). */
function initialResponse({ value, extensions }: BearerToken): Buffer {
  const more = Object.entries(extensions).map(([name, text]) => `\u0001${name}=${text}`)
  return Buffer.from(`n,,\u0001auth=Bearer ${value}${more.join('')}\u0001\u0001`, 'utf8')
}

/**
 * Extracts the status, such as `invalid_token`, from the JSON challenge. Only text that looks like a code is quoted.
 */
function statusIn(challenge: Buffer): string {
  const status = /"status"\s*:\s*"([a-z_]{1,40})"/.exec(challenge.toString('utf8'))?.[1]
  return status === undefined ? '' : ` (${status})`
}

function message(bytes: Buffer) {
  return { encode: async () => new KafkaJsEncoder(bytes.length + 4).writeBytes(bytes).buffer }
}

/** kafkajs passes a response on with its 4-byte length in front. */
const BYTES = {
  decode: async (answer: Buffer) => answer.subarray(4),
  parse: async (decoded: Buffer) => decoded,
}
