/** A Markdown table. Cells are not padded, so that one changed row is one changed line. */
export function table(header: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [line(header), line(header.map(() => '---')), ...rows.map(line)].join('\n')
}

export function code(text: string): string {
  return `\`${text}\``
}

export function fenced(language: string, text: string): string {
  return `\`\`\`${language}\n${text}\n\`\`\``
}

const REGION = /^(<!-- generated: (.+) -->\n)[\s\S]*?^(<!-- end -->)$/gm

/** What the regions of a page ask for: the words of each `<!-- generated: ... -->`. */
export function requestsOf(page: string): string[] {
  return Array.from(page.matchAll(REGION), ([, , request = '']) => request)
}

/** The page with the contents of each region replaced. */
export function filled(page: string, contentsOf: (request: string) => string): string {
  return page.replace(REGION, (_, start, request, end) => `${start}\n${contentsOf(request)}\n\n${end}`)
}

/** The first column of the hand-written table below `<!-- checked: REQUEST -->`, by request. */
export function checkedTables(page: string): Map<string, string[]> {
  const tables = page.matchAll(/^<!-- checked: (.+) -->\n\n((?:\|.*\n)+)/gm)
  return new Map(
    Array.from(tables, ([, request = '', rows = '']) => [
      request,
      rows.split('\n').flatMap((row) => row.split('|')[1]?.match(/(?<=`)\w+(?=`)/g) ?? []),
    ]),
  )
}

/** The camelCase names that the hand-written text of a page puts in backticks and that no region has. */
export function staleNames(page: string): string[] {
  const generated = new Set(Array.from(page.matchAll(REGION), ([region]) => region.match(/\w+/g) ?? []).flat())
  const named = page.replace(REGION, '').match(/(?<=`(?:\w+\.)*)[a-z]+[A-Z]\w*(?=[`.:])/g) ?? []
  return named.filter((name) => !generated.has(name))
}
