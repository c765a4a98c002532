import { useContext } from 'react'
import { displayWidth, graphemes, tailWithin } from '../../lib/text/display-width.js'
import { span } from '../../views/layout/line.js'
import { Room } from '../terminal/screen.js'
import type { KeyPress } from '../terminal/use-keys.js'
import { TextLine } from './line.js'

/** No path or filter is longer, and a paste can be. */
const LONGEST = 4_096

/** A line of text after a key or a paste. */
export function edited(value: string, { name, text }: KeyPress): string {
  if (name === 'backspace') return graphemes(value).slice(0, -1).join('')
  return name === 'ctrl-u' ? '' : (value + text).slice(0, LONGEST)
}

/** A label, and the end of what was typed behind it. */
export function TextField({ label, value }: { readonly label: string; readonly value: string }) {
  const room = useContext(Room).width - displayWidth(label) - 3
  return <TextLine line={[' ', span('title', label), ' ', tailWithin(value, room), span('selected', ' ')]} />
}
