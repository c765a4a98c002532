import { ConfigError } from './config-error.js'
import { printable } from './printable.js'

/** One setting of a properties file. `value` is as java.util.Properties gives it: not trimmed. */
export interface PropertyEntry {
  readonly key: string
  readonly value: string
  /** Where the key stands, counted from 1. */
  readonly line: number
  /** Where the value ends: another line where it is continued. */
  readonly lastLine: number
}

export interface JavaProperties {
  /** By key; of duplicates the last one, as in Java. */
  readonly entries: ReadonlyMap<string, PropertyEntry>
  /** One line each, with file and line number: duplicates, backslashes that do not continue their line, and the like. */
  readonly warnings: readonly string[]
}

/**
 * Reads the text of a .properties file as java.util.Properties does (measured against Java 17, see test/kafka/config/fixtures).
 *
 * Written here because `properties-file` 5.0.7 differs from Java where a line holds nothing but a backslash (Java then
 * starts again: a comment after it is a comment), and because its error on a malformed \u escape quotes the value.
 *
 * @param file name for messages
 * @throws ConfigError if a \u escape is malformed; never quotes a value
 */
export function readJavaProperties(content: string, file: string): JavaProperties {
  const name = printable(file)
  // Every setting of a file in UTF-16 would be ignored, the security protocol too.
  if (content.includes('\0'))
    throw new ConfigError(`${name}: has zero bytes, as a file in UTF-16 does: save it as plain text`)
  const entries = new Map<string, PropertyEntry>()
  const warnings: string[] = []
  const problems: string[] = []
  // Java makes an editor's byte order mark a part of the first key, and so ignores that setting.
  const unmarked = content.replace(/^(\uFEFF|\xEF\xBB\xBF)/, '')
  for (const { text, line, lastLine } of logicalLines(unmarked, name, warnings)) {
    const { rawKey, rawValue } = splitAtSeparator(text)
    const key = unescaped(rawKey)
    const value = unescaped(rawValue)
    if (key === null || value === null) {
      problems.push(`${name}:${line}: malformed \\u escape: four hexadecimal digits must follow, as in \\u00e9`)
      continue
    }
    const earlier = entries.get(key)
    if (earlier !== undefined) {
      warnings.push(
        `${name}:${line}: ${printable(key)} is set a second time (first on line ${earlier.line}); the last one counts`,
      )
    }
    entries.set(key, { key, value, line, lastLine })
  }
  if (problems.length > 0) throw new ConfigError(problems)
  return { entries, warnings }
}

/** What Kafka's ConfigDef takes off both ends of every value (String.trim): all characters up to and including the space. */
export function javaTrim(value: string): string {
  let start = 0
  let end = value.length
  while (start < end && value.charCodeAt(start) <= 0x20) start++
  while (end > start && value.charCodeAt(end - 1) <= 0x20) end--
  return value.slice(start, end)
}

interface LogicalLine {
  /** Continuations joined, leading blanks taken away, escapes as they are. */
  readonly text: string
  readonly line: number
  readonly lastLine: number
}

/** Joins continued lines, drops blank ones and comments. Adds hints to `warnings`. */
function* logicalLines(content: string, name: string, warnings: string[]): Generator<LogicalLine> {
  const lines = content.split(/\r\n|\r|\n/)
  let index = 0
  while (index < lines.length) {
    const line = index + 1
    let text = withoutLeadingBlanks(lines[index] ?? '')
    index++
    if (text === '' || text.startsWith('#') || text.startsWith('!')) continue
    let joined = ''
    for (;;) {
      if (/(?<!\\)(?:\\\\)*\\[ \t\f]+$/.test(text)) {
        warnings.push(
          `${name}:${index}: the backslash before the blanks at the end of this line does not continue it: remove the blanks`,
        )
      }
      if (!endsInContinuation(text)) {
        joined += text
        break
      }
      joined += text.slice(0, -1)
      // Nothing gathered yet: Java starts again with the next line, which may be a comment.
      if (joined === '' || index === lines.length) break
      text = withoutLeadingBlanks(lines[index] ?? '')
      index++
    }
    // Of a last line that is a backslash alone Java makes an entry with an empty key: no setting, left out.
    if (joined !== '') yield { text: joined, line, lastLine: index }
  }
}

function withoutLeadingBlanks(line: string): string {
  return line.replace(/^[ \t\f]+/, '')
}

/** An odd number of backslashes at the end: the last one is not itself escaped. */
function endsInContinuation(text: string): boolean {
  let backslashes = 0
  while (text.charAt(text.length - 1 - backslashes) === '\\') backslashes++
  return backslashes % 2 === 1
}

/** The key ends at the first `=`, `:` or blank that is not escaped; blanks and at most one `=` or `:` come before the value. */
function splitAtSeparator(text: string): { rawKey: string; rawValue: string } {
  const rawKey = /^(?:\\[\s\S]|[^\\=: \t\f])*/.exec(text)?.[0] ?? ''
  const rest = text.slice(rawKey.length)
  const separator = /^[ \t\f]*(?:[=:][ \t\f]*)?/.exec(rest)?.[0] ?? ''
  return { rawKey, rawValue: rest.slice(separator.length) }
}

const ESCAPES: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' }

/** Null: a malformed \u escape. */
function unescaped(text: string): string | null {
  let malformed = false
  const result = text.replace(
    /\\(?:u([\s\S]{0,4})|([\s\S]))/g,
    (_all, hex: string | undefined, other: string | undefined) => {
      if (hex === undefined) return ESCAPES[other ?? ''] ?? other ?? ''
      if (!/^[0-9A-Fa-f]{4}$/.test(hex)) malformed = true
      return String.fromCharCode(Number.parseInt(hex, 16))
    },
  )
  return malformed ? null : result
}
