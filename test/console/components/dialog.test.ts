import fc from 'fast-check'
import { expect, it } from 'vitest'
import { dialogFor } from '../../../src/console/components/dialog.js'
import { lookFor } from '../../../src/console/components/look.js'
import { lineOf } from '../../../src/console/state/line-edit.js'
import { table } from '../../../src/views/document.js'
import { plainText } from '../../../src/views/layout/line.js'

// What has to be known before something is confirmed can be read whole, on the smallest screen.

const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })
const OPEN = { kind: 'question', id: 1, armed: true, note: null } as const

it('every line of a question can be scrolled to; the label and the line that is typed always show, within the height', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 6, max: 24 }), (length, height) => {
      const body = Array.from({ length }, (_, index) => `line ${index}.`)
      const question = { label: 'Type: elect 1 x', body, expected: 'elect 1 x', initial: '' }
      const window = { top: 0, height: 1 }
      const seen = new Set<string>()
      for (let step = 0; step <= length; step += 1) {
        const view = { ...OPEN, question, edit: lineOf('elec'), window }
        const dialog = dialogFor(view, 60, look).within(height + 1)
        const lines = [...dialog.lines, dialog.footer ?? ''].map(plainText)
        // The top border is the one row more.
        expect(lines.length).toBeLessThanOrEqual(height)
        expect(lines.slice(-3)).toEqual(['Type: elect 1 x', '> elec_', expect.stringContaining('enter confirm')])
        for (const line of lines) seen.add(line)
        const below = lines.find((line) => line.includes('more (down)'))
        const shown = lines.filter((line) => line.startsWith('line ')).length
        if (below !== undefined) expect(below).toContain(`↓ ${length - window.top - shown} more (down)`)
        else if (length > 0) expect(lines).toContain(`line ${length - 1}.`)
        window.top += 1
      }
      expect(body.filter((line) => !seen.has(line))).toEqual([])
      // Whatever it was moved to, it comes back with the first key.
      expect(window.top).toBeLessThanOrEqual(length + 1)
    }),
  )
})

it('totals, risks and column titles stay while a table of 200,000 rows scrolls, and only visible rows are made', () => {
  let cells = 0
  const cell = (row: number): string => {
    cells += 1
    return `t-${row}`
  }
  const rows = Array.from({ length: 200_000 }, (_, index) => index)
  const body = [
    { sentence: 'Truncates 221,959 offsets.' },
    { heading: 'Worst first' },
    ...table([{ title: 'PARTITION', min: 10, want: 10, cell }], rows),
  ]
  const question = { label: 'Type: elect', body, expected: 'elect', initial: '' }
  const open = { ...OPEN, question, edit: lineOf(''), window: { top: 1000, height: 1 } }
  const { lines } = dialogFor(open, 80, look).within(10)
  expect(lines.map((line) => plainText(line).replaceAll('─', '').trim())).toEqual([
    'Truncates 221,959 offsets.',
    'Worst first',
    'PARTITION',
    't-1000',
    't-1001',
    '↓ 198,998 more (down)  ↑ 1,000 above (up)',
    'Type: elect',
    '> _',
  ])
  expect(cells).toBe(2)
})
