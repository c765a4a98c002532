import { Secret } from './secret.js'

/** The one login module of a sasl.jaas.config. */
export interface JaasEntry {
  /** The module's Java class name. */
  readonly loginModule: string
  /** Every value is a `Secret`, because the parser cannot know which options are sensitive. */
  readonly options: ReadonlyMap<string, Secret>
}

export type JaasResult =
  | { readonly ok: true; readonly entry: JaasEntry }
  /** `cause` never quotes the input: if a quote is missing, any word of it may be part of a password. */
  | { readonly ok: false; readonly cause: string }

const CONTROL_FLAGS = new Set(['REQUIRED', 'REQUISITE', 'SUFFICIENT', 'OPTIONAL'])
/** Option names that a message may quote, since they are unlikely to be a piece of a password. */
const NAMEABLE_OPTIONS = new Set([
  'username',
  'password',
  'clientId',
  'clientSecret',
  'scope',
  'tokenauth',
  'serviceName',
])

/** Whether `name` is a common JAAS option. A property with such a name is a stray piece of a JAAS value. */
export function isJaasOption(name: string): boolean {
  return NAMEABLE_OPTIONS.has(name)
}

/**
 * Parses a sasl.jaas.config (`LoginModule required key="value" ...;`). It accepts and refuses the same texts as Kafka's
 * JaasContext and JaasConfig, with the same results (measured on 4.4.0, see test/kafka/config/fixtures).
 */
export function parseJaasConfig(text: string): JaasResult {
  return parseEntry(tokenizeJaas(text))
}

/**
 * Reads the section KafkaClient of a JAAS file (java.security.auth.login.config), which has to hold one login module.
 */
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
      // Kafka also accepts, and then ignores, an option whose name is not a word.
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

/** Returns a hint about the most common quoting mistakes, without quoting the input. */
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
 * A token of java.io.StreamTokenizer, configured as in Kafka's JaasConfig. Only words and quoted strings have a text.
 * For numbers and other characters `sval` is null, which is why Kafka refuses them as values.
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

/** The kinds of token, in the order in which they are tried. Blanks and control characters match none. */
const TOKEN = new RegExp(
  [
    String.raw`(?<comment>/\*.*?(?:\*/|$)|/[^\r\n]*)`,
    String.raw`(?<quote>["'])(?<quoted>(?:\\.|(?!\k<quote>)[^\r\n])*)(?<closing>\k<quote>)?`,
    String.raw`(?<number>-?(?=[\d.])\d*\.?\d*)`,
    String.raw`(?<word>[A-Za-z_$\u00a0-\uffff][\w$.\u00a0-\uffff-]*)`,
    String.raw`[^\0- ]`,
  ].join('|'),
  'gs',
)

/**
 * Splits a JAAS text into tokens, by the rules of java.io.StreamTokenizer (Java 17) with slash-slash and slash-star
 * comments, and `-`, `_`, `$` as word characters. Its oddities are kept, for instance: a lone `/` starts a comment to
 * the end of the line; a word that starts with a digit, `.` or `-` is a number; a line end closes a quoted string.
 */
function tokenizeJaas(text: string): JaasToken[] {
  return [...text.matchAll(TOKEN)].flatMap(({ 0: character, groups = {} }): JaasToken | [] => {
    const { comment, quoted, closing, number, word } = groups
    if (comment !== undefined) return []
    if (quoted !== undefined) return { kind: 'quoted', text: unescaped(quoted), terminated: closing !== undefined }
    if (word !== undefined) return { kind: 'word', text: word }
    return number === undefined ? { kind: 'character', character } : { kind: 'number' }
  })
}

/** \377 is the highest octal escape: a third digit counts only after a first one of 0 to 3. */
function unescaped(text: string): string {
  return text.replace(/\\(?:([0-3][0-7]{0,2}|[4-7][0-7]?)|.)/gs, (sequence, octal?: string) => {
    const letter = sequence.charAt(1)
    return octal === undefined ? (ESCAPES[letter] ?? letter) : String.fromCharCode(Number.parseInt(octal, 8))
  })
}
