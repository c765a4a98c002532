import { createHash, timingSafeEqual } from 'node:crypto'
import { ByteReader, MalformedMessageError } from '../../protocol/schema/bytes.js'
import { type StoreContent, StoreError } from './store-error.js'

const MAGIC = 0xfeedfeed
const PRIVATE_KEY_ENTRY = 1
const TRUSTED_CERTIFICATE_ENTRY = 2
const DIGEST_BYTES = 20
/** Salts the digest over the whole store; a constant of the format (sun.security.provider.JavaKeyStore). */
const DIGEST_SALT = 'Mighty Aphrodite'
/** Algorithm of Sun's own key protection, 1.3.6.1.4.1.42.2.17.1.1, as DER. */
const KEY_PROTECTOR_OID = Buffer.from('060a2b060104012a02110101', 'hex')

/** Whether the bytes begin like a JKS store. Java also goes by content: it accepts PKCS12 under the type JKS. */
export function isJks(bytes: Buffer): boolean {
  return bytes.length >= 4 && bytes.readUInt32BE(0) === MAGIC
}

/**
 * Reads a JKS store, Java's own format before PKCS12, as sun.security.provider.JavaKeyStore does. The package jks-js
 * cannot return an Ed25519 or RSA-PSS key, and would load node-forge at each start.
 *
 * @param password if null, the store's integrity is not checked, as in Java (for trust stores only)
 * @param keyPassword the password of the private keys; if null, the keys are left out
 * @throws StoreError
 */
export function readJks(bytes: Buffer, password: string | null, keyPassword: string | null): StoreContent {
  if (password !== null) checkDigest(bytes, password)
  try {
    return entriesOf(new ByteReader(bytes.subarray(0, -DIGEST_BYTES)), keyPassword)
  } catch (error) {
    throw error instanceof MalformedMessageError
      ? new StoreError('store', 'the store is damaged (it is truncated)')
      : error
  }
}

function entriesOf(reader: ByteReader, keyPassword: string | null): StoreContent {
  reader.int32()
  const version = reader.int32()
  if (version !== 1 && version !== 2) throw new StoreError('store', `JKS version ${version} is not known`)
  const count = reader.int32()
  const trustedCertificates: Uint8Array[] = []
  const keys: { privateKey: Uint8Array; chain: Uint8Array[] }[] = []
  const certificate = () => {
    if (version === 2 && reader.utf8(reader.uint16()) !== 'X.509')
      throw new StoreError('store', 'it holds certificates other than X.509')
    return reader.view(reader.int32())
  }
  for (let entry = 0; entry < count; entry++) {
    const tag = reader.int32()
    reader.utf8(reader.uint16())
    reader.view(8)
    if (tag === TRUSTED_CERTIFICATE_ENTRY) trustedCertificates.push(certificate())
    else if (tag === PRIVATE_KEY_ENTRY) {
      const protectedKey = reader.view(reader.int32())
      const chainLength = reader.int32()
      const chain: Uint8Array[] = []
      for (let index = 0; index < chainLength; index++) chain.push(certificate())
      // A trust manager trusts the first certificate of a key entry, too (sun.security.validator.TrustStoreUtil).
      if (chain[0] !== undefined) trustedCertificates.push(chain[0])
      if (keyPassword !== null) keys.push({ privateKey: recoverKey(protectedKey, keyPassword), chain })
    } else throw new StoreError('store', `it holds an entry of unknown kind (${tag})`)
  }
  return { trustedCertificates, keys }
}

function checkDigest(bytes: Buffer, password: string): void {
  const end = bytes.length - DIGEST_BYTES
  const digest = createHash('sha1')
    .update(utf16(password))
    .update(DIGEST_SALT)
    .update(bytes.subarray(0, Math.max(0, end)))
  if (end < 12 || !timingSafeEqual(digest.digest(), bytes.subarray(end))) {
    throw new StoreError('storePassword', 'the password is wrong, or the store is damaged')
  }
}

/**
 * Decrypts a key in Sun's format: a salt, the key XORed with a keystream, and a SHA-1 digest of the password and the
 * plain key. Each block of the keystream is the SHA-1 of the password and the previous block, starting from the salt.
 */
function recoverKey(encryptedKeyInfo: Buffer, password: string): Buffer {
  const found = encryptedKeyInfo.indexOf(KEY_PROTECTOR_OID)
  // The octet string follows the algorithm, whose length precedes the OID. Only an older Java adds a NULL parameter to
  // it.
  const at = found + (encryptedKeyInfo[found - 1] ?? 0)
  if (found < 0 || found > 16 || encryptedKeyInfo[at] !== 0x04) {
    throw new StoreError('store', 'its key uses an unknown protection method')
  }
  const lengthByte = encryptedKeyInfo[at + 1] ?? 0
  const data = encryptedKeyInfo.subarray(at + 2 + (lengthByte > 0x80 ? lengthByte - 0x80 : 0))
  const salt = data.subarray(0, DIGEST_BYTES)
  const encrypted = data.subarray(DIGEST_BYTES, Math.max(DIGEST_BYTES, data.length - DIGEST_BYTES))
  const check = data.subarray(data.length - DIGEST_BYTES)
  const passwordBytes = utf16(password)
  const plain = Buffer.alloc(encrypted.length)
  let digest: Uint8Array = salt
  for (let offset = 0; offset < encrypted.length; offset += DIGEST_BYTES) {
    digest = createHash('sha1').update(passwordBytes).update(digest).digest()
    for (let index = offset; index < Math.min(offset + DIGEST_BYTES, encrypted.length); index++) {
      plain[index] = (encrypted[index] ?? 0) ^ (digest[index - offset] ?? 0)
    }
  }
  const expected = createHash('sha1').update(passwordBytes).update(plain).digest()
  if (!expected.equals(check)) throw new StoreError('keyPassword', 'the password of the key is wrong')
  return plain
}

function utf16(text: string): Buffer {
  return Buffer.from(text, 'utf16le').swap16()
}
