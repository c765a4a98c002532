import { KEYS } from '../../../src/console/terminal/keys.js'
import { code, table } from './markdown.js'

/** The keys of the console, in the words of its help. */
export function keysReference(): string {
  return table(
    ['key', 'action'],
    KEYS.map(({ label, meaning }) => [label.split(' ').map(code).join(' '), meaning]),
  )
}
