import { mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { resolve } from 'node:path'
import { execa } from 'execa'
import { afterAll, beforeAll, expect, inject, test } from 'vitest'
import type { Ran } from '../../cli/harness.js'
import { byKerberos, type KerberosCluster, startKerberosCluster } from '../../real-brokers/logins/kerberos-cluster.js'

// Proves: the native module and the helper process of a Kerberos login work in each package, against a real KDC and broker.

const { executable, npm: archive } = inject('packages')
let cluster: KerberosCluster
beforeAll(async () => {
  cluster = await startKerberosCluster()
}, 600_000)
afterAll(() => cluster?.dispose())

function status(program: string, options: string, env: Record<string, string> = {}): Promise<Ran> {
  const server = ['--bootstrap-server', `localhost:${cluster.port('sasl')}`]
  return cluster.run([program, 'status', ...server, '--command-config', cluster.clientFile(byKerberos(options))], env)
}

const LOGGED_IN = { exit: 0, stderr: '' }

test('the single executable logs in by keytab and by cache, and leaves no file', async () => {
  const TMPDIR = cluster.kdc.path('tmp')
  mkdirSync(TMPDIR)
  for (const options of [cluster.keytab(), 'useTicketCache=true']) {
    expect(await status(executable, options, { TMPDIR, PATH: '' })).toMatchObject(LOGGED_IN)
  }
  expect(readdirSync(TMPDIR)).toEqual([])
})

test('the single executable without a temporary folder says so in one line', async () => {
  expect(await status(executable, cluster.keytab(), { TMPDIR: cluster.kdc.path('none') })).toMatchObject({
    exit: 3,
    stderr: expect.stringMatching(/^.*the native module cannot be loaded .*set TMPDIR.*$/),
  })
})

test('the npm package logs in; one from another platform does with koffi beside it', async () => {
  const prefix = cluster.kdc.path('npm')
  await execa('npm', ['install', '--global', '--ignore-scripts', '--prefix', prefix, archive])
  const login = (): Promise<Ran> => status(`${prefix}/bin/kafka-recovery`, cluster.keytab())
  expect(await login()).toMatchObject(LOGGED_IN)
  rmSync(`${prefix}/lib/node_modules/kafka-recovery/dist/native`, { recursive: true })
  expect(await login()).toMatchObject({ exit: 3, stderr: expect.stringMatching(/^.*install the npm package koffi.*$/) })
  symlinkSync(resolve('node_modules/koffi'), `${prefix}/lib/node_modules/koffi`)
  expect(await login()).toMatchObject(LOGGED_IN)
})
