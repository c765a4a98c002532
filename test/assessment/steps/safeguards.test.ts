import { expect, onTestFinished, test } from 'vitest'
import { assess } from '../../../src/assessment/assessment.js'
import { chooseLeader, emptyDraft } from '../../../src/assessment/plan/draft.js'
import { stopEndsQuorum, voterRunModesOf } from '../../../src/assessment/steps/quorum-rules.js'
import { NO_PROGRESS } from '../../../src/incident/state/progress.js'
import type { StartFault } from '../../../src/incident/state/start-faults.js'
import { blackoutOf, played } from '../../robot/incident.js'
import { modelProgram } from '../../robot/model-program.js'
import { fate, incidentOfCase, kill, replace, start, stop, write } from '../../robot/written-incident.js'
import { snapshotOf } from '../repair/night.js'
import { assessed, pathOf, USUAL } from './assessed.js'

// The robot cannot show that these safeguards are needed: it follows each step exactly, chooses no leader by hand, has
// no metadata log on its disks, and counts only records. Each test fails without the function that its name begins with.

test('saveBeforeTruncation: the records that a leader chosen by hand lacks are saved before its election', async () => {
  const { reading, incident } = await assessed({ ...USUAL, declared: { 1: 'gone' } })
  const chosen = chooseLeader(emptyDraft('c'), reading.logs.get('t-0')!, 3, reading.planning)
  if (chosen.kind !== 'draft') throw new Error(chosen.reason)
  const [save, elect] = assess(reading, incident, chosen.draft).steps
  expect(save?.action).toMatchObject({
    kind: 'save',
    records: [{ replicas: [{ broker: 2, ranges: [{ from: 10, to: 12 }] }] }],
  })
  expect(elect?.action).toMatchObject({ kind: 'elect', leaders: [{ leader: 3 }] })
})

test('isWorthStopping: an emptied replica keeps running if an election ends the danger without a stop', async () => {
  const history = [write(5), stop(1), kill(3), kill(2), start(1), replace(2), start(2), fate(3, 'emptied')]
  const config = { 'min.insync.replicas': '2' }
  const outage = { partitions: [[2, 3, 1]], config, history, declared: { 2: 'emptied', 3: 'emptied' } } as const
  expect(pathOf(await assessed(outage))).toBe('elect start-3')
})

test('voterStoppedByStepThatRestoresQuorum: a restart goes on although its first half has ended the quorum', async () => {
  const history = [write(5), kill(3), fate(3, 'gone'), { failLogDir: { broker: 1, path: '/b' } }]
  const incident = incidentOfCase({ partitions: [[[1, '/b']], [2]], history })
  const world = await played({ ...incident, scenario: { ...incident.scenario, quorum: { voters: [1, 2, 3] } } })
  const program = await modelProgram(world, async () => {})
  onTestFinished(program.close)
  const next = async () => (await program.steps()).find(({ state }) => state === 'ready')?.id
  await program.declare({ broker: 3, disks: 'gone', logDir: null, mounted: [] })
  await program.declare({ broker: 1, disks: 'intact', logDir: '/b', mounted: [] })
  expect(await next()).toBe('stop-1')
  await world.play({ controllerOnly: 1 })
  expect(await next()).toBe('start-1')
  await world.play(stop(1))
  expect([world.hasQuorum, await next()]).toEqual([false, 'start-1'])
})

test('holdForMetadata: no voter starts while one has logs that are newer than the best metadata', async () => {
  const world = await played({ ...(await blackoutOf(2)), faults: [] })
  const program = await modelProgram(world, async () => {}, true)
  onTestFinished(program.close)
  const next = async () => (await program.steps()).find(({ state }) => state === 'ready')!
  for (let step = await next(); step.kind === 'inspect'; step = await next()) await program.run(step, false)
  const { reading, incident, steps } = await program.read()
  expect(steps[0]?.kind).toBe('restoreQuorum')

  const fault: StartFault = {
    code: 'metadataLost',
    reaction: 'destroys',
    directory: '/a',
    cause: '',
    remedy: null,
    cost: null,
    isAutomatic: false,
  }
  const looks = incident.progress.looks!.map((look) => (look.broker === 2 ? { ...look, faults: [fault] } : look))
  const [first] = assess(reading, { ...incident, progress: { ...incident.progress, looks } }).steps
  expect(first?.action).toMatchObject({ kind: 'fix', broker: 2, faults: [{ code: 'metadataLost' }] })
})

test.each([
  { reported: [true, true], ends: false },
  { reported: [true, false], ends: true },
  { reported: null, ends: true },
])(
  'stopEndsQuorum: a dedicated controller counts only while the quorum reports it ($reported)',
  ({ reported, ends }) => {
    const known = [{ id: 1 }, { id: 100 }, { id: 101 }]
    const voters = known.map(({ id }, place) => ({ id, logEndOffset: 9, caughtUp: reported?.[place - 1] ?? true }))
    const quorum = reported && { leader: 1, highWatermark: 9, voters, observers: new Map() }
    const progress = { ...NO_PROGRESS, nodes: known.map(({ id }) => ({ id, voter: {} })) }
    const evidence = { reading: { snapshot: snapshotOf({ quorum }) }, incident: { progress } }
    expect(stopEndsQuorum(voterRunModesOf(evidence as never), 1)).toBe(ends)
  },
)

test.each([
  { controller: 2, stopped: 3 },
  { controller: 3, stopped: 2 },
])('endsQuorum: stopped voter $stopped starts before controller $controller restarts', async (voters) => {
  const incident = incidentOfCase({ partitions: [[1, 2, 3]], history: [write(5), stop(voters.controller)] })
  const world = await played({ ...incident, scenario: { ...incident.scenario, quorum: { voters: [1, 2, 3] } } })
  const program = await modelProgram(world, async () => {})
  onTestFinished(program.close)
  await world.play({ controllerOnly: voters.controller })
  await world.play(stop(voters.stopped))
  for (const broker of [2, 3]) await program.declare({ broker, disks: 'intact', logDir: null, mounted: [] })
  const { reading, incident: known } = await program.read()
  const asked = known.progress.nodes.map((node) =>
    node.id === voters.controller ? { ...node, voter: { ...node.voter, isAsked: true as const } } : node,
  )
  const { steps } = assess(reading, { ...known, progress: { ...known.progress, nodes: asked } })
  expect(steps.filter(({ kind }) => kind === 'start')).toMatchObject([
    { broker: voters.stopped, accept: [] },
    { broker: voters.controller, accept: ['unreadLog'] },
  ])
})
