import { expect, test } from 'vitest'
import type { Step } from '../../../../src/assessment/steps/step.js'
import { ErrorCode } from '../../../../src/kafka/protocol/error-codes.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { logTo } from '../../../cli/one-partition.js'
import { played } from '../../../cli/played.js'

test('with named controllers, a blackout still starts every voter, and changes no setting', async () => {
  const { walk, run } = await played({ ...loadNamedScenario('blackout'), bootstrapController: true })
  const steps: Step[] = []
  await walk(async (step) => steps.push(step) > 0)
  const kinds = steps.map(({ kind }) => kind)
  expect(kinds.filter((kind) => kind === 'restoreQuorum')).toHaveLength(3)
  expect(kinds).not.toContain('disableUnclean')
  expect(steps.flatMap(({ accept }) => accept)).not.toContain('endQuorum')
  expect((await run('status')).stdout).toContain('all is well')
})

test('the hosts show the default that the controllers of combined nodes do not report', async () => {
  const refuse = [{ resource: 'CLUSTER', operation: 'DESCRIBE_CONFIGS' }]
  const { walk } = await played({ ...loadNamedScenario('blackout'), bootstrapController: true, refuse })
  const kinds: string[] = []
  await walk(async ({ kind }) => kinds.push(kind) > 0 && !['start', 'disableUnclean'].includes(kind))
  expect(kinds.at(-1)).toBe('start')
})

test('if the only listed broker hangs, status gives steps from the controllers without asking it for logs', async () => {
  const logs = { 1: logTo(9), 2: logTo(9) }
  const scenario = {
    clusterId: 'SIMULATED-hung',
    bootstrapController: true,
    brokers: [
      { id: 1, logDirs: ['/d'] },
      { id: 2, logDirs: ['/d'], state: 'down', stopped: 'kill' },
    ],
    topics: [
      { name: 't', partitions: [{ partition: 0, assignment: [1, 2], leader: 1, leaderEpoch: 3, isr: [1], logs }] },
    ],
    faults: [{ broker: 1, delayMs: 600_000 }],
  }
  const { run } = await played(scenario, '--request-timeout-ms', '1500')
  expect((await run('status')).stdout).toMatch(/broker 1 UNREACHABLE.*STEPS/s)
})

test.each([
  ['whose controllers have a quorum', null, false],
  ['whose controllers have none', { controllerDown: true }, true],
] as const)(
  'brokers that forward no DescribeQuorum, and %s, are judged by the controllers',
  async (_, event, isRaised) => {
    const { run, simulator } = await played(
      {
        clusterId: 'SIMULATED-unforwarded',
        bootstrapController: true,
        brokers: [1, 2].map((id) => ({ id, logDirs: ['/d'] })),
        topics: [],
        faults: [{ api: 'DescribeQuorum', error: ErrorCode.REQUEST_TIMED_OUT }],
      },
      ...['--request-timeout-ms', '1500'],
    )
    if (event !== null) await simulator.apply(event)
    const { exit, stdout } = await run('status', '--exit-code', '--json')
    const kinds = JSON.parse(stdout).steps.map(({ kind }: Step) => kind)
    expect([exit === 0, kinds.includes('restoreQuorum')]).toEqual([false, isRaised])
  },
)
