import { count } from '../../lib/text/wording.js'
import { type Contents, type Document, documentOf, type Fact, facts } from '../../views/document.js'
import { sized } from '../../views/layout/cut.js'
import { type Line, lineWidth, type Span, selectedLine, span, spansOf } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { documentLines } from '../../views/render.js'
import { answerAt, type Field, unanswered } from '../state/form.js'
import { lineOf } from '../state/line-edit.js'
import type { ListWindow } from '../state/list-state.js'
import type { OpenForm, OpenQuestion } from '../state/ui-state.js'
import { explainedLines } from './explained-table.js'
import { inputLine } from './input-line.js'
import type { Look } from './look.js'
import { PANEL_EDGES, type PanelProps, panelColumns, panelRows } from './panel.js'
import { ruleLine } from './section.js'

/** A question or a form before it has a height. Heights include the borders. */
export interface Dialog {
  /** The header gives way to so many rows. */
  readonly least: number
  /** With so many rows nothing scrolls. */
  readonly wanted: number
  within(height: number): PanelProps & { readonly lines: readonly Line[] }
}

type Lazy = readonly (() => Line)[]

export function dialogFor(open: OpenQuestion | OpenForm, width: number, look: Look): Dialog {
  return open.kind === 'form' ? formDialog(open, width, look) : questionDialog(open, width, look)
}

/** Rows of the part that scrolls, with the line that counts what is hidden. */
const LEAST_SCROLLED = 3
/** So many lines of a question are in sight before it is scrolled, on the smallest screen and whatever the header says. */
export const MIN_VISIBLE_QUESTION_LINES = 7

function questionDialog({ question, edit, note, window, selected }: OpenQuestion, width: number, look: Look): Dialog {
  const { expected, label, table, shortcut, otherwise = 'cancel' } = question
  const columns = panelColumns(width)
  const whole = selected?.isWhole === true ? table?.explanations[selected.at]?.whole : undefined
  const explained = table === undefined || whole !== undefined ? null : explainedLines(table, columns, look.glyphs)
  const { first, divider, rest } = partsOf(whole ?? question.body, columns, look)
  const labels = wrapSentence(label, columns).map((text): Line => [span('title', text)])
  // A table needs every row of a small screen, so its phrase is typed beside the label.
  const isBeside = table !== undefined && 2 * label.length < columns
  const prompt =
    expected === 'y'
      ? labels
      : isBeside
        ? [[span('title', label), ...spansOf(inputLine('  > ', edit, columns - label.length, look))]]
        : [...labels, inputLine('> ', edit, columns, look)]
  const frame = prompt.length + PANEL_EDGES
  const fixed = first.length + divider.length
  const wanted = frame + (explained?.wanted ?? fixed + rest.length)
  const keys = keySpans(
    expected === 'y' ? ['y', 'confirm'] : ['enter', expected === null ? 'accept' : 'confirm'],
    ...(explained === null ? [] : [[look.glyphs.above + look.glyphs.below, 'step'] as const]),
    ...(table === undefined ? [] : [['tab', explained === null ? 'steps' : 'partitions'] as const]),
    [expected === null || expected === 'y' || table !== undefined ? 'esc' : 'esc or any other text', otherwise],
    ...(shortcut === undefined ? [] : [[shortcut.key.replace('+', '-'), shortcut.answer] as const]),
  )
  const least = frame + (rest.length === 0 ? MIN_VISIBLE_QUESTION_LINES + 1 : fixed + LEAST_SCROLLED)
  return {
    least: explained === null ? Math.min(wanted, least) : wanted,
    wanted: table === undefined ? wanted : Number.POSITIVE_INFINITY,
    within(height) {
      const room = Math.max(0, height - frame)
      // Where even the totals and risks have no room, they scroll with the rest.
      const body =
        explained?.within(room, selected?.at ?? 0, window) ??
        (fixed + Math.min(rest.length, LEAST_SCROLLED) <= room
          ? [...made([...first, ...divider]), ...scrolledLines(rest, window, room - fixed, look)]
          : scrolledLines([...first, ...divider, ...rest], window, room, look))
      return {
        title: question.title ?? (expected === null ? 'Question' : 'Confirm'),
        tone: expected === null || expected === 'y' ? 'key' : 'warning',
        lines: [...body, ...prompt].slice(-panelRows(height)),
        footer: note === null ? keys : [span('warning', note)],
        width,
        height,
      }
    },
  }
}

interface Parts {
  readonly columns: number
  /** The totals and risks. */
  readonly first: Lazy
  /** A rule with the heading that follows them, and the titles of a sole table. */
  readonly divider: Lazy
  readonly rest: Lazy
}

/** Each key draws the question again, and its table may have 200,000 rows. */
const knownParts = new WeakMap<Contents, Parts>()

function partsOf(contents: Contents, columns: number, look: Look): Parts {
  const known = knownParts.get(contents)
  if (known?.columns === columns) return known
  const body = documentOf(contents)
  const found = body.findIndex((block) => 'table' in block || 'heading' in block)
  const end = found < 0 ? body.length : found
  const next = body[end]
  const heading = next !== undefined && 'heading' in next ? next.heading : null
  const blocks = body.slice(heading === null ? end : end + 1)
  const rest = linesOf(blocks, columns, look)
  const titles =
    blocks.length > 0 && blocks.every((block, index) => (index === 0 ? 'table' : 'sentence') in block) ? 1 : 0
  const rule = next === undefined ? [] : [() => ruleLine(heading ?? '', columns, look.glyphs)]
  const first = linesOf(body.slice(0, end), columns, look)
  const parts = { columns, first, divider: [...rule, ...rest.slice(0, titles)], rest: rest.slice(titles) }
  knownParts.set(contents, parts)
  return parts
}

/** Rows of a form that its fields keep, and that the help of a field keeps. */
const [LEAST_FIELDS, LEAST_HELP] = [3, 7]

/** The body, the fields, and the answers and help of the field under the cursor. It covers the screen, so nothing moves with the cursor. */
function formDialog(open: OpenForm, width: number, look: Look): Dialog {
  const { form, at, note } = open
  const { fields } = form
  const columns = panelColumns(width)
  const field = fields[at]
  const left = unanswered(open).length
  const keys = keySpans(
    ...(field?.choices === undefined ? [] : [['left/right', 'choose'] as const]),
    ...(fields.length > 1 ? [['tab', 'next'] as const] : []),
    ['enter', left === 0 ? 'submit' : 'go on'],
    ['esc', 'cancel'],
  )
  return {
    least: PANEL_EDGES + LEAST_FIELDS + LEAST_HELP + 2,
    wanted: Number.POSITIVE_INFINITY,
    within(height) {
      const room = panelRows(height) - 1
      const body = linesOf(form.body, columns, look)
      // A body without room above the fields follows the help, where it can be scrolled to.
      const isAbove = body.length + Math.min(fields.length, LEAST_FIELDS) + LEAST_HELP <= room
      const above = isAbove ? made(body) : []
      const shown = Math.min(fields.length, Math.max(1, room - above.length - LEAST_HELP))
      const top = Math.max(0, Math.min(at - Math.floor(shown / 2), fields.length - shown))
      const labels = Math.min(Math.floor(columns / 2), Math.max(0, ...fields.map(({ label }) => lineWidth(label))))
      const help = field === undefined ? [] : linesOf(helpOf(field, answerAt(open, at), labels), columns, look)
      const position = `Question ${questionsIn(fields.slice(0, at + 1))} of ${questionsIn(fields)}${left === 0 ? '' : `, ${left} unanswered`}`
      const helpRows = room - above.length - shown
      return {
        title: form.title,
        tone: 'key',
        lines: [
          ...above,
          ...fields
            .slice(top, top + shown)
            .map((one, index) => fieldLine(open, one, top + index, labels, columns, look)),
          ruleLine(position, columns, look.glyphs),
          ...scrolledLines(isAbove ? help : [...help, ...body], open.window, helpRows, look, 'page '),
        ],
        footer: note === null ? keys : [span('warning', note)],
        width,
        height,
      }
    },
  }
}

function questionsIn(fields: readonly Field[]): number {
  return fields.filter(({ isDetail }) => isDetail !== true).length
}

function helpOf({ label, choices = {}, help }: Field, answer: string, labels: number): Document {
  const meanings = Object.entries(choices).map(
    ([choice, meaning]): Fact => [choice, meaning, choice === answer ? 'title' : 'plain'],
  )
  return [...(lineWidth(label) > labels ? [{ sentence: label }] : []), ...facts(...meanings), ...help]
}

function fieldLine(open: OpenForm, field: Field, index: number, labels: number, columns: number, look: Look): Line {
  const { cursor, ellipsis } = look.glyphs
  const isHere = index === open.at
  const label = `${isHere ? cursor : ' '} ${sized(field.label, labels, 'left', ellipsis)}  `
  if (isHere && field.choices === undefined) return inputLine(label, open.values[index] ?? lineOf(''), columns, look)
  const answer = answerAt(open, index)
  const none = field.isRequired ? span('warning', 'unanswered') : span('muted', 'optional')
  const value = answer === '' ? none : span('title', answer)
  if (!isHere) return [label, ...spansOf(value)]
  // Left and Right choose, so the choices stand side by side where they fit.
  const row = Object.keys(field.choices ?? {})
    .map((choice) => `(${choice === answer ? '*' : ' '}) ${choice}`)
    .join('  ')
  return selectedLine(lineWidth(label + row) <= columns ? [label, row] : [label, '< ', value, ' >'], columns)
}

function linesOf(document: Document, width: number, { glyphs }: Look): Lazy {
  return documentLines(document, { width, all: true, glyphs })
}

function made(lines: Lazy): Line[] {
  return lines.map((make) => make())
}

function keySpans(...keys: readonly (readonly [key: string, effect: string])[]): Span[] {
  return keys.flatMap(([key, effect], index) => [index === 0 ? '' : '  ', span('key', key), ` ${effect}`])
}

/** Exactly `room` lines. Where some are hidden, the last counts them and names the keys. */
function scrolledLines(lines: Lazy, window: ListWindow, room: number, { glyphs }: Look, keys = ''): Line[] {
  if (room <= 0) return []
  if (lines.length <= room) return [...made(lines), ...Array<Line>(room - lines.length).fill('')]
  const shown = room - 1
  window.top = Math.min(window.top, lines.length - shown)
  window.height = shown
  const { top } = window
  const below = lines.length - top - shown
  const more = [
    ...(below > 0 ? [`${glyphs.below} ${count(below)} more (${keys}down)`] : []),
    ...(top > 0 ? [`${glyphs.above} ${count(top)} above (${keys}up)`] : []),
  ]
  return [...made(lines.slice(top, top + shown)), [span('key', more.join('  '))]]
}
