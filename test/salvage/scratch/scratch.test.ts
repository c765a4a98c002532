import { readdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { afterEach, expect, it, onTestFinished, vi } from 'vitest'
import { hashOf } from '../../../src/salvage/scratch/bloom-filter.js'
import { Scratch } from '../../../src/salvage/scratch/scratch.js'
import { runs } from '../../runs.js'
import { batch, madeSalvage, record } from '../made-salvage.js'
import { LIMITS, PlayedTopics, TINY_SCRATCH } from '../produce/played-topic.js'
import { produce, valuesIn } from '../produce/producing.js'

afterEach(() => vi.unstubAllEnvs())

/** Two keys of one length with the same hash in the first table and in a filter. */
const COLLIDING = ['declinate', 'macallums'] as const

it('tables answer as maps do, and a filter denies no key, whatever the bounds', async () => {
  const key = fc.oneof(
    fc.constantFrom('', '\0', '\xff', 'k'.repeat(300), ...COLLIDING),
    fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes).toString('latin1')),
  )
  const bounds = fc.record({ mapBytes: fc.nat(800), buckets: fc.constantFrom(1, 4, 256), bufferBytes: fc.nat(400) })
  const writes = fc.array(fc.tuple(fc.nat(2), key, fc.maxSafeInteger()), { size: 'medium' })
  await fc.assert(
    fc.property(bounds, writes, (drawn, all) => {
      const scratch = new Scratch(drawn)
      const filter = scratch.filter()
      const pairs = [2, 2, 4].map((width) => ({ width, table: scratch.table<number[]>(width), map: new Map() }))
      for (const [index, name, value] of all) {
        const { width, table, map } = pairs[index]!
        expect(table.get(name)).toEqual(map.get(name))
        const row = [value, -1, Number.NaN, Number.POSITIVE_INFINITY].slice(0, width)
        for (const one of [table, map]) one.set(name, row)
        filter.add(name)
      }
      const names = all.map(([, name]) => name)
      for (const { table, map } of pairs) expect(names.map(table.get)).toEqual(names.map((name) => map.get(name)))
      expect(names.every(filter.mayHave)).toBe(true)
      scratch.close()
    }),
    { numRuns: runs(100) },
  )
})

it('keys with the same hash stay apart', () => {
  expect(hashOf(COLLIDING[0])).toBe(hashOf(COLLIDING[1]))
  const scratch = new Scratch(TINY_SCRATCH)
  onTestFinished(() => scratch.close())
  const table = scratch.table<[number]>(1)
  table.set(COLLIDING[0], [1])
  expect(COLLIDING.map(table.get)).toEqual([[1], undefined])
})

it('a replay names TMPDIR if it cannot use it, goes on with another, and leaves no file there', async () => {
  // The gaps are those of a cleaned log.
  const offsets = Array.from({ length: 60 }, (_, index) => 8100 + 3 * index)
  const { folder } = await madeSalvage([{ batches: [batch(offsets)] }])
  const topics = new PlayedTopics(['ledger-0'])
  topics.limits = { ...LIMITS, isCompacted: true, maxMessageBytes: 600 }
  topics.scratchBounds = { ...TINY_SCRATCH, bufferBytes: 1024 }
  topics.append('ledger-0', batch([], { records: [record(8250, { value: Buffer.from('newer') })] }))
  vi.stubEnv('TMPDIR', join(folder, 'missing'))
  expect((await produce(topics, folder)).partitions).toMatchObject([
    { canGoOn: false, failure: expect.stringContaining('Set TMPDIR') },
  ])
  vi.stubEnv('TMPDIR', dirname(folder))
  expect(await produce(topics, folder)).toMatchObject({ records: 59, byEarlierRuns: 18, leftOut: { keyPresent: 1 } })
  expect(valuesIn(topics)).toEqual([
    'newer',
    ...offsets.flatMap((offset) => (offset === 8250 ? [] : `value-${offset}`)),
  ])
  expect(readdirSync(dirname(folder))).toEqual(['salvage'])
})
