import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, it } from 'vitest'

const ROOMS = ['src', 'test', 'docs', 'build', 'bin', '.ci', '.github']
const files = [
  ...ROOMS.flatMap((room) => readdirSync(room, { recursive: true }).map((name) => join(room, String(name)))),
  ...readdirSync('.').filter((name) => /\.(md|json|ts)$/.test(name) && name !== 'package-lock.json'),
].filter((path) => /\.(tsx?|m?js|md|sh)$|^\.ci\/run$/.test(path) && !path.startsWith('test/cases/'))

const EXEMPT = ['test/docs/outside.test.ts']
/** Code of node-forge, and the file of librdkafka that a list was taken from. */
const NOT_A_DOCUMENT = new Set(['forge.md', 'CONFIGURATION.md'])

/** Documents that `text` names and that this repository does not have. */
function missingIn(text: string, documents: ReadonlySet<string>): string[] {
  const named = [...text.matchAll(/[\w./-]*\b[\w-]+\.md\b/g)].map(([name]) => name)
  const missing = named.filter((name) => !existsSync(name) && !documents.has(basename(name)))
  const outside = text.match(/kafka-facts|\.\.\/shared\b|\/work\/shared/g) ?? []
  return [...missing, ...outside].filter((name) => !NOT_A_DOCUMENT.has(name))
}

describe('documents that are named', () => {
  const documents = new Set(files.filter((path) => path.endsWith('.md')).map((path) => basename(path)))

  it('are found missing when the repository does not have them', () => {
    expect(missingIn('see design.md, docs/safety.md, kafka-facts', documents)).toEqual(['design.md', 'kafka-facts'])
  })

  it('are all in the repository', () => {
    const missing = files
      .filter((path) => !EXEMPT.includes(path) && existsSync(path))
      .flatMap((path) => missingIn(readFileSync(path, 'utf8'), documents).map((name) => `${path}: ${name}`))
    expect(missing).toEqual([])
  })
})
