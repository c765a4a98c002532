import type { Glyphs } from '../../views/layout/glyphs.js'

/** One cell as high as the share, 0 to 1: full only where nothing is missing, and blank only where there is nothing. */
export function levelCell(share: number, { levels }: Pick<Glyphs, 'levels'>): string {
  if (share <= 0) return ' '
  const last = levels.length - 1
  const level = share >= 1 ? last : Math.min(last - 1, Math.floor(share * levels.length))
  return levels[level] ?? ' '
}

/** Numbers that follow each other, each a cell, beside the highest of them. */
export function sparkline(numbers: readonly number[], glyphs: Pick<Glyphs, 'levels'>): string {
  const highest = numbers.reduce((most, one) => Math.max(most, one), 0)
  return numbers.map((one) => levelCell(highest === 0 ? 0 : one / highest, glyphs)).join('')
}
