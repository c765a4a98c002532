import { readFileSync, writeFileSync } from 'node:fs'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { bin, type Ran } from '../../cli/harness.js'
import { startProgram } from '../../terminal/harness/screen-program.js'
import { freePorts } from '../harness/free-ports.js'
import { type AdminJob, askAsAdmin } from '../harness/kafka-admin.js'
import type { Settings } from '../harness/server-properties.js'
import { until } from '../harness/until.js'
import {
  byKerberos,
  type KerberosCluster,
  krb5Module,
  type Listener,
  OPERATOR,
  startKerberosCluster,
} from './kerberos-cluster.js'

// Proves: GSSAPI opens a real broker through a real KDC, with the files that Kafka's own admin client takes.

let cluster: KerberosCluster
beforeAll(async () => {
  cluster = await startKerberosCluster()
  await cluster.kdc.kinit('expired', OPERATOR, 'operator.keytab', '2s')
  await cluster.kdc.exportKey('rotated', 'newer.keytab')
  await until('the ticket to expire', async () => {
    const { exit } = await cluster.run(['klist', '-s', '-c', cluster.kdc.path('expired')])
    return exit === 0 ? { seen: 'valid' } : { done: undefined }
  })
})
afterAll(() => cluster?.dispose())

interface Attempt {
  readonly settings: Settings
  readonly listener?: Listener
  readonly host?: string
  readonly env?: Settings
  /** Runs the program under this command. */
  readonly under?: readonly string[]
}

const program = (): string[] => [process.execPath, bin('kafka-recovery')]
const path = (name: string): string => cluster.kdc.path(name)
const serverOf = ({ host = 'localhost', listener = 'sasl' }: Attempt): string => `${host}:${cluster.port(listener)}`

function status(attempt: Attempt, ...more: readonly string[]): Promise<Ran> {
  const connection = ['--bootstrap-server', serverOf(attempt), '--command-config', cluster.clientFile(attempt.settings)]
  return cluster.run([...(attempt.under ?? []), ...program(), 'status', ...connection, ...more], attempt.env)
}

function expectLoggedIn(ran: Ran): void {
  expect(ran).toEqual({ exit: 0, stderr: '', stdout: expect.stringContaining(String(cluster.kafka.clusterId)) })
}

const LOGINS: Readonly<Record<string, () => Attempt>> = {
  'a keytab': () => ({ settings: byKerberos(cluster.keytab()) }),
  'a keytab, the principal without its realm': () => ({ settings: byKerberos(cluster.keytab('operator', 'operator')) }),
  'a named ticket cache': () => ({ settings: byKerberos(`useTicketCache=true ticketCache="${path('cache')}"`) }),
  'a keytab behind an empty cache': () => ({
    settings: byKerberos(`useTicketCache=true ticketCache="${path('none')}" ${cluster.keytab()}`),
  }),
  'no mechanism, the service name as an option': () => ({
    settings: {
      'security.protocol': 'SASL_PLAINTEXT',
      'sasl.jaas.config': krb5Module(`${cluster.keytab()} serviceName="kafka"`),
    },
  }),
  'a broker that is given by its address': () => ({ settings: byKerberos(cluster.keytab()), host: '127.0.0.1' }),
  TLS: () => ({
    listener: 'tls',
    settings: byKerberos(cluster.keytab(), {
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': path('ca.pem'),
    }),
  }),
}

describe('logs in with', () => {
  it.each(Object.entries(LOGINS))('%s', async (_name, attempt) => expectLoggedIn(await status(attempt())))

  it("the same files as Kafka's own admin client", async () => {
    const jobs = Object.values(LOGINS).map(
      (attempt): AdminJob => ({
        kind: 'login',
        bootstrapServer: serverOf(attempt()),
        file: cluster.clientFile(attempt().settings),
      }),
    )
    const system = { 'java.security.krb5.conf': path('krb5.conf') }
    expect(await askAsAdmin('4.4.0', cluster.kafka.bootstrapServers, jobs, system)).toEqual(jobs.map(() => 'ok'))
  })

  it('a broker that is not in the default realm', async () => {
    const env = { KRB5_CONFIG: cluster.kdc.config('other.conf', { defaults: 'default_realm = OTHER.TEST' }) }
    expectLoggedIn(await status({ settings: byKerberos(cluster.keytab()), env }))
  })

  it('the default ticket cache, from a profile', async () => {
    const attempt = { settings: byKerberos('useTicketCache=true') }
    const connection = [
      '--bootstrap-server',
      serverOf(attempt),
      '--command-config',
      cluster.clientFile(attempt.settings),
    ]
    expect((await cluster.run([...program(), 'profiles', 'add', 'prod', ...connection])).exit).toBe(0)
    expectLoggedIn(await cluster.run([...program(), 'status', '--profile', 'prod']))
  })

  it('the JAAS file and krb5.conf of KAFKA_OPTS, and leaves the ticket cache alone', async () => {
    writeFileSync(path('jaas.conf'), `KafkaClient {\n  ${krb5Module(cluster.keytab())}\n};\n`)
    const [port = 0] = await freePorts(1)
    const before = readFileSync(path('expired'))
    const ran = await status({
      settings: { 'security.protocol': 'SASL_PLAINTEXT', 'sasl.kerberos.service.name': 'kafka' },
      env: {
        KAFKA_OPTS: `-Djava.security.auth.login.config=${path('jaas.conf')} -Djava.security.krb5.conf=${path('krb5.conf')}`,
        KRB5_CONFIG: cluster.kdc.config('unused.conf', { port }),
        KRB5CCNAME: path('expired'),
      },
    })
    expectLoggedIn(ran)
    expect(readFileSync(path('expired'))).toEqual(before)
  })
})

const FAILURES: readonly (readonly [string, () => Attempt | Promise<Attempt>, RegExp])[] = [
  [
    'an expired ticket',
    () => ({ settings: byKerberos('useTicketCache=true'), env: { KRB5CCNAME: path('expired') } }),
    /the ticket in the ticket cache has expired; run kinit$/,
  ],
  [
    'no ticket',
    () => ({ settings: byKerberos('useTicketCache=true'), env: { KRB5CCNAME: path('none') } }),
    /the ticket cache has no ticket; run kinit$/,
  ],
  [
    "someone else's ticket",
    () => ({ settings: byKerberos('useTicketCache=true principal="rotated"') }),
    /the ticket cache has no ticket for rotated; run kinit$/,
  ],
  [
    'clock skew',
    () => ({
      settings: byKerberos(cluster.keytab()),
      under: ['faketime', '-f', '+1h'],
      env: { KRB5_CONFIG: cluster.kdc.config('strict.conf', { defaults: 'kdc_timesync = 0' }) },
    }),
    /the clocks of this host and the KDC differ too much \(clock skew\); synchronize them$/,
  ],
  [
    'clock skew, with a ticket from before',
    async () => ({
      settings: byKerberos('useTicketCache=true'),
      under: ['faketime', '-f', '+20m'],
      env: { KRB5CCNAME: await cluster.kdc.kinit('fresh', OPERATOR, 'operator.keytab') },
    }),
    /\(clock skew\); synchronize them$/,
  ],
  [
    'a service name that the KDC does not know',
    () => ({ settings: byKerberos(cluster.keytab(), { 'sasl.kerberos.service.name': 'kafak' }) }),
    /the KDC does not know kafak\/localhost; check sasl\.kerberos\.service\.name/,
  ],
  [
    'the name of another service',
    () => ({ settings: byKerberos(cluster.keytab(), { 'sasl.kerberos.service.name': 'zookeeper' }) }),
    /the broker rejects the ticket for zookeeper\/localhost; check sasl\.kerberos\.service\.name/,
  ],
  [
    'a principal that is not in the keytab',
    () => ({ settings: byKerberos(cluster.keytab('operator', 'rotated')) }),
    /the keytab \S+ has no key for rotated; compare option principal with klist -k$/,
  ],
  [
    'a keytab with an old key',
    () => ({ settings: byKerberos(cluster.keytab('rotated', 'rotated')) }),
    /the KDC rejects the key in the keytab \S+; export the keytab again$/,
  ],
  [
    'a file that is no keytab',
    () => ({ settings: byKerberos(`useKeyTab=true keyTab="${path('ca.pem')}" principal="operator"`) }),
    /no Kerberos login: .*the keytab \S+ca\.pem/,
  ],
  [
    'a KDC that is down',
    async () => ({
      settings: byKerberos(cluster.keytab()),
      env: { KRB5_CONFIG: cluster.kdc.config('down.conf', { port: (await freePorts(1))[0] ?? 0 }) },
    }),
    /no KDC answers \(.*RECOVERY\.TEST.*\); check krb5\.conf and the network$/,
  ],
  [
    'a missing library',
    () => ({ settings: byKerberos(cluster.keytab()), env: { KAFKA_RECOVERY_GSSAPI_LIBRARY: path('none.so') } }),
    /the Kerberos library \S+none\.so cannot be loaded; check KAFKA_RECOVERY_GSSAPI_LIBRARY$/,
  ],
]

describe('exit 3 and one line for', () => {
  it.each(FAILURES)('%s', async (_name, attempt, says) => {
    const { exit, stdout, stderr } = await status(await attempt())
    expect({ exit, stdout, lines: stderr.split('\n') }).toEqual({
      exit: 3,
      stdout: '',
      lines: [expect.stringMatching(says)],
    })
  })

  it('an old key and two servers, with one attempt: more could lock the account', async () => {
    const refusals = (): number => readFileSync(path('kdc.log'), 'utf8').match(/PREAUTH_FAILED/g)?.length ?? 0
    const before = refusals()
    const host = `localhost:${cluster.port('short')},localhost`
    const ran = await status({ settings: byKerberos(cluster.keytab('rotated', 'rotated')), host })
    expect(ran).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^(?:.*rejects the key){2}.*$/) })
    expect(refusals() - before).toBe(1)
  })

  it('a KDC that does not answer, and no helper is left waiting for it', async () => {
    const waiting: Socket[] = []
    const silent = createServer((socket) => waiting.push(socket.resume().on('error', () => {})))
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void silent.close())
    const env = { KRB5_CONFIG: cluster.kdc.config('silent.conf', { port: (silent.address() as AddressInfo).port }) }
    const ran = await status({ settings: byKerberos(cluster.keytab()), env }, '--request-timeout-ms', '4000')
    expect(ran).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^.*GSSAPI \(or the KDC did not answer\).*$/) })
    expect(waiting).not.toEqual([])
    await expect.poll(() => waiting.every(({ closed }) => closed), { timeout: 5_000 }).toBe(true)
  })
})

describe('the open console logs in again when a login runs out', () => {
  /** Keeps the console open until `isRenewed`, which is made once the first login has worked. */
  async function expectRenewal(
    options: string,
    env: Settings,
    prepare: () => Promise<() => Promise<boolean>>,
  ): Promise<void> {
    const connection = [
      '--bootstrap-server',
      `localhost:${cluster.port('short')}`,
      '--command-config',
      cluster.clientFile(byKerberos(options)),
    ]
    const opened = startProgram(process.execPath, [bin('kafka-recovery'), ...connection, '--refresh-ms', '300'], {
      env: { ...cluster.kdc.env, KAFKA_RECOVERY_HOME: path('home'), ...env },
      columns: 120,
    })
    onTestFinished(() => opened.dispose())
    await opened.waitFor('1/1 brokers')
    const isRenewed = await prepare()
    const seen = new Set<string>()
    await until('a new ticket', async () => {
      for (const line of opened.lines()) seen.add(line)
      return (await isRenewed()) ? { done: undefined } : { seen: opened.lines() }
    })
    opened.send('q')
    expect((await opened.exited).code).toBe(0)
    expect(
      [...seen].filter((line) => /error|refused|closed|broke during|0\/1 brokers|down \d|login/i.test(line)),
    ).toEqual([])
  }

  it('with the ticket of a new kinit', async () => {
    const kinit = (): Promise<string> => cluster.kdc.kinit('renewed', OPERATOR, 'operator.keytab')
    await expectRenewal('useTicketCache=true', { KRB5CCNAME: await kinit() }, async () => {
      const cache = await kinit()
      return async () => (await cluster.run(['klist', '-c', cache])).stdout.includes('kafka/localhost')
    })
  })

  it("with a new ticket from the keytab's first principal before the old one expires", async () => {
    const env = { KRB5_CONFIG: cluster.kdc.config('brief.conf', { defaults: 'ticket_lifetime = 8s' }) }
    const issued = (): number => readFileSync(path('kdc.log'), 'utf8').match(/AS_REQ.*ISSUE.* operator@/g)?.length ?? 0
    await expectRenewal(`useKeyTab=true keyTab="${path('operator.keytab')}"`, env, async () => {
      const before = issued()
      return async () => issued() > before
    })
  })
})
