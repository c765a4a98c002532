import fc from 'fast-check'
import { expect, it } from 'vitest'
import { dialogContent } from '../../../src/console/components/dialog.js'
import { lookFor } from '../../../src/console/components/look.js'
import { lineOf } from '../../../src/console/state/line-edit.js'
import { plainText } from '../../../src/views/layout/line.js'

// What has to be known before something is confirmed can be read whole, on the smallest screen.

const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })

it('every line of a question can be scrolled to; the label and the line that is typed always show, within the height', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 40 }), fc.integer({ min: 6, max: 24 }), (length, height) => {
      const body = Array.from({ length }, (_, index) => `line ${index}.`)
      const question = { label: 'Type: elect 1 x', body, expected: 'elect 1 x', initial: '' }
      const window = { top: 0 }
      const seen = new Set<string>()
      for (let step = 0; step <= length; step += 1) {
        const view = { question, edit: lineOf('elec'), note: null, window }
        const dialog = dialogContent(view, 60, height + 1, look)
        const lines = [...dialog.lines, dialog.footer].map(plainText)
        // The top border is the one row more.
        expect(lines.length).toBeLessThanOrEqual(height)
        expect(lines.slice(-3)).toEqual(['Type: elect 1 x', '> elec_', expect.stringContaining('enter: confirm')])
        for (const line of lines) seen.add(line)
        const below = lines.find((line) => line.includes('more lines (down)'))
        const shown = lines.filter((line) => line.startsWith('line ')).length
        if (below !== undefined) expect(below).toBe(`↓ ${length - window.top - shown} more lines (down)`)
        else if (length > 0) expect(lines).toContain(`line ${length - 1}.`)
        window.top += 1
      }
      expect(body.filter((line) => !seen.has(line))).toEqual([])
      // Whatever it was moved to, it comes back with the first key.
      expect(window.top).toBeLessThanOrEqual(length + 1)
    }),
  )
})
