import { isUtf8 } from 'node:buffer'
import { findNodeAtLocation, type JSONPath, parseTree, printParseErrorCode, visit } from 'jsonc-parser'
import { addTo } from './groups.js'
import { InputFileError } from './input-file-error.js'
import { LIMITS, tooManyPartitionsText } from './limits.js'
import { count } from './text/wording.js'

const STRICT = { disallowComments: true, allowTrailingComma: false, allowEmptyContent: false } as const

/** A JSON text that was read: its value, and where things stand in it. */
export interface JsonDocument {
  readonly file: string
  readonly value: unknown
  /** True for a number that is not written as a plain integer: `0.5`, and `1.0` or `1e2` too, which would pass as one. */
  isWrittenAsFraction(path: JSONPath): boolean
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
 * Reads strict JSON (RFC 8259) from a file's bytes. A UTF-8 byte order mark is fine. Refused, by name: UTF-16, bytes that are
 * not UTF-8, an empty file, comments, trailing commas, duplicate keys, what is beyond LIMITS. Values come from JSON.parse, places
 * from jsonc-parser and only once an error needs them: a plan of 20,000 partitions is not kept as a tree of nodes.
 */
export function readStrictJson(
  bytes: Uint8Array,
  file: string,
  { unquotedNames = false, listsPartitions = false }: JsonOptions = {},
): JsonDocument {
  checkUtf8(bytes, file)
  checkJsonLimits(bytes, file, listsPartitions)
  const decoded = new TextDecoder().decode(bytes)
  const { text, originalColumn } = unquotedNames
    ? withQuotedNames(decoded)
    : { text: decoded, originalColumn: asItStands }
  if (text.trim() === '') throw new InputFileError(`${file}: the file is empty, JSON is expected`)
  const { value, fractions } = parsePlain(text) ?? parseChecked(text, file, originalColumn)
  return {
    file,
    value,
    isWrittenAsFraction: (path) => fractions.size > 0 && fractions.has(JSON.stringify(path)),
    errorAt: (path, what) =>
      new InputFileError(
        `${file}: ${place(text, path, originalColumn)}${path.length > 0 ? ` (${pathText(path)})` : ''}: ${what}`,
      ),
    place: (path) => place(text, path, originalColumn),
  }
}

type OriginalColumn = (line: number, column: number) => number

const asItStands: OriginalColumn = (_line, column) => column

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

/** A text file as this program takes it. UTF-16 and whatever else is not UTF-8: InputFileError. */
export function checkUtf8(bytes: Uint8Array, file: string): void {
  // A byte order mark, or every other byte 0 at the start: JSON begins with two ASCII characters (RFC 4627, section 3).
  const [first, second] = bytes
  if ((first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff) || first === 0 || second === 0) {
    throw new InputFileError(`${file}: the file is UTF-16 (or UTF-32), save it as UTF-8`)
  }
  if (!isUtf8(bytes)) throw new InputFileError(`${file}: the file is not UTF-8 text, save it as UTF-8`)
}

/** Throws at the first fault. Returns the paths (as JSON) of numbers that are not plain integers. */
function checkSyntax(text: string, file: string, originalColumn: OriginalColumn): ReadonlySet<string> {
  const fractions = new Set<string>()
  const keysOfOpenObjects: Map<string, readonly [number, number]>[] = []
  const placeAt = (line: number, character: number): string =>
    `line ${line + 1}, column ${originalColumn(line, character) + 1}`
  const fail = (line: number, character: number, what: string): never => {
    throw new InputFileError(`${file}: ${placeAt(line, character)}: ${what}`)
  }
  visit(
    text,
    {
      onObjectBegin() {
        keysOfOpenObjects.push(new Map())
      },
      onObjectEnd() {
        keysOfOpenObjects.pop()
      },
      onObjectProperty(key, _offset, _length, line, character) {
        const keys = keysOfOpenObjects.at(-1)
        const before = keys?.get(key)
        if (before !== undefined)
          fail(line, character, `the key ${JSON.stringify(key)} was already given at ${placeAt(...before)}`)
        keys?.set(key, [line, character])
      },
      onLiteralValue(value, offset, length, _line, _character, path) {
        if (typeof value === 'number' && !/^-?\d+$/.test(text.slice(offset, offset + length))) {
          fractions.add(JSON.stringify(path()))
        }
      },
      onError: (code, _offset, _length, line, character) =>
        fail(line, character, `not JSON: ${SYNTAX_FAULTS[printParseErrorCode(code)] ?? 'not understood'}`),
    },
    STRICT,
  )
  return fractions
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

interface Parsed {
  readonly value: unknown
  /** See `checkSyntax`. */
  readonly fractions: ReadonlySet<string>
}

function parseChecked(text: string, file: string, originalColumn: OriginalColumn): Parsed {
  const fractions = checkSyntax(text, file, originalColumn)
  try {
    return { value: JSON.parse(text), fractions }
  } catch {
    // Only where jsonc-parser is more lenient than JSON; the engine's own message would repeat the file's text.
    throw new InputFileError(`${file}: not JSON`)
  }
}

/**
 * Parses valid JSON that has neither a fraction nor a duplicate key, and returns null for any other text. `checkSyntax`
 * would find nothing in such a text, and takes several times as long as JSON.parse.
 */
function parsePlain(text: string): Parsed | null {
  const written = keysWrittenIn(text)
  if (written === null) return null
  try {
    const value: unknown = JSON.parse(text)
    // JSON.parse keeps only one of two equal keys.
    return keysIn(value) === written ? { value, fractions: new Set() } : null
  } catch {
    return null
  }
}

/** Counts the keys in valid JSON by their colons. Null if a number has a decimal point or an exponent. */
function keysWrittenIn(text: string): number | null {
  let keys = 0
  for (let at = 0; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (code === QUOTE) {
      for (at += 1; at < text.length && text.charCodeAt(at) !== QUOTE; at += 1) {
        if (text.charCodeAt(at) === BACKSLASH) at += 1
      }
    } else if (code === COLON) keys += 1
    else if (code === POINT || code === CAPITAL_E) return null
    // `true` and `false` end with that letter too.
    else if (code === SMALL_E && text.charCodeAt(at - 1) <= DIGIT_9) return null
  }
  return keys
}

/** Counts the keys of all objects in a value. `checkJsonLimits` has bounded the depth. */
function keysIn(value: unknown): number {
  let keys = 0
  if (Array.isArray(value)) for (const member of value) keys += keysIn(member)
  else if (isJsonObject(value)) for (const key in value) keys += 1 + keysIn(value[key])
  return keys
}

/** Line and column of the value at `path`, or of the nearest thing around it that is there. Columns count UTF-16 units, from 1. */
function place(text: string, path: JSONPath, originalColumn: OriginalColumn): string {
  const root = parseTree(text, [], STRICT)
  let offset = 0
  for (let length = path.length; root !== undefined && length >= 0; length -= 1) {
    const node = findNodeAtLocation(root, path.slice(0, length))
    if (node !== undefined) {
      offset = node.offset
      break
    }
  }
  const before = text.slice(0, offset).split(/\r\n|\r|\n/)
  return `line ${before.length}, column ${originalColumn(before.length - 1, before.at(-1)?.length ?? 0) + 1}`
}

const QUOTE = 0x22
const BACKSLASH = 0x5c
const COMMA = 0x2c
const COLON = 0x3a
const POINT = 0x2e
const DIGIT_9 = 0x39
const CAPITAL_E = 0x45
const SMALL_E = 0x65
const OPEN_LIST = 0x5b
const CLOSE_LIST = 0x5d
const OPEN_OBJECT = 0x7b
const CLOSE_OBJECT = 0x7d
const LINE_FEED = 0x0a

/** The end of what precedes a list of partitions. KIP-1275's example leaves the quotes out. */
const PARTITIONS_KEY = /\bpartitions"?\s*:\s*$/

/**
 * Refuses JSON that is beyond the limits of nesting and count. One pass over the bytes that builds nothing, because
 * parsing a file of that size takes a minute or all memory. Faults of syntax are left to the parser.
 *
 * @param countsPartitions entries of lists named `partitions` count against the limit of partitions
 * @throws InputFileError with the place where the limit is passed
 */
export function checkJsonLimits(bytes: Uint8Array, file: string, countsPartitions: boolean): void {
  const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const refusal = (at: number, what: string): InputFileError =>
    new InputFileError(`${file}: ${placeOf(buffer, at)}: ${what}`)
  // By depth: 1 where the open bracket is that of a list of partitions.
  const isPartitionList = new Uint8Array(LIMITS.nesting + 1)
  const { partitions: maxPartitions, values: maxValues } = LIMITS
  let depth = 0
  let values = 1
  let partitions = 0
  for (let at = 0; at < buffer.length; at += 1) {
    const byte = buffer[at]
    if (byte === QUOTE) {
      for (at += 1; at < buffer.length && buffer[at] !== QUOTE; at += 1) if (buffer[at] === BACKSLASH) at += 1
      continue
    }
    if (byte === CLOSE_LIST || byte === CLOSE_OBJECT) {
      depth = Math.max(0, depth - 1)
      continue
    }
    if (byte === COMMA) partitions += isPartitionList[depth] ?? 0
    else if (byte === OPEN_LIST || byte === OPEN_OBJECT) {
      depth += 1
      if (depth > LIMITS.nesting) {
        throw refusal(at, `nested deeper than ${LIMITS.nesting} levels, the limit: check that this is the right file`)
      }
      const opensList = countsPartitions && byte === OPEN_LIST && followsPartitionsKey(buffer, at)
      isPartitionList[depth] = opensList ? 1 : 0
      // The first partition of a topic's own list was counted as the topic's entry in the list around it.
      if (opensList && isPartitionList[depth - 2] !== 1) partitions += 1
    } else continue
    values += 1
    if (partitions > maxPartitions) throw refusal(at, tooManyPartitionsText())
    if (values > maxValues) {
      throw refusal(at, `more than ${count(maxValues)} values, the limit for one file: split it`)
    }
  }
}

function followsPartitionsKey(buffer: Buffer, at: number): boolean {
  // Most lists are ruled out by the last two letters of their key, which saves making a string for each.
  let end = at - 1
  while (end > 0 && (buffer[end] ?? 0) < 0x41) end -= 1
  if (buffer[end] !== 0x73 || buffer[end - 1] !== 0x6e) return false
  return PARTITIONS_KEY.test(buffer.toString('latin1', Math.max(0, end - 'partitions'.length), at))
}

/** Columns count bytes: a line of this length is not decoded for a message. */
function placeOf(buffer: Buffer, offset: number): string {
  let line = 1
  let lineStart = 0
  for (let at = 0; at < offset; at += 1) {
    if (buffer[at] !== LINE_FEED) continue
    line += 1
    lineStart = at + 1
  }
  return `line ${line}, column ${offset - lineStart + 1}`
}

/** A text in which names of fields were put into quotes, and the way back to the places of the original. */
interface QuotedNames {
  readonly text: string
  /** Column of the original for one of `text`, both from 0; lines are the same in both. */
  originalColumn(line: number, column: number): number
}

/** A string, which is passed over; a line end; or a bare word before a colon. */
const PIECE = /"(?:[^"\\\r\n]|\\.)*"|\r\n|\r|\n|[A-Za-z_]\w*(?=[ \t]*:)/g

/**
 * Puts quotes around names that have none: KIP-1275's own example of a file for --path-to-json-file is written so (`topic: "foo"`), and is meant to be
 * copied. Nothing else is changed.
 */
function withQuotedNames(original: string): QuotedNames {
  /** Columns of inserted quotes in the new text, by line. */
  const inserted = new Map<number, number[]>()
  let line = 0
  let lineStart = 0
  let added = 0
  const text = original.replace(PIECE, (piece, offset: number) => {
    if (piece.startsWith('"')) return piece
    if (/^[\r\n]/.test(piece)) {
      line += 1
      lineStart = offset + piece.length
      added = 0
      return piece
    }
    const column = offset - lineStart + added
    addTo(inserted, line, column)
    addTo(inserted, line, column + piece.length + 1)
    added += 2
    return `"${piece}"`
  })
  return {
    text,
    originalColumn: (at, column) => column - (inserted.get(at) ?? []).filter((quote) => quote < column).length,
  }
}
