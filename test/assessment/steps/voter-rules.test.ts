import { expect, test } from 'vitest'
import { inspectStoppedNode } from '../../../src/assessment/steps/host-rules.js'
import { quorumRecoverySteps } from '../../../src/assessment/steps/voter-rules.js'
import { blackoutOf } from './blackout-world.js'

const VIA = 'ssh'
const DAMAGED = { code: 'metadataFile', reaction: 'unknown', directory: '/meta', isAutomatic: true }

/** The steps of a blackout in which three brokers have the one dedicated controller 9, with these faults if it was read. */
function stepsWith(faults: readonly object[] | null) {
  const looks = faults === null ? [] : [{ broker: 9, logDir: null, faults, via: VIA, at: new Date(1) }]
  const world = blackoutOf({ looks }, 'held', 'held', 'held')
  const combined = world.reading.snapshot.nodes!
  const nodes = [
    ...combined.map((node) => ({ ...node, isVoter: false })),
    { ...combined[0]!, id: 9, isBroker: false, isUnfenced: false, isFencedSoon: false, metadataDir: '/meta' },
  ]
  const reading = { ...world.reading, hostsVia: VIA, snapshot: { ...world.reading.snapshot, nodes } }
  return quorumRecoverySteps({ ...world, reading }, nodes).map(({ action }) => action)
}

test('the disks of a dedicated controller are read and remedied before it starts', () => {
  expect(stepsWith(null)).toMatchObject([{ kind: 'inspect', broker: 9 }])
  expect(stepsWith([DAMAGED])).toMatchObject([{ kind: 'remedy', broker: 9 }])
  expect(stepsWith([])).toMatchObject([{ kind: 'restoreQuorum', start: { node: { id: 9 } } }])
})

test('a fault without a remedy that prevents the quorum gets a step to fix it by hand', () => {
  const fault = { ...DAMAGED, code: 'quorumState', isAutomatic: false }
  expect(stepsWith([fault])).toMatchObject([{ kind: 'fix', broker: 9, faults: [fault] }])
})

test.each(['down', 'unreachable'] as const)('a stopped voter whose broker is %s is read before it starts', (state) => {
  const world = blackoutOf({}, 'held', 'held', 'held')
  const hosts = new Map([...world.hosts].map(([id, host]) => [id, { ...host, state }]))
  const reading = { ...world.reading, hostsVia: VIA }
  const steps = quorumRecoverySteps({ ...world, hosts, reading }, reading.snapshot.nodes!)
  expect(steps.map(({ action }) => action)).toMatchObject([1, 2, 3].map((broker) => ({ kind: 'inspect', broker })))
})

test.each([
  ['unreachable', null],
  ['down', 'inspect'],
] as const)('a voter that was inspected while it was still listed, and is now %s, gets: %s', (state, kind) => {
  const looks = [{ broker: 1, logDir: null, faults: [], via: VIA, at: new Date(1), isProvisional: true }]
  const world = blackoutOf({ looks }, 'held', 'controller', 'controller')
  const brokers = world.reading.snapshot.brokers.map((one) => (one.id === 1 ? { ...one, state } : one))
  const reading = { ...world.reading, hostsVia: VIA, snapshot: { ...world.reading.snapshot, brokers } }
  expect(inspectStoppedNode({ ...world, reading }, world.hosts.get(1)!)?.action.kind ?? null).toBe(kind)
})
