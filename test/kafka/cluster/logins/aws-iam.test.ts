import { expect, test } from 'vitest'
import { awsEnvironment, BROKER, byIam, byIamToken, FAKE_KEYS, signedFields } from './aws-environment.js'
import { loginOf } from './login-of.js'

// Which identity signs, and for which region. The signatures are compared in test/real-brokers/logins/aws-library.test.ts.

const ROLE = 'awsRoleArn="arn:aws:iam::111122223333:role/kafka"'
const scope = (key: string, region: string): RegExp =>
  new RegExp(`^${key}/\\d{8}/${region}/kafka-cluster/aws4_request$`)

test.each([
  ['the keys of the environment', FAKE_KEYS, '', BROKER, scope('AKIDFAKEENV', 'eu-west-1')],
  ['those before AWS_PROFILE', { ...FAKE_KEYS, AWS_PROFILE: 'ops' }, '', BROKER, scope('AKIDFAKEENV', 'eu-west-1')],
  ['AWS_PROFILE and its region', { AWS_PROFILE: 'ops' }, '', 'kafka.test', scope('AKIDFAKEOPS', 'ap-south-1')],
  [
    'awsProfileName and its region',
    FAKE_KEYS,
    'awsProfileName="ops"',
    'kafka.test',
    scope('AKIDFAKEOPS', 'ap-south-1'),
  ],
  ['the role of a profile', FAKE_KEYS, 'awsProfileName="admin"', BROKER, scope('ASIAFAKE1', 'eu-west-1')],
  ['AWS_REGION', { ...FAKE_KEYS, AWS_REGION: 'sa-east-1' }, '', 'kafka.test', scope('AKIDFAKEENV', 'sa-east-1')],
  [
    "the broker's region before AWS_REGION",
    { ...FAKE_KEYS, AWS_REGION: 'sa-east-1' },
    '',
    'boot-x.c1.kafka-serverless.us-gov-west-1.amazonaws.com',
    scope('AKIDFAKEENV', 'us-gov-west-1'),
  ],
])('signs with %s', async (_name, env, options, host, credential) => {
  await awsEnvironment(env)
  for (const lines of [byIam(options), ...(options.includes('admin') ? [] : [byIamToken(options)])]) {
    expect((await signedFields(await loginOf(lines), host))['x-amz-credential']).toMatch(credential)
  }
})

test('a role is assumed once for all brokers, with the given keys and external id', async () => {
  const { sts } = await awsEnvironment()
  const keys = 'awsRoleAccessKeyId="AKIDFAKEGIVEN" awsRoleSecretAccessKey="fake"'
  const login = await loginOf(byIam(`${ROLE} awsRoleExternalId="outer" awsStsRegion="us-west-2" ${keys}`))
  await Promise.all([signedFields(login), signedFields(login)])
  expect(await signedFields(login)).toMatchObject({
    'x-amz-credential': expect.stringMatching(scope('ASIAFAKE1', 'eu-west-1')),
    'x-amz-security-token': 'fake-role-session',
  })
  expect(sts.requests).toEqual([
    expect.objectContaining({
      Action: 'AssumeRole',
      RoleArn: 'arn:aws:iam::111122223333:role/kafka',
      RoleSessionName: 'aws-msk-iam-auth',
      ExternalId: 'outer',
      signedBy: 'AKIDFAKEGIVEN',
    }),
  ])
})

test('a role is assumed again shortly before its credentials expire', async () => {
  const { sts } = await awsEnvironment()
  sts.lifeMs = 120_500
  const login = await loginOf(byIamToken(`${ROLE} awsRoleSessionName="night"`))
  expect((await signedFields(login))['x-amz-expires']).toBe('900')
  expect((await signedFields(login))['x-amz-credential']).toMatch(/^ASIAFAKE2\//)
  expect(sts.requests[1]).toMatchObject({ RoleSessionName: 'night', signedBy: 'AKIDFAKEENV' })
})

test.each([
  ['no credentials', {}, '', BROKER, /^no AWS credentials for the login: none found in .*; set AWS_PROFILE/],
  ['no credentials to assume a role with', {}, ROLE, BROKER, /none found in/],
  ['an unknown profile', FAKE_KEYS, 'awsProfileName="typo"', BROKER, /profile typo has none; check awsProfileName/],
  ['a refused role', FAKE_KEYS, ROLE, BROKER, /role arn:\S+ cannot be assumed \(AccessDenied\); check awsRoleArn/],
  ['no region', FAKE_KEYS, '', 'kafka.test', /^no AWS region for the login: .*set AWS_REGION$/],
])('%s is one line, and no other identity is tried', async (_name, env, options, host, says) => {
  const { sts } = await awsEnvironment(env)
  sts.refusal = FAKE_KEYS.AWS_SECRET_ACCESS_KEY
  const failure = await signedFields(await loginOf(byIam(options)), host).catch((error: unknown) => error)
  expect(failure).toMatchObject({ name: 'CredentialsError', message: expect.stringMatching(says) })
  expect(String(failure)).not.toMatch(/\n|c4nary/)
})
