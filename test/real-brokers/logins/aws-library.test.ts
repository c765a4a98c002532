import { fileURLToPath } from 'node:url'
import { execa } from 'execa'
import { expect, it, onTestFinished, vi } from 'vitest'
import {
  awsEnvironment,
  BROKER,
  byIam,
  byIamToken,
  FAKE_KEYS,
  fieldsOfToken,
  signedFields,
} from '../../kafka/cluster/logins/aws-environment.js'
import { loginOf } from '../../kafka/cluster/logins/login-of.js'
import { kafkaJars, libraryJars } from '../harness/jars.js'

// Proves: with the same fake keys and at the same second, both IAM logins send what AWS's Java library sends.

const SOURCE = fileURLToPath(new URL('AwsLogins.java', import.meta.url))

it("signs as AWS's Java library does, with keys of the environment and with a profile's session", async () => {
  const library = await libraryJars('software.amazon.msk', 'aws-msk-iam-auth', '2.3.2')
  const classpath = `${(await kafkaJars('4.4.0')).classpath}:${library}`
  const { env, sts } = await awsEnvironment({ ...FAKE_KEYS, AWS_REGION: 'eu-west-1' })
  const { stdout } = await execa('java', ['-XX:TieredStopAtLevel=1', '-cp', classpath, SOURCE, BROKER, '-', 'ops'], {
    env: { ...env, PATH: process.env.PATH },
    extendEnv: false,
  })
  const sent = stdout.split('\n').map((line) => (line.startsWith('{') ? JSON.parse(line) : fieldsOfToken(line)))
  const files = ['', 'awsProfileName="ops"'].flatMap((options) => [byIam(options), byIamToken(options)])
  expect(sent).toHaveLength(files.length)
  onTestFinished(() => void vi.useRealTimers())
  for (const [index, lines] of files.entries()) {
    const theirs = sent[index]
    expect(theirs['x-amz-signature']).toMatch(/^[0-9a-f]{64}$/)
    vi.setSystemTime(theirs['x-amz-date'].replace(/^(....)(..)(..T..)(..)/, '$1-$2-$3:$4:'))
    expect(await signedFields(await loginOf(lines))).toEqual({ ...theirs, 'user-agent': expect.any(String) })
  }
  expect(sts.requests).toEqual([])
})
