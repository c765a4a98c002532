import * as fc from 'fast-check'
import stringWidth from 'string-width'
import { describe, expect, test } from 'vitest'
import { bytesText } from '../../src/lib/text/bytes.js'
import { lossText } from '../../src/lib/text/wording.js'
import { table } from '../../src/views/document.js'
import type { Column } from '../../src/views/layout/columns.js'
import { plainText } from '../../src/views/lines.js'
import { documentText } from '../../src/views/render.js'

const heads: Column<readonly string[]>[] = [
  { title: 'PARTITION', cut: 'middle', cell: (row) => row[0]! },
  { title: 'END', align: 'right', cell: (row) => row[1]! },
  { title: 'NOTE', cell: (row) => row[2]! },
]
const columns = (of: typeof heads, rows: readonly (readonly string[])[], width: number | null) =>
  documentText(table(of, rows), { width, all: true }).map(plainText)
const long = `${'a'.repeat(245)}-17`

describe('columns', () => {
  test('a pipe gets whole names, a terminal gets them cut in the middle with the partition number kept', () => {
    expect(columns(heads, [[long, '1', 'x']], null)[1]).toContain(long)
    const [, row = ''] = columns(heads, [[long, '1', 'x']], 80)
    expect(row.length).toBeLessThanOrEqual(80)
    expect(row).toMatch(/^a+\.\.\.a+-17 /)
    // However little room there is: without its number a row names no partition.
    const [, narrow = ''] = columns(heads, [[`${'a'.repeat(240)}-1234567`, '1,000,000,000', 'not read']], 40)
    expect(narrow).toMatch(/^a+\.\.\.-1234567 /)
  })

  test('numbers stand right, wide characters take two columns', () => {
    expect(
      columns(
        heads,
        [
          ['名前-0', '5', 'n'],
          ['b-1', '1,000', ''],
        ],
        null,
      ),
    ).toEqual(['PARTITION    END  NOTE', '名前-0         5  n', 'b-1        1,000'])
  })

  test('no line is wider than the terminal where names can be cut, and nothing else is lost', async () => {
    const row = fc.tuple(fc.string({ maxLength: 249 }), fc.nat().map(String), fc.constantFrom('', 'note'))
    await fc.assert(
      fc.property(fc.array(row, { minLength: 1, maxLength: 5 }), fc.integer({ min: 40, max: 200 }), (rows, width) => {
        const lines = columns(heads, rows, width)
        expect(lines).toHaveLength(rows.length + 1)
        lines.forEach((line, index) => {
          expect(stringWidth(line)).toBeLessThanOrEqual(width)
          expect(line).toContain(rows[index - 1]?.[1] ?? 'END')
        })
      }),
    )
  })
})

test('a loss is never a bare number while a replica is unread', () => {
  expect(lossText({ known: null, atLeast: 0 })).toBe('0 + ?')
  expect(lossText({ known: null, atLeast: 1361 })).toBe('1,361 + ?')
  expect(lossText({ known: 361, atLeast: 361 })).toBe('361')
})

test.each([
  [0, '0 B'],
  [1023, '1,023 B'],
  [1024, '1.0 KiB'],
  [1536 * 1024, '1.5 MiB'],
])('%j bytes: %s', (bytes, text) => {
  expect(bytesText(bytes)).toBe(text)
})
