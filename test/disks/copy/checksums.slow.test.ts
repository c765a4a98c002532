import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { expect, test } from 'vitest'
import { posixCrc } from '../../../src/disks/copy/checksums.js'

test.each([0, 1, 255, 256, 65_537, 300_003])('posixCrc matches cksum for %i bytes in two pieces', (length) => {
  const [input, crc] = [randomBytes(length), posixCrc()]
  for (const piece of [input.subarray(0, 7), input.subarray(7)]) crc.update(piece)
  expect(`${crc.digest('hex')} ${length}\n`).toBe(execFileSync('cksum', { input, encoding: 'utf8' }))
})
