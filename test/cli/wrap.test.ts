import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { wrapLine } from '../../src/views/lines.js'

test('breaks at words, and indents what follows by two more', () => {
  expect(wrapLine('  one two three four', 12)).toEqual(['  one two', '    three', '    four'])
  expect(wrapLine('short', 12)).toEqual(['short'])
})

test('no word is lost, none is cut, and only a word that is too long by itself is wider than the terminal', async () => {
  const words = fc.array(fc.stringMatching(/^[!-~]{1,30}$/), { minLength: 1, maxLength: 20 })
  await fc.assert(
    fc.property(words, fc.nat(6), fc.integer({ min: 20, max: 120 }), (list, indent, width) => {
      const lines = wrapLine(' '.repeat(indent) + list.join(' '), width)
      expect(lines.join(' ').trim().split(/ +/)).toEqual(list)
      for (const line of lines) if (line.length > width) expect(line.trim()).not.toContain(' ')
    }),
  )
})

test('a command that is broken still is one command for a shell', async () => {
  const words = fc.array(fc.stringMatching(/^[a-z0-9./:=-]{1,30}$/), { minLength: 2, maxLength: 20 })
  await fc.assert(
    fc.property(words, fc.integer({ min: 40, max: 120 }), (list, width) => {
      const lines = wrapLine(`  ${list.join(' ')}`, width, ' \\')
      for (const line of lines) expect(line.length).toBeLessThanOrEqual(width)
      for (const line of lines.slice(0, -1)) expect(line).toMatch(/ \\$/)
      // What the shell makes of a backslash at the end of a line.
      expect(lines.join('\n').replaceAll('\\\n', '').trim().split(/ +/)).toEqual(list)
    }),
  )
})
