import { isUtf8 } from 'node:buffer'
import type { InternalRecord } from '../../kafka/records/internal-record.js'
import { displayWidth, headWithin } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'
import { count, counted, recordTimeText } from '../../lib/text/wording.js'
import type { ShownEntry } from './shown-record.js'

/** Columns that a key, a value and a header may take before they are cut. */
const WIDTHS = { key: 60, value: 160, header: 40 } as const

/** A record in words, for the command line and the console. Every text is safe for a terminal. */
export interface RecordCells {
  readonly offset: string
  readonly epoch: string
  readonly time: string
  readonly key: string
  readonly value: string
  readonly headers: string
  /** How its transaction ended, or what else it is; mostly empty. */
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

/** With milliseconds: many records are of one second. */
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
