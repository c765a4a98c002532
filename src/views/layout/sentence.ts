import { displayWidth } from '../../lib/text/display-width.js'
import { capitalized } from '../../lib/text/wording.js'
import { cutEnd } from './cut.js'
import type { Token } from './line.js'
import { type Line, lineWidth, type Span, span, spansOf } from './line.js'
import { wrapSentence } from './wrap.js'

/** A sentence as lines, each behind the indent, all of one meaning. */
export function sentenceLines(text: string, width: number, token: Token = 'plain', indent = ' '): Line[] {
  return wrapSentence(text, width - indent.length).map((line): Line => [span(token, indent + line)])
}

/** Text that is wrapped where it is drawn, to the width that there is. */
export interface Sentence {
  readonly sentence: string
  readonly token?: Token
  /** Before every line but the first. */
  readonly hanging?: string
}

/** Columns. Longer lines of running text are hard to read, however wide the terminal is. */
const WIDEST_TEXT = 110

/** Its lines in so many columns. */
export function wrapped({ sentence, token = 'plain', hanging = '' }: Sentence, width: number): Line[] {
  return wrapSentence(sentence, Math.min(width, WIDEST_TEXT), hanging).map((text): Line => [span(token, text)])
}

/** A reason that stands by itself begins as a sentence does; keys ("c takes ...") and names stay as they are written. */
export function asSentence(reason: string): string {
  return /^(a|[a-z]{2,}) /.test(reason) ? capitalized(reason) : reason
}

/** What fits into one line up to the end of a clause; a single clause that is too long is cut where it must. */
export function clauseWithin(text: string, width: number, ellipsis: string): string {
  if (displayWidth(text) <= width) return text
  const ends = [...text.matchAll(/[:;,.](?= )/g)].map(({ index }) => index).filter((index) => index > 0)
  const whole = ends.map((index) => text.slice(0, index)).filter((start) => displayWidth(start) <= width)
  return whole.at(-1) ?? cutEnd(text, width, ellipsis)
}

/** Facts behind one another, the next line begun between two of them; one that is wider than a line is wrapped by itself. */
export function factLines(facts: readonly Span[], width: number, between = '; '): Line[] {
  const lines: Line[] = []
  let line: Span[] = []
  facts.forEach((fact, index) => {
    // What goes on in the next line says so at its end.
    const mark = index === facts.length - 1 ? '' : between.trimEnd()
    const next = line.length === 0 ? [' ', fact] : [...line, between, fact]
    if (lineWidth(next) + mark.length <= width) {
      line = next
      return
    }
    if (line.length > 0) lines.push([...line, between.trimEnd()])
    const [text, token] = typeof fact === 'string' ? [fact, 'plain' as const] : [fact.text, fact.token]
    const parts = sentenceLines(text, width - mark.length, token).map(spansOf)
    line = [...(parts.pop() ?? [])]
    lines.push(...parts)
  })
  return line.length === 0 ? lines : [...lines, line]
}
