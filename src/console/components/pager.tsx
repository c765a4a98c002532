import { clamp } from 'es-toolkit'
import { useContext, useMemo, useState } from 'react'
import { counted } from '../../lib/text/wording.js'
import type { Document } from '../../views/document.js'
import { type Line, span } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import { useMoves } from '../hooks/use-moves.js'
import { LookContext } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'
import { useKeys } from '../terminal/use-keys.js'
import { type Hint, Hints } from './hints.js'
import { Lines } from './line.js'
import { FRAME, Panel } from './panel.js'

/** The lines of a document at the width of a panel. Each is a function, so that only visible lines are rendered. */
export function usePanelLines(document: Document): readonly (() => Line)[] {
  const { glyphs } = useContext(LookContext)
  const width = useContext(Room).width - FRAME.width
  return useMemo(() => documentLines(document, { width, all: true, glyphs }), [document, width, glyphs])
}

/** Scrolls a window of `height` rows through the lines. One key moves it by at most `most` rows. */
export function useScroll(lines: readonly (() => Line)[], height: number, most = Infinity, hasLetters = true) {
  const { glyphs } = useContext(LookContext)
  const [wanted, scrollTo] = useState(0)
  const last = Math.max(0, lines.length - height)
  const top = Math.min(wanted, last)
  useMoves((rows) => scrollTo(clamp(top + Math.min(rows, most), 0, last)), Math.max(1, height - 1), hasLetters)
  const more: Line = top === last ? '' : [span('key', `${glyphs.below} ${counted(last - top, 'more line')}: pgdn`)]
  return { shown: lines.slice(top, top + height).map((make) => make()), end: top + height, more }
}

interface PagerProps {
  readonly title: string
  readonly document: Document
  readonly hints?: readonly (Hint | false)[]
  readonly onClose: () => void
}

/** Shows a document in a scrolling panel that fills the available area. */
export function Pager({ title, document, hints = [], onClose }: PagerProps) {
  const height = useContext(Room).height - 1
  const { shown, more } = useScroll(usePanelLines(document), height - FRAME.height)
  useKeys({ esc: onClose })
  return (
    <>
      <Panel title={title} footer={more} height={height}>
        <Lines lines={shown} />
      </Panel>
      <Hints hints={[...hints, ['esc', 'back']]} />
    </>
  )
}
