import type { TextProps } from 'ink'
import { createContext } from 'react'
import { COLOURS, type Colour, wantsColour } from '../../lib/text/terminal-colours.js'
import { type Glyphs, glyphsFor } from '../../views/layout/glyphs.js'
import type { Token } from '../../views/layout/line.js'
import { isSpoken } from '../../views/lines.js'

/** What the terminal can show. No component looks at the environment itself. */
export interface Look {
  readonly hasColours: boolean
  readonly isUnicode: boolean
  /** A screen reader speaks the output. */
  readonly isSpoken: boolean
  readonly glyphs: Glyphs
}

export function lookOf(env: Readonly<Record<string, string | undefined>>, ascii: boolean): Look {
  const isUnicode = !ascii && /utf-?8/i.test(env.LC_ALL || env.LC_CTYPE || env.LANG || '')
  return {
    hasColours: !isSpoken(env) && wantsColour(env),
    isUnicode,
    isSpoken: isSpoken(env),
    glyphs: glyphsFor({ unicode: isUnicode }),
  }
}

export const LookContext = createContext(lookOf({ LANG: 'C.UTF-8' }, false))

type Style = Pick<TextProps, 'bold' | 'dimColor' | 'inverse' | 'underline'> & { readonly colour?: Colour }

const STYLES: Readonly<Record<Token, Style>> = {
  plain: {},
  title: { bold: true },
  muted: { dimColor: true },
  selected: { inverse: true },
  active: { colour: 'blue', bold: true, inverse: true },
  marked: { colour: 'blue', bold: true },
  offline: { colour: 'red' },
  danger: { colour: 'red', bold: true },
  alarm: { colour: 'whiteOnRed', bold: true },
  warning: { colour: 'yellow' },
  ok: { colour: 'green' },
  unknown: { colour: 'yellow' },
  key: { colour: 'blue' },
  'label.red': { colour: 'whiteOnRed', bold: true },
  'label.yellow': { colour: 'blackOnYellow', bold: true },
  'label.green': { colour: 'whiteOnGreen', bold: true },
  'label.cyan': { colour: 'blackOnCyan', bold: true },
  'label.blue': { colour: 'whiteOnBlue', bold: true },
  'label.magenta': { colour: 'whiteOnMagenta', bold: true },
  'label.gray': { colour: 'whiteOnGray', bold: true },
}

/** The props of Ink's `Text` that show a token, such as `danger`, on this terminal. */
export function styleOf(token: Token, { hasColours, isSpoken }: Look): TextProps {
  const { colour, ...attributes } = STYLES[token]
  if (isSpoken) return {}
  if (colour === undefined || !hasColours) return attributes
  const { text, paper } = COLOURS[colour]
  return { ...attributes, color: `ansi256(${text})`, ...(paper !== null && { backgroundColor: `ansi256(${paper})` }) }
}
