import * as fc from 'fast-check'
import { marked, type Token } from 'marked'
import { expect, it } from 'vitest'
import { terminalText } from '../../src/lib/text/terminal-text.js'
import { facts } from '../../src/views/document.js'
import { documentMarkdown, markdownText } from '../../src/views/render.js'

/** What a reader sees of a cell, if all of it is plain text; else the kinds of tokens in it. */
function shown(tokens: readonly Token[]): string {
  return tokens
    .map((token) => (token.type === 'text' || token.type === 'escape' ? token.text : `<${token.type}>`))
    .join('')
}

function cellsOf(markdown: readonly string[]): string[] {
  const table = marked.lexer(markdown.join('\n')).find((token) => token.type === 'table')
  if (table?.type !== 'table') throw new Error('no table')
  return (table as { rows: { tokens: Token[] }[][] }).rows.flat().map(({ tokens }) => shown(tokens))
}

/** marked leaves the entities that we write for `:`, `.` and `@` to the browser. */
const seen = (text: string) => text.replace(/&#(58|46|64);/g, (_, code) => String.fromCharCode(Number(code)))

it('shows every text from a cluster as it is: no table, link, picture or HTML begins in it', async () => {
  const dangerous = fc.constantFrom(
    ...['|', '\\', '`', '*', '__', '[a](http://b)', '![x](y)', '<b>', '<script>', '&amp;', '&#124;', '~~', '#', '\n'],
    ...['https://evil.example', 'www.evil.example', 'a@evil.example', '{{', '$x$', '- ', '\\|', ' ', 'a'],
  )
  const text = fc.array(dangerous, { minLength: 1, maxLength: 8 }).map((parts) => `x${parts.join('')}x`)
  await fc.assert(
    fc.property(text, text, (first, second) => {
      const markdown = documentMarkdown(facts([first, second]))
      expect(cellsOf(markdown).map(seen)).toEqual([first, second].map((one) => terminalText(one)))
    }),
  )
})

it('leaves names as people write them readable', () => {
  expect(markdownText('orders-1 on kafka-2.eu')).toBe('orders-1 on kafka-2.eu')
  expect(markdownText('__consumer_offsets-3')).toBe('\\_\\_consumer\\_offsets-3')
})
