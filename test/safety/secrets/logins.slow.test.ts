import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { awsEnvironment, byIam, FAKE_KEYS } from '../../kafka/cluster/logins/aws-environment.js'
import { temporaryFolder } from '../../kafka/config/command-configs.js'
import { type Planted, plainLogin, planted, SECRETS } from './planted.js'

// The logins that bring code of their own, through the built program: what they load, and that their secrets stay in.

/** A text that only the code of each part has. */
const PARTS = {
  kerberos: './kerberos-helper.js',
  aws: 'AWS4-HMAC-SHA256',
  oauth: 'to the request for a token',
  pkcs12: 'pkcs12FromAsn1',
}

/** Runs `status`, and names the parts that its process has loaded. */
async function status(cluster: Planted, lines: readonly string[], env: Record<string, string> = {}) {
  const coverage = temporaryFolder()
  const args = ['status', '--verbose', ...(await cluster.connection('client', lines))]
  const ran = await cluster.run('kafka-recovery', args, { env: { ...env, NODE_V8_COVERAGE: coverage } })
  const code = readdirSync(coverage)
    .flatMap((name): { url: string }[] => JSON.parse(readFileSync(join(coverage, name), 'utf8')).result)
    .filter(({ url }) => url.includes('/dist/bundle/'))
    .map(({ url }) => readFileSync(fileURLToPath(url), 'utf8'))
    .join('')
  expect(code).toContain('SaslHandshake')
  return { ...ran, loaded: Object.entries(PARTS).flatMap(([part, text]) => (code.includes(text) ? [part] : [])) }
}

test('a login by password loads none of them', async () => {
  const cluster = await planted({ mechanism: 'PLAIN', accepts: () => true })
  expect(await status(cluster, plainLogin(SECRETS.plain))).toMatchObject({ exit: 0, loaded: [] })
})

test('AWS_MSK_IAM assumes a role, and shows no key when a broker or STS refuses', async () => {
  let isAllowed = true
  const cluster = await planted({ mechanism: 'AWS_MSK_IAM', accepts: () => isAllowed })
  const keys = { ...FAKE_KEYS, AWS_SECRET_ACCESS_KEY: SECRETS.environment, AWS_SESSION_TOKEN: SECRETS.token }
  const { env, sts } = await awsEnvironment({ ...keys, AWS_REGION: 'eu-west-1' })
  const role = byIam(
    `awsRoleArn="arn:aws:iam::1:role/r" awsRoleAccessKeyId="AKIDFAKE" awsRoleSecretAccessKey="${SECRETS.key}"`,
  )
  const assumed = await status(cluster, role, env)
  expect(assumed).toMatchObject({ exit: 0, loaded: ['aws'] })
  expect(assumed.stderr).not.toMatch(/warning/i)
  expect(JSON.parse(cluster.fronts[0]?.logins[0] ?? '')).toMatchObject({
    host: '127.0.0.1',
    'x-amz-security-token': 'fake-role-session',
  })
  isAllowed = false
  expect(await status(cluster, byIam(), env)).toMatchObject({
    exit: 3,
    loaded: ['aws'],
    stderr: expect.stringMatching(
      /AWS_MSK_IAM was refused: .*; check the AWS identity, its permission kafka-cluster:Connect/,
    ),
  })
  sts.refusal = SECRETS.key
  expect(await status(cluster, role, env)).toMatchObject({ exit: 3, stderr: expect.stringContaining('AccessDenied') })
  expect(cluster.leaks()).toEqual([])
})

test("Strimzi's options: the client secret and the token stay in", async () => {
  const cluster = await planted({ mechanism: 'OAUTHBEARER', accepts: (login) => login.includes(SECRETS.token) })
  const strimzi = (secret: string): string[] => [
    'security.protocol=SASL_PLAINTEXT',
    'sasl.mechanism=OAUTHBEARER',
    'sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler',
    `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required oauth.client.id="client" oauth.client.secret="${secret}" oauth.token.endpoint.uri="${cluster.tokenEndpoint}";`,
  ]
  expect(await status(cluster, strimzi(SECRETS.clientSecret))).toMatchObject({ exit: 0, loaded: ['oauth'] })
  expect(await status(cluster, strimzi(SECRETS.wrong))).toMatchObject({
    exit: 3,
    stderr: expect.stringContaining('answered 401 to the request for a token; check the options oauth.*'),
  })
  expect(cluster.leaks()).toEqual([])
})

test('Kerberos without its library is one line', async () => {
  const cluster = await planted({ mechanism: 'GSSAPI', accepts: () => false })
  const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.kerberos.service.name=kafka']
  expect(await status(cluster, lines, { KAFKA_RECOVERY_GSSAPI_LIBRARY: cluster.path('none.so') })).toMatchObject({
    exit: 3,
    loaded: ['kerberos'],
    stderr: expect.stringMatching(/no Kerberos login: the Kerberos library \S+ cannot be loaded/),
  })
})
