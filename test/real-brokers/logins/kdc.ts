import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { freePorts } from '../harness/free-ports.js'
import { noteEnded, noteStarted, removeFolder, temporaryFolder } from '../harness/leftovers.js'
import { until } from '../harness/until.js'

export const REALM = 'RECOVERY.TEST'

export interface Kdc {
  readonly path: (name: string) => string
  /** A clean environment in which Kerberos knows this KDC alone, and the ticket cache is empty. */
  readonly env: Readonly<Record<string, string>>
  /** Writes a krb5.conf with another port of the KDC, or defaults that come first. Gives its path. */
  config(name: string, changes: { readonly port?: number; readonly defaults?: string }): string
  /** Gives the principal a new key, and writes it to that keytab. */
  exportKey(principal: string, keytab: string): Promise<void>
  /** Fills the cache of that name from a keytab. Gives its path. */
  kinit(cache: string, principal: string, keytab: string, lifetime?: string): Promise<string>
  stop(): Promise<void>
}

/** MIT's KDC on loopback, with a keytab NAME.keytab for each entry of `principals`. It makes no DNS lookup. */
export async function startKdc(principals: Readonly<Record<string, string>>): Promise<Kdc> {
  const folder = temporaryFolder()
  const path = (name: string): string => join(folder, name)
  const [ownPort = 0] = await freePorts(1)
  const config: Kdc['config'] = (name, { port = ownPort, defaults = '' }) => {
    writeFileSync(path(name), clientConfig(port, defaults))
    return path(name)
  }
  writeFileSync(path('kdc.conf'), serverConfig(folder, ownPort))
  const env = {
    PATH: `${process.env.PATH}:/usr/sbin`,
    KRB5_CONFIG: config('krb5.conf', {}),
    KRB5_KDC_PROFILE: path('kdc.conf'),
    KRB5CCNAME: `FILE:${path('no-cache')}`,
    KRB5_CLIENT_KTNAME: path('no-keytab'),
  }
  const tool = execa({ env, extendEnv: false, stdin: 'ignore' })
  const exportKey: Kdc['exportKey'] = async (principal, keytab) => {
    await tool('kadmin.local', ['ktadd', '-k', path(keytab), principal])
  }
  await tool('kdb5_util', ['create', '-s', '-P', 'master-key-of-a-test']).catch((error: unknown) => {
    throw new Error('no KDC (Debian: apt-get install krb5-kdc krb5-admin-server krb5-user faketime)', { cause: error })
  })
  for (const [name, principal] of Object.entries(principals)) {
    await tool('kadmin.local', ['addprinc', '-randkey', '+requires_preauth', principal])
    await exportKey(principal, `${name}.keytab`)
  }
  const server = tool('krb5kdc', ['-n'], { reject: false })
  const { pid } = server
  if (pid === undefined) throw new Error('krb5kdc did not start')
  noteStarted(pid)
  const kdc: Kdc = {
    path,
    env,
    config,
    exportKey,
    async kinit(cache, principal, keytab, lifetime = '1h') {
      await tool('kinit', ['-c', path(cache), '-l', lifetime, '-k', '-t', path(keytab), principal])
      return path(cache)
    },
    async stop() {
      server.kill()
      await server
      noteEnded(pid)
      removeFolder(folder)
    },
  }
  const [name = '', principal = ''] = Object.entries(principals)[0] ?? []
  await until('the KDC to answer', async () => ({ done: await kdc.kinit('first-cache', principal, `${name}.keytab`) }))
  return kdc
}

function clientConfig(port: number, defaults: string): string {
  return `[libdefaults]
${defaults}
default_realm = ${REALM}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_uri_lookup = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
udp_preference_limit = 1
[realms]
${REALM} = {
kdc = 127.0.0.1:${port}
}
`
}

function serverConfig(folder: string, port: number): string {
  return `[kdcdefaults]
kdc_listen = 127.0.0.1:${port}
kdc_tcp_listen = 127.0.0.1:${port}
[realms]
${REALM} = {
database_name = ${folder}/principals
key_stash_file = ${folder}/stash
}
[logging]
default = FILE:${folder}/kdc.log
`
}
