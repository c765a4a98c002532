import { cutMiddle } from '../../lib/text/cut-middle.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { terminalText } from '../../lib/text/terminal-text.js'

export interface Column {
  readonly title: string
  /** Instead of the title where a terminal is too narrow. */
  readonly short?: string
  readonly align?: 'left' | 'right'
  /** Names that may be cut in the middle where a terminal is too narrow. */
  readonly mayCut?: boolean
  /** Left out where a terminal is too narrow, the lowest number first; whatever names the row never is. */
  readonly drop?: number
}

/** A name that is truncated to less says nothing. */
const MIN_CUT_WIDTH = 12
/** Columns are left out rather than names cut below this. */
const NAME_WIDTH = 24
const GAP = '  '
/** Also where the locale has no other characters. */
const ELLIPSIS = '...'

/**
 * Lines of aligned columns. `width`: of the terminal, null where nothing is cut (pipes and files must get whole names). Wide
 * characters count as the two columns that they take. Where it is too narrow titles get short, then columns are left out, then names cut.
 */
export function columns(
  heads: readonly Column[],
  rows: readonly (readonly string[])[],
  width: number | null,
): string[] {
  const cells = rows.map((row) => row.map(terminalText))
  const body = heads.map((_, index) => cells.reduce((most, row) => Math.max(most, displayWidth(row[index] ?? '')), 0))
  let shown = heads.map((head, index) => ({ head, index, title: head.title, size: sizeOf(head.title, body[index]) }))
  if (width !== null && totalOf(shown) > width) {
    shown = shown.map((one) => {
      const title = one.head.short ?? one.title
      return { ...one, title, size: sizeOf(title, body[one.index]) }
    })
    shown = withoutDropped(shown, width)
    shrink(shown, width)
  }
  return [shown.map(({ title }) => title), ...cells.map((row) => shown.map(({ index }) => row[index] ?? ''))].map(
    (row) =>
      shown
        .map(({ head, size }, place) => {
          const whole = row[place] ?? ''
          const text = head.mayCut === true ? cutMiddle(whole, size, ELLIPSIS) : whole
          const padding = ' '.repeat(Math.max(0, size - displayWidth(text)))
          return head.align === 'right' ? padding + text : text + padding
        })
        .join(GAP)
        .trimEnd(),
  )
}

interface Shown {
  readonly head: Column
  readonly index: number
  readonly title: string
  size: number
}

function sizeOf(title: string, body = 0): number {
  return Math.max(displayWidth(title), body)
}

function totalOf(shown: readonly Shown[], most = Number.POSITIVE_INFINITY): number {
  const sizes = shown.map(({ head, size }) => (head.mayCut === true ? Math.min(size, most) : size))
  return sizes.reduce((sum, size) => sum + size, 0) + GAP.length * (shown.length - 1)
}

function withoutDropped(shown: Shown[], width: number): Shown[] {
  let left = shown
  while (totalOf(left, NAME_WIDTH) > width) {
    const [next] = left
      .filter(({ head }) => head.drop !== undefined)
      .sort((a, b) => (a.head.drop ?? 0) - (b.head.drop ?? 0))
    if (next === undefined) break
    left = left.filter((one) => one !== next)
  }
  return left
}

/** Takes from the widest column that may be cut until the line fits, or nothing more can be taken. */
function shrink(shown: readonly Shown[], width: number): void {
  let excess = totalOf(shown) - width
  while (excess > 0) {
    const [widest] = shown
      .filter(({ head, size }) => head.mayCut === true && size > MIN_CUT_WIDTH)
      .sort((a, b) => b.size - a.size)
    if (widest === undefined) return
    widest.size -= 1
    excess -= 1
  }
}
