import { commandLines, commandText } from '../lib/text/command-text.js'
import { displayWidth } from '../lib/text/display-width.js'
import { terminalText } from '../lib/text/terminal-text.js'
import { counted } from '../lib/text/wording.js'
import type { Block, Document, Fact, Table } from './document.js'
import { EXAMPLES, listsEach } from './grouping.js'
import { tableLayout } from './layout/columns.js'
import { pad } from './layout/cut.js'
import { type Glyphs, glyphsFor } from './layout/glyphs.js'
import { type Line, plainText, span, spansOf, tokenOf } from './layout/line.js'
import { wrapped } from './layout/sentence.js'
import { wrapSentence } from './layout/wrap.js'
import type { TextLine } from './lines.js'

export interface Page {
  /** The width in columns. Null means a pipe or a file, where nothing is wrapped or shortened. */
  readonly width: number | null
  /** Whether long tables show every row. */
  readonly all: boolean
  readonly glyphs: Glyphs
}

/** The lines of a document as functions, so that a table row is rendered only when it is shown. */
export function documentLines(document: Document, page: Page): (() => Line)[] {
  return document.flatMap((block, index): (() => Line)[] => {
    if ('table' in block) return tableLines(block.table, page)
    const lines = 'heading' in block && index > 0 ? ['', ...linesOf(block, page)] : linesOf(block, page)
    return lines.map((line) => () => line)
  })
}

function linesOf(block: Exclude<Block, { readonly table: Table }>, { width }: Page): Line[] {
  if ('line' in block) return [block.line]
  if ('command' in block) return commandLines(block.command, width).map((text): Line => [span('key', text)])
  if ('facts' in block) return factLines(block.facts, width)
  const text = 'heading' in block ? { sentence: block.heading, token: 'title' as const } : block
  return width === null ? [[span(text.token ?? 'plain', text.sentence)]] : wrapped(text, width)
}

function factLines(facts: readonly Fact[], width: number | null): Line[] {
  const indent = Math.max(...facts.map(([label]) => displayWidth(terminalText(label)))) + 2
  return facts.flatMap(([label, text, token = 'plain']) =>
    (width === null ? [text] : wrapSentence(text, width - indent)).map(
      (part, index): Line => [span('muted', pad(index === 0 ? label : '', indent, 'left')), span(token, part)],
    ),
  )
}

function tableLines({ length, columns, summary }: Table, page: Page): (() => Line)[] {
  const isWhole = listsEach(length, page.all)
  if (!isWhole && summary !== undefined) return documentLines(summary(), page)
  const indexes = Array.from({ length: isWhole ? length : EXAMPLES }, (_, index) => index)
  const layout = tableLayout(columns, indexes, page.width, page.glyphs)
  const rest = (): Line => [span('muted', `--all lists ${counted(length - EXAMPLES, 'more row')}`)]
  return [() => layout.titles, ...indexes.map((index) => () => layout.row(index)), ...(isWhole ? [] : [rest])]
}

/** Renders a document for stdout or stderr. It uses ASCII, because the text ends up in scripts and logs. */
export function documentText(document: Document, page: Omit<Page, 'glyphs'>): TextLine[] {
  return documentLines(document, { ...page, glyphs: glyphsFor({ unicode: false }) }).map((make): TextLine => {
    const line = make()
    const text = plainText(line).trimEnd()
    const tokens = spansOf(line).map(tokenOf)
    if (tokens.every((token) => token === 'key')) return { text, look: 'command' }
    return tokens.every((token) => token === 'danger') ? { text, look: 'alarm' } : text
  })
}

/** GitHub Flavored Markdown, with every row. A heading at the start is the title. */
export function documentMarkdown(document: Document): string[] {
  return document.flatMap((block, index) => [...(index === 0 ? [] : ['']), ...markdownOf(block, index === 0)])
}

function markdownOf(block: Block, isFirst: boolean): string[] {
  if ('heading' in block) return [`${isFirst ? '#' : '##'} ${markdownText(block.heading)}`]
  // An indented code block cannot be closed by anything that the command holds.
  if ('command' in block) return [`    ${terminalText(commandText(block.command))}`]
  if ('facts' in block) {
    const rows = block.facts.map(([label, text]) => [label, text])
    return markdownTable(['', ''], rows)
  }
  if ('table' in block) {
    const { length, columns } = block.table
    const rows = Array.from({ length }, (_, index) => columns.map(({ cell }) => plainText(spansOf(cell(index, null)))))
    const titles = columns.map(({ title }) => title.toLowerCase())
    return markdownTable(titles, rows)
  }
  // At the start of a paragraph, a dash, a plus or a number would begin a list.
  const paragraph = markdownText('line' in block ? plainText(block.line) : block.sentence).trim()
  return [paragraph.replace(/^[-+]/, '\\$&').replace(/^(\d+)([.)])(?= )/, '$1\\$2')]
}

function markdownTable(titles: readonly string[], rows: readonly (readonly string[])[]): string[] {
  const row = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`
  return [
    row(titles.map(markdownText)),
    row(titles.map(() => '---')),
    ...rows.map((cells) => row(cells.map(markdownText))),
  ]
}

/**
 * Escapes text for Markdown, including table cells, because names and errors come from the cluster. The result cannot
 * form HTML, a link, an image, an entity or emphasis, and addresses are not autolinked.
 */
export function markdownText(text: string): string {
  return terminalText(text)
    .replace(/[\\`*_{}[\]<>|~&#!$]/g, '\\$&')
    .replace(/:(?=\/\/)|(?<=www)\.|@/gi, (character) => `&#${character.charCodeAt(0)};`)
}
