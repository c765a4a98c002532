import { join } from 'node:path'
import { Command } from 'commander'
import { expect, it } from 'vitest'
import { withSalvageBefore } from '../../../src/cli/options/salvage.js'

it('makes the folder of a salvage absolute: the report that names it is read from elsewhere', () => {
  const { salvage } = withSalvageBefore(new Command()).parse(['--salvage', 'saved'], { from: 'user' }).opts()
  expect(salvage).toBe(join(process.cwd(), 'saved'))
})
