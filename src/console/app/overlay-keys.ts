import { isTyped } from '../../lib/text/wording.js'
import type { InputEvent, KeyEvent } from '../engine/keys/key-event.js'
import { defaultMatch, type Registry } from '../engine/keys/registry.js'
import { answersOf, formAfter, nextUnanswered } from '../state/form.js'
import { editKey, insertPaste, type LineEdit, textOf } from '../state/line-edit.js'
import { filterList, type ListWindow, pageOf } from '../state/list-state.js'
import { type OpenForm, type OpenQuestion, type Overlay, type UiState, withList } from '../state/ui-state.js'
import { noMatchText } from './no-match.js'
import { type ActionContext, actionScopes } from './screen.js'

/** What an overlay does with an event. */
export type OverlayStep<Data> =
  | { readonly kind: 'ui'; readonly ui: UiState }
  /** A question or a form is answered. Null: cancelled. A question's answer is under `text`. */
  | { readonly kind: 'answer'; readonly answers: Record<string, string> | null; readonly why?: string }
  /** A command was chosen. */
  | {
      readonly kind: 'run'
      readonly action: Registry<ActionContext<Data>>['actions'][number]
      readonly argument: string | null
    }
  /** The overlay has no use for it: the global keys may. */
  | { readonly kind: 'pass' }

const CANCEL = new Set(['esc', 'ctrl+c'])

/** Keys and pastes while something lies over the view. None of them reaches the view. `helpWindow`: help at its end. */
export function overlayStep<Data>(
  overlay: Overlay,
  event: InputEvent,
  context: ActionContext<Data>,
  registry: Registry<ActionContext<Data>>,
  helpWindow: () => ListWindow,
): OverlayStep<Data> {
  const { ui } = context
  const show = (next: Overlay | null): OverlayStep<Data> => ({ kind: 'ui', ui: { ...ui, overlay: next } })
  if (event.type === 'key' && (event.key === 'ctrl+z' || event.key === 'ctrl+l')) return { kind: 'pass' }
  switch (overlay.kind) {
    case 'help': {
      if (event.type === 'paste') return show(overlay)
      const last = helpWindow()
      const ends: Readonly<Record<string, number>> = { g: -last.top, home: -last.top, G: last.top, end: last.top }
      const by = ends[event.key] ?? linesBy(HELP_KEYS[event.key] ?? event.key, last)
      return by === null ? show(null) : show({ ...overlay, top: Math.max(0, Math.min(overlay.top + by, last.top)) })
    }
    case 'filter': {
      const filter = (text: string, next: Overlay | null): OverlayStep<Data> => {
        const list = { ...context.list, filter: text }
        const rows = context.screen.rows?.({ ...context, list })
        const after = rows === undefined ? list : filterList(context.list, text, rows)
        return { kind: 'ui', ui: { ...withList(ui, after), overlay: next } }
      }
      if (event.type === 'key' && CANCEL.has(event.key)) {
        return { kind: 'ui', ui: { ...withList(ui, overlay.before), overlay: null } }
      }
      if (event.type === 'key' && event.key === 'enter') {
        const none = noMatchText(context)
        const notice = none === null ? null : { text: `${none} esc clears the filter.`, token: 'warning' as const }
        return { kind: 'ui', ui: { ...ui, overlay: null, notice } }
      }
      // Nothing left to take back. A held backspace must not go on to the view, where it means "back".
      if (event.type === 'key' && event.key === 'backspace' && overlay.edit.characters.length === 0)
        return show(overlay)
      const edit = edited(overlay.edit, event)
      return edit === null ? show(overlay) : filter(textOf(edit), { ...overlay, edit })
    }
    case 'palette': {
      const text = textOf(overlay.edit)
      const found = registry.palette(text, actionScopes(context.screen), context)
      const last = found.length - 1
      const chosen = overlay.index ?? defaultMatch(text, found)
      if (event.type === 'key') {
        if (CANCEL.has(event.key)) return show(null)
        if (event.key === 'backspace' && overlay.edit.characters.length === 0) return show(null)
        if (event.key === 'up' || event.key === 'shift+tab')
          return show({ ...overlay, index: Math.max(0, (chosen ?? 0) - 1) })
        if (event.key === 'down' || event.key === 'tab')
          return show({ ...overlay, index: last < 0 ? null : Math.min(last, chosen === null ? 0 : chosen + 1) })
        if (event.key === 'enter') {
          const one = chosen === null ? undefined : found[chosen]
          if (one !== undefined) return { kind: 'run', action: one.action, argument: one.argument }
          // A few letters start nothing that changes something: it has to be chosen, or named.
          return show(found.length === 0 || text.trim() === '' ? null : overlay)
        }
      }
      const edit = edited(overlay.edit, event)
      return edit === null ? show(overlay) : show({ ...overlay, edit, index: null })
    }
    case 'question':
      return questionStep(overlay, event, show)
    case 'form':
      return formStep(overlay, event, show)
  }
}

/** Nothing is typed in help, so letters move it too. Every key that does not move it closes it. */
const HELP_KEYS: Readonly<Record<string, string>> = {
  j: 'down',
  k: 'up',
  space: 'pagedown',
  'ctrl+f': 'pagedown',
  'ctrl+b': 'pageup',
}

/** The lines by which a key scrolls this window. Null: it does not scroll. */
function linesBy(key: string, window: ListWindow): number | null {
  const moves: Readonly<Record<string, number>> = { down: 1, up: -1, pagedown: pageOf(window), pageup: -pageOf(window) }
  return moves[key] ?? null
}

type Show<Data> = (next: Overlay) => OverlayStep<Data>

const CANCELLED = { kind: 'answer', answers: null } as const

function scrolled<Open extends OpenQuestion | OpenForm>(open: Open, by: number): Open {
  return { ...open, window: { ...open.window, top: Math.max(0, open.window.top + by) } }
}

function questionStep<Data>(open: OpenQuestion, event: InputEvent, show: Show<Data>): OverlayStep<Data> {
  const { edit, armed } = open
  const { expected, table, shortcut } = open.question
  // To cancel is safe at any time.
  if (event.type === 'key' && CANCEL.has(event.key)) return CANCELLED
  if (event.type === 'key' && event.key === shortcut?.key) return { kind: 'answer', answers: { text: shortcut.answer } }
  const by = event.type === 'key' ? linesBy(event.key, open.window) : null
  const { at, isWhole } = open.selected ?? { at: 0, isWhole: false }
  if (table !== undefined && event.type === 'key' && event.key.endsWith('tab'))
    return show({ ...open, selected: { at, isWhole: !isWhole }, window: { ...open.window, top: 0 } })
  if (by !== null && table !== undefined && !isWhole)
    return show({ ...open, selected: { at: Math.max(0, Math.min(at + by, table.table.length)), isWhole } })
  if (by !== null) return show(scrolled(open, by))
  if (expected !== null && !armed) return show(open)
  if (event.type === 'paste') {
    if (expected !== null) return show({ ...open, note: 'Pasted text does not count: type it.' })
    return show({ ...open, edit: insertPaste(edit, event.text), note: null })
  }
  if (expected === 'y') {
    if (event.text === 'y') return { kind: 'answer', answers: { text: 'y' } }
    return event.key === 'enter' || event.text === ''
      ? show({ ...open, note: 'Press y to confirm, or esc.' })
      : CANCELLED
  }
  if (event.key === 'enter') {
    const text = textOf(edit)
    if (expected === null || isTyped(text, expected)) return { kind: 'answer', answers: { text } }
    return { ...CANCELLED, why: `Cancelled: "${text}" was typed, and "${expected}" was asked for.` }
  }
  const next = editKey(edit, event)
  return next === null ? show(open) : show({ ...open, edit: next, note: null })
}

function formStep<Data>(open: OpenForm, event: InputEvent, show: Show<Data>): OverlayStep<Data> {
  const key = event.type === 'key' ? event.key : null
  if (key !== null && CANCEL.has(key)) return CANCELLED
  // A letter that was typed before the form showed must not answer a choice.
  if (!open.armed) return show(open)
  if (key === 'pagedown' || key === 'pageup') return show(scrolled(open, linesBy(key, open.window) ?? 0))
  const at = key === 'enter' ? nextUnanswered(open) : open.at
  if (at === null) return { kind: 'answer', answers: answersOf(open) }
  const next = key === 'enter' ? { ...open, at } : { ...open, ...formAfter(open, event) }
  const note = key === 'enter' && at === open.at ? 'This needs an answer.' : null
  return show({ ...next, note, window: next.at === open.at ? open.window : { ...open.window, top: 0 } })
}

function edited(edit: LineEdit, event: InputEvent): LineEdit | null {
  return event.type === 'paste' ? insertPaste(edit, event.text) : editKey(edit, event satisfies KeyEvent)
}
