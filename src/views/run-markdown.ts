import { terminalText } from '../lib/text/terminal-text.js'
import type { RunPart } from './run-parts.js'

/** The parts as GitHub Flavored Markdown: the first is the document's title. */
export function runMarkdown(parts: readonly RunPart[]): string[] {
  return parts.flatMap(({ title, heads, rows }, index) => [
    ...(index === 0 ? [] : ['']),
    `${index === 0 ? '#' : '##'} ${markdownText(title)}`,
    '',
    tableRow(heads),
    tableRow(
      heads.map(() => '---'),
      String,
    ),
    ...rows.map((row) => tableRow(row)),
  ])
}

function tableRow(cells: readonly string[], cellText = markdownText): string {
  return `| ${cells.map(cellText).join(' | ')} |`
}

/**
 * Text that Markdown shows as it is, in a cell of a table: names and errors come from the cluster. No HTML, link, picture, entity or emphasis begins in it, and
 * no address in it becomes a link by itself.
 */
export function markdownText(text: string): string {
  return terminalText(text)
    .replace(/[\\`*_{}[\]<>|~&#!$]/g, '\\$&')
    .replace(/:(?=\/\/)|(?<=www)\.|@/gi, (character) => `&#${character.charCodeAt(0)};`)
}
