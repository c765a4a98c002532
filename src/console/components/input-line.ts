import { displayWidth, tailWithin } from '../../lib/text/display-width.js'
import { type Line, type Span, span } from '../../views/layout/line.js'
import type { LineEdit } from '../state/line-edit.js'
import type { Look } from './look.js'

/** A line that is being edited, with its caret; it scrolls where it is longer than `width`. */
export function inputLine(before: string, edit: LineEdit, width: number, look: Look): Line {
  const { characters, caret } = edit
  const left = characters.slice(0, caret).join('')
  const under = characters[caret] ?? ' '
  const room = Math.max(1, width - displayWidth(before) - displayWidth(under))
  const shown = tailWithin(left, room)
  const right = characters.slice(caret + 1).join('')
  const at: Span[] = look.profile.attributes ? [span('caret', under)] : caret < characters.length ? ['_', under] : ['_']
  return [before, span('input', shown), ...at, span('input', right)]
}
