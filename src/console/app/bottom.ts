import { displayWidth } from '../../lib/text/display-width.js'
import { type Line, type Span, span } from '../../views/layout/line.js'
import { sentenceLines } from '../../views/layout/sentence.js'
import { inputLine } from '../components/input-line.js'
import { ruleLine } from '../components/section.js'
import {
  type Action,
  actionName,
  defaultMatch,
  type HintedAction,
  keyLabel,
  type Registry,
} from '../engine/keys/registry.js'
import { textOf } from '../state/line-edit.js'
import type { Overlay } from '../state/ui-state.js'
import { noMatchText } from './no-match.js'
import { type ActionContext, actionScopes } from './screen.js'

/** Commands that the palette shows at once. */
const SHOWN_COMMANDS = 6

/** The lines below the body: a notice if there is one, then hints, a filter or the palette. At most `height` lines. */
export function bottomLines<Data>(
  context: ActionContext<Data>,
  registry: Registry<ActionContext<Data>>,
  width: number,
  height: number,
): Line[] {
  const { overlay, notice } = context.ui
  const said = notice === null ? [] : sentenceLines(notice.text, width, notice.token)
  return [
    ...said.slice(0, Math.max(0, height - 1)),
    ...overlayLines(overlay, context, registry, width, height - said.length),
  ]
}

function overlayLines<Data>(
  overlay: Overlay | null,
  context: ActionContext<Data>,
  registry: Registry<ActionContext<Data>>,
  width: number,
  height: number,
): Line[] {
  const { look } = context
  switch (overlay?.kind) {
    case undefined:
      return [hintLine(registry.hints(actionScopes(context.screen), context), width)]
    case 'help':
      return [[span('muted', ' j/k scroll  esc back')]]
    case 'filter':
      return [...noMatchLines(context, width), inputLine('/', overlay.edit, width, look)]
    case 'palette': {
      const text = textOf(overlay.edit)
      const found = registry.palette(text, actionScopes(context.screen), context)
      const chosen = overlay.index ?? defaultMatch(text, found)
      const may = chosen === null ? true : found[chosen]?.action.enabled?.(context)
      const why = typeof may === 'string' ? sentenceLines(`(${may})`, width, 'muted', '    ') : []
      const room = Math.max(0, Math.min(SHOWN_COMMANDS, height - 2 - why.length))
      const top = Math.max(0, Math.min((chosen ?? 0) - room + 1, found.length - room))
      const title = chosen === null && found.length > 0 ? 'commands: the arrow keys choose' : 'commands'
      const none: Line = [span('muted', '  no such command on this screen: esc, then ? lists every key')]
      return [
        ruleLine(title, width, look.glyphs),
        ...(found.length === 0 ? [none] : []),
        ...found.slice(top, top + room).flatMap(({ action }, row) => {
          const isChosen = top + row === chosen
          return [commandLine(action, isChosen, context), ...(isChosen ? why : [])]
        }),
        inputLine(':', overlay.edit, width, look),
      ]
    }
    case 'question':
    case 'form':
      return []
  }
}

/** While a filter is typed that nothing passes. */
function noMatchLines<Data>(context: ActionContext<Data>, width: number): Line[] {
  const text = noMatchText(context)
  return text === null ? [] : sentenceLines(`${text} Press backspace or esc to change the filter.`, width, 'warning')
}

/** Why a command does nothing now follows its name. For the chosen one it stands below, whole. */
function commandLine<Data>(action: Action<ActionContext<Data>>, isChosen: boolean, context: ActionContext<Data>): Line {
  const may = action.enabled?.(context)
  const key = span('key', action.keys[0] === undefined ? '' : `  ${keyLabel(action.keys[0])}`)
  if (isChosen) return [`${context.look.glyphs.cursor} `, span('selected', actionName(action)), key]
  return ['  ', actionName(action), key, span('muted', typeof may === 'string' ? `  (${may})` : '')]
}

/** What fits, in order; help and quit stand at the end and are kept. */
export function hintLine<Context>(actions: readonly HintedAction<Context>[], width: number): Line {
  const texts = actions.map(({ keys, hint }) => ({ key: keyLabel(keys[0] ?? ''), hint }))
  const size = ({ key, hint }: (typeof texts)[number]) => displayWidth(key) + displayWidth(hint) + 3
  // The line begins with a space, and the two spaces after its last hint need no room.
  const total = () => texts.reduce((sum, text) => sum + size(text), 1 - 2)
  // What helps to find the others goes last.
  while (total() > width && texts.length > 1) texts.splice(Math.max(0, texts.length - 4), 1)
  return [
    ' ',
    ...texts.flatMap(({ key, hint }, index): Span[] => [
      span('key', key),
      index === texts.length - 1 ? ` ${hint}` : ` ${hint}  `,
    ]),
  ]
}
