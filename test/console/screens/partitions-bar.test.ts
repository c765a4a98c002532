import fc from 'fast-check'
import { expect, it } from 'vitest'
import { lookFor } from '../../../src/console/components/look.js'
import { partitionsBar } from '../../../src/console/screens/partitions/about-lines.js'
import { plainText } from '../../../src/views/layout/line.js'

const look = (screenReader: boolean) =>
  lookFor({ colours: false, attributes: false, unicode: false, addressable: true, screenReader })
const ascii = look(false)
const barOf = (offline: number, under: number, all: number) =>
  /\[(.*)\]/.exec(plainText(partitionsBar({ offline, under, all }, ascii)))?.[1] ?? ''

it('shows the shares, with their numbers beside them', () => {
  expect(plainText(partitionsBar({ offline: 20, under: 10, all: 80 }, ascii))).toBe(
    ` [${'#'.repeat(10)}${'='.repeat(5)}${'.'.repeat(25)}]  20 offline  10 under min ISR  50 others`,
  )
})

it('gives everything that is there a cell, and what is not there none', () => {
  const part = fc.oneof(fc.constant(0), fc.nat(200_000))
  fc.assert(
    fc.property(fc.integer({ min: 1, max: 200_000 }), part, part, (offline, under, others) => {
      const bar = barOf(offline, under, offline + under + others)
      expect(bar).toMatch(/^#+=*\.*$/)
      expect(bar).toHaveLength(40)
      expect(bar.includes('=')).toBe(under > 0)
      expect(bar.includes('.')).toBe(others > 0)
    }),
  )
})

it('is numbers alone where it is spoken', () => {
  expect(plainText(partitionsBar({ offline: 20, under: 0, all: 80 }, look(true)))).toBe('  20 offline  60 others')
})
