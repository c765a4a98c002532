import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { documents, root } from '../documents.js'
import { keysReference } from './keys.js'
import { checkedTables, fenced, filled, requestsOf, staleNames } from './markdown.js'
import { optionsReference } from './options.js'
import { namesIn, type Shape } from './shape.js'
import { shapePrinter } from './shared-shapes.js'
import { openSourceTypes, type SourceTypes } from './source-types.js'

const read = (path: string): string => readFileSync(join(root, path), 'utf8')

const JSON_PAGE = 'docs/reference/json.md'
const FILES_PAGE = 'docs/reference/files.md'

let types: SourceTypes
let printer: ReturnType<typeof shapePrinter>
beforeAll(() => {
  types = openSourceTypes()
  const wordOf = (request: string): string => /([a-z]+)[\w-]*\.ts/.exec(request)?.[1] ?? ''
  const requests = requestsOf(read(JSON_PAGE) + read(FILES_PAGE))
  printer = shapePrinter(
    requests.flatMap((request) => shapesOf(request).map((shape) => [wordOf(request), shape] as const)),
  )
})
afterAll(() => types?.close())

/** `FILE NAME` is a declaration; `FILE` alone is what the file prints with --json. */
function shapesOf(request: string): Shape[] {
  const [path = '', name] = request.split(' ')
  if (!path.startsWith('src/')) return []
  return name === undefined ? types.printed(path) : [types.named(path, name)]
}

function generated(page: string): string {
  const definitionsOf = (text: string): string[] => printer.definitions(requestsOf(text).flatMap(shapesOf))
  return filled(page, (request) => {
    if (request === 'options') return optionsReference()
    if (request === 'keys') return keysReference()
    if (request === 'shared shapes') return fenced('ts', definitionsOf(page).join('\n'))
    if (request === 'further shapes') {
      const known = definitionsOf(read(JSON_PAGE))
      const further = definitionsOf(page).filter((definition) => !known.includes(definition))
      return fenced('ts', further.join('\n'))
    }
    const shapes = shapesOf(request)
    if (shapes.length === 0) throw new Error(`nothing can be generated for "${request}"`)
    return fenced('ts', [...new Set(shapes.map(printer.print))].join('\n// or\n'))
  })
}

function rowProblems(page: string): string[] {
  return [...checkedTables(page)].flatMap(([request, rows]) => {
    const names = shapesOf(request).flatMap(namesIn)
    return [
      ...names.filter((name) => !rows.includes(name)).map((name) => `${request}: add a row for ${name}`),
      ...rows.filter((row) => !names.includes(row)).map((row) => `${request}: remove the row of ${row}`),
    ]
  })
}

describe('the references', () => {
  it.each(documents.filter((path) => requestsOf(read(path)).length > 0))('%s matches the sources', async (path) => {
    await expect(generated(read(path)), `${path} is out of date: run "npm run references"`).toMatchFileSnapshot(
      join(root, path),
    )
  })

  it('have a row for every code and key, and no other row', () => {
    expect(documents.flatMap((path) => rowProblems(read(path)))).toEqual([])
  })

  it('have every JSON document that a command prints', () => {
    const printing = readdirSync(join(root, 'src/cli'), { recursive: true })
      .map((name) => `src/cli/${name}`)
      .filter((path) => path.endsWith('.ts') && /output\.document/.test(read(path)))
    const requests = requestsOf(read(JSON_PAGE))
    expect(printing.length).toBeGreaterThan(20)
    expect(
      printing.filter((path) => !requests.includes(path)),
      'add a region to docs/reference/json.md',
    ).toEqual([])
  })

  it.each(['json.md', 'files.md'])('%s explains only keys that exist', (name) => {
    expect(staleNames(generated(read(`docs/reference/${name}`)))).toEqual([])
  })
})

describe('the check', () => {
  it('notices an option that a page lacks', () => {
    const page = generated('<!-- generated: options -->\n<!-- end -->\n')
    const lacking = page.replace(/^\| `--until-healthy`.*\n/m, '')
    expect(lacking).not.toBe(page)
    expect(generated(lacking)).toBe(page)
  })

  it('notices a missing row and a stale one', () => {
    const request = 'src/kafka/replication/planning-context.ts Strategy'
    expect(rowProblems(`<!-- checked: ${request} -->\n\n| code |\n| --- |\n| \`rank\` |\n| \`oldest\` |\n`)).toEqual([
      `${request}: add a row for longest-log`,
      `${request}: remove the row of oldest`,
    ])
  })

  it('notices a key that is explained and does not exist', () => {
    const page =
      '`logDir` and `cluster.oldKey`\n<!-- generated: src/cli/json/steps-json.ts StepJson -->\n<!-- end -->\n' +
      '<!-- generated: shared shapes -->\n<!-- end -->\n'
    expect(staleNames(generated(page))).toEqual(['oldKey'])
  })
})
