import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { displayWidth } from '../../../src/lib/text/display-width.js'
import { terminalText } from '../../../src/lib/text/terminal-text.js'
import { contentText, recordCells } from '../../../src/salvage/show/record-cells.js'

it.each([
  [null, '(null)'],
  ['', '(empty)'],
  ['order 17', 'order 17'],
  ['{"a":\n1}', '{"a":\\x0a1}'],
  [Buffer.from([0, 5, 0xff, 0x41]), '\\x00\\x05\\xffA'],
  ['\u001b[31mred', '\\x1b[31mred'],
  ['0123456789abcdefghij0123456789', '0123456789abcdefghij... (30 bytes)'],
  ['ééééééééééééééééééééé', 'éééééééééééééééééééé... (42 bytes)'],
])('%j is shown as %s', (content, text) => {
  expect(contentText(content === null ? null : Buffer.from(content as string), 20)).toBe(text)
})

it('is safe for a terminal and bounded, whatever the bytes are', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array({ maxLength: 400 }), fc.string({ unit: 'binary' })), (content) => {
      const text = contentText(Buffer.from(content as string), 30)
      expect(terminalText(text)).toBe(text)
      expect(displayWidth(text)).toBeLessThanOrEqual(30 + '... (400 bytes)'.length + 5)
    }),
  )
})

it('shows a time that is no date as the number that it is', () => {
  const entry = { kind: 'marker', offset: 0, epoch: 0, marks: 'commit' } as const
  expect(recordCells({ ...entry, timestamp: 1.7e18 }).time).toBe('1700000000000000000 ms')
  expect(recordCells({ ...entry, timestamp: 1_700_000_000_042 }).time).toBe('2023-11-14 22:13:20.042')
})
