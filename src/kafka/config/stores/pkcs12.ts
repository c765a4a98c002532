import forge from 'node-forge'
import { type StoreContent, StoreError } from './store-error.js'

/** Marks a certificate as trusted in Java's PKCS12 stores (Oracle's trusted key usage). */
const TRUSTED_KEY_USAGE = '2.16.840.1.113894.746875.1.1'
// node-forge drops attributes whose OID it has no name for.
forge.pki.oids[TRUSTED_KEY_USAGE] = 'trustedKeyUsage'
forge.pki.oids.trustedKeyUsage = TRUSTED_KEY_USAGE

/**
 * Reads a PKCS12 store as Java's KeyStore does. A certificate is trusted only if it has Java's trust attribute or
 * belongs to a key. So a store that openssl wrote without a key trusts nothing, here as in Java. This module is loaded
 * only when it is needed.
 *
 * @throws StoreError
 */
export function readPkcs12(bytes: Buffer, password: string): StoreContent {
  const pfx = parse(bytes, password)
  const certificates: { readonly der: Buffer; readonly trusted: boolean; readonly keyId: string | null }[] = []
  const keys: { readonly der: Buffer; readonly keyId: string | null }[] = []
  for (const bag of pfx.safeContents.flatMap((contents) => contents.safeBags)) {
    const keyId = attribute(bag, 'localKeyId')
    if (bag.type === forge.pki.oids.certBag) {
      certificates.push({ der: derOf(bag.asn1), trusted: attribute(bag, 'trustedKeyUsage') !== null, keyId })
    } else if (bag.type === forge.pki.oids.pkcs8ShroudedKeyBag || bag.type === forge.pki.oids.keyBag) {
      keys.push({ der: derOf(bag.asn1), keyId })
    }
  }
  const others = certificates.filter(({ keyId, trusted }) => keyId === null && !trusted).map(({ der }) => der)
  const own = (keyId: string | null) => certificates.find((one) => keyId !== null && one.keyId === keyId)?.der
  return {
    trustedCertificates: certificates.filter(({ trusted, keyId }) => trusted || keyId !== null).map(({ der }) => der),
    keys: keys.map(({ der, keyId }) => {
      const first = own(keyId)
      return { privateKey: der, chain: first === undefined ? others : [first, ...others] }
    }),
  }
}

function parse(bytes: Buffer, password: string): forge.pkcs12.Pkcs12Pfx {
  let asn1: forge.asn1.Asn1
  try {
    asn1 = forge.asn1.fromDer(forge.util.createBuffer(bytes.toString('binary')))
  } catch {
    throw new StoreError('store', 'it is neither a JKS nor a PKCS12 store')
  }
  try {
    return withUnparsedBags(() => forge.pkcs12.pkcs12FromAsn1(asn1, password))
  } catch (error) {
    // node-forge's messages would not help an operator, so they only serve to classify the failure.
    const message = error instanceof Error ? error.message : ''
    if (/MAC could not be verified|password|decrypt/i.test(message)) {
      throw new StoreError(
        'storePassword',
        password === '' ? 'is needed for this store' : 'the password is wrong, or the store is damaged',
      )
    }
    if (/unsupported|unknown/i.test(message)) {
      throw new StoreError('store', 'its encryption is not supported: convert it with keytool -importkeystore')
    }
    throw new StoreError('store', 'it is neither a JKS nor a PKCS12 store, or it is damaged')
  }
}

/**
 * Makes node-forge's certificate and key parsers fail while `read` runs. node-forge keeps the original ASN.1 only of
 * what it fails to parse. Anything else would have to be encoded again, which alters RSA-PSS keys and certificates.
 */
function withUnparsedBags<T>(read: () => T): T {
  const { certificateFromAsn1, privateKeyFromAsn1 } = forge.pki
  const fail = (): never => {
    throw new Error('left as ASN.1')
  }
  Object.assign(forge.pki, { certificateFromAsn1: fail, privateKeyFromAsn1: fail })
  try {
    return read()
  } finally {
    Object.assign(forge.pki, { certificateFromAsn1, privateKeyFromAsn1 })
  }
}

function attribute(bag: forge.pkcs12.Bag, name: string): string | null {
  const attributes: Record<string, unknown> = bag.attributes ?? {}
  const values = attributes[name]
  return Array.isArray(values) ? String(values[0]) : null
}

function derOf(asn1: forge.asn1.Asn1): Buffer {
  return Buffer.from(forge.asn1.toDer(asn1).getBytes(), 'binary')
}
