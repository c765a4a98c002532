import { describe, expect, test } from 'vitest'
import { addingReplacedVoter, restoreFailedControllers } from '../../../src/assessment/steps/controller-rules.js'
import { worldAfter } from '../../../src/assessment/steps/forecast.js'
import { holdRestartingNodes } from '../../../src/assessment/steps/restart-rules.js'
import type { World } from '../../../src/assessment/steps/world.js'
import { hostCommandOf } from '../../../src/recovery/drive/nodes/host-command.js'
import { blackoutOf, NODES } from './blackout-world.js'

const VIA = 'ssh'
const DAMAGED = { code: 'metadataFile', reaction: 'unknown', directory: '/meta', isAutomatic: true }
const HELD = { ...NODES.held, marks: [{ kind: 'held', undo: '' }] }

/** The voters 7 and 8 are a quorum, and the supervisor shows the dedicated controller 9 like this. */
function worldWith(shown: object, progress: object = {}, caughtUp = false): World {
  const world = blackoutOf(progress, 'held')
  const { nodes: _, ...read } = world.reading.snapshot
  const voters = [7, 8, 9].map((id) => ({ id, logEndOffset: 9, caughtUp: id < 9 || caughtUp }))
  const snapshot = { ...read, quorum: { leader: 7, highWatermark: 9, voters, observers: new Map() } }
  const supervised = new Map([[9, { ...world.reading.supervised!.get(1)!, ...shown }]])
  return { ...world, reading: { ...world.reading, snapshot, supervised, hostsVia: VIA } }
}

function forecastOf(world: World): string[] {
  const [next] = restoreFailedControllers(world)
  if (next === undefined) return []
  return next.action.kind === 'restoreQuorum' ? ['start'] : [next.action.kind, ...forecastOf(worldAfter(world, next))]
}

const found = (...faults: object[]) => ({ looks: [{ broker: 9, logDir: null, faults, via: VIA, at: new Date(1) }] })
const after = (id: string, kind: string, result: string, at = new Date(1)) => ({
  timeline: [{ at, text: '', step: { id, kind, broker: 9, result } }],
})

test('a controller in a crash loop is held only by the rule that also starts it again', () => {
  const world = worldWith(NODES.looping)
  expect(holdRestartingNodes(world)).toEqual([])
  expect(forecastOf(world)).toEqual(['stop', 'inspect', 'start'])
})

test('a held or failed controller gets the remedy or the fix of its faults before its start', () => {
  expect(forecastOf(worldWith(HELD, found(DAMAGED)))).toEqual(['remedy', 'start'])
  expect(forecastOf(worldWith(HELD, found({ ...DAMAGED, isAutomatic: false })))).toEqual(['fix', 'start'])
  expect(forecastOf(worldWith({ ...NODES.held, failure: 'It exited.' }))).toEqual(['inspect', 'start'])
})

test('a controller that is down gets a start, unless its hold was skipped or it is declared gone', () => {
  expect(forecastOf(worldWith(NODES.held))).toEqual(['inspect', 'start'])
  expect(forecastOf(worldWith(NODES.looping, after('stopRestarts-9', 'stop', 'skipped')))).toEqual([])
  const world = worldWith(NODES.held)
  const declarations = [{ broker: 9, disks: 'gone', logDir: null, mounts: [], phase: 'down', isController: true }]
  const remembered = { ...world.incident.remembered, declarations } as never
  expect(forecastOf({ ...world, incident: { ...world.incident, remembered } })).toEqual([])
})

describe('a node that follows a dynamic quorum without a vote', () => {
  const listeners = [{ name: 'CONTROLLER', host: 'ctl-9', port: 9093 }]
  function worldOf(voters: readonly object[], progress: object = {}) {
    const world = worldWith(NODES.controller, progress)
    const { snapshot } = world.reading
    const all = [...snapshot.quorum!.voters.slice(0, 2), ...voters] as never
    const quorum = { ...snapshot.quorum!, voters: all, joinable: new Map([[9, 'new']]) }
    const reading = { ...world.reading, snapshot: { ...snapshot, quorum } }
    return { ...world, reading }
  }
  const actionsOf = (voters: readonly object[], progress?: object) =>
    restoreFailedControllers(worldOf(voters, progress)).map(({ action }) => action)

  test.each([
    ['old', 'addVoter'],
    ['new', 'wait'],
  ])('is needed for a restart, and the quorum knows its %s directory: %s', (directoryId, kind) => {
    const world = worldOf([{ id: 9, directoryId, listeners, caughtUp: false }])
    const wait = { action: { kind: 'wait', until: 'voterCaughtUp', broker: 9 }, partitions: [] } as const
    expect(addingReplacedVoter(world, wait).action).toMatchObject({ kind, broker: 9 })
  })

  test('replaces its entry with the former directory', () => {
    const change = { id: 9, directoryId: 'new', listeners, replaces: 'old' }
    const entry = { id: 9, directoryId: 'old', listeners, caughtUp: false }
    expect(actionsOf([entry])).toEqual([{ kind: 'addVoter', broker: 9, change }])
  })

  test('is added if a step has taken it out, and is otherwise left as an observer', () => {
    const nodes = [{ id: 9, formerVoter: { listeners } }]
    expect(actionsOf([], { nodes })).toMatchObject([{ change: { directoryId: 'new', listeners, replaces: null } }])
    expect(actionsOf([])).toEqual([])
  })
})

test('a dry run from the hosts adds a former voter once its broker is forecast to run', () => {
  const world = blackoutOf({ nodes: [{ id: 1, formerVoter: { listeners: [] } }] }, 'held')
  const actionsWith = (state: 'up' | 'down') => {
    const hosts = new Map(world.hosts).set(1, { ...world.hosts.get(1)!, state })
    return restoreFailedControllers({ ...world, hosts, isForecast: true }).map(({ action }) => action)
  }
  expect([actionsWith('down'), actionsWith('up')]).toEqual([[], [{ kind: 'addVoter', broker: 1, change: null }]])
})

test('the steps do not end while a former voter serves as a broker, and the quorum does not list it yet', () => {
  const world = worldWith(NODES.controller, { nodes: [{ id: 1, formerVoter: { listeners: [] } }] }, true)
  const { snapshot } = world.reading
  const quorum = { ...snapshot.quorum!, joinable: new Map() }
  const hosts = new Map(world.hosts).set(1, { ...world.hosts.get(1)!, state: 'up' })
  const steps = restoreFailedControllers({
    ...world,
    hosts,
    reading: { ...world.reading, snapshot: { ...snapshot, quorum } },
  })
  expect(steps.map(({ action }) => action)).toEqual([{ kind: 'wait', until: 'voterCaughtUp', broker: 1 }])
})

test('the vote of a controller that a step has stopped ends the steps only once it cannot be stale', () => {
  const { readAt } = worldWith({}).reading.snapshot
  const stoppedAt = (at: Date) => worldWith(NODES.held, after('stopRestarts-9', 'stop', 'done', at), true)
  expect(forecastOf(stoppedAt(readAt))).toEqual(['inspect', 'start'])
  expect(forecastOf(stoppedAt(new Date(readAt.getTime() - 60_000)))).toEqual([])
})

test('a start that has begun is awaited until the controller votes', () => {
  const begun = after('restoreQuorum-9', 'restoreQuorum', 'begun')
  expect(forecastOf(worldWith(NODES.controller, begun))).toEqual(['start'])
  expect(forecastOf(worldWith(NODES.controller, begun, true))).toEqual([])
})

describe("the operator's commands for a dedicated controller", () => {
  const [OWN_HOST, SHARED_HOST] = ['controller-9', 'broker-1']
  const cases = [
    ['systemctl', null, false],
    ['systemctl', OWN_HOST, false],
    ['ssh {host} systemctl', SHARED_HOST, false],
    ['ssh {host} systemctl', OWN_HOST, true],
    ['node-{broker}', null, true],
    ['ssh {host} node-{broker}', SHARED_HOST, true],
  ] as const

  describe.each([
    ['stop', NODES.looping, {}],
    ['start', HELD, found()],
  ])('%s', (name, shown, progress) => {
    test.each(cases)('"%s" with the host %s is used: %s', (program, host, isUsed) => {
      const world = worldWith(shown, progress)
      const foundHosts = new Map([...world.hosts.keys()].map((id): [number, string | null] => [id, `broker-${id}`]))
      const reading = { ...world.reading, foundHosts: foundHosts.set(9, host) }
      const step = { ...restoreFailedControllers({ ...world, reading })[0], broker: 9 } as never
      const repairCommands = { [name]: [...program.split(' '), name] }
      const command = hostCommandOf(step, { ...world, reading } as never, { repairCommands, readOnly: false })
      expect(command).toEqual(isUsed ? expect.objectContaining({ name }) : expect.stringContaining('{broker}'))
    })
  })
})
