import { isUtf8 } from 'node:buffer'
import type { ShownEntry } from '../../salvage/show/shown-record.js'

/** A key or value: `text` if the bytes are UTF-8, or else `base64`. Null stands for Kafka's null. */
export type ContentJson = { readonly text: string } | { readonly base64: string } | null

/** One record, transaction marker or unreadable rest of a batch, for `salvage show` and `replicas --records`. */
export function recordToJson(entry: ShownEntry) {
  const { kind, offset, epoch, timestamp } = entry
  // The timestamp stays in ms since 1970, because a producer may send a number that is not a valid date.
  const head = { kind, offset, epoch, timestamp }
  switch (entry.kind) {
    case 'record':
      return {
        ...head,
        key: contentToJson(entry.key),
        value: contentToJson(entry.value),
        headers: entry.headers.map(({ key, value }) => ({ key, value: contentToJson(value) })),
        transaction: entry.transaction,
        internal: entry.internal,
      }
    case 'marker':
      return { ...head, marks: entry.marks }
    case 'unreadable':
      return { ...head, lastOffset: entry.lastOffset, reason: entry.reason }
  }
}

function contentToJson(bytes: Buffer | null): ContentJson {
  if (bytes === null) return null
  return isUtf8(bytes) ? { text: bytes.toString('utf8') } : { base64: bytes.toString('base64') }
}
