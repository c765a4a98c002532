import { createRequire } from 'node:module'
import fc from 'fast-check'
import { expect, it } from 'vitest'
import { updateBytes } from '../../../../src/console/engine/painter/update.js'
import { drawLine, themeFor } from '../../../../src/console/engine/terminal/theme.js'
import { type Line, selectedLine, span, type Token } from '../../../../src/views/layout/line.js'
import { runs } from '../../../runs.js'
import { screenCells } from '../../../terminal/harness/screen-cells.js'

const { Terminal } = createRequire(import.meta.url)('@xterm/headless') as typeof import('@xterm/headless')

const COLUMNS = 40
const theme = themeFor(
  { colours: true, attributes: true, unicode: true, addressable: true, screenReader: false },
  'dark',
)
const piece = fc
  .tuple(
    fc.constantFrom<Token>('plain', 'muted', 'danger', 'ok', 'input', 'caret'),
    fc.constantFrom('│ ', 'orders', ' ', '███'),
  )
  .map(([token, text]) => span(token, text))

async function shownAfter(bytes: string): Promise<unknown> {
  const terminal = new Terminal({ cols: COLUMNS, rows: 1, allowProposedApi: true })
  await new Promise<void>((resolve) => terminal.write(`\x1b[?7l${bytes}\x1b[1;${COLUMNS}Hx`, resolve))
  const cells = screenCells(terminal)
  terminal.dispose()
  return cells
}

it('writing the changed part of a line leaves the same cells and styles as writing it whole', () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.array(piece, { maxLength: 4 }), { minLength: 4, maxLength: 4 }),
      fc.boolean(),
      async ([start = [], old = [], next = [], end = []], isSelected) => {
        const drawn = (line: Line): string[] => [
          drawLine(isSelected ? selectedLine(line, 30) : line, COLUMNS - 1, theme),
        ]
        const [before, after] = [drawn([...start, ...old, ...end]), drawn([...start, ...next, ...end])]
        const updated = updateBytes(null, before, COLUMNS) + updateBytes(before, after, COLUMNS)
        expect(await shownAfter(updated)).toEqual(await shownAfter(updateBytes(null, after, COLUMNS)))
      },
    ),
    { numRuns: runs(200) },
  ))

it('writes only the digit that changed between two borders', () => {
  expect(updateBytes(['│ read 1 s ago │'], ['│ read 2 s ago │'], COLUMNS)).toBe('\x1b[1;8H2')
})
