import { useContext } from 'react'
import { displayWidth, graphemes, tailWithin } from '../../lib/text/display-width.js'
import { span } from '../../views/layout/line.js'
import { Room } from '../terminal/screen.js'
import type { KeyPress } from '../terminal/use-keys.js'
import { TextLine } from './line.js'

/** The maximum length of a field. No path or filter is longer, but a paste can be. */
const LONGEST = 4_096

/** Applies a key press or a paste to the text of a field. */
export function edited(value: string, { name, text }: KeyPress): string {
  if (name === 'backspace') return graphemes(value).slice(0, -1).join('')
  return name === 'ctrl-u' ? '' : (value + text).slice(0, LONGEST)
}

/** Shows a label and the typed text. If the text does not fit, its end is shown. */
export function TextField({ label, value }: { readonly label: string; readonly value: string }) {
  const room = useContext(Room).width - displayWidth(label) - 3
  return <TextLine line={[' ', span('title', label), ' ', tailWithin(value, room), span('selected', ' ')]} />
}
