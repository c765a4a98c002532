import { describe, expect, test } from 'vitest'
import { holdRestartingNodes } from '../../../src/assessment/steps/restart-rules.js'
import { nextStepsWithSafeguards, votersAndUnconfirmedStopsOf } from '../../../src/assessment/steps/safeguards.js'
import { stepKey } from '../../../src/assessment/steps/step.js'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/record.js'
import { partition, snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

const once = { count: 1, isCrashLoop: false, isLoading: false, cause: null }
const NODES = {
  looping: { process: 'starting', phase: 'launched', restarts: { ...once, count: 5, isCrashLoop: true } },
  booted: { process: 'starting', phase: 'running', restarts: null },
  launched: { process: 'stopped', phase: 'launched', restarts: null },
  restarted: { process: 'starting', phase: 'launched', restarts: once },
  loading: { process: 'starting', phase: 'launched', restarts: { ...once, isLoading: true } },
  controller: { process: 'controller', phase: 'running', restarts: null },
  held: { process: 'stopped', phase: 'stopped', restarts: null },
} as const

function blackoutOf(progress: object, ...kinds: (keyof typeof NODES)[]) {
  const isUnfenced = kinds.filter((kind) => kind === 'controller').length < 2
  const nodes = kinds.map((kind, index) => ({
    ...NODES[kind],
    id: index + 1,
    host: null,
    name: null,
    marks: [],
    isVoter: true,
    isBroker: true,
    isUnfenced,
    isFencedSoon: isUnfenced,
    isCurrent: true,
    log: { epoch: 1, offset: 9, isDamaged: false },
    problem: null,
    metadataDir: null,
    rolesFile: null,
  }))
  const partitions = [partition({ replicas: [1, 2, 3], offlineReplicas: [1, 2, 3] })]
  const topicConfigs = new Map([
    ['orders', { uncleanLeaderElection: false, minInsyncReplicas: null, cleanupPolicy: null, remoteStorage: null }],
  ])
  const snapshot = { ...snapshotOf({ brokers: nodes.map(({ id }) => [id, 'down']), partitions }), nodes, topicConfigs }
  const reading = { ...observedNight(snapshot, []).reading, supervised: new Map(nodes.map((node) => [node.id, node])) }
  return worldOf(reading, { remembered: NOTHING_REMEMBERED, progress: { ...NO_PROGRESS, ...progress } })
}

/** The nodes that are held in a blackout of combined nodes, in order. */
function heldAfter(progress: object, ...kinds: (keyof typeof NODES)[]) {
  return holdRestartingNodes(blackoutOf(progress, ...kinds)).map(
    ({ action }) => action.kind === 'stop' && action.broker,
  )
}

const heldOf = (...kinds: (keyof typeof NODES)[]) => heldAfter({}, ...kinds)

test.each(['booted', 'launched', 'restarted', 'loading'] as const)(
  'a %s broker is held before the crash loops whose votes could make it leader',
  (kind) => {
    expect(heldOf('looping', 'looping', kind)).toEqual([3, 1, 2])
    expect(heldOf('looping', kind, 'looping')).toEqual([2, 1, 3])
  },
)

test('a starting broker is left alone if it has a quorum without the crash loop', () => {
  expect(heldOf('looping', 'loading', 'loading')).toEqual([1])
  expect(heldOf('controller', 'looping', 'booted')).toEqual([2])
})

test.each(['start', 'restoreQuorum'])('a %s step answers for a broker only until that broker has run', (kind) => {
  const timeline = [{ at: new Date(2), text: '', step: { id: `${kind}-3`, kind, broker: 3, result: 'begun' } }]
  const heldIfRanAt = (at: number, entries = timeline) =>
    heldAfter({ timeline: entries, ranAfter: [{ broker: 3, at: new Date(at) }] }, 'looping', 'looping', 'booted')
  const finished = timeline.map(({ step }) => ({ at: new Date(4), text: '', step: { ...step, result: 'done' } }))
  expect(heldIfRanAt(1)).toEqual([1, 2])
  expect(heldIfRanAt(3)).toEqual([3, 1, 2])
  expect(heldIfRanAt(4, [...timeline, ...finished])).toEqual([3, 1, 2])
})

test('a controller is not held for the crash loops of others', () => {
  expect(heldOf('looping', 'looping', 'controller')).toEqual([1, 2])
})

test.each([
  null,
  { id: 'stopRestarts-3', kind: 'stop', broker: 3 },
  { id: 'stop-3', kind: 'stop', broker: 3 },
  { id: 'stopRestarts-2', kind: 'stop', broker: 2 },
])('no voter gives a quorum to a broker that has started by itself, whichever stop was advised (%j)', (step) => {
  const world = blackoutOf({ asked: step && { step, at: new Date(0) } }, 'held', 'held', 'booted')
  const [first] = quorumRecoverySteps(world, world.reading.snapshot.nodes!)
  expect(first?.action).toMatchObject({ kind: 'restoreQuorum', start: { node: { id: 1 }, stops: [3] } })
})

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

describe.each(['hosts', 'controllers', 'brokers'])('with unread disks, in a state from the %s', (source) => {
  /** The next step while broker 1 does not answer, after the given step for it. */
  function nextAfter(step: object, supervised: object, skipped: object[] = []) {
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
    const world = worldOf({ ...reading, snapshot, hostsVia: 'ssh', supervised: new Map([[1, node]]) }, incident)
    return nextStepsWithSafeguards(world, votersAndUnconfirmedStopsOf(world))[0]?.action
  }
  const LOOK = { kind: 'inspect', broker: 1, look: { logDir: null } }

  test.each(['launched', 'running'])('a broker that a step has started is awaited while it is %s', (phase) => {
    expect(nextAfter({}, { phase })).toEqual({ kind: 'wait', until: 'started', broker: 1 })
  })

  test.each([
    ['its process has ended', {}, { phase: 'stopped' }],
    ['its start was for a controller only', { kind: 'restoreQuorum' }, { phase: 'running' }],
    ['it still runs as a controller only', {}, { phase: 'running', marks: [{ kind: 'controllerOnly' }] }],
    ['it is still held', {}, { phase: 'running', marks: [{ kind: 'held' }] }],
  ])('its disks are read if %s', (_, step, supervised) => {
    expect(nextAfter(step, supervised)).toMatchObject(LOOK)
  })

  test('its disks are read if the operator has skipped the wait', () => {
    const id = stepKey({ kind: 'wait', until: 'started', broker: 1 })
    expect(nextAfter({}, { phase: 'launched' }, [{ id, kind: 'wait', broker: 1, result: 'skipped' }])).toMatchObject(
      LOOK,
    )
  })
})
