import { barParts } from '../../views/layout/bar.js'
import { type Span, span, type Token } from '../../views/layout/line.js'
import type { Look } from '../terminal/look.js'

/** `share`: 0 to 1. A screen reader gets only the figures beside it. */
export function progressBar(share: number, width: number, { glyphs, isSpoken }: Look, token: Token = 'key'): Span[] {
  const { done, left } = barParts(share, width, glyphs)
  return isSpoken ? [] : [span(token, done), span('muted', left)]
}
