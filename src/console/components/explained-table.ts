import { count } from '../../lib/text/wording.js'
import type { Block, Document, ExplainedTable, Explanation, Fact } from '../../views/document.js'
import { tableLayout } from '../../views/layout/columns.js'
import type { Glyphs } from '../../views/layout/glyphs.js'
import { type Line, lineWidth, selectedLine, spansOf } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import type { ListWindow } from '../state/list-state.js'
import { windowTop } from './list.js'
import { ruleLine } from './section.js'

/** Rows that the table keeps, and lines that an explanation keeps, however long the other is. */
const [LEAST_ROWS, LEAST_LINES] = [3, 4]

/**
 * The head, the table, and below a rule the explanation of the selected row. While the titles are selected, it is that
 * of the whole table. No height depends on the selection, so nothing jumps, and a page key passes over no row.
 * `shown`: the explanations that a filter leaves.
 */
export function explainedLines(
  { head, table, explanations }: ExplainedTable,
  width: number,
  glyphs: Glyphs,
  shown: readonly Explanation[] = explanations,
): { readonly wanted: number; within(room: number, at: number, window: ListWindow): Line[] } {
  const linesOf = (document: Document = []): Line[] =>
    documentLines(document, { width, all: true, glyphs }).map((make) => make())
  const linesAbout = (one?: Explanation): Line[] => [...linesOf(one?.brief), ...linesOf(one?.remarks)]
  const [above, risks] = [
    head.flatMap((block) => sideBySide(block, width, glyphs) ?? linesOf([block])),
    linesOf(explanations[0]?.brief),
  ]
  const overview = [...risks, ...linesOf(explanations[0]?.remarks)]
  const longest = Math.max(0, ...explanations.slice(1).map(({ brief }) => linesOf(brief).length))
  const indexes = Array.from({ length: table.length }, (_, index) => index)
  const layout = tableLayout(table.columns, indexes, width - 2, glyphs)
  const rows = shown.flatMap(({ row }) => row ?? [])
  return {
    wanted: above.length + table.length + longest + overview.length + 3,
    within(room, at, window) {
      const selected = shown[at]
      const least = Math.min(LEAST_ROWS, table.length)
      const top = above.slice(0, Math.max(0, room - 2 - least - LEAST_LINES))
      const shared = room - top.length - 2
      // The risks of all steps weigh more than the last rows of the table.
      const height = Math.max(least, Math.min(table.length, shared - Math.max(LEAST_LINES, risks.length)))
      const index = Math.max(0, rows.indexOf(selected?.row ?? -1))
      const first = windowTop(window, { index, key: null, gone: null }, height, rows.length)
      const line = (cells: Line, row: number | null): Line =>
        selected?.row === row
          ? selectedLine([`${glyphs.cursor} `, ...spansOf(cells)], width)
          : ['  ', ...spansOf(cells)]
      const own = linesAbout(selected)
      const left = Math.max(0, shared - height)
      const below = rows.length - first - height
      const notes = [
        selected?.title,
        (own.length > left || top.length < above.length) && 'tab shows the rest',
        first > 0 && `${glyphs.above} ${count(first)} above`,
        below > 0 && `${glyphs.below} ${count(below)} more below`,
      ]
      const hasBoth = selected?.row !== null && longest + overview.length < left
      return [
        ...top,
        line(layout.titles, null),
        ...filled(
          rows.slice(first, first + height).map((row) => line(layout.row(row), row)),
          height,
        ),
        ruleLine(notes.filter(Boolean).join('; '), width, glyphs),
        ...filled(
          hasBoth ? [...filled(own, longest), ruleLine(explanations[0]?.title ?? '', width, glyphs), ...overview] : own,
          left,
        ),
      ]
    },
  }
}

/** Facts in two columns, which leaves the table more rows. Null: the block has none, or they do not fit. */
function sideBySide(block: Block, width: number, glyphs: Glyphs): Line[] | null {
  if (!('facts' in block)) return null
  const column = (facts: readonly Fact[]): Line[] =>
    documentLines([{ facts }], { width: null, all: true, glyphs }).map((make) => make())
  const half = Math.ceil(block.facts.length / 2)
  const [left, right] = [column(block.facts.slice(0, half)), column(block.facts.slice(half))]
  const indent = Math.max(...left.map(lineWidth)) + 3
  const lines = left.map((line, row) => [
    ...spansOf(line),
    ' '.repeat(indent - lineWidth(line)),
    ...spansOf(right[row] ?? ''),
  ])
  return lines.every((line) => lineWidth(line) <= width) ? lines : null
}

function filled(lines: readonly Line[], height: number): Line[] {
  return Array.from({ length: height }, (_, index) => lines[index] ?? '')
}
