import { copyFile, mkdir, writeFile } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { execa } from 'execa'
import { beforeAll, describe, expect, inject, onTestFinished, test } from 'vitest'
import { ownFolder } from '../../cli/harness.js'
import { STORES } from '../../kafka/config/command-configs.js'
import { canMount } from '../../safety/crash/small-disk.js'
import { plainLogin, planted, SECRETS } from '../../safety/secrets/planted.js'
import { startProgram } from '../../terminal/harness/screen-program.js'
import { versionOf } from '../../version.js'

const folder = ownFolder()
const { executable, folder: made } = inject('packages')

/** A host without Node.js: the executable, and the C and C++ libraries that it asks for. */
const root = () => folder.path('root')
beforeAll(async () => {
  const { stdout } = await execa('ldd', [executable])
  for (const [library] of stdout.matchAll(/\/\S+/g)) {
    // Without this machine's ld.so.cache, the loader finds libraries only in its default folders.
    const path = basename(library).startsWith('ld-') ? library : join('/usr/lib', basename(library))
    await mkdir(join(root(), dirname(path)), { recursive: true })
    await copyFile(library, join(root(), path))
  }
  for (const name of ['proc', 'tmp', 'dev']) await mkdir(join(root(), name))
  // Node opens it for a child process without input and output.
  await writeFile(join(root(), 'dev/null'), '')
  await copyFile(executable, join(root(), 'kafka-recovery'))
  for (const name of ['ca.pem', 'client.jks']) await copyFile(join(STORES, name), join(root(), name))
})

const ENVIRONMENT = { PATH: process.env.PATH ?? '', KAFKA_RECOVERY_HOME: '/tmp/home' }

/** Runs it there: /proc is seen by this one command alone. */
const inRoot = (...words: readonly string[]) =>
  [
    'unshare',
    ['--mount', 'sh', '-c', 'mount --bind /proc "$0/proc" && exec chroot "$0" /kafka-recovery "$@"', root(), ...words],
  ] as const

const run = (...words: readonly string[]) => {
  const [file, args] = inRoot(...words)
  return execa(file, args, { reject: false, stdin: 'ignore', extendEnv: false, env: ENVIRONMENT })
}

describe.runIf(canMount())('the single executable on a host without Node.js', () => {
  test('reports its version, and writes nothing else', async () => {
    const version = await versionOf('.')
    expect(await run('--version')).toMatchObject({ exitCode: 0, stdout: version, stderr: '' })
  })

  test('names the Kerberos library that the host lacks', async () => {
    const cluster = await planted({ mechanism: 'GSSAPI', accepts: () => false })
    const lines = ['security.protocol=SASL_PLAINTEXT', 'sasl.kerberos.service.name=kafka']
    const [, file = '', ...connection] = await cluster.connection('kerberos', lines)
    await copyFile(file, join(root(), 'kerberos.properties'))
    expect(await run('status', '--command-config', '/kerberos.properties', ...connection)).toMatchObject({
      exitCode: 3,
      stderr: expect.stringMatching(/^.*library libgssapi_krb5\.so\.2 cannot be loaded; install MIT Kerberos.*$/),
    })
  })

  test('logs in through TLS: status, and the console in a terminal', async () => {
    const cluster = await planted({
      mechanism: 'PLAIN',
      accepts: (login) => login.endsWith(`\0${SECRETS.plain}`),
      tls: true,
    })
    const [, file = '', ...connection] = await cluster.connection('tls', [
      ...plainLogin(SECRETS.plain),
      'security.protocol=SASL_SSL',
      'ssl.endpoint.identification.algorithm=',
      'ssl.truststore.type=PEM',
      'ssl.truststore.location=/ca.pem',
      'ssl.keystore.type=JKS',
      'ssl.keystore.location=/client.jks',
      'ssl.keystore.password=store-secret',
      'ssl.key.password=key-secret',
    ])
    await copyFile(file, join(root(), 'client.properties'))
    const options = ['--command-config', '/client.properties', ...connection]
    const status = await run('status', ...options)
    expect(status).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('SIMULATED') })
    const [program, args] = inRoot(...options)
    const console = startProgram(program, args, { env: ENVIRONMENT })
    onTestFinished(() => console.dispose())
    await console.waitFor('orders')
    console.send('q')
    expect(await console.exited).toEqual({ code: 0, signal: 0 })
  })
})

test('checksums and the list of contained packages are beside it', async () => {
  await execa('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: made })
  const { stdout } = await execa('sh', ['-c', 'cat ./*.cdx.json'], { cwd: made })
  const { bomFormat, components } = JSON.parse(stdout)
  expect(bomFormat).toBe('CycloneDX')
  expect(components.map(({ name }: { name: string }) => name)).toEqual(
    expect.arrayContaining(['kafkajs', 'ink', 'react', 'node', 'koffi', 'aws-msk-iam-sasl-signer-js']),
  )
})
