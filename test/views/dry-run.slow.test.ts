import { expect, test } from 'vitest'
import type { StepQuestion } from '../../src/recovery/drive/ports/operator.js'
import { loadNamedScenario } from '../../src/simulator/scenarios/named.js'
import { type Played, played, unwrapped } from '../cli/played.js'

async function dryRunOf(night: Played): Promise<string> {
  return unwrapped((await night.run('recover', '--dry-run')).stdout)
}

test('the totals do not read as no loss while the leaders or their logs are unknown', async () => {
  const night = await played(loadNamedScenario('longest-is-not-best'))
  const difference = 'the logs that were read differ by 500 offsets'
  expect(await dryRunOf(night)).toContain(`Truncated not known until the disks are declared; ${difference}`)
  await night.run('declare', '--broker', '3', '--disks', 'intact')
  expect(await dryRunOf(night)).toContain(`Truncated not known until the brokers return; ${difference}`)
  await night.run('declare', '--broker', '3', '--disks', 'gone')
  expect(await dryRunOf(night)).toContain('Truncated at least 500 offsets')
})

test('a dry run begins with its figures, which keep a lost log apart from unread ones', async () => {
  const night = await played(loadNamedScenario('night-shift'))
  const { stdout } = await night.run('recover', '--dry-run')
  expect(stdout.split(/^DRY RUN: .* 16 partitions online.\n/m)[1]?.split('\n', 5)).toEqual([
    'Goes offline  9 partitions; 1 may refuse writes',
    expect.stringMatching(/^Truncated {5}not known until the disks are declared; /),
    expect.stringMatching(/^ +differ by [\d,]+ offsets$/),
    'Lost          unknown in ledger-0 and unread logs',
    expect.stringMatching(/^Not read {6}\d+ partitions on brokers 1, 2 and 3; the lost logs of broker 6$/),
  ])
  expect(stdout).not.toMatch(/^Reasons$/m)
  expect((await night.run('recover', '--dry-run', '--all')).stdout).toMatch(/^Partitions, worst first$.*^Reasons$/ms)
})

test('a doubt about a leader names the partitions that it is about', async () => {
  const partitions = [10, 90].map((diverges, partition) => {
    const log = (logEndOffset: number, epochs: number[][]) => ({
      logDir: '/data',
      logStartOffset: 0,
      logEndOffset,
      epochs,
    })
    const logs = {
      1: log(100, [[0, 0]]),
      2: log(95, [
        [0, 0],
        [1, diverges],
      ]),
    }
    return { partition, assignment: [1, 2], leader: -1, leaderEpoch: 2, isr: [], logs }
  })
  const brokers = [1, 2].map((id) => ({ id, logDirs: ['/data'] }))
  const night = await played({ clusterId: 'SIMULATED-contested', brokers, topics: [{ name: 't', partitions }] })
  const named = "Most of one replica's log is truncated (t-0)."
  expect(await dryRunOf(night)).toContain(named)
  expect(unwrapped(await night.walk())).toContain(`! ${named}`)
})

test.each(['failed-directory', 'wait-for-the-return'])('in %s the advice fits the question', async (name) => {
  const night = await played(loadNamedScenario(name))
  const asked: StepQuestion[] = []
  await night.auto({
    async ask(questions) {
      asked.push(...questions)
      return null
    },
  })
  const [{ advice, choices, action }] = asked as [StepQuestion]
  expect(advice.state.join().includes('say gone')).toBe('gone' in choices)
  expect(advice.state.join()).not.toMatch(/mount or copy|--host-prefix/i)
  expect(advice.paths.join().match(/broker stopped/g) ?? []).toHaveLength(action.question === 'down' ? 1 : 0)
})

test('a dry run with no offline partition says that what its stop takes offline comes back', async () => {
  const { events: _, ...scenario } = loadNamedScenario('failing-directory')
  const night = await played(scenario)
  await night.simulator.apply({ failLogDir: { broker: 1, path: '/data/b' } })
  await night.run('declare', '--broker', '1', '--disks', 'emptied')
  await night.run('recover', '--step', 'elect', '--yes')
  expect(await dryRunOf(night)).toContain(
    'Comes online only the partitions that go offline first Goes offline 1 partition',
  )
})
