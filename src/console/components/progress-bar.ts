import { durationText, wholeNumber } from '../engine/layout/amounts.js'
import { type Line, span } from '../engine/layout/line.js'
import type { Glyphs } from '../engine/terminal/glyphs.js'

export interface Progress {
  /** What is being done: "read logs", "elect". */
  readonly phase: string
  readonly done: number
  /** Null: not known yet. */
  readonly total: number | null
  /** Share that is done, 0 to 1, where something finer is known than the numbers say. */
  readonly part?: number
  /** Milliseconds since the start; and to the end, null where that can't be said. */
  readonly elapsedMs: number
  readonly remainingMs: number | null
}

/** `elect  [#####.....]  18 of 37  12 s, 14 s left`: one line; the numbers say what the bar shows. */
export function progressLine(progress: Progress, width: number, glyphs: Glyphs): Line {
  const { phase, done, total, elapsedMs, remainingMs } = progress
  const amount = total === null ? wholeNumber(done) : `${wholeNumber(done)} of ${wholeNumber(total)}`
  const part = total === null ? null : (progress.part ?? (total === 0 ? 1 : done / total))
  // Empty only when nothing is done.
  return barLine({ phase, amount, share: part, elapsedMs, remainingMs, least: done > 0 ? 1 : 0 }, width, glyphs)
}

/** The same for any amount, in words. `share`: 0 to 1; null: without a total there is nothing to draw. `least`: cells that are done in any case. */
export function barLine(
  {
    phase,
    amount,
    share,
    elapsedMs,
    remainingMs,
    least = 0,
  }: Pick<Progress, 'phase' | 'elapsedMs' | 'remainingMs'> & {
    readonly amount: string
    readonly share: number | null
    readonly least?: number
  },
  width: number,
  glyphs: Glyphs,
): Line {
  const time = `${durationText(elapsedMs)}${remainingMs === null ? '' : `, ${durationText(remainingMs)} left`}`
  const room = Math.min(40, width - phase.length - amount.length - time.length - 8)
  // A bar of a few cells says nothing.
  if (room < 5 || share === null) return `${phase}  ${amount}  ${time}`
  const bar = barParts(Math.min(1, Math.max(0, share)), room, glyphs, least)
  return [`${phase}  [`, span('ok', bar.done), span('muted', bar.left), `]  ${amount}  ${time}`]
}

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
