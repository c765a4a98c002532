import { useContext } from 'react'
import { lineWidth, type Span, span } from '../../views/layout/line.js'
import { Room } from '../terminal/screen.js'
import { HasKeyboard } from '../terminal/use-keys.js'
import { TextLine } from './line.js'

export type Hint = readonly [key: string, action: string]

/** The keys that matter now, in the last row. Where they do not fit, the last two stay, and those before them go. */
export function Hints({ hints }: { readonly hints: readonly (Hint | false)[] }) {
  const { width } = useContext(Room)
  const hasKeyboard = useContext(HasKeyboard)
  const shown = (hasKeyboard ? hints : []).flatMap((hint): Span[][] =>
    hint ? [[' ', span('key', hint[0]), ` ${hint[1]} `]] : [],
  )
  while (shown.length > 2 && lineWidth(shown.flat()) > width) shown.splice(-3, 1)
  return <TextLine line={shown.flat()} />
}
