import { readFile, writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import type { KafkaLine } from './lines.js'

const DOCUMENT = fileURLToPath(new URL('../../../docs/reference/compatibility.md', import.meta.url))

/** What is proven of each line, in the order of the document's columns. */
const COLUMNS = ['reading', 'election', 'salvage', 'failed directory', 'emptied leader', 'guided recovery'] as const
export type Column = (typeof COLUMNS)[number]
/** yes, or why not. */
export type Proven = Readonly<Record<Column, string>>

/** Writes these lines into the table of docs/reference/compatibility.md, with today's date; rows of other lines stay. Newest first. */
export async function recordCompatibility(results: ReadonlyMap<KafkaLine, Proven>): Promise<void> {
  const text = await readFile(DOCUMENT, 'utf8')
  const lines = text.split('\n')
  const first = lines.findIndex((line) => line.startsWith('| Kafka | mode')) + 2
  const after = lines.findIndex((line, index) => index >= first && !line.startsWith('|'))
  const rows = new Map(lines.slice(first, after).map((row) => [keyOf(cellsOf(row)), cellsOf(row)]))
  const today = new Date().toISOString().slice(0, 10)
  for (const [{ version, mode }, proven] of results) {
    const cells = [version, mode === 'kraft' ? 'KRaft' : 'ZooKeeper', ...COLUMNS.map((column) => proven[column]), today]
    rows.set(keyOf(cells), cells)
  }
  const sorted = [...rows.values()].sort((a, b) => keyOf(b).localeCompare(keyOf(a), 'en', { numeric: true }))
  const header = ['Kafka', 'mode', ...COLUMNS, 'tested']
  const widths = header.map((title, column) =>
    Math.max(title.length, ...sorted.map((cells) => cells[column]?.length ?? 0)),
  )
  const line = (cells: readonly string[]) =>
    `| ${widths.map((width, column) => (cells[column] ?? '').padEnd(width)).join(' | ')} |`
  const table = [line(header), line(widths.map((width) => '-'.repeat(width))), ...sorted.map(line)]
  await writeFile(DOCUMENT, [...lines.slice(0, first - 2), ...table, ...lines.slice(after)].join('\n'))
}

const cellsOf = (row: string): string[] =>
  row
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim())

/** KRaft after ZooKeeper of the same version. */
const keyOf = ([version = '', mode = '']: readonly string[]): string => `${version} ${mode === 'KRaft' ? 1 : 0}`
