import { describe, expect, it } from 'vitest'
import { parseBelow } from './imports.js'

const LEAVES = ['lib', 'text', 'folders']

/** What each top folder of src/ may import, beside itself and the leaves. docs/architecture.md draws it. */
const MAY_IMPORT: Record<string, readonly string[]> = {
  lib: [],
  text: [],
  folders: [],
  config: [],
  records: [],
  protocol: [],
  simulator: ['protocol', 'records'],
  cluster: ['protocol', 'records', 'config'],
  recovery: ['cluster'],
  salvage: ['config', 'cluster', 'records', 'recovery'],
  history: ['cluster', 'recovery', 'salvage'],
  rehearsal: ['cluster', 'recovery', 'simulator'],
  guide: ['cluster', 'recovery', 'salvage', 'history'],
  repair: ['config', 'cluster', 'recovery', 'guide'],
  console: ['config', 'records', 'cluster', 'recovery', 'salvage', 'history', 'rehearsal', 'guide', 'repair'],
  cli: [
    'config',
    'records',
    'simulator',
    'cluster',
    'recovery',
    'salvage',
    'history',
    'rehearsal',
    'guide',
    'repair',
    'console',
  ],
}

/** The one folder that may import each of these packages. */
const HOMES: readonly (readonly [RegExp, string])[] = [
  [/^kafkajs(\/|$)/, 'src/protocol/transport/'],
  [/^(ink|react|@inkjs)(\/|$)/, 'src/console/'],
]

/** The advice is a function of its input: nothing in it reads a file or a socket. */
const PURE = 'src/recovery/advice/'

const layerOf = (path: string) => path.split('/')[1] ?? ''

function forbiddenImports(path: string, files: readonly string[], packages: readonly string[]): string[] {
  const allowed = [layerOf(path), ...LEAVES, ...(MAY_IMPORT[layerOf(path)] ?? [])]
  return [
    ...files.filter((file) => !allowed.includes(layerOf(file))),
    ...packages.filter((name) => HOMES.some(([pattern, home]) => pattern.test(name) && !path.startsWith(home))),
    ...(path.startsWith(PURE) ? packages : []),
  ].map((imported) => `${path} imports ${imported}`)
}

describe('the layers of the sources', () => {
  const parsed = parseBelow('src')

  it('are all in the table', () => {
    expect([...new Set([...parsed.keys()].map(layerOf))].sort()).toEqual(Object.keys(MAY_IMPORT).sort())
  })

  it('import only what the table allows', () => {
    expect([...parsed].flatMap(([path, { files, packages }]) => forbiddenImports(path, files, packages))).toEqual([])
  })

  it('are checked for layers, packages and purity', () => {
    expect(
      forbiddenImports('src/recovery/advice/a.ts', ['src/history/b.ts', 'src/lib/c.ts'], ['node:fs']),
    ).toHaveLength(2)
    expect(forbiddenImports('src/cluster/a.ts', [], ['kafkajs/src/x.js', 'react', 'zod'])).toHaveLength(2)
  })
})
