import { count, counted } from '../../lib/text/wording.js'
import { mergeRanges, type OffsetRange, offsetsIn } from './ranges.js'

/** Such as "offsets 10 to 19, 25 and 2 more ranges", with at most `most` ranges named. */
export function offsetRangesText(ranges: readonly OffsetRange[], most: number): string {
  const merged = mergeRanges(ranges)
  const named = merged
    .slice(0, most)
    .map(({ from, to }) => (from === to ? count(from) : `${count(from)} to ${count(to)}`))
  const more = merged.length > most ? ` and ${counted(merged.length - most, 'more range')}` : ''
  return `${offsetsIn(merged) === 1 ? 'offset' : 'offsets'} ${named.join(', ')}${more}`
}
