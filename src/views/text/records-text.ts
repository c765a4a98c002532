import { recordCells } from '../../salvage/show/record-cells.js'
import type { ShownEntry } from '../../salvage/show/shown-record.js'
import { type Column, columns } from './columns.js'

const HEADS = [
  { of: 'offset', title: 'OFFSET', align: 'right' },
  { of: 'epoch', title: 'EPOCH', align: 'right' },
  { of: 'time', title: 'TIME (UTC)' },
  { of: 'key', title: 'KEY', mayCut: true },
  { of: 'value', title: 'VALUE', mayCut: true },
  { of: 'headers', title: 'HEADERS', mayCut: true },
  { of: 'note', title: 'NOTES' },
] as const satisfies readonly (Column & { readonly of: string })[]

/** A table of records; headers and notes only where one of them has any. */
export function recordsText(entries: readonly ShownEntry[], width: number | null): string[] {
  const rows = entries.map(recordCells)
  const shown = HEADS.filter(({ of }) => (of !== 'headers' && of !== 'note') || rows.some((row) => row[of] !== ''))
  return columns(
    shown,
    rows.map((row) => shown.map(({ of }) => row[of])),
    width,
  )
}
