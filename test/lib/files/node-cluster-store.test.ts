import { writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import { nodeClusterStore } from '../../../src/lib/files/node-cluster-store.js'
import { ownFolder } from '../../cli/harness.js'

const folder = ownFolder()
const MIB = 1024 * 1024
/** The second piece spans two reads, and the file ends exactly where a read does. */
const PIECES = ['a'.repeat(MIB - 1), 'bb', '', 'c'.repeat(MIB - 1)]
const TEXT = PIECES.join('')

test.each<readonly [string, string]>([
  ...[0, MIB - 1, MIB, 2 * MIB - 1].map((at) => [`byte ${at}`, `${TEXT.slice(0, at)}x${TEXT.slice(at + 1)}`] as const),
  ['a longer end', `${TEXT}c`],
  ['a shorter end', TEXT.slice(0, -1)],
])('a file is parsed again only after another writer has changed it: %s', async (name, changed) => {
  const store = nodeClusterStore<readonly string[]>(folder.path(name), {
    prefix: '',
    version: { key: 'format', newest: 1 },
    nothing: [],
    parse: (bytes) => ({ clusterId: 'id', value: [Buffer.from(bytes).toString()] }),
    text: (_, pieces) => pieces,
  })
  await store.update('id', () => PIECES)
  expect((await store.load('id')) === PIECES).toBe(true)
  await writeFile(folder.path(`${name}/id.json`), changed)
  const parsed = await store.load('id')
  expect([parsed[0] === changed, (await store.load('id')) === parsed]).toEqual([true, true])
})
