import { displayWidth, tailWithin } from '../../text/display-width.js'
import { type Line, type Span, span } from '../engine/layout/line.js'
import { blockLines } from '../engine/layout/sentence.js'
import { wrapSentence } from '../engine/layout/wrap.js'
import type { LineEdit } from '../state/line-edit.js'
import type { Question } from '../state/ui-state.js'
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

/** A question: what has to be known, what is to be typed, the line, and what happened to what was typed. */
export interface QuestionView {
  readonly question: Question
  readonly edit: LineEdit
  readonly note: string | null
  readonly window: { top: number }
}

/** At most `height` lines: of the body what has room, from `window.top` on; the label and the line always show. */
export function promptLines(
  { question, edit, note, window }: QuestionView,
  width: number,
  height: number,
  look: Look,
): Line[] {
  const foot: Line[] = [
    ...wrapSentence(question.label, width).map((text): Line => [span('title', text)]),
    inputLine('> ', edit, width, look),
    note === null ? [span('muted', keysText(question))] : [span('warning', note)],
  ]
  const room = Math.max(0, height - foot.length)
  const body = blockLines(question.body, width)
  if (body.length <= room) return [...body, ...foot].slice(-height)
  return [...bodyWindow(body, window, room, look), ...foot].slice(-height)
}

function keysText({ expected, otherwise }: Question): string {
  if (expected === null) return 'enter: accept  esc: cancel'
  return otherwise === undefined
    ? 'enter: confirm  esc: cancel  anything else typed cancels'
    : `enter: confirm  esc, or anything else typed: ${otherwise}`
}

/** So many lines of it, and how many more there are above and below. */
function bodyWindow(body: readonly Line[], window: { top: number }, room: number, { glyphs }: Look): Line[] {
  if (room <= 0) return []
  // A line each is taken by what says that there is more.
  const fits = (top: number) => room - (top > 0 ? 1 : 0)
  const last = body.length - (room - 1)
  window.top = Math.max(0, Math.min(window.top, last))
  const { top } = window
  const whole = top + fits(top) >= body.length
  const shown = body.slice(top, whole ? undefined : top + fits(top) - 1)
  const below = body.length - top - shown.length
  return [
    ...(top > 0 ? [[span('muted', `${glyphs.above} ${top} above (up)`)]] : []),
    ...shown,
    ...(below > 0 ? [[span('muted', `${glyphs.below} ${below} more lines (down)`)]] : []),
  ]
}
