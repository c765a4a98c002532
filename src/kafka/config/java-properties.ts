import { Properties, type PropertyNode } from 'properties-file/parser'
import { ConfigError } from './config-error.js'
import { printable } from './printable.js'

/** One setting of a properties file. As in java.util.Properties, `value` is not trimmed. */
export interface PropertyEntry {
  readonly key: string
  readonly value: string
  /** The line of the key, counted from 1. */
  readonly line: number
  /** The last line of the value, which differs from `line` if the value is continued. */
  readonly lastLine: number
}

export interface JavaProperties {
  /** The entries by key. As in Java, the last of several duplicates wins. */
  readonly entries: ReadonlyMap<string, PropertyEntry>
  /** Warnings with file and line, such as for a duplicate key or a backslash that does not continue its line. */
  readonly warnings: readonly string[]
}

const BLANKS_AFTER_BACKSLASH = /(?<!\\)(?:\\\\)*\\[ \t\f]+$/
const MALFORMED_ESCAPE = /^(?!\s*[#!])(?:[^\\]|\\.)*?\\u(?![\dA-Fa-f]{4})/

/**
 * Reads the text of a .properties file as java.util.Properties does (measured against Java 17, see
 * test/kafka/config/fixtures).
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
  // Java makes an editor's byte order mark a part of the first key, and so ignores that setting.
  for (const node of propertiesIn(content.replace(/^\xEF\xBB\xBF/, ''), name)) {
    const { key, value, startingLineNumber: line, endingLineNumber: lastLine } = node
    // Java skips a first line that has only a backslash. The library makes a key of the comment or blank line after it.
    if (node.rawLines[0]?.trim() === '\\' && /^[#!]|^$/.test(node.escapedKey + (node.separatorChar ?? ''))) continue
    if (BLANKS_AFTER_BACKSLASH.test(node.rawLines.at(-1) ?? '')) {
      warnings.push(
        `${name}:${lastLine}: the backslash before the blanks at the end of this line does not continue it: remove the blanks`,
      )
    }
    const earlier = entries.get(key)
    if (earlier !== undefined) {
      warnings.push(
        `${name}:${line}: ${printable(key)} is set a second time (first on line ${earlier.line}); the last one counts`,
      )
    }
    entries.set(key, { key, value, line, lastLine })
  }
  return { entries, warnings }
}

/** Trims like Java's String.trim, which ConfigDef applies to every value: it removes all characters up to U+0020. */
export function javaTrim(value: string): string {
  let start = 0
  let end = value.length
  while (start < end && value.charCodeAt(start) <= 0x20) start++
  while (end > start && value.charCodeAt(end - 1) <= 0x20) end--
  return value.slice(start, end)
}

/** Splits a comma-separated Kafka setting, and drops empty entries. */
export function listOf(text = ''): string[] {
  return text.split(',').flatMap((item) => item.trim() || [])
}

function propertiesIn(content: string, name: string): PropertyNode[] {
  try {
    return new Properties(content).getProperties()
  } catch {
    // The library's message has no line, and quotes the value.
    const line = content.split(/\r\n|\r|\n/).findIndex((text) => MALFORMED_ESCAPE.test(text)) + 1
    throw new ConfigError(`${name}:${line}: malformed \\u escape: four hexadecimal digits must follow, as in \\u00e9`)
  }
}
