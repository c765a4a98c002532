import { displayWidth } from '../../lib/text/display-width.js'
import { type Document, type Fact, facts } from '../../views/document.js'
import { pad } from '../../views/layout/cut.js'
import { type Span, span } from '../../views/layout/line.js'

/** Lays a document's facts out in two columns wherever both of a pair fit, which leaves more rows for the steps. */
export function inTwoColumns(document: Document, width: number): Document {
  return document.flatMap((block): Document => {
    if (!('facts' in block)) return [block]
    const labels = Math.max(...block.facts.map(([label]) => label.length)) + 2
    const half = Math.floor(width / 2)
    const fits = ([, text]: Fact): boolean => labels + displayWidth(text) < half
    const cell = ([label, text, token = 'plain']: Fact): Span[] => [
      span('muted', pad(label, labels, 'left')),
      span(token, pad(text, half - labels, 'left')),
    ]
    const rows: Document[number][] = []
    for (const left = [...block.facts]; left[0] !== undefined;) {
      const pair = left.slice(0, 2)
      if (pair.every(fits)) rows.push({ line: left.splice(0, 2).flatMap(cell) })
      else rows.push(...left.splice(0, 1).flatMap(([label, ...rest]) => facts([label.padEnd(labels - 2), ...rest])))
    }
    return rows
  })
}
