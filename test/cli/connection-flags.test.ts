import { Command } from 'commander'
import { expect, test } from 'vitest'
import { withConnection } from '../../src/cli/options/connection.js'
import { CONNECTION_FLAGS } from '../../src/views/command-line.js'

test('every connection option is in the table from which suggested commands are made', () => {
  const options = withConnection(new Command()).options.filter(({ long }) => long !== '--admin.config')
  const flags: Record<string, string | null> = CONNECTION_FLAGS
  expect(options.map((option) => option.attributeName()).sort()).toEqual(Object.keys(flags).sort())
  for (const option of options) expect([option.long, null]).toContain(flags[option.attributeName()])
})
