import { readFile, stat } from 'node:fs/promises'
import { describe, expect, test } from 'vitest'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { ACCEPT_LOSS, documentOf, ownFolder, recovery, simulators, unclean, WRITES } from './harness.js'
import { played } from './played.js'

// The share of the command line, as real programs, that `npm test` runs. The rest: *.long.test.ts beside it.

const folder = ownFolder()
const simulated = simulators()
const ALL = '--all-offline-partitions'

describe('kafka-unclean-recovery', () => {
  test('--automated-recovery elects the best log, puts the order back, and says what it lost', async () => {
    const { server, simulator } = await simulated('longer-log-older-epoch')
    const ran = await unclean(ALL, '--automated-recovery', '--show-replica-info', ...server)
    expect(ran.exit).toBe(0)
    expect(ran.stdout).toContain('SIMULATED')
    expect(ran.stdout).toMatch(/salvage produce \S+\/salvages\/\S+ /)
    // Broker 3 was not read: the loss must not look complete.
    expect(ran.stdout).toMatch(/orders-0 +elected +2 +80 \+ \?/)
    expect(simulator.inspect().partition('orders', 0)).toMatchObject({ leader: 2, replicas: [3, 1, 2] })
  })
})

describe('plan and elect', () => {
  async function planned(scenario: string, name: string) {
    const cluster = await simulated(scenario)
    const file = folder.path(name)
    const ran = await recovery('plan', ALL, '--output', file, '--json', ...cluster.server)
    return { ...cluster, file, ran }
  }

  test('a plan goes into a file for its owner alone; elect applies it', async () => {
    const { file, ran, server, simulator } = await planned('three-lags', 'three-lags.json')
    expect(ran.exit).toBe(0)
    expect((await stat(file)).mode & 0o777).toBe(0o600)
    expect(JSON.parse(await readFile(file, 'utf8'))).toEqual(documentOf(ran))
    const elected = await recovery('elect', '--plan', file, '--yes', ...ACCEPT_LOSS, '--json', ...server)
    expect(elected.exit).toBe(0)
    expect(documentOf(elected)).toMatchObject({ summary: { elected: 1 } })
    const again = await recovery('elect', '--plan', file, '--yes', ...ACCEPT_LOSS, '--json', ...server)
    expect(documentOf(again).outcome).toMatchObject([
      { result: 'alreadyHasLeader', code: null, error: null, leader: 1 },
    ])
    expect(again.exit).toBe(0)
    expect(simulator.inspect().partition('audit', 0)).toMatchObject({ leader: 1, replicas: [4, 3, 2, 1] })
  })

  test('without a terminal nothing prompts: refused with exit 4, nothing sent', async () => {
    const { file, server, requests } = await planned('three-lags', 'unconfirmed.json')
    const ran = await recovery('elect', '--plan', file, ...server)
    expect(ran.exit).toBe(4)
    expect(ran.stderr).toContain('--yes')
    expect(requests.filter((api) => WRITES.includes(api))).toEqual([])
  })
})

test('wrong usage is one line on stderr, exit 2, and names what would be right', async () => {
  const ran = await recovery('stauts')
  expect(ran).toMatchObject({ exit: 2, stdout: '' })
  expect(ran.stderr).toMatch(/unknown command 'stauts' \(Did you mean status\?\)/)
})

test.each([
  ['save-first', /^Offline +orders-0, orders-1 \(see --all\)$/m],
  ['night-shift', /^Offline +in clickstream, \S+ and 4 more topics \(see --all\)$/m],
])('status names the offline partitions of %s, or their topics', async (name, row) => {
  const { run } = await played(loadNamedScenario(name))
  expect((await run('status')).stdout).toMatch(row)
})

test('demo takes its scenario as an argument', async () => {
  const ran = await recovery('demo', 'wait-for-the-return')
  expect(ran).toMatchObject({ exit: 0, stdout: expect.stringMatching(/^SIMULATED-wait-for-the-return/) })
})
