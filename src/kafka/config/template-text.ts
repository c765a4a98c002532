import { clientConfig } from './client-configs.js'
import type { PropertyEntry } from './java-properties.js'

/** A variable of a shell, of a template or of CI: `${NAME}`, `${{ secrets.NAME }}`. With a colon inside it is for config providers. */
const VARIABLE = /\$\{(?:([A-Za-z_][\w.-]*)|\{\s*([A-Za-z_][\w.-]*)\s*\})\}/g
/** `<enter bootstrap server>` */
const BRACKETED = /<[A-Za-z][^<>]*>/g
/** In a secret: a whole option value in brackets; within a password they are characters as any others. */
const BRACKETED_OPTION = /([A-Za-z]\w*)\s*=\s*(["'])<[A-Za-z][^<>"']*>\2/g

/**
 * What a template left in the value of a setting that counts here, for a message: variables by their name, texts in angle brackets
 * as they stand. Kafka would send them as they are. Nothing of a secret is repeated but the name of a variable or of an option. In a JAAS value an octal escape
 * (`\\044{`, `\\074`) keeps such a text as it is.
 *
 * @returns null: nothing, or the setting has no meaning here
 */
export function templateText({ key, value }: PropertyEntry): string | null {
  const config = clientConfig(key)
  if (config === null || config.use.kind === 'ignored') return null
  const found = [...value.matchAll(VARIABLE)].map(([, plain, inner]) => `\${${plain ?? inner}}`)
  if (config.type !== 'password') found.push(...[...value.matchAll(BRACKETED)].map(([text]) => text))
  else if (/^\s*<[A-Za-z][^<>]*>\s*$/.test(value)) found.push('a text in angle brackets')
  else
    found.push(
      ...[...value.matchAll(BRACKETED_OPTION)].map(([, option]) => `option ${option} (a text in angle brackets)`),
    )
  return found.length === 0 ? null : [...new Set(found)].join(', ')
}
