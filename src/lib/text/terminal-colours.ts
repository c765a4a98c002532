/** The SGR parameters (ECMA-48) that set a style, and the one that resets it. 38;5;N and 48;5;N set colour N of 256. */
export type Sgr = readonly [set: string, reset: number]

/**
 * The colours, as numbers of xterm's 256-colour palette. A null `paper` keeps the terminal's own background.
 *
 * The first sixteen are not used. Colour schemes redefine them, and none is readable on both white and black in all of
 * xterm, PuTTY, GNOME, macOS and Solarized (yellow on white has a contrast of 1.7). No scheme changes the others, and
 * seven of them have a contrast of 4.5 on both. Any other hue needs its own background.
 *
 * For a terminal with 16 colours, tmux silently shows as red any colour with more red than green and blue, such as
 * amber. So only danger has such a colour, although yellow then has a contrast of only 3.8 on white.
 */
export const COLOURS = {
  red: { text: 131, paper: null },
  green: { text: 29, paper: null },
  blue: { text: 63, paper: null },
  yellow: { text: 100, paper: null },
  gray: { text: 243, paper: null },
  whiteOnRed: { text: 231, paper: 160 },
  whiteOnBlue: { text: 231, paper: 26 },
  whiteOnGreen: { text: 231, paper: 28 },
  whiteOnMagenta: { text: 231, paper: 127 },
  whiteOnGray: { text: 231, paper: 243 },
  blackOnYellow: { text: 16, paper: 226 },
  blackOnCyan: { text: 16, paper: 44 },
} as const satisfies Readonly<Record<string, { readonly text: number; readonly paper: number | null }>>

export type Colour = keyof typeof COLOURS

export function colourSequences(name: Colour): readonly Sgr[] {
  const { text, paper } = COLOURS[name]
  const foreground: Sgr = [`38;5;${text}`, 39]
  return paper === null ? [foreground] : [foreground, [`48;5;${paper}`, 49]]
}

/**
 * Whether text on a terminal may be coloured. The first of these that applies decides:
 * - FORCE_COLOR: `0` and `false` forbid colour, and any other value forces it.
 * - NO_COLOR: any value that is not empty forbids colour (https://no-color.org).
 * - TERM or COLORTERM must show 256 colours. Other terminals, such as the Linux console, get only attributes, since
 *   none of their sixteen colours is readable on every background.
 */
export function wantsColour(env: Readonly<Record<string, string | undefined>>): boolean {
  const forced = env.FORCE_COLOR
  if (forced !== undefined) return forced !== '0' && forced !== 'false'
  const known = has256Colours(env.TERM ?? '') || ((env.COLORTERM ?? '') !== '' && env.TERM !== 'dumb')
  return known && (env.NO_COLOR ?? '') === ''
}

/**
 * Judges by the name in TERM. A plain `xterm`, `screen` or `tmux` counts, because today such a terminal has 256
 * colours, or maps them to those that it has.
 */
function has256Colours(term: string): boolean {
  return (
    /256color|direct/.test(term) ||
    /^(?:xterm|screen|tmux|putty|rxvt-unicode|alacritty|kitty|foot|wezterm|konsole|vte|gnome|iterm2?|ghostty|contour|mlterm|st)(?:-|$)/i.test(
      term,
    )
  )
}
