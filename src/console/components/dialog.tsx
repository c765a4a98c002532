import type { ReactElement } from 'react'
import { type Line, span } from '../../views/layout/line.js'
import { blockLines } from '../../views/layout/sentence.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import type { LineEdit } from '../state/line-edit.js'
import type { Question } from '../state/ui-state.js'
import { inputLine } from './input-line.js'
import type { Look } from './look.js'
import { PANEL_EDGES, Panel, panelColumns, panelRows } from './panel.js'

interface OpenQuestion {
  readonly question: Question
  readonly edit: LineEdit
  /** Why the last input did not count. Null: it did. */
  readonly note: string | null
  readonly window: { top: number }
}

/** A question, fitted to its room. The layout needs its height before the screen above it is drawn. */
export interface DialogContent {
  /** Only one exact text is a yes. */
  readonly isConfirmation: boolean
  readonly lines: readonly Line[]
  readonly footer: Line
}

/** A question in a box: what has to be known, what to type, and the line that is typed. */
export function Dialog({
  isConfirmation,
  lines,
  footer,
  width,
}: DialogContent & { readonly width: number }): ReactElement {
  return (
    <Panel
      title={isConfirmation ? 'Confirm' : 'Question'}
      tone={isConfirmation ? 'warning' : 'key'}
      lines={lines}
      footer={footer}
      width={width}
      height={lines.length + PANEL_EDGES}
    />
  )
}

/** Fits into `width` and `height`, borders included. The body scrolls; the label and the typed line always show. */
export function dialogContent(
  { question, edit, note, window }: OpenQuestion,
  width: number,
  height: number,
  look: Look,
): DialogContent {
  const columns = panelColumns(width)
  const rows = Math.max(1, panelRows(height))
  const prompt: Line[] = [
    ...wrapSentence(question.label, columns).map((text): Line => [span('title', text)]),
    inputLine('> ', edit, columns, look),
  ]
  const room = Math.max(0, rows - prompt.length)
  const body = blockLines(question.body, columns)
  return {
    isConfirmation: question.expected !== null,
    lines: [...(body.length <= room ? body : bodyWindow(body, window, room, look)), ...prompt].slice(-rows),
    footer: note === null ? [span('muted', keysText(question))] : [span('warning', note)],
  }
}

function keysText({ expected, otherwise }: Question): string {
  if (expected === null) return 'enter: accept  esc: cancel'
  return `enter: confirm  esc or any other text: ${otherwise ?? 'cancel'}`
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
