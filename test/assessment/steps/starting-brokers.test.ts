import { describe, expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { nextStepsWithSafeguards, votersAndUnconfirmedStopsOf } from '../../../src/assessment/steps/safeguards.js'
import { awaitingStartingBroker } from '../../../src/assessment/steps/starting-brokers.js'
import { stepKey } from '../../../src/assessment/steps/step-key.js'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { blackoutOf } from './blackout-world.js'

describe.each(['launched', 'booted'] as const)('while the broker that a step has started is %s', (kind) => {
  const startOf = (broker: number) => ({ id: `start-${broker}`, kind: 'start', broker })

  test.each([1, 2, 3].flatMap((broker) => [1, 2, 3].map((asked) => ({ broker, asked }))))(
    'the steps wait for broker $broker, although the start of broker $asked was advised last',
    ({ broker, asked }) => {
      const timeline = [{ at: new Date(0), text: '', step: { ...startOf(broker), result: 'begun' } }]
      const kinds = [1, 2, 3].map((id) => (id === broker ? kind : 'controller'))
      const world = blackoutOf({ timeline, asked: { step: startOf(asked), at: new Date(0) } }, ...kinds)
      const [first] = nextStepsWithSafeguards(world, votersAndUnconfirmedStopsOf(world))
      expect(first?.action).toMatchObject({ kind: 'wait', until: 'started', broker })
    },
  )
})

describe.each([
  { skipped: [], awaited: 1 },
  { skipped: [1], awaited: 2 },
  { skipped: [2], awaited: 1 },
  { skipped: [1, 2], awaited: null },
])('while brokers 1 and 2 are starting, and the waits for $skipped are skipped', ({ skipped, awaited }) => {
  const waitFor = (broker: number) => ({ kind: 'wait', until: 'started', broker }) as const
  const skips = skipped.map((broker) => ({ id: stepKey(waitFor(broker)), kind: 'wait', broker, result: 'skipped' }))
  const timeline = skips.map((step) => ({ at: new Date(0), text: '', step }))
  const world = blackoutOf({ timeline }, 'booted', 'booted', 'controller', 'controller', 'controller')
  const waits = awaited === null ? [] : [{ action: waitFor(awaited), partitions: [] }]

  test(`another start waits for broker ${awaited}`, () => {
    const start = [{ action: { kind: 'start', broker: 3 }, partitions: [] } as never]
    expect(awaitingStartingBroker(world, start)).toEqual(awaited === null ? start : waits)
  })

  test(`the steps for the quorum wait for broker ${awaited}`, () => {
    const steps = quorumRecoverySteps(world, world.reading.snapshot.nodes!)
    expect(steps.filter(({ action }) => action.kind === 'wait')).toEqual(waits)
  })
})

describe.each(['hosts', 'controllers', 'brokers'])('in a state from the %s', (source) => {
  /** The world in which broker 1 does not answer, after the given step for it. */
  function worldAfter(step: object, supervised: object, skipped: object[] = []) {
    const last = { id: 'start-1', kind: 'start', broker: 1, result: 'begun', ...step }
    const timeline = [last, ...skipped].map((one) => ({
      at: new Date(0),
      text: '',
      step: one,
    }))
    const asked = { step: last, at: new Date(0) }
    const kind = last.kind === 'restoreQuorum' ? 'controller' : 'held'
    const { reading, incident } = blackoutOf({ timeline, asked }, kind, 'controller', 'controller')
    const { nodes, ...rest } = reading.snapshot
    const brokers = rest.brokers.map((one) =>
      source === 'brokers' && one.id === 3 ? { ...one, state: 'up' as const } : one,
    )
    const snapshot = { ...rest, brokers, ...(source === 'hosts' && { nodes }) }
    const node = { ...reading.supervised!.get(1)!, ...supervised }
    return worldOf({ ...reading, snapshot, hostsVia: 'ssh', supervised: new Map([[1, node]]) }, incident)
  }

  function nextAfter(...given: Parameters<typeof worldAfter>) {
    const world = worldAfter(...given)
    return nextStepsWithSafeguards(world, votersAndUnconfirmedStopsOf(world))[0]?.action
  }
  const WAIT = { kind: 'wait', until: 'started', broker: 1 } as const
  const LOOK = { kind: 'inspect', broker: 1, look: { logDir: null } }

  test.each(['launched', 'running'])('a broker that a step has started is awaited while it is %s', (phase) => {
    expect(nextAfter({}, { phase })).toEqual(WAIT)
  })

  test.each([
    { offered: 'start 2', waits: true },
    { offered: 'inspect 2, inspect 1', waits: true },
    { offered: 'start 1', waits: false },
    { offered: 'start 2, start 1', waits: false },
    { offered: 'stop 3', waits: false },
    { offered: 'disableUnclean', waits: false },
    { offered: 'fixRecord', waits: false },
    { offered: 'inspect 2', waits: source !== 'brokers' },
    { offered: 'save 3', waits: source !== 'brokers' },
    { offered: 'elect 3', waits: source !== 'brokers' },
  ])('while broker 1 is starting, the wait replaces $offered: $waits', ({ offered, waits }) => {
    const proposals = offered.split(', ').map((step) => {
      const [kind, broker] = step.split(' ')
      return { action: { kind, broker: Number(broker) }, partitions: [] } as never
    })
    const steps = awaitingStartingBroker(worldAfter({}, { phase: 'launched' }), proposals)
    expect(steps).toEqual(waits ? [{ action: WAIT, partitions: [] }] : proposals)
  })

  test.each([
    ['its process has ended', {}, { phase: 'stopped' }],
    ['its start was for a controller only', { kind: 'restoreQuorum' }, { phase: 'running' }],
    ['it still runs as a controller only', {}, { phase: 'running', marks: [{ kind: 'controllerOnly' }] }],
    ['it is still held', {}, { phase: 'running', marks: [{ kind: 'held' }] }],
  ])('its disks are read if %s', (_, step, supervised) => {
    expect(nextAfter(step, supervised)).toMatchObject(LOOK)
  })

  test.each([{ result: 'failed' }, { id: 'start-2', broker: 2, result: 'skipped' }])(
    'a broker that no step is starting is neither looked at nor remedied while it is launched (%j)',
    (step) => {
      const look = { action: LOOK, partitions: [] } as never
      const remedy = { action: { kind: 'remedy', broker: 1, faults: [] }, partitions: [] } as never
      const other = { action: { ...LOOK, broker: 2 }, partitions: [] } as never
      const offered = (phase: string) =>
        [look, remedy, other].map((one) => awaitingStartingBroker(worldAfter(step, { phase }), [one])[0]?.action.kind)
      expect(offered('launched')).toEqual(['wait', 'wait', source === 'brokers' ? 'inspect' : 'wait'])
      expect(offered('stopped')).toEqual(['inspect', 'remedy', 'inspect'])
      // An old process that the cluster does not see is hung or cut off, which the look then reports.
      expect(offered('running')).toEqual(['inspect', 'remedy', 'inspect'])
    },
  )

  test('its disks are read if the operator has skipped the wait', () => {
    const id = stepKey(WAIT)
    expect(nextAfter({}, { phase: 'launched' }, [{ id, kind: 'wait', broker: 1, result: 'skipped' }])).toMatchObject(
      LOOK,
    )
  })
})

test.each([
  [['held', 'held', 'held'], 'quorum'],
  [['booted', 'controller', 'controller'], 'lastStep'],
] as const)('the forecast for the nodes %j is cut short at: %s', (kinds, cutShort) => {
  const { reading, incident } = blackoutOf({}, ...kinds)
  expect(assess(reading, incident).cutShort).toBe(cutShort)
})
