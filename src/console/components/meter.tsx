import type { ReactElement } from 'react'
import { type Line, lineWidth, span, spansOf } from '../../views/layout/line.js'

import { Lines } from './lines.js'
import { useLook } from './look.js'
import { barParts } from './progress-bar.js'

export interface MeterProps {
  readonly label: string
  /** From 0 to 1. Null: the total is unknown, and there is no bar. */
  readonly share: number | null
  /** Says in words what the bar shows. */
  readonly text: Line
  readonly width: number
}

/** Columns. A shorter bar says nothing, and a longer one costs bytes. */
const SHORTEST = 5
const LONGEST = 40

/** One line: a label, a bar, and its numbers. The bar is left out where it has no room or would be spoken. */
export function Meter({ label, share, text, width }: MeterProps): ReactElement {
  const { glyphs, profile } = useLook()
  const name = `${label}  `
  const room = Math.min(LONGEST, width - name.length - lineWidth(text) - 2)
  const { done, left } = barParts(share ?? 0, Math.max(1, room), glyphs, share ? 1 : 0)
  const bar =
    share === null || room < SHORTEST || profile.screenReader ? [] : [span('ok', done), span('muted', left), '  ']
  return <Lines lines={[[name, ...bar, ...spansOf(text)]]} width={width} />
}
