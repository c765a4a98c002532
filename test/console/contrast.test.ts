import { describe, expect, it } from 'vitest'
import { COLOURS, type Colour, colourSequences } from '../../src/lib/text/terminal-colours.js'

// Computes how well each colour of the theme can be read, by WCAG 2.1 ("contrast ratio"), on the terminals that people have.

type Rgb = number

/** The sixteen colours of terminals as they come: black, red, green, yellow, blue, magenta, cyan, white, then the bright ones. */
const PALETTES: Readonly<Record<string, readonly Rgb[]>> = {
  xterm: [
    0x000000, 0xcd0000, 0x00cd00, 0xcdcd00, 0x0000ee, 0xcd00cd, 0x00cdcd, 0xe5e5e5, 0x7f7f7f, 0xff0000, 0x00ff00,
    0xffff00, 0x5c5cff, 0xff00ff, 0x00ffff, 0xffffff,
  ],
  PuTTY: [
    0x000000, 0xbb0000, 0x00bb00, 0xbbbb00, 0x0000bb, 0xbb00bb, 0x00bbbb, 0xbbbbbb, 0x555555, 0xff5555, 0x55ff55,
    0xffff55, 0x5555ff, 0xff55ff, 0x55ffff, 0xffffff,
  ],
  GNOME: [
    0x171421, 0xc01c28, 0x26a269, 0xa2734c, 0x12488b, 0xa347ba, 0x2aa1b3, 0xd0cfcc, 0x5e5c64, 0xf66151, 0x33d17a,
    0xe9ad0c, 0x2a7bde, 0xc061cb, 0x33c7de, 0xffffff,
  ],
  macOS: [
    0x000000, 0x990000, 0x00a600, 0x999900, 0x0000b2, 0xb200b2, 0x00a6b2, 0xbfbfbf, 0x666666, 0xe50000, 0x00d900,
    0xe5e500, 0x0000ff, 0xe500e5, 0x00e5e5, 0xe5e5e5,
  ],
  // Light and dark have one palette, and swap what is written and what is written on.
  Solarized: [
    0x073642, 0xdc322f, 0x859900, 0xb58900, 0x268bd2, 0xd33682, 0x2aa198, 0xeee8d5, 0x002b36, 0xcb4b16, 0x586e75,
    0x657b83, 0x839496, 0x6c71c4, 0x93a1a1, 0xfdf6e3,
  ],
}
const WHITE = 0xffffff
const BLACK = 0x000000
/** WCAG 2.1, success criterion 1.4.3. */
const LEAST = 4.5
/** None of the 256 colours is a yellow with 4.5 on both. The nearest has 3.8 on white and 5.5 on black. */
const LEAST_OF_YELLOW = 3.8

/** What the palette shows for a number: 16 of its own, then xterm's cube of 6 x 6 x 6 and 24 grays, which no scheme changes. */
function shown(index: number, palette: readonly Rgb[]): Rgb {
  if (index < 16) return palette[index]!
  if (index >= 232) return (8 + (index - 232) * 10) * 0x010101
  const level = (step: number) => (step === 0 ? 0 : 55 + step * 40)
  const cube = index - 16
  return (level(Math.floor(cube / 36)) << 16) | (level(Math.floor(cube / 6) % 6) << 8) | level(cube % 6)
}

function luminance(colour: Rgb): number {
  const linear = (byte: number) => {
    const part = byte / 255
    return part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4
  }
  return 0.2126 * linear((colour >> 16) & 255) + 0.7152 * linear((colour >> 8) & 255) + 0.0722 * linear(colour & 255)
}

function contrast(a: Rgb, b: Rgb): number {
  const [light = 0, dark = 0] = [luminance(a), luminance(b)].sort((one, other) => other - one)
  return (light + 0.05) / (dark + 0.05)
}

const coloured = Object.keys(COLOURS) as Colour[]

describe.each(Object.entries(PALETTES))('the colours of the theme on %s', (_name, palette) => {
  it.each(coloured)('%s can be read, on white and on black', (name) => {
    const { text, paper } = COLOURS[name]
    const papers = paper === null ? [WHITE, BLACK] : [shown(paper, palette)]
    for (const under of papers)
      expect(contrast(shown(text, palette), under)).toBeGreaterThanOrEqual(name === 'yellow' ? LEAST_OF_YELLOW : LEAST)
  })
})

it('only red is red in tmux with 16 colours', () => {
  // The table of tmux (colour_256to16) makes red of a colour that has more red than green and blue.
  const looksRed = (colour: Rgb) => colour >> 16 > Math.max((colour >> 8) & 255, colour & 255)
  const reds = (Object.keys(COLOURS) as Colour[]).filter((name) =>
    colourSequences(name).some(([set]) => looksRed(shown(Number(set.split(';')[2]), []))),
  )
  expect(reds).toEqual(['red', 'whiteOnRed'])
})

describe('contrast', () => {
  it('is what WCAG 2.1 says, and bare yellow and cyan of every scheme fail on white', () => {
    expect(contrast(BLACK, WHITE)).toBeCloseTo(21)
    expect(contrast(0x777777, WHITE)).toBeCloseTo(4.48, 2)
    for (const palette of Object.values(PALETTES))
      for (const index of [3, 6]) expect(contrast(palette[index]!, WHITE)).toBeLessThan(LEAST)
  })
})
