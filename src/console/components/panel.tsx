import { Box, type BoxProps, useIsScreenReaderEnabled } from 'ink'
import { createElement, type ReactElement, useMemo } from 'react'
import { LOWER_BOUND } from '../../lib/text/wording.js'
import type { Token } from '../../views/layout/line.js'
import { cutLine, type Line, lineWidth, plainText, span, spansOf } from '../../views/layout/line.js'
import { Lines } from './lines.js'
import { type Look, useLook } from './look.js'
import { firstShown, withMore } from './section.js'

/** Rows, and columns, that the borders of a panel take. */
export const PANEL_EDGES = 2
/** Columns of a border that its title or footer cannot use. */
const AROUND_LABEL = 5

/** The colour of a border. */
export type Tone = Extract<Token, 'muted' | 'key' | 'ok' | 'warning' | 'offline'>

export interface PanelProps {
  readonly title: Line
  /** Borders included. */
  readonly width: number
  readonly height: number
  readonly tone?: Tone
  /** Made for `panelColumns(width)`. Those that do not fit are left out. */
  readonly lines?: readonly Line[]
  /** Stands in the bottom border. */
  readonly footer?: Line
}

/** The narrowest screen has no columns to spare for padding, so a panel across it has none. */
function paddingOf(width: number): number {
  return width >= 60 && width < 62 ? 0 : 1
}

/** Columns inside a panel of this width. */
export function panelColumns(width: number): number {
  return width - PANEL_EDGES - 2 * paddingOf(width)
}

/** Rows inside a panel of this height. */
export function panelRows(height: number): number {
  return Math.max(0, height - PANEL_EDGES)
}

/** A box with a title in its border. Where the screen is spoken or only scrolls, it is a heading and its lines. */
export function Panel({ title, width, height, tone = 'muted', lines = [], footer = '' }: PanelProps): ReactElement {
  const look = useLook()
  // Ink's `borderColor` asks the process for colour support, so the theme styles the character instead.
  const side = look.theme.style(tone, look.glyphs.vertical)
  // Ink 6.8 forgets `borderTop={false}` when `borderStyle` changes. So the object is kept, and a new side is a new Box.
  const borders = useMemo(() => sideBorders(side), [side])
  const heading = typeof title === 'string' ? [span('title', title)] : title
  const shown = lines.slice(0, panelRows(height))
  if (useIsScreenReaderEnabled() || !look.profile.addressable) {
    return (
      <Box flexDirection="column" width={width} flexShrink={0}>
        <Lines lines={[heading, ...shown]} width={width} />
        <Lines lines={footer === '' ? [] : [footer]} width={width} />
      </Box>
    )
  }
  const [topLeft, topRight, bottomLeft, bottomRight] = look.glyphs.corners
  return (
    <Box flexDirection="column" width={width} height={height} flexShrink={0}>
      <Lines lines={[edgeLine(topLeft, heading, topRight, width, tone, look)]} width={width} />
      <Box
        key={side}
        flexDirection="column"
        height={panelRows(height)}
        paddingX={paddingOf(width)}
        borderStyle={borders}
        borderTop={false}
        borderBottom={false}
      >
        <Lines lines={shown} width={panelColumns(width)} />
      </Box>
      <Lines lines={[edgeLine(bottomLeft, footer, bottomRight, width, tone, look)]} width={width} />
    </Box>
  )
}

/** A screen's body: rows of panels, from top to bottom. Those of a row follow each other where the screen is spoken or only scrolls. */
export function Panels({ rows }: { readonly rows: readonly (readonly PanelProps[])[] }): ReactElement {
  const flexDirection = useLook().profile.addressable ? 'row' : 'column'
  const explaining = rows.flat().find(canExplainLowerBound)
  // Panels hold no state, so their places are keys enough.
  const drawn = rows.map((row) =>
    createElement(
      Box,
      { flexDirection, flexShrink: 0 },
      ...row.map((panel) =>
        createElement(Panel, panel === explaining ? { ...panel, footer: withLegend(panel) } : panel),
      ),
    ),
  )
  return createElement(Box, { flexDirection: 'column' }, ...drawn)
}

/** Whether the panel shows a lower bound, and its bottom border has room for the legend. */
function canExplainLowerBound(panel: PanelProps): boolean {
  const shown = panel.lines?.slice(0, panelRows(panel.height)) ?? []
  return (
    shown.some((line) => plainText(line).includes(LOWER_BOUND.sign)) &&
    lineWidth(withLegend(panel)) <= panel.width - AROUND_LABEL
  )
}

function withLegend({ footer = '' }: PanelProps): Line {
  return [...spansOf(footer), lineWidth(footer) === 0 ? '' : '  ', span('muted', LOWER_BOUND.legend)]
}

/** A panel on more lines than fit, from `top` on. Its title counts those that are hidden. */
export function ScrollingPanel(props: {
  readonly title: string
  readonly lines: readonly Line[]
  readonly top: number
  readonly width: number
  readonly height: number
}): ReactElement {
  const { title, lines, top, width, height } = props
  const { glyphs } = useLook()
  const room = panelRows(height)
  const first = firstShown(top, lines.length, room)
  const heading = withMore(title, first, lines.length - first - room, glyphs)
  return <Panel title={heading} tone="key" lines={lines.slice(first)} width={width} height={height} />
}

function sideBorders(side: string): NonNullable<BoxProps['borderStyle']> {
  return { left: side, right: side, top: '', bottom: '', topLeft: '', topRight: '', bottomLeft: '', bottomRight: '' }
}

/** Ink's borders cannot hold text, so the top and the bottom are lines. */
function edgeLine(left: string, text: Line, right: string, width: number, tone: Tone, { glyphs }: Look): Line {
  const label =
    lineWidth(text) === 0 ? [] : [' ', ...spansOf(cutLine(text, width - AROUND_LABEL, glyphs.ellipsis)), ' ']
  const rest = glyphs.rule.repeat(Math.max(0, width - 3 - lineWidth(label)))
  return [span(tone, left + glyphs.rule), ...label, span(tone, rest + right)]
}
