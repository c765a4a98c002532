import { barParts } from '../../views/layout/bar.js'
import { type Span, span, type Token } from '../../views/layout/line.js'
import type { Look } from './look.js'

/** A progress bar of `width` cells. A screen reader gets none, so put the numbers beside it. */
export function barSpans(share: number, width: number, { glyphs, profile }: Look, token: Token = 'ok'): Span[] {
  const { done, left } = barParts(share, width, glyphs, share > 0 ? 1 : 0)
  return profile.screenReader ? [] : [span(token, done), span('muted', left)]
}
