import type { Step } from '../../assessment/steps/step.js'
import type { Contents, ExplainedTable } from '../../views/document.js'
import type { Token } from '../../views/layout/line.js'
import { asSentence } from '../../views/layout/sentence.js'
import type { FormState } from './form.js'
import type { LineEdit } from './line-edit.js'
import { type ListState, type ListWindow, newList } from './list-state.js'

/** A view on the stack: which screen, and of what. */
export interface ViewEntry {
  /** Id of the screen. */
  readonly screen: string
  /** What it shows (`{ partition: 'orders-12' }`); empty for the top-level views. */
  readonly params: Readonly<Record<string, string>>
}

/** A question to the operator, asked by `ask`. */
export interface Question {
  /** Absent: "Confirm" or "Question". */
  readonly title?: string
  /** One line: what is to be typed, and what for. */
  readonly label: string
  /** What the operator must know first. All before its first table or heading stays on screen, and the rest scrolls. */
  readonly body: Contents
  /** The step whose reason the body gives, so that the screen above it need not. */
  readonly step?: Step
  /** Takes the place of `body`. The arrow keys select a row, and Tab shows its whole explanation. */
  readonly table?: ExplainedTable
  /**
   * Only this text, typed, is a yes: pasted text and keys from before the question showed do not count. 'y': that key alone
   * confirms, without Enter. Null: any text, pasting allowed.
   */
  readonly expected: string | null
  /** A key that gives another answer than yes or no. */
  readonly shortcut?: { readonly key: string; readonly answer: string }
  /** What esc and any other text do, where that is not to cancel; for `expected`. */
  readonly otherwise?: string
  /** What stands in the line at first; for free text. */
  readonly initial: string
}

/** What lies over the view and has the keys. */
export type Overlay =
  /** `isWhole`: it shows the screen's shortened panels, and not its keys. */
  | { readonly kind: 'help'; readonly top: number; readonly isWhole?: true }
  /** `index`: the match that was chosen; null: none yet, what the text itself means is started. */
  | { readonly kind: 'palette'; readonly edit: LineEdit; readonly index: number | null }
  /** `before`: the list to come back to when the filter is given up. */
  | { readonly kind: 'filter'; readonly edit: LineEdit; readonly before: ListState }
  | OpenQuestion
  | OpenForm

/** What a question and a form have in common. */
export interface Asking {
  readonly id: number
  /** It is on the terminal, and what was typed before it was read: keys count. */
  readonly armed: boolean
  /** Why the last input did not count. Null: it did. */
  readonly note: string | null
  /** The part that scrolls. Drawing keeps it within the text, whatever the room. */
  readonly window: ListWindow
}

export interface OpenQuestion extends Asking {
  readonly kind: 'question'
  readonly question: Question
  readonly edit: LineEdit
  /** Of a question with a table: the selected explanation, and whether it is shown whole. Absent: the first, below the table. */
  readonly selected?: { readonly at: number; readonly isWhole: boolean }
}

export interface OpenForm extends Asking, FormState {
  readonly kind: 'form'
}

/** The question or form that is open. */
export function askingIn({ overlay }: UiState): OpenQuestion | OpenForm | null {
  return overlay?.kind === 'question' || overlay?.kind === 'form' ? overlay : null
}

/** One line to the operator, until the next key. */
interface Notice {
  readonly token: Token
  readonly text: string
  /** It says why this key did nothing, and goes as soon as that reason does. */
  readonly refusal?: { readonly key: string; readonly reason: string }
}

/** What the console itself remembers; what was read from the cluster is not in it. */
export interface UiState {
  /** The last is shown; never empty. */
  readonly stack: readonly ViewEntry[]
  /** Lists by `viewKey`: kept when a view is left, so that coming back finds cursor, marks and filter. */
  readonly lists: ReadonlyMap<string, ListState>
  readonly overlay: Overlay | null
  readonly notice: Notice | null
}

export function newUi(screen: string): UiState {
  return { stack: [{ screen, params: {} }], lists: new Map(), overlay: null, notice: null }
}

/** With the notice that says why a key did nothing. */
export function withRefusal(ui: UiState, key: string, reason: string): UiState {
  return { ...ui, notice: { text: asSentence(reason), token: 'warning', refusal: { key, reason } } }
}

/** Without the notice of a refusal whose reason has ended. `find`: what the key would do now. */
export function withoutEndedRefusal(ui: UiState, find: (key: string) => object | null): UiState {
  const refusal = ui.notice?.refusal
  if (refusal === undefined) return ui
  const found = find(refusal.key)
  return found !== null && 'refused' in found && found.refused === refusal.reason ? ui : { ...ui, notice: null }
}

/** Names a view and what it shows: the same again is the same list. */
export function viewKey({ screen, params }: ViewEntry): string {
  return [screen, ...Object.entries(params).map(([name, value]) => `${name}=${value}`)].join('\n')
}

export function topView(ui: UiState): ViewEntry {
  const top = ui.stack.at(-1)
  if (top === undefined) throw new TypeError('no view')
  return top
}

export function listOf(ui: UiState, view: ViewEntry = topView(ui)): ListState {
  return ui.lists.get(viewKey(view)) ?? newList()
}

export function withList(ui: UiState, list: ListState, view: ViewEntry = topView(ui)): UiState {
  return listOf(ui, view) === list ? ui : { ...ui, lists: new Map(ui.lists).set(viewKey(view), list) }
}

/** One deeper. */
export function openView(ui: UiState, entry: ViewEntry): UiState {
  return { ...ui, stack: [...ui.stack, entry], overlay: null }
}

/** In the place of the top one (next, previous). */
export function replaceView(ui: UiState, entry: ViewEntry): UiState {
  return { ...ui, stack: [...ui.stack.slice(0, -1), entry], overlay: null }
}

/** A top-level view; what lay on the old one is closed. */
export function switchView(ui: UiState, screen: string): UiState {
  return { ...ui, stack: [{ screen, params: {} }], overlay: null }
}

/** One back; the first view stays. */
export function back(ui: UiState): UiState {
  return ui.stack.length < 2 ? ui : { ...ui, stack: ui.stack.slice(0, -1), overlay: null }
}
