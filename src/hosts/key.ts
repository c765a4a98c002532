import { createHash } from 'node:crypto'

/** Hashes the settings by which hosts are reached, to recognise them in a later run. They may hold a secret. */
export function keyOf(settings: object): string {
  return createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16)
}
