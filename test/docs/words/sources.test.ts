import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { documents, operatorDocuments } from '../documents.js'
import { RETIRED, RETIRED_FOR_OPERATORS, RETIRED_IN_COMMENTS, RETIRED_IN_PRINT, retiredIn } from './glossary.js'
import { type SourceText, textsBelow, textsOf } from './source-texts.js'

const found = (texts: readonly SourceText[], words: typeof RETIRED) =>
  texts.flatMap(({ at, text }) => retiredIn(text, words).map((word) => `${at}: ${word} in: ${text.slice(0, 200)}`))

function linesOf(path: string): SourceText[] {
  return (
    readFileSync(path, 'utf8')
      // The keys and values of JSON formats stay as they are.
      .replace(/^```ts\n[^`]*/gm, (shape) => shape.replace(/"[^"]*"|\w+\??:/g, ''))
      .split('\n')
      .map((text, line) => ({ at: `${path}:${line + 1}`, text }))
  )
}

const sources = textsBelow('src')

describe('the words of this project', () => {
  it('are found in literals, templates, JSX and comments', () => {
    const source = "// whom\nconst a = ['to begin anew', `it is put back`, 'anew']\nconst b = <p>not begun yet</p>"
    const { texts, comments } = textsOf('a.tsx', source)
    expect(found(texts, RETIRED).map((one) => one.slice(0, 20))).toEqual([
      'a.tsx:2: "anew" (use',
      'a.tsx:2: "put back" ',
      'a.tsx:3: "not begun"',
    ])
    expect(found(comments, RETIRED)).toHaveLength(1)
  })

  it('are used in every text that is printed, help and labels of keys among them', () => {
    expect(sources.texts.length).toBeGreaterThan(1_000)
    expect(found(sources.texts, [...RETIRED, ...RETIRED_IN_PRINT])).toEqual([])
  })

  it('are used in comments of the sources', () => {
    expect(found(sources.comments, [...RETIRED, ...RETIRED_IN_COMMENTS])).toEqual([])
  })

  it('are used in the documents', () => {
    // docs/contributing/words.md lists the retired words themselves.
    const pages = documents.filter((path) => path !== 'docs/contributing/words.md')
    expect(found(pages.flatMap(linesOf), [...RETIRED, ...RETIRED_IN_PRINT])).toEqual([])
  })
})

describe("the operators' words", () => {
  it.each([
    'The election cuts 20 offsets.',
    'CUT (OFFSETS)',
    'Produce the saved records of } again.',
    'saved, produced again',
    'Show the account',
    'the incident record cannot be read',
    'best read: broker 2',
  ])('are missed in: %s', (text) => {
    expect(retiredIn(text, RETIRED_FOR_OPERATORS)).toHaveLength(1)
  })

  it.each([
    'Broker 2 is cut off from the controllers.',
    'JSON keys say `cut`.',
    'run salvage produce again',
    'Producers can produce. Run it again.',
    'every offset is accounted for',
    'the AWS account has no such role',
  ])('leave an ordinary meaning alone: %s', (text) => {
    expect(retiredIn(text, RETIRED_FOR_OPERATORS)).toEqual([])
  })

  it('are needed in the label of an action, and not in its former names', () => {
    const { texts } = textsOf('a.ts', "const a = { label: 'the account', aliases: ['read the account'] }")
    expect(texts.map(({ text }) => text)).toEqual(['the account'])
  })

  it('are used in every text that is printed', () => {
    expect(found(sources.texts, RETIRED_FOR_OPERATORS)).toEqual([])
  })

  it("are used in the operator's pages", () => {
    expect(found(operatorDocuments.flatMap(linesOf), RETIRED_FOR_OPERATORS)).toEqual([])
  })
})
