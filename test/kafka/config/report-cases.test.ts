import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { resolveConnection } from '../../../src/kafka/config/resolve-connection.js'
import { connectionOf, problemsOf, STORES, temporaryFolder } from './command-configs.js'

/** Client files as people wrote them, from public reports. */
const REPORTS = fileURLToPath(new URL('../../cases/reports', import.meta.url))

const connect = (file: string, bootstrapServer: string | null = null, workingDirectory = REPORTS) =>
  resolveConnection(
    {
      ...(bootstrapServer === null ? {} : { bootstrapServer }),
      commandConfigFile: join(REPORTS, file),
      brokerEndpoints: [],
      readOnly: false,
    },
    { env: {}, workingDirectory },
  )

const LOGIN = ['security.protocol=SASL_PLAINTEXT', 'sasl.mechanism=PLAIN']
const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required'

describe("librdkafka's names", () => {
  test('each is named with its line and the Java setting, and nothing is missed besides', async () => {
    const problems = await problemsOf(connect('librdkafka.conf'))
    expect(problems).toEqual([
      expect.stringMatching(/librdkafka\.conf:2: sasl\.mechanisms: .*librdkafka.* Java clients use sasl\.mechanism$/),
      expect.stringMatching(/:4: sasl\.username: .* sasl\.jaas\.config/),
      expect.stringMatching(/:5: sasl\.password: .* sasl\.jaas\.config/),
    ])
    expect(problems.join()).not.toContain('kafka-secret')
  })

  test.each([
    ['metadata.broker.list=h:1', 'bootstrap.servers'],
    ['ssl.ca.location=/ca.pem', 'ssl.truststore.location'],
    ['ssl.ca.pem=x', 'ssl.truststore.certificates'],
    ['ssl.certificate.location=/c.pem', 'ssl.keystore.location'],
    ['ssl.key.location=/k.pem', 'ssl.keystore.location'],
    ['enable.ssl.certificate.verification=false', 'ssl.truststore.location'],
    ['sasl.oauthbearer.client.id=x', 'sasl.oauthbearer.client.credentials.client.id'],
  ])('%s: the Java name is %s', async (line, java) => {
    const [problem, ...others] = await problemsOf(connectionOf(['client.id=a', line], undefined, {}, null))
    expect(problem).toMatch(
      new RegExp(`client\\.properties:2: ${line.split('=')[0]}: .*${java.replaceAll('.', '\\.')}`),
    )
    expect(others).toEqual([])
  })

  test('one beside the Java setting that counts is only warned of', async () => {
    const { warnings } = await connectionOf([
      ...LOGIN,
      `sasl.jaas.config=${MODULE} username="a" password="b";`,
      'sasl.mechanisms=PLAIN',
      'sasl.username=a',
      'metadata.broker.list=h:1',
    ])
    expect(warnings).toEqual([
      expect.stringMatching(/:4: sasl\.mechanisms: .*no effect/),
      expect.stringMatching(/:5: sasl\.username: .*no effect/),
    ])
  })
})

describe('bootstrap.servers', () => {
  test('a security protocol before the host is taken as Kafka takes it', async () => {
    const { settings, warnings } = await connect('bootstrap-prefix.properties')
    expect(settings.bootstrapServers).toEqual([{ host: 'b1.example.com', port: 9094 }])
    expect(settings.security).toEqual({ protocol: 'PLAINTEXT' })
    // The prefix says something else than the setting that counts.
    expect(warnings).toEqual([
      expect.stringMatching(/:1: bootstrap\.servers: SASL_SSL:\/\/ .*security\.protocol.* PLAINTEXT/),
    ])
  })

  test('on the command line too; one that agrees needs no word', async () => {
    const { settings, warnings } = await connect('bootstrap-template.properties', 'PLAINTEXT://[::1]:9092,http://b:1')
    expect(settings.bootstrapServers).toEqual([
      { host: '::1', port: 9092 },
      { host: 'b', port: 1 },
    ])
    expect(warnings).toEqual([])
    expect((await connect('bootstrap-template.properties', 'SSL://b:1')).warnings).toEqual([
      expect.stringMatching(/^--bootstrap-server: SSL:\/\/ .*PLAINTEXT/),
    ])
  })

  test('one that the command line overrides is not looked at, whatever it holds', async () => {
    expect((await connect('bootstrap-template.properties', 'h:1')).settings.bootstrapServers).toEqual([
      { host: 'h', port: 1 },
    ])
    // biome-ignore lint/suspicious/noTemplateCurlyInString: as it stands in the file
    for (const value of ['${BOOTSTRAP}', '${vault:kafka:servers}', '', 'h', '"h:1"']) {
      expect((await connectionOf([`bootstrap.servers=${value}`])).settings.bootstrapServers).toEqual([
        { host: 'h', port: 1 },
      ])
    }
  })
})

describe('what a template left over', () => {
  test('a variable in the JAAS value is refused by its name', async () => {
    expect(await problemsOf(connect('placeholder.properties', 'h:1'))).toEqual([
      expect.stringMatching(
        /placeholder\.properties:2: sasl\.jaas\.config: \$\{CLUSTER_API_KEY\}, \$\{CLUSTER_API_SECRET\} is not filled in: /,
      ),
    ])
  })

  test('a bracket in bootstrap.servers is refused by its name where nothing overrides it', async () => {
    expect(await problemsOf(connect('bootstrap-template.properties'))).toEqual([
      expect.stringMatching(/:1: bootstrap\.servers: <enter bootstrap server> /),
    ])
  })

  // biome-ignore-start lint/suspicious/noTemplateCurlyInString: as they stand in files
  test.each([
    ['client.id=${CLIENT}', 'client.id: ${CLIENT} '],
    ['security.protocol=<protocol>', 'security.protocol: <protocol> '],
    ['sasl.mechanism=${MECH}', 'sasl.mechanism: ${MECH} '],
    ['request.timeout.ms=<timeout>', 'request.timeout.ms: <timeout> '],
    ['security.protocol=SSL\nssl.truststore.location=${HOME}/trust.jks', 'ssl.truststore.location: ${HOME} '],
    ['bootstrap.servers=${HOST}:9092', 'bootstrap.servers: ${HOST} '],
  ])('%s', async (lines, named) => {
    const problems = await problemsOf(
      connectionOf([lines], undefined, {}, lines.startsWith('bootstrap') ? null : 'h:1'),
    )
    expect(problems).toEqual([expect.stringContaining(named)])
  })

  test('no word of it is repeated where it may be part of a password', async () => {
    const jaas = `sasl.jaas.config=${MODULE} username="a" password="<s3cret>";`
    expect(await problemsOf(connectionOf([...LOGIN, jaas]))).toEqual([
      expect.stringMatching(/:3: sasl\.jaas\.config: option password \(a text in angle brackets\) is not filled in/),
    ])
    const [problem, ...others] = await problemsOf(connectionOf(['security.protocol=SSL', 'ssl.key.password=<s3cret>']))
    expect(problem).toMatch(/ssl\.key\.password: a text in angle brackets is not filled in/)
    expect(others).toEqual([])
  })

  test('what only looks like one is a value: brackets within a password, settings without effect here', async () => {
    for (const value of ['a<b>c', '$x', '{y}', '$HOME', '${s3 cr!t}', '\\\\044{NAME}', '\\\\074x>', '<>', 'a>b<c']) {
      const lines = [...LOGIN, `sasl.jaas.config=${MODULE} username="a" password="${value}";`, 'some.key=${X}']
      await expect(connectionOf(lines), value).resolves.toBeDefined()
    }
  })
  // biome-ignore-end lint/suspicious/noTemplateCurlyInString: as they stand in files
})

describe('a JAAS value whose lines are not continued', () => {
  test('is named with the line that lacks its backslash', async () => {
    const problems = await problemsOf(connect('jaas-no-backslash.properties', 'h:1'))
    expect(problems).toEqual([
      expect.stringMatching(
        /:3: sasl\.jaas\.config: the value is not continued: end line 3 with \\ and nothing behind it$/,
      ),
    ])
    expect(problems.join()).not.toContain('your-')
  })

  test.each([
    ['in the middle', [`sasl.jaas.config=${MODULE} \\`, '  username="a"', '  password="b";'], 4],
    ['from the first line on', ['sasl.jaas.config=', `  ${MODULE} username="a" password="b";`], 3],
    ['behind a blank line', [`sasl.jaas.config=${MODULE}`, '', 'username="a" password="b";'], 3],
    ['blanks behind the backslash', [`sasl.jaas.config=${MODULE} \\  `, 'username="a" password="b";'], 3],
  ])('%s', async (_name, lines, line) => {
    expect(await problemsOf(connectionOf([...LOGIN, ...lines]))).toEqual([
      expect.stringContaining(`the value is not continued: end line ${line} with \\`),
    ])
  })

  test('a value that is broken otherwise keeps its own reason', async () => {
    const problems = await problemsOf(
      connectionOf([...LOGIN, `sasl.jaas.config=${MODULE} username="a"`, 'client.id=x']),
    )
    expect(problems).toEqual([expect.stringMatching(/sasl\.jaas\.config: it has to end with ";"/)])
  })
})

describe('quotes around a value', () => {
  test('of a store password are part of it', async () => {
    const folder = temporaryFolder()
    copyFileSync(join(STORES, 'trust.jks'), join(folder, 'truststore.jks'))
    const problems = await problemsOf(connect('quoted-password.properties', 'h:1', folder))
    expect(problems).toEqual([
      expect.stringMatching(/:3: ssl\.truststore\.password: .*the quotes are part of the value: remove them$/),
    ])
    expect(problems.join()).not.toContain('changeit')
  })

  test.each([
    ['security.protocol="SSL"', /security\.protocol: .*quotes are part of the value/],
    ["sasl.mechanism='PLAIN'", /sasl\.mechanism: .*quotes are part of the value/],
    ['security.protocol=SSL\nssl.truststore.location="t.jks"', /location: .*quotes are part of the value/],
    [`sasl.jaas.config="${MODULE} username='a' password='b';"`, /jaas\.config: .*quotes are part of the value/],
    ['bootstrap.servers="h:1"', /bootstrap\.servers: .*quotes are part of the value/],
  ])('%s', async (line, problem) => {
    const login = line.startsWith('sasl') ? ['security.protocol=SASL_PLAINTEXT'] : []
    const mechanism = line.includes('jaas') ? ['sasl.mechanism=PLAIN'] : []
    const given = line.startsWith('bootstrap') ? null : 'h:1'
    const problems = await problemsOf(connectionOf([...login, ...mechanism, line], undefined, {}, given))
    expect(problems).toEqual([expect.stringMatching(problem)])
  })

  test('a password that is right with its quotes is taken', async () => {
    const connection = await connectionOf([...LOGIN, `sasl.jaas.config=${MODULE} username="a" password="'b'";`])
    expect(connection.settings.security).toMatchObject({ sasl: { username: 'a' } })
  })
})

test('a login of a cloud provider with classes of its own is one line', async () => {
  const problems = await problemsOf(
    connectionOf([
      'security.protocol=SASL_SSL',
      'sasl.mechanism=CLOUD_IAM',
      'sasl.jaas.config=com.example.IAMLoginModule required;',
      'sasl.client.callback.handler.class=com.example.IAMClientCallbackHandler',
    ]),
  )
  expect(problems).toEqual([
    expect.stringMatching(/sasl\.client\.callback\.handler\.class: com\.example\..* is not supported.*PLAIN, SCRAM/),
  ])
})

test('OAuth with a handler of somebody else is one line', async () => {
  const problems = await problemsOf(
    connectionOf([
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=OAUTHBEARER',
      'sasl.login.callback.handler.class=com.example.OauthHandler',
      'sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required oauth.client.id="a" oauth.client.secret="b";',
    ]),
  )
  expect(problems).toEqual([
    expect.stringMatching(/sasl\.login\.callback\.handler\.class: com\.example\..* is not supported/),
  ])
})
