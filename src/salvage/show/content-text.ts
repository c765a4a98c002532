import { isUtf8 } from 'node:buffer'
import { displayWidth, headWithin } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { counted } from '../../lib/text/wording.js'

/** Bytes of a value that are looked at for one line: no character of UTF-8 takes more than four. */
const BYTES_PER_COLUMN = 4

/**
 * A key or a value in one line of at most `columns` columns and, where it was cut, its size. What a terminal would act on is escaped; so is each byte
 * above 127 of what is not UTF-8, the rest of it reads as ASCII.
 */
export function contentText(bytes: Buffer | null, columns: number): string {
  if (bytes === null) return '(null)'
  if (bytes.length === 0) return '(empty)'
  const start = bytes.subarray(0, (columns + 1) * BYTES_PER_COLUMN)
  const text = terminalText(isUtf8(bytes) ? withoutCutCharacter(start, bytes) : asciiText(start))
  if (start.length === bytes.length && displayWidth(text) <= columns) return text
  return `${headWithin(text, columns)}... (${counted(bytes.length, 'byte')})`
}

/** UTF-8 that was cut: its last character may be incomplete. */
function withoutCutCharacter(start: Buffer, whole: Buffer): string {
  const text = start.toString('utf8')
  return start.length === whole.length ? text : text.replace(/\ufffd$/, '')
}

function asciiText(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`)
}
