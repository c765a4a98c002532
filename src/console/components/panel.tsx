import { Box } from 'ink'
import { type ReactNode, useContext } from 'react'
import { cutLine, type Line, lineWidth, span, spansOf } from '../../views/layout/line.js'
import { LookContext } from '../terminal/look.js'
import { Area, Room, type Size } from '../terminal/screen.js'
import { TextLine } from './line.js'

/** The columns and rows that a panel's border and padding take up. */
export const FRAME: Size = { width: 4, height: 2 }

interface PanelProps {
  readonly title: Line
  readonly footer?: Line
  /** The height in rows, including the border. */
  readonly height: number
  readonly children: ReactNode
}

/** A box with its title in the upper border, and a remark in the lower one. */
export function Panel({ title, footer = '', height, children }: PanelProps) {
  const { isUnicode, glyphs } = useContext(LookContext)
  const { width } = useContext(Room)
  const [topLeft, topRight, bottomLeft, bottomRight] = glyphs.corners
  return (
    <>
      <Border text={typeof title === 'string' ? [span('title', title)] : title} left={topLeft} right={topRight} />
      <Box
        borderStyle={isUnicode ? 'round' : 'classic'}
        borderTop={false}
        borderBottom={false}
        borderDimColor
        paddingX={1}
        flexShrink={0}
      >
        <Area width={width - FRAME.width} height={height - FRAME.height}>
          {children}
        </Area>
      </Box>
      <Border text={footer} left={bottomLeft} right={bottomRight} />
    </>
  )
}

function Border({ text, left, right }: { readonly text: Line; readonly left: string; readonly right: string }) {
  const { glyphs, isSpoken } = useContext(LookContext)
  const { width } = useContext(Room)
  if (isSpoken) return <TextLine line={text} />
  const label = lineWidth(text) === 0 ? [] : [' ', ...spansOf(cutLine(text, width - 6, glyphs.ellipsis)), ' ']
  const rule = glyphs.rule.repeat(width - 3 - lineWidth(label))
  return <TextLine line={[span('muted', left + glyphs.rule), ...label, span('muted', rule + right)]} />
}
