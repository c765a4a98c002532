import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { inspect } from 'node:util'
import { describe, expect, test } from 'vitest'
import { connectionOf, problemsOf, temporaryFolder } from './command-configs.js'

const SASL = 'security.protocol=SASL_PLAINTEXT'
const SERVICE = 'sasl.kerberos.service.name=kafka'
const krb5 = (options: string): string =>
  `sasl.jaas.config=com.sun.security.auth.module.Krb5LoginModule required ${options};`

describe('Kerberos', () => {
  test('the cache comes before the keytab, whose path may be relative or a file: URL', async () => {
    const folder = temporaryFolder()
    const options = 'useKeyTab=TRUE keyTab="file:my.keytab" useTicketCache=true principal="me@R" serviceName=kafka'
    const { settings, warnings } = await connectionOf([SASL, krb5(options)], folder)
    expect(warnings).toEqual([])
    expect(settings.security).toMatchObject({
      sasl: {
        mechanism: 'GSSAPI',
        serviceName: 'kafka',
        principal: 'me@R',
        sources: [
          { kind: 'cache', name: null },
          { kind: 'keytab', path: join(folder, 'my.keytab') },
        ],
      },
    })
  })

  test.each([
    [
      [krb5('useTicketCache=true')],
      /sasl\.kerberos\.service\.name: is needed for GSSAPI, the default of sasl\.mechanism/,
    ],
    [[SERVICE, krb5('useTicketCache=true serviceName=other')], /differs from option serviceName/],
    [[SERVICE, krb5('keyTab="x"')], /needs useKeyTab=true or useTicketCache=true$/],
    [[SERVICE, krb5('useKeyTab=true keyTab="none"')], /option keyTab: \S+none does not exist$/],
    [
      ['sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=a password=b;'],
      /PlainLoginModule does not fit GSSAPI, the default: set sasl\.mechanism$/,
    ],
  ])('%j is one line', async (lines, says) => {
    expect(await problemsOf(connectionOf([SASL, ...lines]))).toEqual([expect.stringMatching(says)])
  })
})

describe('the JAAS file of KAFKA_OPTS', () => {
  const module = (user: string): string =>
    `org.apache.kafka.common.security.plain.PlainLoginModule required username="${user}" password="geheim}";`
  const connect = (text: string | null, ...lines: readonly string[]): ReturnType<typeof connectionOf> => {
    const folder = temporaryFolder()
    if (text !== null) writeFileSync(join(folder, 'jaas.conf'), text)
    const env = { KAFKA_OPTS: '-Xmx1g  -Djava.security.auth.login.config=jaas.conf' }
    return connectionOf([SASL, 'sasl.mechanism=PLAIN', ...lines], folder, env)
  }
  const FILE = `// KafkaClient {\nKafkaServer { ${module('broker')} };\nKafkaClient {\n ${module('client')}\n};\n`

  test('gives its section KafkaClient, unless sasl.jaas.config is set', async () => {
    expect((await connect(FILE)).settings.security).toMatchObject({ sasl: { username: 'client' } })
    const own = await connect(FILE, `sasl.jaas.config=${module('own')}`)
    expect(own.settings.security).toMatchObject({ sasl: { username: 'own' } })
  })

  test.each([
    [null, /jaas\.conf \(the JAAS file in KAFKA_OPTS\) does not exist$/],
    [`KafkaServer { ${module('broker')} };`, /cannot be used: it has no section KafkaClient$/],
    [`KafkaClient { ${module('a').replace('";', '')} };`, /cannot be used: .*a quote is not closed/],
  ])('%j is one line without the password', async (text, says) => {
    const problems = await problemsOf(connect(text))
    expect(problems).toEqual([expect.stringMatching(says)])
    expect(problems[0]).not.toContain('geheim')
  })

  test.each([
    ['useKeyTab=true keyTab="none"', /option keyTab: \S+none does not exist$/],
    ['keyTab="x"', /needs useKeyTab=true or useTicketCache=true$/],
  ])('is named when its Kerberos options %s are wrong', async (options, says) => {
    const text = `KafkaClient { com.sun.security.auth.module.Krb5LoginModule required ${options}; };`
    const problems = await problemsOf(connect(text, 'sasl.mechanism=GSSAPI', SERVICE))
    expect(problems).toEqual([expect.stringMatching(says)])
    expect(problems[0]).toContain('jaas.conf (the JAAS file in KAFKA_OPTS) cannot be used')
  })
})

describe('OAUTHBEARER', () => {
  const oauth = (handler: string, options: string): string[] => [
    SASL,
    'sasl.mechanism=OAUTHBEARER',
    `sasl.login.callback.handler.class=${handler}`,
    `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${options};`,
  ]
  const strimzi = (options: string): string[] =>
    oauth('io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler', options)
  const kafka = (options: string): string[] => [
    ...oauth('org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler', options),
    'sasl.oauthbearer.token.endpoint.url=https://login.test/token',
  ]
  const ENDPOINT = 'oauth.token.endpoint.uri="https://login.test/token" oauth.client.id="a"'

  test.each([
    [
      kafka('clientId=a clientSecret=geheim ssl.truststore.location=geheim'),
      /:4: sasl\.jaas\.config: option ssl\.truststore\.location: \[hidden\] does not exist$/,
    ],
    [
      kafka('clientId=a clientSecret=geheim ssl.engine.factory.class=geheim'),
      /option ssl\.engine\.factory\.class: \[hidden\] is not supported/,
    ],
    [
      strimzi(`${ENDPOINT} oauth.client.secret=geheim oauth.ssl.truststore.location=x`),
      /option oauth\.ssl\.truststore\.location: /,
    ],
    [strimzi(ENDPOINT), /needs one of the options oauth\.client\.secret, /],
    [strimzi(`${ENDPOINT} oauth.password.grant.username=u`), /needs option oauth\.password\.grant\.password$/],
    [strimzi('oauth.client.id=a oauth.client.secret=geheim'), /needs option oauth\.token\.endpoint\.uri/],
  ])('unusable options %# are one line', async (lines, says) => {
    const problems = await problemsOf(connectionOf(lines))
    expect(problems).toEqual([expect.stringMatching(says)])
    expect(problems[0]).not.toContain('geheim')
  })

  test.each([
    'oauth.access.token=geheim',
    `${ENDPOINT} oauth.refresh.token=geheim`,
    `${ENDPOINT} oauth.client.assertion=geheim`,
    `${ENDPOINT} oauth.password.grant.username=u oauth.password.grant.password=geheim`,
  ])('%s is a secret', async (options) => {
    const printed = inspect((await connectionOf(strimzi(options))).settings, { depth: null, showHidden: true })
    expect(printed).toContain('[hidden]')
    expect(printed).not.toContain('geheim')
  })
})
