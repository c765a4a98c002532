import { expect, test } from 'vitest'
import { byteRate } from '../../src/cli/options/salvage.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { recovery } from './harness.js'
import { played, unwrapped } from './played.js'

test('recover replays at the given rate', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  const { stdout } = await night.run('recover', '--yes', '--replay-rate', '2MiB')
  expect(unwrapped(stdout)).toMatch(/At 2\.0 MiB\/s .*Replayed 500 records/)
})

test.each([[[]], [['recover']], [['salvage', 'produce', 'saved']]])(
  '%j refuses a bad rate in one line',
  async (words) => {
    const { exit, stderr } = await recovery(...words, '--replay-rate', 'fast')
    expect([exit, stderr.trim().split('\n')]).toEqual([2, [expect.stringMatching(/--replay-rate.*such as 20MiB/)]])
  },
)

test.each(['1KiB', '1024GiB'])('the rate %s is also accepted in bytes, as printed commands repeat it', (text) => {
  expect(byteRate(String(byteRate(text)))).toBe(byteRate(text))
})
