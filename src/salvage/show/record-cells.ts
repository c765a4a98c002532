import { isUtf8 } from 'node:buffer'
import type { InternalRecord } from '../../kafka/records/internal-record.js'
import { displayWidth, headWithin } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { count, counted, recordTimeText } from '../../lib/text/wording.js'
import type { ShownEntry } from './shown-record.js'

/** Maximum columns for a key, a value and a header. Longer ones are shortened. */
const WIDTHS = { key: 60, value: 160, header: 40 } as const

/** A record as table cells, for the command line and the console. Every text is safe for a terminal. */
export interface RecordCells {
  readonly offset: string
  readonly epoch: string
  readonly time: string
  readonly key: string
  readonly value: string
  readonly headers: string
  /** How the record's transaction ended, or a description of a marker or an unreadable batch. Usually empty. */
  readonly note: string
}

export function recordCells(entry: ShownEntry): RecordCells {
  const { offset, epoch, timestamp } = entry
  const head = {
    offset: count(offset),
    epoch: String(epoch),
    time: timestamp === null ? '-' : timeText(timestamp),
    key: '',
    value: '',
    headers: '',
  }
  switch (entry.kind) {
    case 'record': {
      const [key, value] = entry.internal === null ? [null, null] : internalTexts(entry.internal)
      return {
        ...head,
        key: key ?? contentText(entry.key, WIDTHS.key),
        value: value ?? contentText(entry.value, WIDTHS.value),
        headers: entry.headers
          .map((one) => `${contentText(Buffer.from(one.key), WIDTHS.header)}=${contentText(one.value, WIDTHS.header)}`)
          .join(', '),
        note: entry.transaction === null ? '' : TRANSACTION_NOTES[entry.transaction],
      }
    }
    case 'marker':
      return { ...head, note: MARKER_NOTES[entry.marks] }
    case 'unreadable':
      return { ...head, note: `cannot be decoded up to offset ${count(entry.lastOffset)}: ${entry.reason}` }
  }
}

const TRANSACTION_NOTES = {
  committed: 'transaction committed',
  aborted: 'transaction ABORTED',
  open: 'transaction open',
  unknown: 'in a transaction',
} as const

const MARKER_NOTES = {
  commit: 'marker: commits a transaction',
  abort: 'marker: aborts a transaction',
  other: 'control record',
} as const

/** Formats a timestamp with milliseconds, because many records share a second. */
function timeText(timestamp: number): string {
  return recordTimeText(timestamp).replace(' UTC', `.${String(timestamp % 1000).padStart(3, '0')}`)
}

function internalTexts(record: InternalRecord): readonly [key: string, value: string | null] {
  switch (record.kind) {
    case 'offsetCommit': {
      const { group, topic, partition, committed } = record
      const key = `group ${safe(group)}, ${safe(topic)}-${partition}`
      if (committed === null) return [key, 'offset deleted']
      const metadata = committed.metadata === '' ? '' : `, metadata ${safe(committed.metadata)}`
      return [key, `offset ${count(committed.offset)}${metadata}`]
    }
    case 'group':
      return [`group ${safe(record.group)}`, record.type]
    case 'transaction':
      return [`transactional id ${safe(record.transactionalId)}`, record.state ?? '(null)']
  }
}

function safe(text: string): string {
  return contentText(Buffer.from(text), WIDTHS.key)
}

/** Limits how much of a value is decoded for one line. A UTF-8 character has at most four bytes. */
const BYTES_PER_COLUMN = 4

/**
 * Formats a key or a value as one line. Text beyond `columns` is replaced by the total size. Characters that a terminal
 * would act on are escaped. Data that is not UTF-8 is shown as ASCII, with the bytes above 127 escaped.
 */
export function contentText(bytes: Buffer | null, columns: number): string {
  if (bytes === null) return '(null)'
  if (bytes.length === 0) return '(empty)'
  const start = bytes.subarray(0, (columns + 1) * BYTES_PER_COLUMN)
  const text = terminalText(isUtf8(bytes) ? withoutCutCharacter(start, bytes) : asciiText(start))
  if (start.length === bytes.length && displayWidth(text) <= columns) return text
  return `${headWithin(text, columns)}... (${counted(bytes.length, 'byte')})`
}

/** Decodes the start of UTF-8 text, without a last character that is incomplete. */
function withoutCutCharacter(start: Buffer, whole: Buffer): string {
  const text = start.toString('utf8')
  return start.length === whole.length ? text : text.replace(/\ufffd$/, '')
}

function asciiText(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`)
}
