import {
  findNodeAtLocation,
  type JSONPath,
  type JSONVisitor,
  parseTree,
  printParseErrorCode,
  visit,
} from 'jsonc-parser'
import { InputFileError } from './input-file-error.js'
import { parseJson } from './json.js'
import { LIMITS, tooManyPartitionsText } from './limits.js'
import { decodeText } from './text/decode.js'
import { count } from './text/wording.js'

const STRICT = { disallowComments: true, allowTrailingComma: false, allowEmptyContent: false } as const

/** A JSON text that was read: its value, and where things stand in it. */
export interface JsonDocument {
  readonly file: string
  readonly value: unknown
  /** An error about the value at `path`, with file, line, column and JSON path. */
  errorAt(path: JSONPath, what: string): InputFileError
  /** `line 3, column 7`, for messages that name a second place. */
  place(path: JSONPath): string
}

export interface JsonOptions {
  /** Names of fields may lack their quotes, which is not JSON. */
  readonly unquotedNames?: boolean
  /** The document lists partitions, each once: their number is limited. */
  readonly listsPartitions?: boolean
}

/**
 * Reads strict JSON (RFC 8259) from a file's bytes. It refuses an empty file, comments, trailing commas, duplicate keys
 * and what is beyond LIMITS. Places are looked up only once an error needs them, so a large plan is not kept as a tree.
 */
export function readStrictJson(bytes: Uint8Array, file: string, options: JsonOptions = {}): JsonDocument {
  const original = decodeText(bytes)
  if (original.trim() === '') throw new InputFileError(`${file}: the file is empty, JSON is expected`)
  const { text, added } = options.unquotedNames ? withQuotedNames(original) : { text: original, added: [] }
  const placeAt = (offset: number): string => placeIn(original, offset - added.filter((at) => at < offset).length)
  const place = (path: JSONPath): string => placeAt(offsetOf(text, path))
  check(text, file, placeAt, options)
  const value = parseJson(text)
  if (value === undefined) throw new InputFileError(`${file}: not JSON`)
  return {
    file,
    value,
    errorAt: (path, what) =>
      new InputFileError(`${file}: ${place(path)}${path.length > 0 ? ` (${pathText(path)})` : ''}: ${what}`),
    place,
  }
}

/** `partitions[1].topic`; a key that is not a plain word stands in brackets and quotes. */
export function pathText(path: JSONPath): string {
  let text = ''
  for (const segment of path) {
    if (typeof segment === 'number') text += `[${segment}]`
    else if (/^[A-Za-z_]\w*$/.test(segment)) text += text === '' ? segment : `.${segment}`
    else text += `[${JSON.stringify(segment)}]`
  }
  return text
}

/** `a string`, `3.5`, `null`: a value in a message, never more of it than helps. */
export function valueText(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'a list'
  if (typeof value === 'object') return 'an object'
  if (typeof value === 'string') {
    const shown = JSON.stringify(value)
    return shown.length > 60 ? `a string of ${value.length} characters` : `the string ${shown}`
  }
  if (Object.is(value, -0)) return '-0'
  return value === undefined ? 'nothing' : String(value)
}

export function isJsonObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}

/** An object or a list that has begun. */
interface Container {
  /** The offset of each key so far. Null for a list. */
  readonly keys: Map<string, number> | null
  readonly isPartitionList: boolean
}

/** Throws at the first fault. It builds no value, because a file beyond the limits would take all memory. */
function check(text: string, file: string, placeAt: (offset: number) => string, options: JsonOptions): void {
  const open: Container[] = []
  let lastKey = ''
  let values = 0
  let partitions = 0
  const fail = (offset: number, what: string): never => {
    throw new InputFileError(`${file}: ${placeAt(offset)}: ${what}`)
  }
  const countValue = (offset: number): void => {
    values += 1
    if (open.at(-1)?.isPartitionList) partitions += 1
    if (partitions > LIMITS.partitions) fail(offset, tooManyPartitionsText())
    if (values > LIMITS.values)
      fail(offset, `more than ${count(LIMITS.values)} values, the limit for one file: split it`)
  }
  const begin = (offset: number, keys: Container['keys']): void => {
    const isPartitionList = options.listsPartitions === true && keys === null && lastKey === 'partitions'
    countValue(offset)
    // An entry with a list of its own stands for a topic, so the members of that list count in its place.
    if (isPartitionList && open.at(-2)?.isPartitionList) partitions -= 1
    if (open.push({ keys, isPartitionList }) > LIMITS.nesting) {
      fail(offset, `nested deeper than ${LIMITS.nesting} levels, the limit: check that this is the right file`)
    }
  }
  const visitor: JSONVisitor = {
    onObjectBegin: (offset) => begin(offset, new Map()),
    onArrayBegin: (offset) => begin(offset, null),
    onObjectEnd: () => open.pop(),
    onArrayEnd: () => open.pop(),
    onLiteralValue: (_value, offset) => countValue(offset),
    onObjectProperty(key, offset) {
      const keys = open.at(-1)?.keys
      const before = keys?.get(key)
      if (before !== undefined) fail(offset, `the key ${JSON.stringify(key)} was already given at ${placeAt(before)}`)
      keys?.set(key, offset)
      lastKey = key
    },
    onError: (code, offset) =>
      fail(offset, `not JSON: ${SYNTAX_FAULTS[printParseErrorCode(code)] ?? 'not understood'}`),
  }
  visit(text, visitor, STRICT)
}

const SYNTAX_FAULTS: Readonly<Record<string, string>> = {
  InvalidSymbol: 'a value, a bracket or a quoted name is expected here',
  InvalidNumberFormat: 'this is not a number',
  PropertyNameExpected: 'a name in double quotes is expected here (no comma before a closing brace)',
  ValueExpected: 'a value is expected here (no comma before a closing bracket)',
  ColonExpected: 'a colon is expected here',
  CommaExpected: 'a comma is expected here',
  CloseBraceExpected: 'a closing brace } is missing at the end',
  CloseBracketExpected: 'a closing bracket ] is missing at the end',
  EndOfFileExpected: 'unexpected text after the end of the document',
  InvalidCommentToken: 'comments are not allowed',
  UnexpectedEndOfComment: 'comments are not allowed',
  UnexpectedEndOfString: 'this string has no closing quote',
  UnexpectedEndOfNumber: 'this number is not complete',
  InvalidUnicode: 'a \\u in this string is not followed by four hexadecimal digits',
  InvalidEscapeCharacter: 'a backslash in this string is followed by a character that JSON does not escape',
  InvalidCharacter: 'this string holds a control character that has to be escaped',
}

/** The offset of the value at `path`, or of the nearest one around it that exists. */
function offsetOf(text: string, path: JSONPath): number {
  const root = parseTree(text, [], STRICT)
  for (let length = path.length; root !== undefined && length >= 0; length -= 1) {
    const node = findNodeAtLocation(root, path.slice(0, length))
    if (node !== undefined) return node.offset
  }
  return 0
}

/** Columns count UTF-16 units, from 1. */
function placeIn(text: string, offset: number): string {
  let line = 1
  let lineStart = 0
  for (const { 0: lineEnd, index } of text.slice(0, offset).matchAll(/\r\n|\r|\n/g)) {
    line += 1
    lineStart = index + lineEnd.length
  }
  return `line ${line}, column ${offset - lineStart + 1}`
}

/** A string, which is passed over, or a bare word before a colon. */
const STRING_OR_NAME = /"(?:[^"\\\r\n]|\\.)*"|\b[A-Za-z_]\w*(?=[ \t]*:)/g

/**
 * Puts quotes around names that have none. KIP-1275's example of a file for --path-to-json-file is written so
 * (`topic: "foo"`), and is meant to be copied. `added` has the offsets of these quotes in the new text.
 */
function withQuotedNames(original: string): { readonly text: string; readonly added: readonly number[] } {
  const added: number[] = []
  const text = original.replace(STRING_OR_NAME, (piece, offset: number) => {
    if (piece.startsWith('"')) return piece
    const start = offset + added.length
    added.push(start, start + piece.length + 1)
    return `"${piece}"`
  })
  return { text, added }
}
