import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { SAMPLED_FILES, SLOW_FILES } from '../slow-files.js'
import { STARTS_PROGRAMS } from '../starts-programs.js'
import { parseBelow } from './imports.js'

const parsed = parseBelow('test')

function startsPrograms(path: string): boolean {
  const file = parsed.get(path)
  if (file === undefined) return false
  return file.packages.some((name) => /^(execa|@lydell\/node-pty|(node:)?child_process)$/.test(name))
}

/** `path` and all test helpers that it imports, at any distance. */
function reached(path: string): ReadonlySet<string> {
  const all = new Set([path])
  for (const one of all) for (const next of parsed.get(one)?.files ?? []) if (next.startsWith('test/')) all.add(next)
  return all
}

/** Whether one of the patterns, a path or a folder with two asterisks, is that of `path`. */
const isListed = (path: string) =>
  STARTS_PROGRAMS.some((one) => (one.endsWith('**') ? path.startsWith(one.slice(0, -2)) : path === one))

describe('npm run test:fast', () => {
  it('leaves out every test that starts a program', () => {
    const tests = [...parsed.keys()].filter(
      (path) => /\.test\.tsx?$/.test(path) && !/\.(long|slow)\.|^test\/(kafka|packages|ssh)\//.test(path),
    )
    const fast = tests.filter((path) => !isListed(path))
    expect(fast.length).toBeGreaterThan(100)
    expect(fast.filter((path) => [...reached(path)].some(startsPrograms))).toEqual([])
  })
})

describe('npm run test:slow', () => {
  it('names files that exist, and every file of which npm test runs a sample', () => {
    expect(SLOW_FILES.filter((path) => !parsed.has(path))).toEqual([])
    const sampled = [...parsed.keys()].filter(
      (path) => path.endsWith('.test.ts') && /\bsampleOf\(/.test(readFileSync(path, 'utf8')),
    )
    expect(sampled.sort()).toEqual(SAMPLED_FILES)
  })
})
