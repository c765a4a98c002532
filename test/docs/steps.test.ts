import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { STEP_CODES } from '../../src/recovery/advice/step.js'
import { DISK_STATES } from '../../src/recovery/missing-brokers/declarations.js'
import { root } from './documents.js'

it('docs/commands.md has a row for every code of a step and every state of a disk', () => {
  const text = readFileSync(join(root, 'docs/commands.md'), 'utf8')
  expect([...STEP_CODES, ...DISK_STATES].filter((word) => !text.includes(`\n| \`${word}\` `))).toEqual([])
})
