import { useContext } from 'react'
import { lineWidth, type Span, span } from '../../views/layout/line.js'
import { Room } from '../terminal/screen.js'
import { HasKeyboard } from '../terminal/use-keys.js'
import { TextLine } from './line.js'

export type Hint = readonly [key: string, action: string]

/**
 * Shows the available keys in the last row. If they do not fit, hints are dropped from the end, except the last two.
 */
export function Hints({ hints }: { readonly hints: readonly (Hint | false)[] }) {
  const { width } = useContext(Room)
  const hasKeyboard = useContext(HasKeyboard)
  const shown = (hasKeyboard ? hints : []).flatMap((hint): Span[][] =>
    hint ? [[' ', span('key', hint[0]), ` ${hint[1]} `]] : [],
  )
  while (shown.length > 2 && lineWidth(shown.flat()) > width) shown.splice(-3, 1)
  return <TextLine line={shown.flat()} />
}
