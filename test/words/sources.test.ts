import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { documents } from '../docs/documents.js'
import { RETIRED, RETIRED_IN_COMMENTS, RETIRED_IN_PRINT, retiredIn } from './glossary.js'
import { type SourceText, textsBelow, textsOf } from './source-texts.js'

const found = (texts: readonly SourceText[], words: typeof RETIRED) =>
  texts.flatMap(({ at, text }) => retiredIn(text, words).map((word) => `${at}: ${word} in: ${text.slice(0, 200)}`))

describe('the words of this project', () => {
  const sources = textsBelow('src')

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
    const lines = documents
      .filter((path) => path !== 'docs/contributing/words.md')
      .flatMap((path) =>
        readFileSync(path, 'utf8')
          // The values of JSON formats stay as they are.
          .replace(/^```ts\n[^`]*/gm, (shape) => shape.replace(/"[^"]*"/g, ''))
          .split('\n')
          .map((text, line) => ({ at: `${path}:${line + 1}`, text })),
      )
    expect(found(lines, [...RETIRED, ...RETIRED_IN_PRINT])).toEqual([])
  })
})
