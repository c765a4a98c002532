import { counted } from '../../lib/text/wording.js'
import type { Glyphs } from '../../views/layout/glyphs.js'
import { type Line, span } from '../../views/layout/line.js'

/** A rule over the whole width, with a title in it if there is one. */
export function ruleLine(title: string, width: number, glyphs: Glyphs): Line {
  if (title === '') return [span('muted', glyphs.rule.repeat(width))]
  const start = glyphs.rule.repeat(2)
  const end = glyphs.rule.repeat(Math.max(0, width - title.length - 4))
  return [span('muted', start), ' ', span('title', title), ' ', span('muted', end)]
}

/** The first line to show so that a window of `room` rows is full. */
export function firstShown(top: number, lines: number, room: number): number {
  return Math.max(0, Math.min(top, lines - Math.max(0, room)))
}

/** A title, with the number of lines that are hidden above and below. */
export function withMore(title: string, above: number, below: number, glyphs: Glyphs): string {
  const more = [...(above > 0 ? [`${glyphs.above} ${above}`] : []), ...(below > 0 ? [`${glyphs.below} ${below}`] : [])]
  return more.length === 0 ? title : `${title} (${more.join(' ')} more)`
}

/** Counts the lines for which a panel has no room, and names the key that shows them. An open question takes that key as text. */
export function moreLine(hidden: number, isAsking: boolean): Line {
  const count = span('warning', `${counted(hidden, 'more line')}: `)
  return [count, span('key', isAsking ? 'esc, then z' : 'z'), ' shows all']
}
