// This reader shares no code with the program, whose own reading of disks is what the test judges.

export interface Batch {
  readonly position: number
  readonly end: number
  readonly nextOffset: number
  /** The name is the beginning of the value, and null in a record that the workload did not write. */
  readonly records: readonly { readonly offset: number; readonly name: string | null }[]
}

const HEADER_BYTES = 61
const MAGIC_AT = 16
const CRC_FROM = 21
const NAME = /^<([\w.-]+)>/

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, byte) => {
  let crc = byte
  for (let bit = 0; bit < 8; bit++) crc = crc & 1 ? (crc >>> 1) ^ 0x82f63b78 : crc >>> 1
  return crc
})

function crc32c(bytes: Buffer, from: number, end: number): number {
  let crc = -1
  for (let at = from; at < end; at++) crc = CRC_TABLE[(crc ^ bytes[at]!) & 0xff]! ^ (crc >>> 8)
  return ~crc
}

/** The value of the record with this name. The padding fills segments. */
export function recordValue(name: string): string {
  return `<${name}>`.padEnd(90, '_')
}

/** Null: no whole batch with a valid checksum begins here. */
export function batchAt(bytes: Buffer, position: number): Batch | null {
  if (position + HEADER_BYTES > bytes.length || bytes[position + MAGIC_AT] !== 2) return null
  const end = position + 12 + bytes.readInt32BE(position + 8)
  if (end < position + HEADER_BYTES || end > bytes.length) return null
  if (crc32c(bytes, position + CRC_FROM, end) !== bytes.readInt32BE(position + MAGIC_AT + 1)) return null
  const baseOffset = Number(bytes.readBigInt64BE(position))
  let at = position + HEADER_BYTES
  const varint = (): number => {
    let value = 0
    for (let scale = 1, more = true; more; scale *= 128) {
      more = bytes[at]! >= 128
      value += (bytes[at++]! % 128) * scale
    }
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2
  }
  const records = Array.from({ length: bytes.readInt32BE(position + HEADER_BYTES - 4) }, () => {
    const next = varint() + at
    // The attributes and the timestamp are skipped.
    at++
    varint()
    const offset = baseOffset + varint()
    at = Math.max(varint(), 0) + at
    const valueEnd = varint() + at
    const name = NAME.exec(bytes.toString('latin1', at, valueEnd))?.[1] ?? null
    at = next
    return { offset, name }
  })
  return { position, end, nextOffset: baseOffset + bytes.readInt32BE(position + CRC_FROM + 2) + 1, records }
}

/** Every intact batch of a file, also behind damage. */
function intactBatches(bytes: Buffer): Batch[] {
  const batches: Batch[] = []
  for (let magic = bytes.indexOf(2, MAGIC_AT); magic >= 0;) {
    const batch = batchAt(bytes, magic - MAGIC_AT)
    if (batch !== null) batches.push(batch)
    magic = bytes.indexOf(2, batch === null ? magic + 1 : batch.end + MAGIC_AT)
  }
  return batches
}

/** The names of the workload's records that are intact in a file. */
export function namesIn(bytes: Buffer): string[] {
  return intactBatches(bytes).flatMap(({ records }) => records.flatMap(({ name }) => name ?? []))
}
