import type { Glyphs } from './glyphs.js'

/** The cells of a bar: full only when all is done. `share`: 0 to 1; `least`: so many cells are done in any case. */
export function barParts(
  share: number,
  width: number,
  glyphs: Glyphs,
  least = 0,
): { readonly done: string; readonly left: string } {
  const full = share >= 1 ? width : Math.min(width - 1, Math.max(least, Math.floor(share * width)))
  return { done: glyphs.barDone.repeat(full), left: glyphs.barLeft.repeat(width - full) }
}
