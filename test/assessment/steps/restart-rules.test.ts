import { expect, test } from 'vitest'
import { holdRestartingNodes } from '../../../src/assessment/steps/restart-rules.js'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { blackoutOf, type NODES } from './blackout-world.js'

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
    heldAfter({ timeline: entries, nodes: [{ id: 3, ranAfter: new Date(at) }] }, 'looping', 'looping', 'booted')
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
