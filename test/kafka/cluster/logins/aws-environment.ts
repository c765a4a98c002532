import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import type { SaslLogin } from '../../../../src/kafka/protocol/transport/settings.js'
import { temporaryFolder } from '../../config/command-configs.js'

// Every test that loads the AWS SDK starts here: fake keys, no real configuration, no metadata service, STS on loopback.

export const FAKE_KEYS = { AWS_ACCESS_KEY_ID: 'AKIDFAKEENV', AWS_SECRET_ACCESS_KEY: 'fake/s3cret+c4nary' }
export const BROKER = 'b-1.from-us-east-2.abc123.c2.kafka.eu-west-1.amazonaws.com'

export const byIam = (options = ''): string[] => [
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=AWS_MSK_IAM',
  `sasl.jaas.config=software.amazon.msk.auth.iam.IAMLoginModule required ${options};`,
  'sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMClientCallbackHandler',
]

export const byIamToken = (options = ''): string[] => [
  'security.protocol=SASL_PLAINTEXT',
  'sasl.mechanism=OAUTHBEARER',
  `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options};`,
  'sasl.login.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler',
  'sasl.client.callback.handler.class=software.amazon.msk.auth.iam.IAMOAuthBearerLoginCallbackHandler',
]

const CONFIG = `[profile ops]
region = ap-south-1
aws_access_key_id = AKIDFAKEOPS
aws_secret_access_key = fake-ops-secret
aws_session_token = fake/ops+session=
[profile admin]
role_arn = arn:aws:iam::111122223333:role/from-profile
source_profile = ops
`

interface Sts {
  /** The form of each request, with the access key that signed it. */
  readonly requests: Record<string, string>[]
  lifeMs: number
  /** Refuses, and repeats this text. */
  refusal: string | null
}

/** Replaces this process's AWS environment until the test ends. Gives that environment, and the STS that it names. */
export async function awsEnvironment(
  more: Readonly<Record<string, string>> = FAKE_KEYS,
): Promise<{ readonly env: Record<string, string>; readonly sts: Sts }> {
  const sts: Sts = { requests: [], lifeMs: 3_600_000, refusal: null }
  const server = createServer(async (request, response) => {
    let body = ''
    for await (const piece of request) body += String(piece)
    const signedBy = /Credential=(\w+)/.exec(request.headers.authorization ?? '')?.[1] ?? ''
    sts.requests.push({ ...Object.fromEntries(new URLSearchParams(body)), signedBy })
    response.writeHead(sts.refusal === null ? 200 : 403, { 'content-type': 'text/xml' }).end(answerOf(sts))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const home = temporaryFolder()
  writeFileSync(join(home, 'config'), CONFIG)
  const env = {
    HOME: home,
    AWS_EC2_METADATA_DISABLED: 'true',
    AWS_CONFIG_FILE: join(home, 'config'),
    AWS_SHARED_CREDENTIALS_FILE: join(home, 'credentials'),
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    ...more,
  }
  for (const name of Object.keys(process.env)) if (name.startsWith('AWS_')) vi.stubEnv(name, undefined)
  // The signer sets it: stubbed, it is removed again.
  vi.stubEnv('AWS_SDK_JS_NODE_VERSION_SUPPORT_WARNING_DISABLED', undefined)
  for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    server.closeAllConnections()
    server.close()
  })
  return { env, sts }
}

function answerOf({ refusal, requests, lifeMs }: Sts): string {
  if (refusal !== null) {
    return `<ErrorResponse><Error><Code>AccessDenied</Code><Message>${refusal}</Message></Error></ErrorResponse>`
  }
  return `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>ASIAFAKE${requests.length}</AccessKeyId>
<SecretAccessKey>fake-role-secret</SecretAccessKey><SessionToken>fake-role-session</SessionToken>
<Expiration>${new Date(Date.now() + lifeMs).toISOString()}</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`
}

/** The fields that a login signs for this broker. */
export async function signedFields(login: SaslLogin, host = BROKER): Promise<Record<string, string>> {
  if (login.mechanism === 'AWS_MSK_IAM') return JSON.parse(String(await login.payload(host)))
  if (login.mechanism !== 'OAUTHBEARER') throw new Error('no login of AWS')
  return fieldsOfToken((await login.token(host)).value)
}

/** A token is a signed URL. Its fields are named as in the message of AWS_MSK_IAM. */
export function fieldsOfToken(token: string): Record<string, string> {
  const { host, searchParams } = new URL(Buffer.from(token, 'base64url').toString())
  return { host, ...Object.fromEntries([...searchParams].map(([name, value]) => [name.toLowerCase(), value])) }
}
