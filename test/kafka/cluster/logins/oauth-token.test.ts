import { readFileSync, writeFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { BearerToken } from '../../../../src/kafka/protocol/transport/settings.js'
import { STORES, temporaryFolder } from '../../config/command-configs.js'
import { loginOf } from './login-of.js'

// How long a token is kept, and what is said where there is none. With a real broker: test/real-brokers/logins.

interface Answer {
  readonly status?: number
  readonly body?: object | string
}

/** A token endpoint whose answer depends on the number of the request. */
async function endpoint(
  answer: (count: number) => Answer,
  url: (port: number) => string = (port) => `http://127.0.0.1:${port}/token`,
) {
  const requests: { readonly authorization: string | undefined; readonly body: string }[] = []
  const listener: RequestListener = async (request, response) => {
    let body = ''
    for await (const piece of request) body += String(piece)
    requests.push({ authorization: request.headers.authorization, body })
    const { status = 200, body: reply = {} } = answer(requests.length)
    response.writeHead(status).end(typeof reply === 'string' ? reply : JSON.stringify(reply))
  }
  const stored = (name: string): Buffer => readFileSync(join(STORES, name))
  const server = url(0).startsWith('https')
    ? createTlsServer({ key: stored('server.key'), cert: stored('server.pem') }, listener)
    : createServer(listener)
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  const address = url((server.address() as AddressInfo).port)
  return { token: await tokens(byKafka(address)), address, requests }
}

const oauth = (handler: string, options: string): string[] => [
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=OAUTHBEARER',
  'sasl.login.retry.backoff.ms=1',
  `sasl.login.callback.handler.class=${handler}`,
  `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options};`,
]

const byKafka = (url: string, options = ''): string[] => [
  ...oauth(
    'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler',
    `clientId=me clientSecret="canary,=secret" scope="kafka admin" ${options}`,
  ),
  `sasl.oauthbearer.token.endpoint.url=${url}`,
]

const byStrimzi = (options: string): string[] =>
  oauth('io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler', options)

async function tokens(...settings: Parameters<typeof loginOf>): Promise<() => Promise<BearerToken>> {
  const login = await loginOf(...settings)
  if (login.mechanism !== 'OAUTHBEARER') throw new Error('no OAUTHBEARER')
  return () => login.token('broker')
}

const jwt = (claims: object) => `h.${Buffer.from(JSON.stringify(claims)).toString('base64url')}.s`

it('asks as RFC 6749 says, and keeps the token while most of its life is left', async () => {
  const { token, requests } = await endpoint((count) => ({ body: { access_token: `t${count}`, expires_in: 60 } }))
  expect([(await token()).value, (await token()).value]).toEqual(['t1', 't1'])
  expect(requests).toEqual([
    {
      authorization: `Basic ${Buffer.from('me:canary,=secret').toString('base64')}`,
      body: 'grant_type=client_credentials&scope=kafka+admin',
    },
  ])
})

it.each([
  ['a suspend, which only the wall clock counts', 3_600_000, 0],
  ['its life, although the wall clock was set back', -3_600_000, 60_000],
])('asks again after %s', async (_name, wallMs, monotonicMs) => {
  const { token } = await endpoint((count) => ({ body: { access_token: `t${count}`, expires_in: 60 } }))
  await token()
  onTestFinished(() => void vi.restoreAllMocks())
  const [wall, monotonic] = [Date.now(), performance.now()]
  vi.spyOn(Date, 'now').mockReturnValue(wall + wallMs)
  vi.spyOn(performance, 'now').mockReturnValue(monotonic + monotonicMs)
  expect([(await token()).value, (await token()).value]).toEqual(['t2', 't2'])
})

it.each([
  ['nothing tells how long it lives', 'opaque', undefined, 2],
  ['it lives no longer than a second', 'opaque', 1, 2],
  ['the answer does not tell, but the token does', jwt({ exp: 1060, iat: 1000 }), undefined, 1],
  ['the token tells nonsense', jwt({ exp: 'soon', iat: {} }), undefined, 2],
  ['the token tells no time of issue', jwt({ exp: 4_000_000_000 }), undefined, 2],
  ['a number that came as a text', 'opaque', '60', 1],
])('%s: asked for so often in two logins', async (_name, value, expires, times) => {
  const { token, requests } = await endpoint(() => ({ body: { access_token: value, expires_in: expires } }))
  await token()
  await token()
  expect(requests).toHaveLength(times)
})

it('many brokers that are connected to at once share one token; after a failure it is requested again', async () => {
  const { token, requests } = await endpoint((count) =>
    count === 1 ? { status: 401 } : { body: { access_token: 't', expires_in: 60 } },
  )
  const failed = await Promise.allSettled([token(), token()])
  expect(failed.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
  await Promise.all(Array.from({ length: 20 }, () => token()))
  expect(requests).toHaveLength(2)
})

it('an endpoint that may recover is asked again, one that refuses is not', async () => {
  const ailing = await endpoint((count) =>
    count < 3 ? { status: 503 } : { body: { access_token: 't', expires_in: 60 } },
  )
  expect((await ailing.token()).value).toBe('t')
  expect(ailing.requests).toHaveLength(3)
  const refusing = await endpoint(() => ({ status: 401, body: { error_description: 'canary,=secret' } }))
  await expect(refusing.token()).rejects.toThrow(
    /^no token for the login: http:\/\/127\.0\.0\.1:\d+\/token answered 401 .*check sasl\.oauthbearer\.client\.credentials\.\* and sasl\.oauthbearer\.scope$/,
  )
  expect(refusing.requests).toHaveLength(1)
})

it('no word of a secret, wherever it stands: in the URL, or in what the endpoint says', async () => {
  const answers: Answer[] = [
    { status: 500, body: 'canary,=secret' },
    { body: 'canary,=secret' },
    { body: { access_token: '' } },
    { body: { access_token: { value: 'canary,=secret' } } },
  ]
  for (const answer of answers) {
    const { token } = await endpoint(
      () => answer,
      (port) => `http://canary-user:canary-password@127.0.0.1:${port}/token?key=canary-key`,
    )
    const failure = await token().catch((error: unknown) => error)
    expect(failure).toBeInstanceOf(Error)
    expect(String(failure)).toMatch(/sasl\.oauthbearer\.token\.endpoint\.url/)
    expect(String(failure)).not.toContain('canary')
  }
})

it('takes the id_token where the access_token is missing or blank', async () => {
  const { token } = await endpoint((count) => ({
    body: { access_token: [' ', 'access'][count - 1], id_token: 'id\n' },
  }))
  expect([(await token()).value, (await token()).value, (await token()).value]).toEqual(['id', 'access', 'id'])
})

it('reads a file: token at each login, and shows nothing of a file that holds more', async () => {
  const file = join(temporaryFolder(), 'my token')
  const token = await tokens(byKafka(`file://${encodeURI(file)}`))
  await expect(token()).rejects.toThrow(/the file of sasl\.oauthbearer\.token\.endpoint\.url does not exist$/)
  for (const value of ['a.b.c', 'd.e.f']) {
    writeFileSync(file, `${value}\n`)
    expect((await token()).value).toBe(value)
  }
  writeFileSync(file, '{"access_token":"canary"}')
  await expect(token()).rejects.toThrow(/url has to hold one token and nothing else$/)
})

it('trusts a private authority only through the options of the login module, and checks the host name', async () => {
  const { token, address, requests } = await endpoint(
    () => ({ body: { access_token: 't' } }),
    (port) => `https://127.0.0.1:${port}/token`,
  )
  await expect(token()).rejects.toThrow(/certificate.*; check the options ssl\.truststore\.\* of sasl\.jaas\.config$/)
  const trust = `ssl.truststore.location="${join(STORES, 'trust.jks')}" ssl.truststore.password="store-secret"`
  await expect((await tokens(byKafka(address, trust)))()).rejects.toThrow(/does not match certificate's altnames/)
  expect(requests).toEqual([])
  const anyName = await tokens(byKafka(address, `${trust} ssl.endpoint.identification.algorithm=""`))
  expect((await anyName()).value).toBe('t')
})

const basic = (login: string): string => `Basic ${Buffer.from(login).toString('base64')}`

it.each([
  [
    'oauth.client.secret=s oauth.scope=x oauth.audience=y',
    basic('me:s'),
    'grant_type=client_credentials&scope=x&audience=y',
  ],
  ['oauth.refresh.token="r+"', undefined, 'grant_type=refresh_token&refresh_token=r%2B&client_id=me'],
  [
    'oauth.client.secret=s oauth.refresh.token.location=token',
    basic('me:s'),
    'grant_type=refresh_token&refresh_token=from-file&client_id=me',
  ],
  [
    'oauth.password.grant.username=u oauth.password.grant.password=p',
    basic('me:'),
    'grant_type=password&username=u&password=p',
  ],
  [
    'oauth.client.assertion.location=token oauth.client.assertion.type=t',
    undefined,
    'grant_type=client_credentials&client_id=me&client_assertion=from-file&client_assertion_type=t',
  ],
])('asks as Strimzi does with %s', async (options, authorization, body) => {
  const { address, requests } = await endpoint(() => ({ body: { access_token: 't' } }))
  const folder = temporaryFolder()
  writeFileSync(join(folder, 'token'), 'from-file\n')
  const token = await tokens(byStrimzi(`oauth.token.endpoint.uri="${address}" oauth.client.id=me ${options}`), folder)
  expect((await token()).value).toBe('t')
  expect(requests).toEqual([{ authorization, body }])
})

it("takes Strimzi's variables before its options, and sends its extensions", async () => {
  const lines = byStrimzi('oauth.access.token=option oauth.sasl.extension.pool=p')
  const token = await tokens(lines, undefined, { OAUTH_ACCESS_TOKEN: 'variable' })
  expect(await token()).toEqual({ value: 'variable', extensions: { pool: 'p' } })
})
