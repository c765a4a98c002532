import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import type { SalvageManifest } from '../../src/salvage/manifest.js'
import { manifestOf, manifestText, readManifest, salvagedPath, writeManifest } from '../../src/salvage/manifest-file.js'

const EXAMPLE: SalvageManifest = {
  format: 1,
  clusterId: 'Some-Cluster',
  planId: 'plan-1',
  takenAt: new Date('2026-12-01T02:03:04.567Z'),
  version: '0.1.0',
  files: [
    {
      topic: 'ledger',
      topicId: 'AAAAAAAAAAAAAAAAAAAAAA',
      partition: 0,
      broker: 3,
      alsoOn: [2],
      path: salvagedPath({ topic: 'ledger', partition: 0, broker: 3 }, 120),
      ranges: [{ from: 120, to: 129, epoch: 5 }],
      batches: 2,
      records: 10,
      bytes: 900,
      firstTimestamp: 1_780_000_000_000,
      lastTimestamp: null,
      sha256: '0'.repeat(64),
      complete: true,
      reason: null,
    },
  ],
  missing: [
    {
      topic: 'orders',
      topicId: null,
      partition: 4,
      broker: 2,
      ranges: [{ from: 7, to: 9, epoch: null }],
      reason: 'broker 2 does not answer',
    },
  ],
}
const bytesOf = (text: string) => new TextEncoder().encode(text)
const read = (text: string) => manifestOf(bytesOf(text), 'manifest.json')

it('is read as it was written', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'manifest-test-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  await writeManifest(folder, EXAMPLE)
  await writeManifest(folder, { ...EXAMPLE, files: [] })
  expect(await readManifest(folder)).toEqual({ ...EXAMPLE, files: [] })
  await writeManifest(folder, EXAMPLE)
  expect(await readManifest(folder)).toEqual(EXAMPLE)
})

it('has whatever time a producer gave its records', () => {
  const files = EXAMPLE.files.map((file) => ({ ...file, firstTimestamp: -5, lastTimestamp: 1.7e18 }))
  expect(read(manifestText({ ...EXAMPLE, files })).files).toEqual(files)
})

it('may be formatted by another program', () => {
  expect(read(JSON.stringify(JSON.parse(manifestText(EXAMPLE)), null, 8))).toEqual(EXAMPLE)
})

it('is refused in one line after any change of a character', async () => {
  const text = manifestText(EXAMPLE)
  await fc.assert(
    fc.property(
      fc.nat(text.length - 1),
      fc.constantFrom('0', '7', 'a', '"', ',', '}', '/', '.', ''),
      (at, character) => {
        const changed = text.slice(0, at) + character + text.slice(at + 1)
        fc.pre(changed.trim() !== text.trim())
        try {
          // White space between values may go.
          expect(read(changed)).toEqual(EXAMPLE)
          expect(JSON.parse(changed)).toEqual(JSON.parse(text))
        } catch (error) {
          expect((error as Error).name).toBe('InputFileError')
          expect((error as Error).message).toMatch(/^manifest\.json: [^\n]+$/)
        }
      },
    ),
  )
})

it.each([
  ['../../etc/passwd', 'is not where this program saves'],
  ['ledger-0/broker-2/00000000000000000120.log', 'is not where this program saves'],
])('refuses the path %s, even with a matching checksum', (path, message) => {
  const text = manifestText({ ...EXAMPLE, files: EXAMPLE.files.map((file) => ({ ...file, path })) })
  expect(() => read(text)).toThrow(message)
})

it.each([
  [{ format: 2 }, 'is another format'],
  [{ more: 1 }, 'Unrecognized key'],
])('refuses %j', (change, message) => {
  expect(() => read(manifestText({ ...EXAMPLE, ...(change as object) }))).toThrow(message)
})
