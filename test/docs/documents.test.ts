import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { commandsOf, documents, isOurs, operatorDocuments, root } from './documents.js'

// What the documents name is there. Their commands are run by commands.long.test.ts.

/** Run by .ci/run, or whole test runs that a test can not run again. */
const RUN_BY_CI = [
  'npm ci && npm run demo',
  'npm ci && npm test',
  'npm run test:long',
  'npm run test:system',
  'npm run test:kafka',
  'npm run bench',
  'bash .ci/run',
  'bash .ci/run full',
]

it('every command that is no program of ours is run by the check itself', () => {
  const others = documents
    .flatMap(commandsOf)
    .filter((line) => line !== '' && !line.startsWith('#') && !isOurs(line) && !line.startsWith('export '))
  for (const command of others) expect(RUN_BY_CI).toContain(command)
})

it('every file that the documents name is there', () => {
  for (const document of documents) {
    const text = readFileSync(join(root, document), 'utf8')
    for (const [, named, shown] of text.matchAll(
      /`((?:docs|test|src|screenshots|\.ci)\/[A-Za-z0-9_./-]*)`|\]\((?!https:)([^)#]+)[^)]*\)/g,
    )) {
      // A link starts at its document, a name at the root.
      const path = named ?? join(dirname(document), shown ?? '')
      expect(existsSync(join(root, path)), `${path}, named in ${document}`).toBe(true)
    }
  }
})

it('every source that the architecture and the list of rules name is there', () => {
  const sources = ['src', 'test', 'build'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true }).map((name) => `/${folder}/${name}`),
  )
  const named = ['docs/architecture.md', 'docs/contributing/rules.md'].flatMap(
    (page) => readFileSync(join(root, page), 'utf8').match(/(?<![\w*/-])[a-z][\w/.-]*\.tsx?\b/g) ?? [],
  )
  expect(named.length).toBeGreaterThan(50)
  expect(named.filter((path) => !sources.some((source) => source.endsWith(`/${path}`)))).toEqual([])
})

it('the README and the pages directly in docs/ have at most 14,000 words, as wc counts them', () => {
  const pages = documents.filter((path) => path === 'README.md' || dirname(path) === 'docs')
  const words = pages.flatMap((page) => readFileSync(join(root, page), 'utf8').match(/\S+/g) ?? [])
  expect(words.length).toBeLessThanOrEqual(14_000)
})

/** The anchors that GitHub gives the headings of a document. */
function anchorsOf(document: string): string[] {
  const headings = readFileSync(join(root, document), 'utf8').match(/(?<=^#+ ).+/gm) ?? []
  return headings.map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  )
}

it('every link to a heading has its heading', () => {
  const links = documents.flatMap((document) =>
    Array.from(
      readFileSync(join(root, document), 'utf8').matchAll(/\]\(([\w./-]*)#([^)]+)\)/g),
      ([, file, anchor = '']) => ({
        document,
        target: file ? join(dirname(document), file) : document,
        anchor,
      }),
    ),
  )
  expect(links.length).toBeGreaterThan(20)
  expect(links.filter(({ target, anchor }) => !anchorsOf(target).includes(anchor))).toEqual([])
})

it("the README links to every operator's page, and CONTRIBUTING.md to every contributor's", () => {
  const unlinked = documents.filter((document) => {
    const index = document.startsWith('docs/contributing/') ? 'CONTRIBUTING.md' : 'README.md'
    return document !== index && !readFileSync(join(root, index), 'utf8').includes(`](${document}`)
  })
  expect(unlinked).toEqual([])
})

it("the operator's pages call the program by its name", () => {
  expect(operatorDocuments.filter((path) => readFileSync(join(root, path), 'utf8').includes('node bin/'))).toEqual([])
})

it('every script that the documents name is in package.json', () => {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  for (const document of documents) {
    for (const [, script] of readFileSync(join(root, document), 'utf8').matchAll(/npm run ([a-z][a-z:]*)/g)) {
      expect(scripts, `${script}, named in ${document}`).toHaveProperty([script ?? ''])
    }
  }
})
