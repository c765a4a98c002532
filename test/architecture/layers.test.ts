import { existsSync, readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parseBelow } from './imports.js'

/** The top folders of src/. Each imports only those before it. */
const LAYERS = [
  'lib',
  'kafka',
  'simulator',
  'incident',
  'assessment',
  'election',
  'hosts',
  'disks',
  'salvage',
  'recovery',
  'views',
  'console',
  'cli',
]

/** Narrower rules: the importing path, and all that it may import. */
const ONLY: readonly (readonly [RegExp, RegExp])[] = [
  // The simulator implements Kafka's rules independently, so that tests can compare the two.
  [/^src\/simulator\//, /^src\/(simulator|lib|kafka\/(protocol|records))\//],
  [
    /^src\/(incident|assessment|election|hosts|disks|salvage|views|console)\/|^src\/recovery\/(?!capture)/,
    /^src\/(?!simulator)/,
  ],
]

/** The one folder that may import each of these packages. */
const HOMES: readonly (readonly [RegExp, string])[] = [
  [/^kafkajs(\/|$)/, 'src/kafka/protocol/transport/'],
  [/^(ink|react|@inkjs)(\/|$)/, 'src/console/'],
]

/** The assessment is a function of its input: nothing in it reads a file or a socket. */
const PURE = 'src/assessment/'

const layerOf = (path: string) => path.split('/')[1] ?? ''

function forbiddenImports(path: string, files: readonly string[], packages: readonly string[]): string[] {
  const isAllowed = (file: string) =>
    LAYERS.indexOf(layerOf(file)) <= LAYERS.indexOf(layerOf(path)) &&
    ONLY.every(([from, to]) => !from.test(path) || to.test(file))
  return [
    ...files.filter((file) => !isAllowed(file)),
    ...packages.filter((name) => HOMES.some(([pattern, home]) => pattern.test(name) && !path.startsWith(home))),
    ...(path.startsWith(PURE) ? packages : []),
  ].map((imported) => `${path} imports ${imported}`)
}

/** The folders on a way from `from` back to itself; null: there is none. */
function cycleFrom(from: string, imported: ReadonlyMap<string, ReadonlySet<string>>): string[] | null {
  const ways: string[][] = [[from]]
  const seen = new Set<string>()
  for (const way of ways) {
    for (const next of imported.get(way.at(-1) ?? '') ?? []) {
      if (next === from) return [...way, next]
      if (seen.has(next)) continue
      seen.add(next)
      ways.push([...way, next])
    }
  }
  return null
}

describe('the layers of the sources', () => {
  const parsed = parseBelow('src')

  it('are all in the list', () => {
    expect([...new Set([...parsed.keys()].map(layerOf))].sort()).toEqual(LAYERS.toSorted())
  })

  it('import only those before them', () => {
    const forbidden = [...parsed].flatMap(([path, { files, packages }]) => forbiddenImports(path, files, packages))
    expect(forbidden).toEqual([])
  })

  it('have no cycle between their folders', () => {
    const imported = new Map<string, Set<string>>()
    for (const [path, { files }] of parsed) {
      const others = files.map(dirname)
      const folder = dirname(path)
      imported.set(folder, new Set([...(imported.get(folder) ?? []), ...others.filter((other) => other !== folder)]))
    }
    expect(imported.size).toBeGreaterThan(20)
    expect([...imported.keys()].flatMap((folder) => cycleFrom(folder, imported)?.join(' -> ') ?? [])).toEqual([])
  })

  it.each(LAYERS)('%s says in its README.md what it is for', (layer) => {
    const path = `src/${layer}/README.md`
    expect(existsSync(path) && readFileSync(path, 'utf8')).toMatch(/^\S.{20,}/)
  })

  it('are checked for order, packages, purity and the independence of the simulator', () => {
    expect(forbiddenImports(`${PURE}a.ts`, ['src/election/b.ts', 'src/lib/c.ts'], ['node:fs'])).toHaveLength(2)
    expect(forbiddenImports('src/kafka/cluster/a.ts', [], ['kafkajs/src/x.js', 'react', 'zod'])).toHaveLength(2)
    expect(forbiddenImports('src/simulator/a.ts', ['src/kafka/replication/rank.ts'], [])).toHaveLength(1)
  })
})
