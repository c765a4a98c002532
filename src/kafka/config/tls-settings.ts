import type { ConnectionOptions } from 'node:tls'
import { getCiphers } from 'node:tls'
import type { ClientProperties } from './client-properties.js'
import { listOf } from './java-properties.js'
import { readIdentity, readTrust, type TlsIdentity } from './tls-stores.js'

type TlsVersion = 'TLSv1.2' | 'TLSv1.3'

/** The TLS settings of a properties file, with its stores read and decrypted. */
export interface TlsSettings {
  /** One PEM text for each certificate. Null if no trust store is configured, so that Node's own authorities apply. */
  readonly trustedCertificates: readonly string[] | null
  /** The client's certificate and key, or null if it has none. */
  readonly identity: TlsIdentity | null
  /** If false, any name in the broker's certificate is accepted. It must still have a trusted signature. */
  readonly checkHostName: boolean
  readonly minVersion: TlsVersion
  readonly maxVersion: TlsVersion
  /** The cipher list in OpenSSL's syntax. If null, Node's default applies. */
  readonly ciphers: string | null
}

/** Options for tls.connect, without host, port and server name. */
export function tlsConnectionOptions(tls: TlsSettings): ConnectionOptions {
  return {
    minVersion: tls.minVersion,
    maxVersion: tls.maxVersion,
    rejectUnauthorized: true,
    // Java trusts every certificate in the trust store, even one that is not a root.
    ...(tls.trustedCertificates === null ? {} : { ca: [...tls.trustedCertificates], allowPartialTrustChain: true }),
    ...(tls.identity === null ? {} : { cert: tls.identity.certificateChain, key: tls.identity.privateKey.reveal() }),
    ...(tls.ciphers === null ? {} : { ciphers: tls.ciphers }),
    ...(tls.checkHostName ? {} : { checkServerIdentity: () => undefined }),
  }
}

/** Returns null if a setting is invalid. The problems are added to `properties`. */
export async function readTlsSettings(
  properties: ClientProperties,
  workingDirectory: string,
): Promise<TlsSettings | null> {
  const problemsBefore = properties.problems.length
  const versions = readVersions(properties)
  const ciphers = readCiphers(properties)
  const checkHostName = readHostNameCheck(properties)
  const trustedCertificates = await readTrust(properties, workingDirectory)
  const identity = await readIdentity(properties, workingDirectory)
  if (properties.problems.length > problemsBefore || versions === null) return null
  return { trustedCertificates, identity, checkHostName, ...versions, ciphers }
}

function readHostNameCheck(properties: ClientProperties): boolean {
  const key = 'ssl.endpoint.identification.algorithm'
  const setting = properties.get(key)
  if (setting === null || setting.value.toLowerCase() === 'https') return true
  if (setting.value === '') {
    properties.warn(key, 'is empty: host names in certificates are not checked (their signatures are)')
    return false
  }
  properties.problem(
    key,
    `${setting.shown} is not supported; supported: https, or empty to switch host name checks off`,
  )
  return true
}

/** ssl.protocol matters only if ssl.enabled.protocols is empty, because Kafka applies even the latter's default. */
function readVersions(properties: ClientProperties): Pick<TlsSettings, 'minVersion' | 'maxVersion'> | null {
  const protocol = properties.get('ssl.protocol')
  if (protocol !== null && !['', 'TLS', 'TLSv1.2', 'TLSv1.3'].includes(protocol.value)) {
    properties.problem('ssl.protocol', `${protocol.shown} is not supported; supported: TLSv1.3, TLSv1.2, TLS`)
  }
  const enabled = properties.get('ssl.enabled.protocols')
  const list: string[] = enabled === null ? ['TLSv1.2', 'TLSv1.3'] : listOf(enabled.value)
  if (list.length === 0) list.push('TLSv1.2', ...(protocol?.value === 'TLSv1.2' ? [] : ['TLSv1.3']))
  const usable = list.filter((name): name is TlsVersion => name === 'TLSv1.2' || name === 'TLSv1.3')
  const old = list.filter((name) => name !== 'TLSv1.2' && name !== 'TLSv1.3')
  if (usable.length === 0) {
    properties.problem('ssl.enabled.protocols', 'names no version that is supported; supported: TLSv1.2, TLSv1.3')
    return null
  }
  if (old.length > 0) {
    properties.warn(
      'ssl.enabled.protocols',
      `not offered here: ${properties.shownPart('ssl.enabled.protocols', old.join(', '))}`,
    )
  }
  return {
    minVersion: usable.includes('TLSv1.2') ? 'TLSv1.2' : 'TLSv1.3',
    maxVersion: usable.includes('TLSv1.3') ? 'TLSv1.3' : 'TLSv1.2',
  }
}

function readCiphers(properties: ClientProperties): string | null {
  const names = listOf(properties.text('ssl.cipher.suites') ?? '')
  if (names.length === 0) return null
  const known: string[] = []
  const unknown: string[] = []
  for (const name of names) {
    const found = opensslCipherSuite(name)
    if (found === null) unknown.push(name)
    else known.push(found)
  }
  if (unknown.length > 0) {
    const shown = properties.shownPart('ssl.cipher.suites', unknown.join(', '))
    if (known.length === 0) properties.problem('ssl.cipher.suites', `not offered by this Node: ${shown}`)
    else properties.warn('ssl.cipher.suites', `not offered by this Node, the others are used: ${shown}`)
  }
  return known.join(':')
}

const KEY_EXCHANGES: Readonly<Record<string, string>> = {
  ECDHE_ECDSA: 'ECDHE-ECDSA-',
  ECDHE_RSA: 'ECDHE-RSA-',
  DHE_RSA: 'DHE-RSA-',
  RSA: '',
}

const CIPHERS: Readonly<Record<string, string>> = {
  AES_128_GCM_SHA256: 'AES128-GCM-SHA256',
  AES_256_GCM_SHA384: 'AES256-GCM-SHA384',
  CHACHA20_POLY1305_SHA256: 'CHACHA20-POLY1305',
  AES_128_CBC_SHA256: 'AES128-SHA256',
  AES_256_CBC_SHA256: 'AES256-SHA256',
  AES_256_CBC_SHA384: 'AES256-SHA384',
  AES_128_CBC_SHA: 'AES128-SHA',
  AES_256_CBC_SHA: 'AES256-SHA',
}

/**
 * Translates a cipher suite's Java (IANA) name, such as `TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256`, to OpenSSL's. TLS 1.3
 * suites have the same name in both. Returns null if this Node does not support the suite.
 */
function opensslCipherSuite(name: string): string | null {
  const match = /^TLS_(\w+)_WITH_(\w+)$/.exec(name)
  let found: string | null = name
  if (match !== null) {
    const exchange = KEY_EXCHANGES[match[1] ?? '']
    const cipher = CIPHERS[match[2] ?? '']
    found = exchange === undefined || cipher === undefined ? null : exchange + cipher
  }
  return found !== null && getCiphers().includes(found.toLowerCase()) ? found : null
}
