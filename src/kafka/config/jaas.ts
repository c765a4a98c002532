import { Secret } from './secret.js'

/** The one login module of a sasl.jaas.config. */
export interface JaasEntry {
  /** Class name. */
  readonly loginModule: string
  /** Values are secrets as long as no one knows which of them are. */
  readonly options: ReadonlyMap<string, Secret>
}

export type JaasResult =
  | { readonly ok: true; readonly entry: JaasEntry }
  /** `cause` never quotes the text: after a lost quote any word of it may be part of a password. */
  | { readonly ok: false; readonly cause: string }

const CONTROL_FLAGS = new Set(['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL'])
/** Option names that may stand in a message: they are no part of anyone's password by accident. */
const NAMEABLE_OPTIONS = new Set([
  'username',
  'password',
  'clientId',
  'clientSecret',
  'scope',
  'tokenauth',
  'serviceName',
])

/** An option that many login modules know: as a setting's name it is a piece of a JAAS value. */
export function isJaasOption(name: string): boolean {
  return NAMEABLE_OPTIONS.has(name)
}

/**
 * Reads a sasl.jaas.config (`LoginModule required key="value" ...;`) as Kafka's JaasContext and JaasConfig do: what they
 * take is taken with the same result, what they refuse is refused (measured on 4.4.0, see test/kafka/config/fixtures).
 */
export function parseJaasConfig(text: string): JaasResult {
  return parseEntry(tokenizeJaas(text))
}

/** Reads the section KafkaClient of a JAAS file (java.security.auth.login.config), which has to hold one login module. */
export function parseJaasFile(text: string): JaasResult {
  const tokens = tokenizeJaas(text)
  const start = tokens.findIndex((token, at) => textOf(token) === 'KafkaClient' && isCharacter(tokens[at + 1], '{'))
  if (start === -1) return { ok: false, cause: 'it has no section KafkaClient' }
  const end = tokens.findIndex((token, at) => at > start && isCharacter(token, '}'))
  return parseEntry(tokens.slice(start + 2, end === -1 ? tokens.length : end))
}

function parseEntry(tokens: readonly JaasToken[]): JaasResult {
  const refuse = (cause: string): JaasResult => ({ ok: false, cause: `${cause}${quotingHint(tokens)}` })
  let entry: JaasEntry | null = null
  let at = 0
  while (at < tokens.length) {
    if (entry !== null) return refuse('one login module is expected, there is more text after the first ";"')
    const loginModule = textOf(tokens[at])
    const flag = textOf(tokens[at + 1])
    if (tokens[at + 1] === undefined) return refuse('the control flag ("required") after the login module is missing')
    if (flag === null || !CONTROL_FLAGS.has(flag.toUpperCase())) {
      return refuse('after the login module one of required, requisite, sufficient, optional must follow')
    }
    at += 2
    const options = new Map<string, Secret>()
    while (at < tokens.length && !isCharacter(tokens[at], ';')) {
      const key = textOf(tokens[at])
      const value = textOf(tokens[at + 2])
      if (!isCharacter(tokens[at + 1], '=') || value === null) return refuse(valueMissing(key))
      // Kafka, too, takes an option whose name is no word, and never looks at it again.
      if (key !== null) options.set(key, new Secret(value))
      at += 3
    }
    if (at >= tokens.length) return refuse('it has to end with ";"')
    at++
    if (loginModule === null || loginModule === '') return refuse('it has to begin with the class of a login module')
    entry = { loginModule, options }
  }
  return entry === null ? { ok: false, cause: 'it names no login module' } : { ok: true, entry }
}

function valueMissing(key: string | null): string {
  const option = key !== null && NAMEABLE_OPTIONS.has(key) ? `option ${key}` : 'an option'
  return `${option} has no value that can be read`
}

/** The most frequent mistakes, found by the shape of the text alone. */
function quotingHint(tokens: readonly JaasToken[]): string {
  if (tokens.some((token) => token.kind === 'quoted' && !token.terminated)) {
    return '; a quote is not closed: write a quote inside a value as \\\\" in a properties file (\\" elsewhere), and keep line breaks out of values'
  }
  return '; quote the value (key="value"): without quotes only letters, digits, "_", "-", "." and "$" are taken, and no digit at the start'
}

/** Null for numbers and other characters, as StreamTokenizer.sval is. */
function textOf(token: JaasToken | undefined): string | null {
  return token?.kind === 'word' || token?.kind === 'quoted' ? token.text : null
}

function isCharacter(token: JaasToken | undefined, character: string): boolean {
  return token?.kind === 'character' && token.character === character
}

/**
 * One token as java.io.StreamTokenizer gives them, set up as Kafka's JaasConfig does: words and quoted strings have a text,
 * numbers and other single characters have none (`sval` is null there, which is how Kafka refuses them as values).
 */
type JaasToken =
  | { readonly kind: 'word'; readonly text: string }
  | { readonly kind: 'quoted'; readonly text: string; readonly terminated: boolean }
  | { readonly kind: 'number' }
  | { readonly kind: 'character'; readonly character: string }

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\u000b',
}

/**
 * Splits a JAAS text into tokens, by the rules of java.io.StreamTokenizer (Java 17) with slash-slash and slash-star
 * comments, and `-`, `_`, `$` as word characters. Its oddities are kept, for instance: a lone `/` starts a comment to the
 * end of the line; a word that starts with a digit, `.` or `-` is a number; a line end closes a quoted string.
 */
function tokenizeJaas(text: string): JaasToken[] {
  const tokens: JaasToken[] = []
  let at = 0
  while (at < text.length) {
    const character = text.charAt(at)
    if (character <= ' ') at++
    else if (character === '/') at = afterComment(text, at)
    else if (character === '"' || character === "'") {
      const { token, end } = quotedString(text, at)
      tokens.push(token)
      at = end
    } else if (/[0-9.-]/.test(character)) {
      const number = /^-?(?:[0-9]*\.?[0-9]*)/.exec(text.slice(at))?.[0] ?? ''
      // A minus with neither digit nor dot after it is just a character.
      tokens.push(number === '-' ? { kind: 'character', character } : { kind: 'number' })
      at += number.length
    } else if (isWordStart(character)) {
      const start = at
      while (at < text.length && (isWordStart(text.charAt(at)) || /[0-9.-]/.test(text.charAt(at)))) at++
      tokens.push({ kind: 'word', text: text.slice(start, at) })
    } else {
      tokens.push({ kind: 'character', character })
      at++
    }
  }
  return tokens
}

/** Letters, `_`, `$`, and everything from U+00A0 on; U+007F to U+009F are plain characters. */
function isWordStart(character: string): boolean {
  return /[A-Za-z_$\u00a0-\uffff]/.test(character)
}

function afterComment(text: string, slash: number): number {
  if (text.charAt(slash + 1) === '*') {
    // The search starts behind the star: `/*/` does not close itself.
    const close = text.indexOf('*/', slash + 2)
    return close === -1 ? text.length : close + 2
  }
  let end = slash + 1
  while (end < text.length && text.charAt(end) !== '\n' && text.charAt(end) !== '\r') end++
  return end
}

function quotedString(text: string, start: number): { token: JaasToken; end: number } {
  const quote = text.charAt(start)
  let result = ''
  let at = start + 1
  for (;;) {
    const character = text.charAt(at)
    if (at >= text.length || character === '\n' || character === '\r') {
      return { token: { kind: 'quoted', text: result, terminated: false }, end: at }
    }
    if (character === quote) return { token: { kind: 'quoted', text: result, terminated: true }, end: at + 1 }
    if (character !== '\\') {
      result += character
      at++
      continue
    }
    // \377 is the highest: a third octal digit counts only after a first one of 0 to 3.
    const octal = /^(?:[0-3][0-7]{0,2}|[4-7][0-7]?)/.exec(text.slice(at + 1, at + 4))?.[0]
    if (octal !== undefined) {
      result += String.fromCharCode(Number.parseInt(octal, 8))
      at += 1 + octal.length
      continue
    }
    const escaped = text.charAt(at + 1)
    // A backslash as the very last character: Java reads its end-of-input mark as a character.
    result += escaped === '' ? '\uffff' : (ESCAPES[escaped] ?? escaped)
    at += 2
  }
}
