import { describe, expect, it } from 'vitest'
import { displayWidth } from '../../src/lib/text/display-width.js'
import { facts, section, sentences, table } from '../../src/views/document.js'
import type { Column } from '../../src/views/layout/columns.js'
import { glyphsFor } from '../../src/views/layout/glyphs.js'
import { plainText } from '../../src/views/lines.js'
import { documentLines, documentMarkdown, documentText } from '../../src/views/render.js'

const LONG = `orders.${'x'.repeat(150)}-12`
const COLUMNS: Column<[string, number]>[] = [
  { title: 'PARTITION', cut: 'middle', cell: ([name]) => name },
  { title: 'OFFSETS', align: 'right', cell: ([, offsets]) => String(offsets) },
]
const rows = (length: number) => Array.from({ length }, (_, index): [string, number] => [`t-${index}`, index])
const text = (document: Parameters<typeof documentText>[0], width: number | null, all = false) =>
  documentText(document, { width, all }).map(plainText)

describe('a document', () => {
  const document = section(
    'Election',
    facts(['Truncated', '12 offsets, all of which are saved in the folder of this incident'], null),
    sentences(['Broker 1 is down.', null]),
    table(COLUMNS, [[LONG, 12]]),
    [{ command: ['kafka-recovery', 'salvage', 'show', "it's"] }],
  )

  it('fits a terminal, and keeps the end of a long name', () => {
    const lines = text(document, 40)
    expect(Math.max(...lines.map(displayWidth))).toBeLessThanOrEqual(40)
    expect(lines.join('\n')).toMatch(/^orders\.x+\.\.\.x+-12 +12$/m)
    expect(lines).toContain('Truncated  12 offsets, all of which are')
  })

  it('is whole in a pipe', () => {
    expect(text(document, null)).toEqual([
      'Election',
      'Truncated  12 offsets, all of which are saved in the folder of this incident',
      'Broker 1 is down.',
      `${'PARTITION'.padEnd(LONG.length)}  OFFSETS`,
      `${LONG}       12`,
      "  kafka-recovery salvage show 'it'\\''s'",
    ])
  })

  it('shortens a long table unless every row is wanted', () => {
    expect(text(table(COLUMNS, rows(25)), 80).at(-1)).toBe('--all lists 15 more rows')
    expect(text(table(COLUMNS, rows(25)), 80, true)).toHaveLength(26)
    const summary = () => sentences(['25 partitions'])
    expect(text(table(COLUMNS, rows(25), summary), 80)).toEqual(['25 partitions'])
  })

  it('makes only the cells of the lines that are shown', () => {
    const asked: number[] = []
    const column: Column<[string, number]> = { title: 'N', min: 8, want: 8, cell: ([, n]) => `${asked.push(n)}` }
    const page = { width: 80, all: true, glyphs: glyphsFor({ unicode: true }) }
    documentLines(table([column], rows(100_000)), page)[501]?.()
    expect(asked).toEqual([500])
  })

  it('keeps the text of a cluster as text in Markdown', () => {
    const hostile = [...sentences(['1. [a](http://b) <i>']), ...table(COLUMNS, [['a|b', 1]])]
    expect(documentMarkdown(hostile)).toEqual([
      '1\\. \\[a\\](http&#58;//b) \\<i\\>',
      '',
      '| partition | offsets |',
      '| --- | --- |',
      '| a\\|b | 1 |',
    ])
  })
})
