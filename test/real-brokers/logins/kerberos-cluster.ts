import { writeFileSync } from 'node:fs'
import { execa } from 'execa'
import type { Ran } from '../../cli/harness.js'
import { startCluster, type TestCluster } from '../harness/cluster.js'
import { freePorts } from '../harness/free-ports.js'
import { properties, type Settings } from '../harness/server-properties.js'
import { certified, keyPem } from './certificates.js'
import { type Kdc, REALM, startKdc } from './kdc.js'

/** short: a login lasts two seconds. */
const LISTENERS = { sasl: 'SASL_PLAINTEXT', tls: 'SASL_SSL', short: 'SASL_PLAINTEXT' } as const
export type Listener = keyof typeof LISTENERS

export const OPERATOR = `operator@${REALM}`

export const krb5Module = (options: string): string =>
  `com.sun.security.auth.module.Krb5LoginModule required ${options};`

/** Client properties as operators write them. */
export const byKerberos = (options: string, more: Settings = {}): Settings => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'GSSAPI',
  'sasl.kerberos.service.name': 'kafka',
  'sasl.jaas.config': krb5Module(options),
  ...more,
})

export interface KerberosCluster {
  readonly kafka: TestCluster
  /** Has operator.keytab, rotated.keytab, and ca.pem for the listener `tls`. Its default cache `cache` holds a ticket. */
  readonly kdc: Kdc
  readonly port: (listener: Listener) => number
  /** The JAAS options of a login by keytab. */
  keytab(name?: string, principal?: string): string
  clientFile(settings: Settings): string
  /** Runs a command line in the KDC's environment. */
  run(command: readonly string[], env?: Settings): Promise<Ran>
  dispose(): Promise<void>
}

/** A KDC, and one broker that runs as kafka/localhost. */
export async function startKerberosCluster(): Promise<KerberosCluster> {
  const kdc = await startKdc({
    operator: OPERATOR,
    rotated: 'rotated',
    broker: 'kafka/localhost',
    other: 'zookeeper/localhost',
  })
  const names = Object.keys(LISTENERS) as Listener[]
  const ports = await freePorts(names.length)
  const port = (listener: Listener): number => ports[names.indexOf(listener)] ?? 0
  const keytab = (name = 'operator', principal = OPERATOR): string =>
    `useKeyTab=true storeKey=true keyTab="${kdc.path(`${name}.keytab`)}" principal="${principal}"`
  const authority = certified({ name: 'Test authority', issuer: null })
  const broker = certified({ name: 'broker', issuer: authority, hosts: [{ dns: 'localhost' }] })
  writeFileSync(kdc.path('ca.pem'), authority.certificate)
  const listeners = (host: string, plain: number): string =>
    [`PLAINTEXT://127.0.0.1:${plain}`, ...names.map((name) => `${name.toUpperCase()}://${host}:${port(name)}`)].join()
  const kafka = await startCluster({
    version: '4.4.0',
    brokers: 1,
    logDirsPerBroker: 1,
    systemProperties: { 'java.security.krb5.conf': kdc.path('krb5.conf') },
    brokerConfig: ({ port: plain }) => ({
      listeners: listeners('127.0.0.1', plain),
      'advertised.listeners': listeners('localhost', plain),
      'listener.security.protocol.map': [
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
        ...names.map((name) => `${name.toUpperCase()}:${LISTENERS[name]}`),
      ].join(),
      'inter.broker.listener.name': 'PLAINTEXT',
      'sasl.kerberos.service.name': 'kafka',
      ...Object.fromEntries(
        names.map((name) => [
          `listener.name.${name}.gssapi.sasl.jaas.config`,
          krb5Module(keytab('broker', `kafka/localhost@${REALM}`)),
        ]),
      ),
      'listener.name.short.gssapi.connections.max.reauth.ms': '2000',
      'listener.name.tls.ssl.keystore.type': 'PEM',
      'listener.name.tls.ssl.keystore.certificate.chain': broker.certificate,
      'listener.name.tls.ssl.keystore.key': keyPem(broker),
    }),
  }).catch(async (error: unknown) => {
    await kdc.stop()
    throw error
  })
  const cache = await kdc.kinit('cache', OPERATOR, 'operator.keytab')
  let files = 0
  return {
    kafka,
    kdc,
    port,
    keytab,
    clientFile(settings) {
      const file = kdc.path(`client-${++files}.properties`)
      writeFileSync(file, properties(settings))
      return file
    },
    async run([file = '', ...args], env = {}) {
      const { exitCode, stdout, stderr } = await execa(file, args, {
        env: { ...kdc.env, KRB5CCNAME: `FILE:${cache}`, KAFKA_RECOVERY_HOME: kdc.path('home'), ...env },
        extendEnv: false,
        reject: false,
        stdin: 'ignore',
      })
      return { exit: exitCode ?? -1, stdout, stderr }
    },
    async dispose() {
      await kafka.dispose()
      await kdc.stop()
    },
  }
}
