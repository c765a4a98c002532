import { expect, test } from 'vitest'
import { nodeStateOf, SILENCE_MS, showsWorkOf } from '../../../src/incident/nodes/node-state.js'
import { blackoutOf } from '../../assessment/steps/blackout-world.js'

const PROOF = 'It does not answer on its own host.'

test.each([
  { what: 'pauses', state: 'unreachable', silentMs: SILENCE_MS - 1, hang: PROOF, phase: 'unreachable' },
  { what: 'only we cannot reach', state: 'unreachable', silentMs: 100 * SILENCE_MS, phase: 'unreachable' },
  { what: 'stays silent on its host', state: 'unreachable', silentMs: SILENCE_MS, hang: PROOF, phase: 'hung' },
  { what: 'is fenced, and silent on its host', state: 'down', silentMs: SILENCE_MS, hang: PROOF, phase: 'hung' },
  { what: 'pauses beyond its session', state: 'down', silentMs: SILENCE_MS - 1, hang: PROOF, phase: 'fenced' },
  { what: 'has a slow disk', state: 'up', silentMs: SILENCE_MS - 1, stalledLeaders: [1], phase: 'serving' },
  { what: 'has a stuck disk', state: 'up', silentMs: SILENCE_MS, stalledLeaders: [1], phase: 'hung' },
])('a broker that $what is $phase', ({ state, silentMs, hang, stalledLeaders, phase }) => {
  const { reading, incident } = blackoutOf({ nodes: [{ id: 1, silentSince: new Date(0) }] }, 'held', 'held', 'held')
  const brokers = reading.snapshot.brokers.map((one) => ({ ...one, state: one.id === 1 ? state : 'up' }))
  const snapshot = {
    ...reading.snapshot,
    nodes: undefined,
    controller: 2,
    problems: [],
    brokers,
    stalledLeaders,
    readAt: new Date(silentMs),
  }
  const supervised = new Map([
    [1, { ...reading.supervised!.get(1), phase: 'running', marks: [], restarts: null, hang }],
  ])
  expect(nodeStateOf({ reading: { ...reading, snapshot, supervised }, incident } as never, 1).phase).toBe(phase)
})

test.each([
  [[], 'starting'],
  [[{ kind: 'controllerOnly' }], 'controller'],
])('an old process with the marks %j whose log shows loading is %s', (marks, phase) => {
  const { reading, incident } = blackoutOf({}, 'held', 'held', 'held')
  const supervised = new Map([[1, { phase: 'running', marks, restarts: null, isLoading: true }]])
  const snapshot = { ...reading.snapshot, nodes: undefined }
  expect(nodeStateOf({ reading: { ...reading, snapshot, supervised }, incident } as never, 1).phase).toBe(phase)
})

test.each([
  { what: 'is in sync', led: [1, 2], followed: [[2, 1]], works: true },
  { what: 'is catching up in one partition', led: [1, 2], followed: [[2], [2, 1]], works: true },
  { what: 'has no follower that runs', led: [1], followed: [], offlineReplicas: [2], works: true },
  { what: 'is in no ISR of another leader', led: [1, 2], followed: [[2], [2]], works: false },
  { what: 'has lost its running followers', led: [1], followed: [[2, 1]], works: false },
  { what: 'is fenced', states: ['down', 'up'], led: [1, 2], followed: [], works: false },
  { what: 'is silent like all others', states: ['unreachable', 'unreachable'], led: [1, 2], followed: [], works: null },
])('whether a silent broker that $what shows work is $works', (given) => {
  const { states = ['unreachable', 'up'], led, followed, offlineReplicas = [], works } = given
  const snapshot = {
    problems: [],
    brokers: states.map((state, index) => ({ id: index + 1, state })),
    partitions: [led, ...followed].map((isr) => ({ leader: isr[0], isr, replicas: [1, 2], offlineReplicas })),
  }
  expect(showsWorkOf(1, snapshot as never)).toBe(works)
})
