/** SGR parameters that set, SGR parameter that takes back (ECMA-48; 38;5;N and 48;5;N: colour N of 256). */
export type Sgr = readonly [set: string, reset: number]

/**
 * Numbers of xterm's 256 colours. `paper` null: the terminal's own background. The first sixteen are not used: schemes choose them freely, and none of them can be read
 * on white and on black in xterm, PuTTY, GNOME, macOS and Solarized alike (yellow on white: 1.7). Of the others, which no scheme changes, seven have a contrast of 4.5 on both;
 * what must have another hue brings its own background.
 *
 * For a terminal with 16 colours, tmux makes red of each colour that has more red than green and blue, such as amber, and
 * does not let the program know. So only danger has such a colour, although yellow then has a contrast of only 3.8 on white.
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
 * Whether text on a terminal may be coloured: FORCE_COLOR (`0` and `false` forbid, everything else wants) stands above NO_COLOR
 * (https://no-color.org: set and not empty), that above TERM, which has to name a terminal with 256 colours: others (Linux console, vt220)
 * have attributes alone, since none of their sixteen colours can be read on every background.
 */
export function wantsColour(env: Readonly<Record<string, string | undefined>>): boolean {
  const forced = env.FORCE_COLOR
  if (forced !== undefined) return forced !== '0' && forced !== 'false'
  const known = has256Colours(env.TERM ?? '') || ((env.COLORTERM ?? '') !== '' && env.TERM !== 'dumb')
  return known && (env.NO_COLOR ?? '') === ''
}

/** By the name. `xterm`, `screen` and `tmux` alone count: whatever calls itself so today has 256 colours, or brings them down to what it has. */
function has256Colours(term: string): boolean {
  return (
    /256color|direct/.test(term) ||
    /^(?:xterm|screen|tmux|putty|rxvt-unicode|alacritty|kitty|foot|wezterm|konsole|vte|gnome|iterm2?|ghostty|contour|mlterm|st)(?:-|$)/i.test(
      term,
    )
  )
}
