import fc from 'fast-check'
import { createElement } from 'react'
import { expect, it } from 'vitest'
import { layoutOf } from '../../../src/console/app/layout.js'
import type { ActionContext } from '../../../src/console/app/screen.js'
import { MIN_VISIBLE_QUESTION_LINES } from '../../../src/console/components/dialog.js'
import { lookFor } from '../../../src/console/components/look.js'
import { PANEL_EDGES } from '../../../src/console/components/panel.js'
import { createRegistry } from '../../../src/console/engine/keys/registry.js'
import { lineOf } from '../../../src/console/state/line-edit.js'
import { newUi, type Overlay } from '../../../src/console/state/ui-state.js'
import { plainText } from '../../../src/views/layout/line.js'

// Proves that alarms, however long, leave room for what is confirmed: its first lines and the text to type are in sight before a key counts.

const look = lookFor({ colours: false, attributes: false, unicode: true, addressable: true, screenReader: false })

it('a question shows its first lines and what is to be typed, whatever the header says', () => {
  fc.assert(
    fc.property(
      fc.nat(30),
      fc.integer({ min: 1, max: 40 }),
      fc.integer({ min: 20, max: 40 }),
      fc.boolean(),
      (headerLines, bodyLines, rows, isLong) => {
        const body = Array.from({ length: bodyLines }, (_, index) => `said ${index}.`)
        const text = isLong ? 'start broker 1234567 with its old disk, as it was found' : 'stop broker 1'
        const question = { label: `Type: ${text}`, body, expected: text, initial: '' }
        const overlay: Overlay = {
          kind: 'question',
          id: 1,
          question,
          edit: lineOf('sto'),
          armed: true,
          note: null,
          window: { top: 0, height: 1 },
        }
        const screen = { id: 's', title: 's', render: () => createElement('p') }
        const layout = layoutOf(
          { ui: { ...newUi('s'), overlay }, data: null, size: { columns: 60, rows } },
          {
            screens: new Map([['s', screen]]),
            registry: createRegistry<ActionContext<null>>([]),
            control: {} as never,
            look,
            header: () => Array.from({ length: headerLines }, (_, index) => `alarm ${index}`),
          },
        )
        const lines = layout.dialog!.lines.map(plainText)
        expect(lines).toEqual(expect.arrayContaining(body.slice(0, MIN_VISIBLE_QUESTION_LINES)))
        expect(lines.join(' ')).toContain(text)
        expect(lines).toContain('> sto_')
        expect(layout.header.length + layout.bodySize.rows + lines.length + PANEL_EDGES).toBe(rows)
        // The header gives way no further than it has to.
        if (layout.header.length < headerLines) expect(layout.bodySize.rows).toBe(0)
      },
    ),
  )
})
