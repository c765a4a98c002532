import { describe, expect, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { stepAfter } from '../../../src/assessment/steps/advise.js'
import { worldAfter } from '../../../src/assessment/steps/forecast.js'
import { stepsBesideFirst, withIndependentStepsReady } from '../../../src/assessment/steps/independence.js'
import { stepOutOfTurn } from '../../../src/assessment/steps/rules.js'
import type { Step } from '../../../src/assessment/steps/step.js'
import { worldOf } from '../../../src/assessment/steps/world.js'
import { incidentOf } from '../../robot/incident.js'
import { modelProgram } from '../../robot/model-program.js'
import type { OpenProgram } from '../../robot/program.js'
import { runRobot } from '../../robot/robot.js'
import { kill, replace, start, stop, write } from '../../robot/written-incident.js'
import { sampleOf } from '../../runs.js'
import { assessed, type Outage, pathOf } from './assessed.js'

/** Only the emptied broker 2 is left for t-0, so its election needs an acknowledgement. Broker 3 is down and intact. */
const undecided = (first: number[]): Outage => ({
  partitions: [first, [3]],
  history: [write(5), write(5, 1), stop(2), stop(3), kill(1), replace(2), start(2)],
  declared: { 1: 'gone', 2: 'emptied', 3: 'intact' },
})

test('a start is ready beside the decision about a partition that it leaves alone', async () => {
  const assessment = await assessed(undecided([1, 2]))
  expect([pathOf(assessment), stepsBesideFirst(assessment.steps).map(({ id }) => id)]).toEqual([
    'elect(empty) start-3 replicate',
    ['start-3'],
  ])
})

test('a start waits for the decision about a partition of its broker', async () => {
  const outage = undecided([1, 2, 3])
  const assessment = await assessed({ ...outage, declared: { ...outage.declared, 3: 'emptied' } })
  expect([pathOf(assessment), stepsBesideFirst(assessment.steps)]).toEqual([
    expect.stringMatching(/^elect.*start-3/),
    [],
  ])
})

test('a start that brings a partition back empty is not harmless', async () => {
  const outage = undecided([1, 2])
  const { steps } = await assessed({ ...outage, declared: { ...outage.declared, 3: 'emptied' } })
  expect([steps.map(({ id }) => id), stepsBesideFirst(steps)]).toEqual([expect.arrayContaining(['start-3']), []])
})

test('a setting is not restored while a stop to come needs it off', async () => {
  const { reading, incident, steps } = await assessed({
    partitions: [
      [[1, '/b'], 2],
      [1, 3],
    ],
    config: { 'unclean.leader.election.enable': 'true' },
    history: [write(5), stop(3), write(5, 1), { failLogDir: { broker: 1, path: '/b' } }],
    declared: { 1: 'intact', 3: 'gone' },
  })
  const off = worldAfter(worldOf(reading, incident), steps[0]!)
  expect([steps[0]!.id, stepOutOfTurn(off, 'restoreUnclean')]).toEqual(['disableUnclean', []])
})

test('a move of leadership waits for a decision about the same partition, and for no other', async () => {
  const { reading, incident, steps } = await assessed(undecided([1, 2]))
  const states = [0, 1].map((partition) => {
    const action = { kind: 'moveLeader', moves: [], problem: '' } as const
    const move = stepAfter([], steps, { action, partitions: [{ topic: 't', partition }] })
    const ready = (step: Step): Step => ({ ...step, state: 'ready' })
    return withIndependentStepsReady([steps[0]!, move], worldOf(reading, incident), ready)[1]!.state
  })
  expect(states).toEqual(['blocked', 'ready'])
})

describe('a new vote beside the decision about a partition', () => {
  const NO_START: Outage = {
    partitions: [[1, 2], [3]],
    history: [write(5), write(5, 1), stop(2), kill(1), replace(2), start(2)],
    declared: { 1: 'gone', 2: 'emptied' },
  }

  /** The voters 7 and 8 are a quorum. It knows the others by a former directory, and lists the `joinable` ones as observers. */
  async function withVoters(replaced: number[], joinable = replaced, outage: Outage = NO_START) {
    const { reading, incident } = await assessed(outage)
    const listeners = [{ name: 'CONTROLLER', host: 'ctl', port: 9093 }]
    const voters = [7, 8, ...replaced].map((id) => ({ id, directoryId: 'old', listeners, caughtUp: id < 9 }))
    const ids = new Map(joinable.map((id) => [id, 'new']))
    const quorum = { leader: 7, highWatermark: 9, voters, observers: new Map(), joinable: ids } as never
    return assess({ ...reading, snapshot: { ...reading.snapshot, quorum } }, incident)
  }

  test('is ready, with the change that the present quorum needs, and for one voter at a time', async () => {
    const assessment = await withVoters([9, 10])
    expect(pathOf(assessment)).toMatch(/^elect\(empty\) .*addVoter-9 addVoter-10/)
    expect(stepsBesideFirst(assessment.steps).map(({ action }) => action)).toMatchObject([
      { kind: 'addVoter', change: { id: 9, directoryId: 'new', replaces: 'old' } },
    ])
  })

  test('waits for an earlier step that changes a node', async () => {
    const assessment = await withVoters([9], [9], undecided([1, 2]))
    expect([pathOf(assessment), stepsBesideFirst(assessment.steps).map(({ id }) => id)]).toEqual([
      expect.stringMatching(/start-3 .*addVoter-9/),
      ['start-3'],
    ])
  })

  test('is not ready while only the forecast expects the node to have copied the metadata', async () => {
    const { reading, incident, steps } = await withVoters([9], [])
    const action = { kind: 'addVoter', broker: 9, change: null } as const
    const expected = stepAfter([], steps, { action, partitions: [] })
    expect([expected.id, stepOutOfTurn(worldOf(reading, incident), expected.id)]).toEqual(['addVoter-9', []])
  })
})

test.each(
  sampleOf<[string, number]>([
    ['start before elect', 0],
    ['restoreUnclean before recreate', 4],
    ['restoreUnclean before produce', 18],
    ['start before save', 82],
    ['start before reassign', 104],
  ]),
)('a robot that takes the last ready step, %s, loses nothing by that', async (order, seed) => {
  const passed: string[] = []
  const eager: OpenProgram = async (...settings) => {
    const program = await modelProgram(...settings)
    const steps = async () => {
      const open = (await program.steps()).filter(({ state }) => state !== 'done')
      const [first] = open
      const last = first?.broker === null ? open.findLast(({ state }) => state === 'ready') : undefined
      if (last === undefined) return open
      passed.push(`${last.kind} before ${first!.kind}`)
      return [last, ...open.filter((one) => one !== last)]
    }
    return { ...program, steps }
  }
  const { failures, story } = await runRobot(await incidentOf(seed), eager)
  expect([failures, passed], story).toEqual([[], expect.arrayContaining([order])])
})
