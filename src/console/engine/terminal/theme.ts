import type { ProfileColour } from '../../../kafka/config/profile-schema.js'
import {
  type Background,
  type Colour,
  colourSequences,
  PALETTES,
  type Sgr,
} from '../../../lib/text/terminal-colours.js'
import { terminalText } from '../../../lib/text/terminal-text.js'
import { glyphsFor } from '../../../views/layout/glyphs.js'
import type { LabelToken, Token } from '../../../views/layout/line.js'
import {
  cutLine,
  type Line,
  plainText,
  type Span,
  spansOf,
  textOf,
  tokenOf,
  withText,
} from '../../../views/layout/line.js'
import type { TerminalProfile } from './profile.js'

export function colourToken(colour: ProfileColour): LabelToken {
  return `label.${colour}`
}

export interface Theme {
  /** The text with the sequences for its meaning around it. The text must be safe already (layout/line.ts sees to that). */
  style(token: Token, text: string): string
  /** The selected row, from its pieces, which are safe and not styled yet. */
  selected(parts: readonly Span[]): string
  readonly ellipsis: string
}

const BOLD: Sgr = ['1', 22]
const DIM: Sgr = ['2', 22]
const UNDERLINE: Sgr = ['4', 24]
const INVERSE: Sgr = ['7', 27]

/** How a meaning looks: in this colour where colours may be used, with these attributes where those may. */
interface TokenLook {
  readonly colour: Colour | null
  readonly attributes: readonly Sgr[]
}

export const LOOKS: Readonly<Record<Token, TokenLook>> = {
  plain: { colour: null, attributes: [] },
  title: { colour: null, attributes: [BOLD] },
  muted: { colour: null, attributes: [DIM] },
  selected: { colour: null, attributes: [INVERSE] },
  active: { colour: 'blue', attributes: [BOLD, INVERSE] },
  marked: { colour: 'blue', attributes: [] },
  offline: { colour: 'red', attributes: [] },
  danger: { colour: 'red', attributes: [BOLD] },
  alarm: { colour: 'whiteOnRed', attributes: [BOLD] },
  warning: { colour: 'yellow', attributes: [] },
  ok: { colour: 'green', attributes: [] },
  unknown: { colour: 'yellow', attributes: [] },
  key: { colour: 'blue', attributes: [] },
  input: { colour: null, attributes: [UNDERLINE] },
  caret: { colour: null, attributes: [INVERSE] },
  simulated: { colour: 'blue', attributes: [BOLD] },
  'label.red': { colour: 'whiteOnRed', attributes: [BOLD] },
  'label.yellow': { colour: 'blackOnYellow', attributes: [BOLD] },
  'label.green': { colour: 'whiteOnGreen', attributes: [BOLD] },
  'label.cyan': { colour: 'blackOnCyan', attributes: [BOLD] },
  'label.blue': { colour: 'whiteOnBlue', attributes: [BOLD] },
  'label.magenta': { colour: 'whiteOnMagenta', attributes: [BOLD] },
  'label.gray': { colour: 'whiteOnGray', attributes: [BOLD] },
}

/** Unicode's block elements, of which bars and meters are made. */
const BLOCKS = /[\u2580-\u259f]/

export function themeFor(profile: TerminalProfile, background: Background | null = null): Theme {
  const around = new Map<Token, readonly [string, string]>()
  // Inverse text is the only selection that shows on an unknown background, as in tmux and often over ssh.
  const shade = profile.colours && background !== null ? PALETTES[background].selection : null
  for (const [token, { colour, attributes }] of Object.entries(LOOKS) as [Token, TokenLook][]) {
    const codes: readonly Sgr[] =
      token === 'selected' && shade !== null
        ? [[`48;5;${shade}`, 49]]
        : [
            ...(profile.attributes ? attributes : []),
            ...(profile.colours && colour !== null ? colourSequences(colour, background) : []),
          ]
    around.set(token, [
      codes.map(([set]) => `\x1b[${set}m`).join(''),
      codes
        .map(([, reset]) => `\x1b[${reset}m`)
        .reverse()
        .join(''),
    ])
  }
  const style = (token: Token, text: string): string => {
    const [set, reset] = around.get(token) ?? ['', '']
    return text === '' ? '' : set + text + reset
  }
  const styled = (parts: readonly Span[]): string => parts.map((part) => style(tokenOf(part), textOf(part))).join('')
  return {
    ellipsis: glyphsFor(profile).ellipsis,
    style,
    selected(parts) {
      // A label with its own background would end the shade.
      if (shade !== null) return style('selected', styled(parts).replaceAll('\x1b[49m', `\x1b[48;5;${shade}m`))
      // An inverse bar looks empty, and an inverse blank looks like a bar. So the inversion ends before the first bar.
      const bar = parts.findIndex((part) => BLOCKS.test(textOf(part)))
      // Colours would turn into patches of background, so the inverse part has none.
      const text = plainText(bar < 0 ? parts : parts.slice(0, bar))
      if (bar < 0) return style('selected', text)
      return style('selected', text.trimEnd()) + text.slice(text.trimEnd().length) + styled(parts.slice(bar))
    },
  }
}

/** The line as the terminal gets it: escaped, cut to `width`, with the theme's sequences. */
export function drawLine(line: Line, width: number, theme: Theme): string {
  const pieces = joined(spansOf(cutLine(line, width, theme.ellipsis)))
  const parts = pieces.map((part) => withText(part, terminalText(textOf(part))))
  const [first] = parts
  if (typeof first === 'object' && first.isSelected === true) return theme.selected(parts)
  return parts.map((part) => theme.style(tokenOf(part), textOf(part))).join('')
}

/** Neighbours of one meaning as one piece: each piece costs its sequences. */
function joined(parts: readonly Span[]): readonly Span[] {
  const pieces: Span[] = []
  for (const part of parts) {
    const last = pieces.at(-1)
    if (last !== undefined && tokenOf(last) === tokenOf(part))
      pieces[pieces.length - 1] = withText(last, textOf(last) + textOf(part))
    else pieces.push(part)
  }
  return pieces
}
