import type { ReactElement } from 'react'
import { groupBy } from '../../lib/groups.js'
import { displayWidth } from '../../lib/text/display-width.js'
import { pad } from '../../views/layout/cut.js'
import type { Line } from '../../views/layout/line.js'
import { span } from '../../views/layout/line.js'
import { wrapSentence } from '../../views/layout/wrap.js'
import { dialogFor } from '../components/dialog.js'
import type { Look } from '../components/look.js'
import { type PanelProps, panelColumns } from '../components/panel.js'
import type { Registry } from '../engine/keys/registry.js'
import { keyLabel } from '../engine/keys/registry.js'
import type { Size } from '../engine/terminal/terminal.js'
import { cursorOf } from '../state/list-state.js'
import { askingIn, listOf, topView, type UiState } from '../state/ui-state.js'
import { bottomLines } from './bottom.js'
import type { ActionContext, AppView, ConsoleControl, Screen } from './screen.js'
import { actionScopes } from './screen.js'

/** The one value that the whole screen is made from. */
export interface Shown<Data> {
  readonly ui: UiState
  readonly data: Data
  readonly size: Size
}

/** The parts of the screen. */
export interface Layout {
  readonly size: Size
  readonly header: readonly Line[]
  readonly body: ReactElement
  readonly bodySize: Size
  readonly bottom: readonly Line[]
  /** The open question, below `bottom`. */
  readonly dialog: (PanelProps & { readonly lines: readonly Line[] }) | null
  readonly help: { readonly lines: readonly Line[]; readonly top: number } | null
  /** The question that `dialog` shows. */
  readonly questionId: number | null
}

export interface LayoutParts<Data> {
  readonly screens: ReadonlyMap<string, Screen<Data>>
  readonly registry: Registry<ActionContext<Data>>
  readonly control: ConsoleControl<Data>
  readonly look: Look
  header(view: AppView<Data>, width: number): readonly Line[]
}

/** Rows that a body keeps, whatever the header wants. A dialog that leaves it fewer covers it. */
const LEAST_BODY = 6
/** Rows that the hints, the filter or the palette keep. */
const LEAST_BOTTOM = 2

export function layoutOf<Data>(shown: Shown<Data>, parts: LayoutParts<Data>): Layout {
  const { size, ui } = shown
  const context = contextOf(shown, size, parts)
  const wanted = parts.header(context, size.columns)
  const asking = askingIn(ui)
  const most = Math.max(LEAST_BOTTOM, size.rows - LEAST_BODY - wanted.length)
  const bottom = bottomLines(context, parts.registry, size.columns, most)
  const room = size.rows - bottom.length
  const fitted = asking === null ? null : dialogFor(asking, size.columns, parts.look)
  // Long alarms give way to what is being confirmed.
  const header = wanted.slice(0, Math.max(1, room - (fitted?.least ?? LEAST_BODY)))
  const free = room - header.length
  const dialog = fitted?.within(fitted.wanted + LEAST_BODY > free ? free : fitted.wanted) ?? null
  const bodySize = { columns: size.columns, rows: Math.max(0, free - (dialog?.height ?? 0)) }
  return {
    size,
    header,
    bottom,
    dialog,
    bodySize,
    // A covered screen is still rendered, since it may be reading something.
    body: context.screen.render({ ...context, body: { ...bodySize, rows: bodySize.rows || LEAST_BODY } }),
    help:
      ui.overlay?.kind === 'help'
        ? { lines: helpLines(context.screen, parts.registry, panelColumns(size.columns)), top: ui.overlay.top }
        : null,
    questionId: asking?.id ?? null,
  }
}

/** What actions are handed. */
export function contextOf<Data>({ ui, data }: Shown<Data>, body: Size, parts: LayoutParts<Data>): ActionContext<Data> {
  const entry = topView(ui)
  const screen = parts.screens.get(entry.screen)
  if (screen === undefined) throw new Error(`no screen ${entry.screen}`)
  const view: AppView<Data> = { data, ui, view: entry, list: listOf(ui), body, look: parts.look }
  const rows = screen.rows?.(view)
  return { ...view, screen, row: rows === undefined ? null : cursorOf(view.list, rows).key, control: parts.control }
}

/** Columns for the keys. */
const KEYS = 22

/** All that a list has of steps or replicas: nothing is looked through or marked there. */
const MOVES: ReadonlySet<string> = new Set(
  ['down', 'up', 'pageDown', 'pageUp', 'first', 'last'].map((id) => `list.${id}`),
)

/** The help of a screen: every action that has a key there, scope by scope, from the registry. */
export function helpLines<Data>(screen: Screen<Data>, registry: Registry<ActionContext<Data>>, width: number): Line[] {
  const titles: Readonly<Record<string, string>> = { list: 'Lists', global: 'Everywhere', [screen.id]: screen.title }
  const lines: Line[] = []
  for (const { scope, actions } of registry.help(actionScopes(screen))) {
    if (lines.length > 0) lines.push('')
    lines.push([' ', span('title', titles[scope] ?? scope)])
    const offered = scope === 'list' && screen.filters === false ? actions.filter(({ id }) => MOVES.has(id)) : actions
    // Of the actions that share their keys, the first that is possible runs: they stand together, under one key.
    const sharing = groupBy(offered, ({ id, keys }) => keys.join(' ') || id)
    for (const [place, action] of [...sharing.values()].flatMap((actions) => [...actions.entries()])) {
      const keys = place === 0 ? action.keys.map(keyLabel).join(' ') : '  otherwise'
      const name = `${action.label}${action.argument === undefined ? '' : ` ${action.argument}`}`
      const [first = '', ...more] = wrapSentence(name, width - KEYS - 3)
      // It has no key: its name is what is typed.
      if (keys === '' && displayWidth(name) >= KEYS) {
        lines.push(['  ', span('key', `:${name}`)])
        continue
      }
      lines.push(['  ', span('key', pad(keys === '' ? `:${action.label}` : keys, KEYS, 'left')), ` ${first}`])
      for (const text of more) lines.push(`${' '.repeat(KEYS + 3)}${text}`)
    }
  }
  return [...lines, '', [' ', span('title', 'Signs')], ...signLines(width)]
}

/** What stands beside rows and steps and is no word. */
const SIGNS: readonly (readonly [string, string])[] = [
  ['>', 'the row that keys act on'],
  ['~', 'that row has left the list: keys act on nothing until the cursor is moved'],
  ['*', 'marked; on Recovery, the partition whose replicas are shown'],
  ['1,200 + ?', 'at least 1,200, plus what unread replicas hold'],
  ['ALL', 'every record is lost; ALL in 2: in 2 partitions'],
  ['NOT YET', 'a step that must not be done now: the reason is below it'],
  ['later', 'a step whose turn comes after the others'],
]

function signLines(width: number): Line[] {
  return SIGNS.flatMap(([sign, meaning]) => {
    const [first = '', ...more] = wrapSentence(meaning, width - KEYS - 3)
    return [
      ['  ', span('key', pad(sign, KEYS, 'left')), ` ${first}`],
      ...more.map((text): Line => `${' '.repeat(KEYS + 3)}${text}`),
    ] satisfies Line[]
  })
}

export { QUESTION_SHOWS } from '../components/dialog.js'
