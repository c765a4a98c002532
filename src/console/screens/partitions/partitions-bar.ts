import type { Look } from '../../components/look.js'
import { wholeNumber } from '../../engine/layout/amounts.js'
import { type Line, span } from '../../engine/layout/line.js'

/** Columns. */
const BAR = 40

/**
 * `[####=.....]  16 offline  1 under min ISR  57 others`: all partitions of the cluster as one bar. What is there at all has one cell at least. `under`: they
 * have a leader, but fewer replicas in sync than acks=all needs.
 */
export function partitionsBar(
  { offline, under, all }: { readonly offline: number; readonly under: number; readonly all: number },
  { glyphs, profile }: Pick<Look, 'glyphs' | 'profile'>,
): Line {
  const others = all - offline - under
  const cells = (part: number) => (part === 0 ? 0 : Math.max(1, Math.round((part / all) * BAR)))
  const last = others === 0 ? 0 : 1
  const red = Math.min(cells(offline), BAR - last - (under === 0 ? 0 : 1))
  const yellow = others === 0 && under > 0 ? BAR - red : Math.min(cells(under), BAR - last - red)
  const bar = [
    span('muted', ' ['),
    span('offline', glyphs.barDone.repeat(others + under === 0 ? BAR : red)),
    span('warning', glyphs.barSome.repeat(yellow)),
    span('muted', `${glyphs.barLeft.repeat(others === 0 ? 0 : BAR - red - yellow)}]`),
  ]
  return [
    // Forty signs are nothing to listen to.
    ...(profile.screenReader ? [] : bar),
    span('offline', `  ${wholeNumber(offline)} offline`),
    ...(under === 0 ? [] : [span('warning', `  ${wholeNumber(under)} under min ISR`)]),
    span('muted', `  ${wholeNumber(others)} ${others === 1 ? 'other' : 'others'}`),
  ]
}
