import { barParts } from '../../views/layout/bar.js'
import { type Span, span, type Token } from '../../views/layout/line.js'
import type { Look } from '../terminal/look.js'

/** Draws a bar for a `share` from 0 to 1. It is empty for a screen reader, which reads the figures beside it. */
export function progressBar(share: number, width: number, { glyphs, isSpoken }: Look, token: Token = 'key'): Span[] {
  const { done, left } = barParts(share, width, glyphs)
  return isSpoken ? [] : [span(token, done), span('muted', left)]
}
