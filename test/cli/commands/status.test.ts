import { execFileSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { commandLines } from '../../../src/lib/text/command-text.js'
import { expectOneScreenThroughout } from './status-screen.js'

test.each(['emptied-leader', 'failed-directory'])('status fits one screen at every step of %s', (name) =>
  expectOneScreenThroughout(name),
)

test.each([30, 60, 80])('a command that is broken to %i columns reaches a shell as the same words', (width) => {
  const servers = Array.from({ length: 9 }, (_, index) => `kafka-${index}.example.org:9092`).join()
  const words = ['recover', '--bootstrap-server', servers, '--salvage', "/mnt/it's a folder, too", '--yes']
  const lines = commandLines(['printf', '%s\\n', ...words], width)
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(Math.max(width, 34))
  expect(execFileSync('sh', { input: lines.join('\n'), encoding: 'utf8' })).toBe(`${words.join('\n')}\n`)
})
