import type { Glyphs } from './glyphs.js'

/** The two parts of a progress bar, which is full only when `share` reaches 1. At least `least` cells are filled. */
export function barParts(
  share: number,
  width: number,
  glyphs: Glyphs,
  least = 0,
): { readonly done: string; readonly left: string } {
  const full = share >= 1 ? width : Math.min(width - 1, Math.max(least, Math.floor(share * width)))
  return { done: glyphs.barDone.repeat(full), left: glyphs.barLeft.repeat(width - full) }
}
