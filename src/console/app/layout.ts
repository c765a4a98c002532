import type { ReactElement } from 'react'
import type { Line } from '../../views/layout/line.js'
import { dialogFor } from '../components/dialog.js'
import type { Look } from '../components/look.js'
import { type PanelProps, panelColumns } from '../components/panel.js'
import type { Registry } from '../engine/keys/registry.js'
import type { Size } from '../engine/terminal/terminal.js'
import { cursorOf } from '../state/list-state.js'
import { askingIn, listOf, topView, type UiState } from '../state/ui-state.js'
import { bottomLines } from './bottom.js'
import { helpLines } from './help.js'
import type { ActionContext, AppView, ConsoleControl, Screen } from './screen.js'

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
  readonly help: { readonly title: string; readonly lines: readonly Line[]; readonly top: number } | null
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
    help: ui.overlay?.kind === 'help' ? { ...helpOf(context, parts, ui.overlay.isWhole), top: ui.overlay.top } : null,
    questionId: asking?.id ?? null,
  }
}

function helpOf<Data>(context: ActionContext<Data>, { registry }: LayoutParts<Data>, isWhole = false) {
  const { screen, body } = context
  if (isWhole) return { title: screen.title, lines: screen.whole?.(context) ?? [] }
  return { title: 'Help', lines: helpLines(screen, registry, panelColumns(body.columns)) }
}

/** What actions are handed. */
export function contextOf<Data>({ ui, data }: Shown<Data>, body: Size, parts: LayoutParts<Data>): ActionContext<Data> {
  const entry = topView(ui)
  const screen = parts.screens.get(entry.screen)
  if (screen === undefined) throw new TypeError(`no screen ${entry.screen}`)
  const view: AppView<Data> = { data, ui, view: entry, list: listOf(ui), body, look: parts.look }
  const rows = screen.rows?.(view)
  return { ...view, screen, row: rows === undefined ? null : cursorOf(view.list, rows).key, control: parts.control }
}
