import type { Document } from '../../views/document.js'
import type { InputEvent } from '../engine/keys/key-event.js'
import { editKey, insertPaste, type LineEdit, lineOf, textOf } from './line-edit.js'

export interface Field {
  readonly id: string
  readonly label: string
  /** Shown while the cursor is on this field. */
  readonly help: Document
  /** Each answer with its meaning. Absent: any text. */
  readonly choices?: Readonly<Record<string, string>>
  /** '': unanswered. */
  readonly initial: string
  readonly isRequired: boolean
  /** It belongs to the question of the field above. */
  readonly isDetail?: boolean
}

/** Several questions on one screen. */
export interface Form {
  readonly title: string
  readonly body: Document
  readonly fields: readonly Field[]
}

export interface FormState {
  readonly form: Form
  /** One for each field. */
  readonly values: readonly LineEdit[]
  /** The index of the field under the cursor. */
  readonly at: number
}

export function newForm(form: Form): FormState {
  const values = form.fields.map(({ choices, initial }) =>
    lineOf(choices === undefined || Object.hasOwn(choices, initial) ? initial : ''),
  )
  return { form, values, at: 0 }
}

export function answerAt({ values }: FormState, index: number): string {
  return textOf(values[index] ?? lineOf('')).trim()
}

export function answersOf(state: FormState): Record<string, string> {
  return Object.fromEntries(state.form.fields.map(({ id }, index) => [id, answerAt(state, index)]))
}

/** The indexes of the required fields that have no answer. */
export function unanswered(state: FormState): number[] {
  return state.form.fields.flatMap(({ isRequired }, index) =>
    isRequired && answerAt(state, index) === '' ? index : [],
  )
}

/** The first of them from the cursor on, around the end. Null: the form is complete. */
export function nextUnanswered(state: FormState): number | null {
  const open = unanswered(state)
  return open.find((index) => index >= state.at) ?? open[0] ?? null
}

const MOVES: Readonly<Record<string, number>> = { down: 1, tab: 1, up: -1, 'shift+tab': -1 }

/** The form after a key that moves, chooses or edits. */
export function formAfter({ form, values, at }: FormState, event: InputEvent): FormState {
  const [field, value] = [form.fields[at], values[at]]
  if (field === undefined || value === undefined) return { form, values, at }
  const by = event.type === 'key' ? MOVES[event.key] : undefined
  if (by !== undefined) return { form, values, at: (at + by + values.length) % values.length }
  const next =
    field.choices !== undefined
      ? lineOf(chosen(Object.keys(field.choices), textOf(value), event))
      : event.type === 'paste'
        ? insertPaste(value, event.text)
        : (editKey(value, event) ?? value)
  return { form, values: values.with(at, next), at }
}

/** Pasted text chooses nothing. A letter that begins several answers goes through them. */
function chosen(answers: readonly string[], current: string, event: InputEvent): string {
  if (event.type === 'paste') return current
  if (event.key === 'backspace' || event.key === 'delete') return ''
  const index = answers.indexOf(current)
  if (event.key === 'left') return answers.at(Math.max(0, index) - 1) ?? current
  const following = [...answers.slice(index + 1), ...answers]
  if (event.key === 'right' || event.key === 'space') return following[0] ?? current
  const letter = event.text.toLowerCase()
  return following.find((answer) => letter !== '' && answer.toLowerCase().startsWith(letter)) ?? current
}
