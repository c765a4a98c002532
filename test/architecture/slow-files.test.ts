import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { SAMPLED_FILES, SLOW_FILES } from '../slow-files.js'
import { parseBelow } from './imports.js'

const parsed = parseBelow('test')

describe('npm run test:slow', () => {
  it('names files that exist, and every file of which npm test runs a sample', () => {
    expect(SLOW_FILES.filter((path) => !parsed.has(path))).toEqual([])
    const sampled = [...parsed.keys()].filter(
      (path) => path.endsWith('.test.ts') && /\bsampleOf\(/.test(readFileSync(path, 'utf8')),
    )
    expect(sampled.sort()).toEqual(SAMPLED_FILES)
  })
})
