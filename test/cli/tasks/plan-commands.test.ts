import { describe, expect, test } from 'vitest'
import type { Action, Step } from '../../../src/assessment/steps/step.js'
import type { PlanOptions } from '../../../src/cli/commands/plan.js'
import { placementOf, type RecoveryOptions } from '../../../src/cli/options/recovery.js'
import type { CommandContext } from '../../../src/cli/process/context.js'
import { allCommands } from '../../../src/cli/programs/given-options.js'
import { kafkaRecovery } from '../../../src/cli/programs/kafka-recovery.js'
import { afterDryRun, afterPlan, electWords } from '../../../src/cli/tasks/plan-commands.js'
import { simulate } from '../../recovery/record-by-record.js'
import { PlayedCluster } from '../../salvage/take/played-cluster.js'
import { parseOnly } from '../in-process.js'

/** What each option of `plan` that decides the plan may be given. */
const DECIDING: Readonly<Record<string, string>> = {
  '--prefer-broker': '3',
  '--avoid-broker': '4',
  '--prefer-rack': 'b',
  '--recovery-duration-ms': '5000',
  '--election-method': 'reorder',
  '--strategy': 'longest-log',
  '--accept': 'contested',
}
/** Those that connect, choose partitions, or change what is printed or elected. */
const OTHERS =
  /^--(host-.*|metadata-copy|repair-.*|docker|kubernetes|kube-context|systemd|server-.*|all|all-offline-partitions|path-to-json-file|topic|partition|json|output|consumers|dry-run|recovery-election-attempts|time-limit-ms|bootstrap-server|bootstrap-controller|controller-config|command-config|admin\.config|profile|broker-endpoint|request-timeout-ms|read-only|verbose|replica-log-info-api-key)$/

const logs = simulate(3, [
  { kind: 'elect', broker: 0 },
  { kind: 'append', records: 1 },
])
const made = new PlayedCluster([logs]).plan([1])
const step = (action: Partial<Action>, more: Partial<Step> = {}): Step =>
  ({ kind: action.kind, action, partitions: made.partitions, isOptional: false, isUrgent: false, ...more }) as Step
const ELECT = step({ kind: 'elect' })
const advice = { steps: [ELECT] }

function planCommand() {
  const program = kafkaRecovery({} as CommandContext, () => {})
  const command = allCommands(program).find((one) => one.name() === 'plan')
  if (command === undefined) throw new Error('there is no command plan')
  return command
}

describe('the elect command for a plan file', () => {
  test.each<[string, Step[], boolean]>([
    ['is named where the election is next', [ELECT], true],
    [
      'is named after a save that it does itself',
      [step({ kind: 'save', disk: null, failingBrokers: [] }), ELECT],
      true,
    ],
    ['is named after an optional step', [step({ kind: 'disableUnclean' }, { isOptional: true }), ELECT], true],
    [
      'waits for an urgent step',
      [step({ kind: 'disableUnclean' }, { isOptional: true, isUrgent: true }), ELECT],
      false,
    ],
    ['waits for a failing broker to be saved', [step({ kind: 'save', disk: null, failingBrokers: [3] }), ELECT], false],
    ['waits for a declaration', [step({ kind: 'declare' }), ELECT], false],
    ['waits where the steps elect other partitions', [step({ kind: 'elect' }, { partitions: [] })], false],
  ])('%s', (_title, steps, isNamed) => {
    const options = planCommand().opts<PlanOptions>()
    const named = [
      ...afterPlan(made, { steps }, 'p.json', { options: {}, names: [] }, options),
      ...afterDryRun(made, { steps }, 'p.json', false, options),
    ]
    expect(named.map(({ words }) => words.join(' '))).toEqual(Array(isNamed ? 2 : 0).fill('elect --plan p.json'))
  })

  test.each([
    'kafka-recovery plan',
    'kafka-recovery plan --strategy longest-log --accept contested,committedLoss --election-method reorder',
    'kafka-recovery elect',
    'kafka-recovery elect --no-salvage --recovery-election-attempts 0 --time-limit-ms 5 --recovery-duration-ms 7',
    'kafka-recovery elect --salvage /saved --max-bytes-per-second 0 --read-failing-broker 1 --read-failing-broker 2',
    'kafka-unclean-recovery',
    'kafka-unclean-recovery --recovery-election-attempts 7',
  ])('is accepted by the parser, and keeps the options of: %s', async (line) => {
    const { values } = await parseOnly(line.split(' '))
    const printed = await parseOnly(['kafka-recovery', ...electWords('p.json', values as unknown as RecoveryOptions)])
    expect(printed.values).toMatchObject({ ...values, plan: 'p.json' })
  })
})

describe('the next command after a plan that was only shown', () => {
  test.each(Object.entries(DECIDING))('keeps %s', async (flag, value) => {
    const command = planCommand()
    command.parseOptions([flag, value])
    const options = command.opts<PlanOptions>()
    const plan = { ...made, strategy: options.strategy, placement: placementOf(options) }
    const selection = { options: { allOfflinePartitions: true }, names: [] }
    const steps = [
      ...afterPlan(plan, advice, null, selection, options),
      ...afterDryRun(plan, advice, 'p', true, options),
    ]
    expect(steps).toHaveLength(2)
    for (const { words } of steps) {
      expect(words.join(' ')).toContain(`${flag} ${value}`)
      expect((await parseOnly(['kafka-recovery', ...words])).values).toMatchObject(options)
    }
  })

  test('is tested with each option of plan that decides what the plan says', () => {
    const flags = planCommand().options.flatMap(({ long }) => long ?? [])
    expect(flags.filter((flag) => !OTHERS.test(flag)).sort()).toEqual(Object.keys(DECIDING).sort())
  })
})
