import { expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { NOTHING_REMEMBERED } from '../../../src/incident/detectors/remembered.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import { hasMajorityRunning, type NodeOnHost } from '../../../src/kafka/cluster/nodes.js'
import { snapshotOf } from '../repair/night.js'
import { observedNight } from '../repair/night-guide.js'

const listener = { name: 'CONTROLLER', host: 'ctl', port: 9093 }
const RUNS = { process: 'controller' } as const
const REPLACED = { log: null, isCurrent: false, isReplaced: true, problem: 'its disk was replaced' } as const
const TAKEN_OUT = { isVoter: false, log: null, isCurrent: false } as const

function controller(id: number, more: Partial<NodeOnHost> = {}): NodeOnHost {
  return {
    ...{ id, host: 'ctl', isVoter: true, isBroker: false, isUnfenced: false, isFencedSoon: false, rolesFile: null },
    ...{ log: { epoch: 1, offset: 10, isDamaged: false }, isCurrent: true, problem: null, metadataDir: '/meta' },
    ...{ process: 'stopped', controller: { listener, isBootstrap: true } },
    ...(more.isVoter !== false && { entry: { id, directoryId: `dir-${id}`, listeners: [listener] } }),
    ...more,
  }
}

/** The steps on controllers in a dry run from the hosts. `answers` are the declared disks. */
function stepsOf(state: 'up' | 'down', nodes: NodeOnHost[], answers: Record<number, string> = {}): string[] {
  const broker = controller(1, { isVoter: false, isBroker: true, process: state === 'up' ? 'serving' : 'stopped' })
  const { controller: _, ...plainBroker } = broker
  const problems = hasMajorityRunning(nodes) ? [] : ([{ code: 'noQuorum', broker: null, text: 'no quorum' }] as const)
  const snapshot = { ...snapshotOf({ brokers: [[1, state]] }), nodes: [plainBroker, ...nodes], problems }
  const declarations = Object.entries(answers).map(([id, disks]) => {
    const fact = { logDir: null, mounts: [], phase: 'down', by: 'operator', at: new Date(1), isController: true }
    return { broker: Number(id), disks, ...fact } as never
  })
  const former = nodes.flatMap(({ id, isVoter }) => (isVoter ? [] : { id, formerVoter: { listeners: [listener] } }))
  const incident = { remembered: { ...NOTHING_REMEMBERED, declarations }, progress: { ...NO_PROGRESS, nodes: former } }
  const alarms = problems.map((problem) => ({ ...problem, partitions: [] }))
  const { steps } = assess({ ...observedNight(snapshot, []).reading, alarms }, incident)
  return steps.flatMap(({ id, broker }) => ((broker ?? 0) > 100 ? id : []))
}

test('in a blackout beside a working quorum, a dry run shows every start and new vote', () => {
  const rebuilt = [controller(101, RUNS), controller(102, TAKEN_OUT), controller(103, { ...TAKEN_OUT, ...RUNS })]
  expect.soft(stepsOf('down', rebuilt)).toEqual(['restoreQuorum-102', 'addVoter-102', 'addVoter-103'])

  const oneReplaced = [controller(101, RUNS), controller(102, RUNS), controller(103, REPLACED)]
  expect.soft(stepsOf('down', oneReplaced)).toEqual(['restoreQuorum-103', 'addVoter-103'])
})

const BLANK = { ...REPLACED, disk: 'blank' } as const
const GONE = { process: null, log: null, isCurrent: false, problem: 'No route to host' } as const

test.for(['up', 'down'] as const)('with the brokers %s, the first dry run shows every start and new vote', (state) => {
  const lostMajority = [controller(101, { standing: 'best' }), controller(102, BLANK), controller(103, GONE)]
  expect
    .soft(stepsOf(state, lostMajority, { 102: 'emptied', 103: 'gone' }))
    .toEqual(['rebuildQuorum-101', 'restoreQuorum-101', 'restoreQuorum-102', 'addVoter-102'])

  const rebuilt = [controller(101), controller(102, TAKEN_OUT), controller(103, { ...TAKEN_OUT, ...RUNS })]
  expect
    .soft(stepsOf(state, rebuilt))
    .toEqual(['restoreQuorum-101', 'restoreQuorum-102', 'addVoter-102', 'addVoter-103'])

  const oneReplaced = [controller(101), controller(102), controller(103, REPLACED)]
  expect
    .soft(stepsOf(state, oneReplaced))
    .toEqual(['restoreQuorum-101', 'restoreQuorum-102', 'restoreQuorum-103', 'addVoter-103'])
})

test('beside a working quorum, the dry run that formats a voter also shows its new vote', () => {
  const voters = [101, 102, 103].map((id) => ({ id, directoryId: `dir-${id}`, logEndOffset: 9, caughtUp: id < 103 }))
  const quorum = { leader: 101, highWatermark: 9, voters, observers: new Map() }
  const { reading } = observedNight({ ...snapshotOf({ brokers: [[1, 'up']] }), quorum }, [])
  const blank = {
    code: 'unformatted',
    reaction: 'exits',
    directory: '/meta',
    path: '/meta',
    isAutomatic: true,
  } as never
  const looks = [{ broker: 103, logDir: null, faults: [blank], via: 'ssh', at: new Date(1) }]
  const incident = { remembered: NOTHING_REMEMBERED, progress: { ...NO_PROGRESS, looks } }
  const { steps } = assess({ ...reading, hostsVia: 'ssh' }, incident)
  expect(steps.map(({ kind }) => kind)).toEqual(['remedy', 'restoreQuorum', 'addVoter'])
})

test('the dry run that starts a static quorum at new addresses also stops the brokers that have the former ones', () => {
  const { controller: _, ...broker } = controller(1, { isVoter: false, isBroker: true, process: 'serving' })
  const voters = [101, 102, 103].map((id) => controller(id, { entry: { id, directoryId: null, listeners: [] } }))
  const problems = [{ code: 'noQuorum', broker: null, text: 'no quorum' }] as const
  const nodes = [{ ...broker, hasOnlyFormerAddresses: true as const }, ...voters]
  const { reading } = observedNight({ ...snapshotOf({ brokers: [[1, 'up']] }), nodes, problems }, [])
  const alarms = problems.map((problem) => ({ ...problem, partitions: [] }))
  const { steps } = assess({ ...reading, alarms }, { remembered: NOTHING_REMEMBERED, progress: NO_PROGRESS })
  expect(steps.slice(0, 4).map(({ kind, broker }) => `${kind} ${broker}`)).toEqual([
    ...voters.map(({ id }) => `restoreQuorum ${id}`),
    'stop 1',
  ])
})
