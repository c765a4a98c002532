import { crc32 } from 'node:zlib'
import { z } from 'zod'
import { parseJson } from '../../lib/json.js'
import { entrySchema, type JournalEntry } from './entry.js'

// A line is JSON of the form {"crc":"1a2b3c4d",<checked bytes>. The checksum covers the bytes as written, so a reader
// does not have to serialize the object again.
const PREFIX = /^\{"crc":"([0-9a-f]{8})",/
const PREFIX_LENGTH = '{"crc":"00000000",'.length

const lineSchema = z.object({ crc: z.string(), seq: z.int().nonnegative(), at: z.string(), entry: entrySchema })

export interface JournalLine {
  /** Counts from 0 without gaps, so that a lost line is detected. */
  readonly seq: number
  /** An ISO time by the writer's clock. */
  readonly at: string
  readonly entry: JournalEntry
}

/** Encodes one line, with its newline. JSON escapes every control character, so no topic name can break the line. */
export function encodeLine(line: JournalLine): Uint8Array {
  return checkedLine(line)
}

/** Encodes a non-empty object as one line of JSON, with a checksum as its first key and a newline at its end. */
export function checkedLine(value: object): Uint8Array {
  const checked = JSON.stringify(value).slice(1)
  return new TextEncoder().encode(`{"crc":"${checksum(new TextEncoder().encode(checked))}",${checked}\n`)
}

/** The text of a line that `checkedLine` made, given without its newline. Null if it was cut off or changed. */
export function intactText(bytes: Uint8Array): string | null {
  const text = new TextDecoder().decode(bytes)
  const crc = PREFIX.exec(text)?.[1]
  return crc !== undefined && checksum(bytes.subarray(PREFIX_LENGTH)) === crc ? text : null
}

function checksum(bytes: Uint8Array): string {
  return crc32(bytes).toString(16).padStart(8, '0')
}

export type DecodedLine =
  | { readonly kind: 'line'; readonly line: JournalLine }
  /** If `intact`, the checksum matches, so a newer version of this program may have written the line. */
  | { readonly kind: 'unreadable'; readonly intact: boolean }

const HEAD = '{"crc":"00000000",'
const SEQ = /^.{18}"seq":(\d{1,15}),/
const MAX_SEQ_LENGTH = 24

export interface LineBeginning {
  /** Null if the line ends before its sequence number is complete. */
  readonly seq: number | null
}

/**
 * Recognises the remains of an interrupted write: they begin like a line, and have no control characters. Returns null
 * for zeros or garbage, which an interrupted write does not explain.
 */
export function beginningOfLine(bytes: Uint8Array): LineBeginning | null {
  if (bytes.some((byte) => byte < 0x20)) return null
  const head = new TextDecoder('latin1').decode(bytes.subarray(0, PREFIX_LENGTH + MAX_SEQ_LENGTH))
  if (!PREFIX.test(head + HEAD.slice(head.length))) return null
  const seq = SEQ.exec(head)?.[1]
  return { seq: seq === undefined ? null : Number(seq) }
}

/** Decodes one line without its newline. Never throws. */
export function decodeLine(bytes: Uint8Array): DecodedLine {
  const text = intactText(bytes)
  if (text === null) return { kind: 'unreadable', intact: false }
  const parsed = lineSchema.safeParse(parseJson(text))
  if (!parsed.success) return { kind: 'unreadable', intact: true }
  const { seq, at, entry } = parsed.data
  return { kind: 'line', line: { seq, at, entry } }
}
