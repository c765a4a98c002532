import { expect, test } from 'vitest'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/record.js'
import type { NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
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
