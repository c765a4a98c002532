import { join } from 'node:path'
import { Command } from 'commander'
import { expect, it } from 'vitest'
import { replayRateOption, withSalvageBefore } from '../../../src/cli/options/salvage.js'

it('makes the folder of a salvage absolute: the report that names it is read from elsewhere', () => {
  const { salvage } = withSalvageBefore(new Command()).parse(['--salvage', 'saved'], { from: 'user' }).opts()
  expect(salvage).toBe(join(process.cwd(), 'saved'))
})

it('reads a replay rate as bytes per second, and refuses what could mean something else', () => {
  const parse = (text: string) => replayRateOption().parseArg!(text, undefined)
  expect(['0', '65536', '2k', '1.5MiB', '1 GiB/s'].map(parse)).toEqual([0, 65_536, 2048, 1.5 * 2 ** 20, 2 ** 30])
  for (const bad of ['', '-1', '20', '0.1', 'fast', '1e9', '10Mbit', '5000G']) {
    expect(() => parse(bad), bad).toThrow('such as 20MiB')
  }
})
