import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { Shell } from '../../src/hosts/shell.js'

test('a shell that has ended makes Node.js print no warning, however often it is used', async () => {
  const warnings: Error[] = []
  const note = (warning: Error) => warnings.push(warning)
  process.on('warning', note)
  onTestFinished(() => void process.off('warning', note))
  const shell = new Shell(['false'], 'broker 1')
  await expect(shell.run('true')).rejects.toThrow('No shell on broker 1')
  for (let times = 0; times < 20; times += 1) shell.close()
  await nextTurn()
  expect(warnings).toEqual([])
})
