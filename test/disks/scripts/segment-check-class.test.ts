import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

test('the class for hosts was compiled from the present source (node build/compile-java.mjs)', () => {
  const hash = createHash('sha256').update(readFileSync('src/disks/scripts/SegmentCheck.java')).digest('hex')
  expect(readFileSync('src/disks/scripts/segment-check-class.ts', 'utf8')).toContain(`SHA-256 ${hash}.`)
})
