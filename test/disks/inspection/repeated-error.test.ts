import { expect, test } from 'vitest'
import { repeatedErrorIn } from '../../../src/disks/inspection/repeated-error.js'

const logOf = (...lines: string[]) => lines.map((line) => `[2026-01-01 00:00:00,000] ${line} (kafka.Thing)\n`).join('')
const RECURRING = ['ERROR Widget 17 is stuck', 'ERROR Something else', 'ERROR Widget 18 is stuck']

test('an unknown error is quoted if it recurs with other numbers', () => {
  expect(repeatedErrorIn(logOf(...RECURRING), new Set())).toContain('Widget 18 is stuck')
})

test('an error that names the partition comes first, and a longer name is another partition', () => {
  const log = logOf('ERROR Bad batch in orders-1', 'ERROR No room for orders-10', ...RECURRING)
  expect(repeatedErrorIn(log, new Set(['orders-1']))).toContain('Bad batch in orders-1')
})

test.each([
  ['occurred once', ['ERROR Widget 17 is stuck']],
  ['has stopped recurring', [...RECURRING, ...Array(200).fill('INFO Rolled a segment')]],
  ['holds a secret', Array(2).fill('ERROR Login failed with password="hunter2"')],
])('an error that %s is not quoted', (_, lines) => {
  expect(repeatedErrorIn(logOf(...lines), new Set())).toBeNull()
})
