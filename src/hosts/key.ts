import { createHash } from 'node:crypto'

/** Identifies a way to the hosts from run to run. It is a hash, since a command may hold a secret. */
export function keyOf(settings: object): string {
  return createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16)
}
