import { expect, test } from 'vitest'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/record.js'
import type { ControllerOnHost, NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
import { snapshotOf } from '../repair/night.js'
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
  ['need the stop of a broker that has their former addresses', [stranded, rebuilt({ isBootstrap: true })], 'stop 1'],
  ['leave that broker running until its settings name them', [stranded, rebuilt({})], undefined],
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
