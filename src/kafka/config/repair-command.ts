import { parseJson } from '../../lib/json.js'
import { ConfigError } from './config-error.js'
import { printable } from './printable.js'

/** Characters that only a shell would interpret, including quotes and backslashes. No shell runs these commands. */
const SHELL_ONLY = /[|&;<>()$`"'\\*?#~]/

/**
 * Parses a command for a broker's host into its arguments. It is either words separated by spaces, or a JSON list if a
 * word contains a space or a shell character.
 * @throws ConfigError which does not quote the command, since that may contain a secret
 */
export function parseRepairCommand(text: string, option: string): string[] {
  const trimmed = text.trim()
  if (trimmed.startsWith('[')) return wordsOfList(trimmed, option)
  if (trimmed === '')
    throw new ConfigError(`${option}: a command is expected, for instance ssh {host} systemctl stop kafka`)
  const [character] = SHELL_ONLY.exec(trimmed) ?? []
  if (character !== undefined) {
    throw new ConfigError(
      `${option}: no shell runs it, so ${printable(character)} would be used literally; give the words as a JSON list: ["ssh","{host}","..."]`,
    )
  }
  return trimmed.split(/\s+/)
}

function wordsOfList(text: string, option: string): string[] {
  const words = parseJson(text)
  if (words === undefined)
    throw new ConfigError(`${option}: not a JSON list of words: ["ssh","{host}","..."] is expected`)
  if (isWords(words) && words.length > 0 && words[0] !== '') return words
  throw new ConfigError(`${option}: a list of one or more words is expected, all of them strings, the program first`)
}

function isWords(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((word) => typeof word === 'string')
}

const SECRET_WORD = '(?:pass(?:word|wd|phrase)?|pwd|secret|token|api-?key|access-?key|credentials?)'
/** `--password=x`, `DB_PASSWORD=x`, `password: x` */
const SECRET_VALUE = new RegExp(`(${SECRET_WORD}["']?\\s*[=:]\\s*)(.+)$`, 'is')
/** `--password`, `-pass`: the next word is its value. */
const SECRET_FLAG = new RegExp(`^-{1,2}(?:[\\w-]*[-_])?${SECRET_WORD}$`, 'i')
/** `https://user:password@host` */
const URL_LOGIN = /(\w:\/\/[^/\s:@]*:)([^/\s@]+)(@)/g
/** Matches what looks like a key or token: a long mix of digits and both cases that is not a path. */
const RANDOM_LOOKING = /^(?=.*\d)(?=.*[a-z])(?=.*[A-Z])[\w+=-]{24,}$/

/** Whether a flag, a name or a URL marks an argument as a secret. Such a command is not saved in a profile. */
export function holdsSecret(argv: readonly string[]): boolean {
  return secretsIn(argv).length > 0
}

/**
 * Like `holdsSecret`, for a command that is already stored. Earlier releases saved a marked secret if it looked random,
 * and their profiles must still open.
 */
export function holdsSecretNoReleaseSaved(argv: readonly string[]): boolean {
  return secretsIn(argv).some((word) => !RANDOM_LOOKING.test(word))
}

function secretsIn(argv: readonly string[]): string[] {
  return argv.filter((word, at) => maskedWord(word, argv[at - 1]) !== word)
}

/** Returns the command for display. Beyond what `holdsSecret` detects, it also hides random-looking words. */
export function maskedCommand(argv: readonly string[]): string[] {
  return argv.map((word, at) => (RANDOM_LOOKING.test(word) ? HIDDEN : maskedWord(word, argv[at - 1])))
}

const HIDDEN = '[hidden]'

function maskedWord(word: string, before: string | undefined): string {
  if (before !== undefined && SECRET_FLAG.test(before)) return HIDDEN
  return word.replace(SECRET_VALUE, `$1${HIDDEN}`).replace(URL_LOGIN, `$1${HIDDEN}$3`)
}
