import { clamp } from 'es-toolkit'
import { useMemo, useState } from 'react'

export interface Cursor<Row> {
  readonly rows: readonly Row[]
  /** The index of the selected row, or -1 if the list is empty. */
  readonly index: number
  readonly row: Row | undefined
  move(rows: number): void
  /** Forgets the selection. */
  reset(): void
}

interface CursorOptions<Row> {
  readonly keyOf: (row: Row) => string
  /**
   * Returns the current state of a selected row that has left the list. Without it, the row is shown as last listed.
   */
  readonly refreshed?: (row: Row) => Row
  /**
   * The cursor follows this index until the operator moves it. Without it, the cursor stays on the initial first row.
   */
  readonly follows?: number
}

/**
 * Tracks the selected row of a list that changes by itself. The selection is the row's key, never its index.
 *
 * A selected row that leaves the list is still shown until the cursor moves. Example: orders-1 gets a leader just as
 * the operator presses a key. That key must not act on orders-2, which has taken its place among the offline
 * partitions.
 */
export function useCursor<Row>(listed: readonly Row[], { keyOf, refreshed, follows }: CursorOptions<Row>): Cursor<Row> {
  const [selected, select] = useState<{ readonly row: Row; readonly index: number } | null>(null)
  const first = listed[0]
  if (selected === null && follows === undefined && first !== undefined) select({ row: first, index: 0 })

  const found = useMemo(() => {
    if (selected === null) return -1
    const [key, same] = [keyOf(selected.row), listed[selected.index]]
    return same !== undefined && keyOf(same) === key ? selected.index : listed.findIndex((row) => keyOf(row) === key)
  }, [listed, selected, keyOf])

  const hasLeft = selected !== null && found < 0
  const index = hasLeft ? Math.min(selected.index, listed.length) : found < 0 ? (follows ?? 0) : found
  const rows = hasLeft ? listed.toSpliced(index, 0, refreshed?.(selected.row) ?? selected.row) : listed
  return {
    rows,
    index: Math.min(index, rows.length - 1),
    row: rows[Math.min(index, rows.length - 1)],
    move(by) {
      const next = clamp(index + by, 0, rows.length - 1)
      const row = rows[next]
      if (row !== undefined) select({ row, index: next })
    },
    reset: () => select(null),
  }
}
