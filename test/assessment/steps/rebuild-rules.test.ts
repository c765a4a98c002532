import { expect, test } from 'vitest'
import { quorumStepTitleAndReason } from '../../../src/assessment/steps/quorum-text.js'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { observeNodes } from '../../../src/incident/nodes/observe-nodes.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { ControllerOnHost, NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
import { partition, snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

const listener = { name: 'CONTROLLER', host: 'new', port: 9093 }
const UNREAD = { process: null, log: null, isCurrent: false, problem: 'No route to host' } as const
const RUNS = { process: 'controller' } as const

/** Nodes below 100 are brokers. All copies end at offset 10. */
function node(id: number, more: Partial<NodeOnHost> = {}): NodeOnHost {
  const isVoter = id > 100
  return {
    ...{ id, host: null, isVoter, isBroker: !isVoter, isUnfenced: false, isFencedSoon: false, rolesFile: null },
    ...{ log: { epoch: 1, offset: 10, isDamaged: false }, isCurrent: isVoter, problem: null, metadataDir: '/meta' },
    ...(isVoter ? { process: 'stopped', controller: { listener } } : { process: 'serving' }),
    ...more,
  }
}

const ahead = (more: Partial<NodeOnHost> = {}) =>
  node(1, { standing: 'best', log: { epoch: 1, offset: 20, isDamaged: false }, ...more })
const moved = (id: number, more: Partial<NodeOnHost> = {}) =>
  node(id, {
    entry: { id, directoryId: 'dir', listeners: [] },
    controller: { listener, movedFrom: { ...listener, host: 'old' } },
    ...more,
  })

const stalled = (id: number, more: Partial<NodeOnHost> = {}) =>
  moved(id, { process: 'starting', controller: { ...moved(id).controller!, isStalled: true }, ...more })
const unmoved = (id: number, more: Partial<NodeOnHost> = {}) => moved(id, { controller: { listener }, ...more })
const SHORTER = { log: { epoch: 1, offset: 9, isDamaged: false }, isCurrent: false }
const RIVAL = { standing: 'rival', partsAt: 0, isCurrent: false, problem: 'its metadata log parts' } as const
const LATER_RIVAL = { ...RIVAL, log: { epoch: 7, offset: 5, isDamaged: false } }
const stranded = node(1, { hasOnlyFormerAddresses: true })
const rebuilt = (more: Partial<ControllerOnHost>) =>
  unmoved(101, { ...RUNS, standing: 'best', controller: { listener, ...more } })

test.each<[string, NodeOnHost[], string | undefined]>([
  ['are rebuilt if a broker is ahead of them all', [ahead(), node(101), node(102), node(103)], 'rebuildQuorum 101'],
  ['are rebuilt if a broker is ahead of the only one', [ahead(), node(101)], 'rebuildQuorum 101'],
  [
    'are stopped for that if one runs',
    [ahead({ hasNewerTopics: true }), node(101, RUNS), node(102), node(103)],
    'stop 101',
  ],
  ['are left alone if most run', [ahead(), node(101, RUNS), node(102, RUNS), node(103, RUNS)], undefined],
  [
    'are started if an unread leader explains the longer copy',
    [ahead(), node(101), node(102), node(103, UNREAD)],
    'restoreQuorum',
  ],
  ['need an answer about an unread broker', [ahead({ hasNewerTopics: true }), node(2, UNREAD), node(101)], 'declare 2'],
  [
    'need an answer about an unread voter if they have moved',
    [moved(101, { standing: 'best' }), moved(102), node(103, UNREAD)],
    'declare 103',
  ],
  [
    'are started if one that has moved can get the vote of one that has not',
    [moved(101, { standing: 'best' }), moved(102), unmoved(103)],
    'restoreQuorum',
  ],
  [
    'are rebuilt if the only one that has not moved would vote for no other',
    [moved(101, SHORTER), moved(102, SHORTER), unmoved(103, { standing: 'best' })],
    'rebuildQuorum 103',
  ],
  [
    'are stopped, and not awaited as brokers, if they run at new addresses',
    [stalled(101, { standing: 'best' }), stalled(102), stalled(103)],
    'stop 101',
  ],
  [
    'are rebuilt if most have another history',
    [node(101, LATER_RIVAL), node(102, LATER_RIVAL), node(103, { standing: 'best' })],
    'rebuildQuorum 103',
  ],
  [
    'are rebuilt once a broker that follows the other history is stopped',
    [node(1, RIVAL), node(101, RIVAL), node(102, RIVAL), node(103, { standing: 'best' })],
    'stop 1',
  ],
])('voters with whole logs %s', (_, nodes, expected) => {
  const { reading } = observedNight(
    snapshotOf({
      brokers: [
        [1, 'up'],
        [2, 'down'],
      ],
    }),
    [],
  )
  const [step] = quorumRecoverySteps(worldOf(reading, { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS }), nodes)
  expect(step && [step.action.kind, 'broker' in step.action ? step.action.broker : []].flat().join(' ')).toBe(expected)
})

const LED = partition({ leader: 1, isr: [1, 2] })
const FOLLOWED = partition({ partition: 1, leader: 2, isr: [1, 2] })

/** The first step after these readings of broker 1 and a controller that no step has started. */
function stepAfter(...readings: readonly (readonly [seconds: number, controller: NodeOnHost])[]) {
  let progress = NO_PROGRESS
  const steps = readings.map(([seconds, controller]) => {
    const nodes = [stranded, controller]
    const { reading } = observedNight({ ...snapshotOf({ partitions: [LED, FOLLOWED], at: seconds * 1000 }), nodes }, [])
    progress = { ...progress, nodes: observeNodes(progress, reading, reading.snapshot.readAt) }
    return quorumRecoverySteps(worldOf(reading, { remembered: NOTHING_REMEMBERED, progress }), nodes)[0]
  })
  return steps.at(-1)?.action
}

const FOUND = rebuilt({ isBootstrap: true })
const WAIT = { kind: 'wait', problem: expect.stringContaining('only former addresses') }

test('a broker with former addresses gets 30 s beside a working quorum, also one that was started by hand', () => {
  expect(stepAfter([0, FOUND])).toMatchObject(WAIT)
  expect(stepAfter([0, FOUND], [29, FOUND])).toMatchObject(WAIT)
  expect(stepAfter([0, FOUND], [10, { ...FOUND, process: 'stopped' }], [40, FOUND])).toMatchObject(WAIT)
  expect(stepAfter([0, rebuilt({ isStalled: true })], [40, FOUND])).toMatchObject(WAIT)
})

test('a broker with former addresses keeps running until its settings name a voter', () => {
  expect(stepAfter([0, rebuilt({})], [30, rebuilt({})])).toMatchObject(WAIT)
})

test('the stop of a broker with former addresses names what it leads as offline, and what it follows as unwritable', () => {
  const outage = { offline: [LED], unwritable: [FOLLOWED] }
  expect(stepAfter([0, FOUND], [30, FOUND])).toMatchObject({ kind: 'stop', broker: 1, outage })
})

test('the advice against a restart names its exception, a static quorum at new addresses', () => {
  const action = {
    kind: 'restoreQuorum',
    problem: 'no quorum',
    controllerOnly: [],
    others: [],
    survivors: [1],
  } as const
  expect(quorumStepTitleAndReason(action).reason).toMatch(/Do not restart broker 1.+new addresses.+docs\/quorum.md/)
  expect(quorumStepTitleAndReason({ ...action, isZookeeper: true }).reason).not.toContain('new addresses')
})
