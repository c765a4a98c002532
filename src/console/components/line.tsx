import { Box, Text } from 'ink'
import { useContext } from 'react'
import { terminalText } from '../../lib/text/terminal-text.js'
import type { Document } from '../../views/document.js'
import { cutLine, type Line, spansOf, textOf, tokenOf } from '../../views/layout/line.js'
import { documentLines } from '../../views/render.js'
import { type Look, LookContext, styleOf } from '../terminal/look.js'
import { Room } from '../terminal/screen.js'

/** One row of the screen. Text from the cluster is escaped here, and what does not fit is cut. */
export function TextLine({ line }: { readonly line: Line }) {
  const look = useContext(LookContext)
  const { width } = useContext(Room)
  return (
    <Box height={1} flexShrink={0}>
      <Text>
        {spansOf(cutLine(line, width, look.glyphs.ellipsis)).map((part, index) => {
          const [token, text] = [tokenOf(part), terminalText(textOf(part))]
          if (token === 'plain') return text
          return (
            // biome-ignore lint/suspicious/noArrayIndexKey: the pieces of a line have no identity and no state
            <Text key={index} {...styleOf(token, look)}>
              {text}
            </Text>
          )
        })}
      </Text>
    </Box>
  )
}

export function Lines({ lines }: { readonly lines: readonly Line[] }) {
  // biome-ignore lint/suspicious/noArrayIndexKey: a line is identified by its row
  return lines.map((line, row) => <TextLine key={row} line={line} />)
}

/** Renders all lines of a document at this width. Use `usePanelLines` for a long one. */
export function linesOf(document: Document, width: number, { glyphs }: Look): Line[] {
  return documentLines(document, { width, all: true, glyphs }).map((make) => make())
}
