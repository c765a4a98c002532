import { createHash } from 'node:crypto'
import { isJsonObject } from './strict-json.js'

/**
 * The SHA-256 of a JSON value. It is independent of white space and of the order of keys, so that a reformatted file
 * still matches.
 */
export function jsonChecksum(value: unknown): string {
  const sorted = (_key: string, part: unknown): unknown =>
    isJsonObject(part) ? Object.fromEntries(Object.entries(part).sort(([a], [b]) => (a < b ? -1 : 1))) : part
  return sha256(JSON.stringify(value, sorted))
}

/** Like `jsonChecksum`, for stored formats whose checksum depends on the order of keys. */
export function orderedJsonChecksum(value: unknown): string {
  return sha256(JSON.stringify(value))
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
