import { expect, test } from 'vitest'
import { epochTimers } from '../../src/lib/clock.js'
import { cliProgram } from './cli-program.js'
import type { Incident } from './incident.js'
import { modelProgram } from './model-program.js'
import type { Ending, OpenProgram } from './program.js'
import { runRobot } from './robot.js'
import { World } from './world.js'
import { elect, fate, incidentOfCase, kill, start, stop, write } from './written-incident.js'

// These programs recover as the real one does, and then print a wrong figure or exit with a wrong code.

const partitions = [[1, 2]]
/** Broker 1 is down with 5 records that broker 2 lacks. */
const AHEAD = [write(10), stop(2), write(5), kill(1), start(2)]

const INCIDENTS = {
  replayed: incidentOfCase({ partitions, history: [...AHEAD, fate(1, 'readable')] }),
  givenUp: incidentOfCase({ partitions, history: [...AHEAD, elect(2)], operator: { inspects: true } }),
  // Broker 1 returns by itself after its disk was inspected.
  notSaved: incidentOfCase({
    partitions,
    history: [...AHEAD, elect(2)],
    operator: { inspects: true },
    recovery: { mishaps: [{ kind: 'brokerReturns', afterSteps: 1, atRequest: 0 }] },
  }),
  notCompared: incidentOfCase({ partitions, history: [...AHEAD, elect(2)] }),
  unknown: { ...incidentOfCase({ partitions, history: [...AHEAD, fate(1, 'gone')] }), offlineRecords: ['t-0-0-14'] },
  lostEntirely: {
    ...incidentOfCase({ partitions: [[1]], history: [write(1), kill(1), fate(1, 'gone')] }),
    offlineRecords: ['t-0-0-0'],
  },
} satisfies Record<string, Incident>

type Misprint = (ending: Ending) => Ending

const inRecover =
  (right: RegExp, wrong: string): Misprint =>
  (ending) => ({ ...ending, printed: ending.printed.replace(right, wrong) })

const inBoth =
  (right: RegExp, wrong: string): Misprint =>
  (ending) => ({ ...inRecover(right, wrong)(ending), shown: ending.shown.replace(right, wrong) })

const row = (cells: string): Misprint => inBoth(/^t-0 {2}.*/m, `t-0 ${cells}`)

const exiting =
  (exit: number): Misprint =>
  (ending) => ({ ...ending, exit })

test.each(Object.entries(INCIDENTS))('the real ending of the incident "%s" passes', async (_, incident) => {
  const { failures, story } = await runRobot(incident, modelProgram)
  expect(failures, story).toEqual([])
})

test.each<[kind: string, incident: keyof typeof INCIDENTS, ...Misprint[]]>([
  ['exit code 1 after a recovery', 'replayed', exiting(1)],
  ['exit code 1 after a recovery', 'givenUp', exiting(1)],
  ['exit code 0 after a loss without consent', 'notSaved', exiting(0)],
  ['summary: a false consent', 'notSaved', exiting(0), inBoth(/NOT SAVED(.*), which.* up/, 'Given up$1')],
  [
    'summary: a false loss without consent',
    'givenUp',
    exiting(1),
    inBoth(/Given up(.*t-0)/, 'NOT SAVED$1, which no one has given up'),
  ],
  [
    'summary: lost records are said to be on a disk',
    'notSaved',
    inBoth(/NOT SAVED(.*), which.* up/, 'Not saved yet$1, last seen on broker 1'),
  ],
  ['summary: recover and incident show differ', 'replayed', inRecover(/5 offsets(.*?)all 5/s, '4 offsets$1all 4')],
  ['summary: recover and incident show differ', 'givenUp', inRecover(/.*/s, '')],
  ['summary: a total differs from the table', 'replayed', inBoth(/5\srecords/, '6 records')],
  ['summary: a total differs from the table', 'givenUp', inBoth(/none of them/, 'all 5')],
  ['summary: a total differs from the table', 'givenUp', inBoth(/^Lost .*/m, 'Lost  nothing')],
  ['summary: a total differs from the table', 'unknown', inBoth(/^Lost .*/m, 'Lost  nothing')],
  ['summary: a total differs from the table', 'lostEntirely', inBoth(/^Lost .*/m, 'Lost  nothing')],
  ['summary: a total differs from the table', 'notCompared', inBoth(/^Not read .*/m, 'Not read  nothing')],
  ['summary: a total differs from the table', 'notSaved', inBoth(/5 offsets of/, '4 offsets of')],
  ['summary: a total differs from the table', 'unknown', inBoth(/t-0 may/, 't-1 may')],
  ['summary: too many truncated', 'replayed', row('6 5 5 -')],
  ['summary: too few truncated', 'replayed', row('4 5 5 -')],
  ['summary: too many saved', 'replayed', row('5 6 5 -')],
  ['summary: too few saved', 'replayed', row('5 4 5 -')],
  ['summary: too many replayed', 'replayed', row('5 5 6 -')],
  ['summary: too few replayed', 'replayed', row('5 5 4 -')],
  ['summary: a known log is unknown', 'replayed', row('at least 5 5 5 broker 2: not read')],
  ['summary: a false total loss', 'replayed', row('ALL (5 seen) 5 5 -')],
  ['summary: a total loss is missing', 'lostEntirely', row('unknown 0 0 broker 1: disk lost')],
  ['loss not reported: destroyed disk', 'unknown', row('0 0 0 -')],
  ['loss not reported: unread disk', 'notCompared', inBoth(/logs on broker 1/g, 'logs on broker 9')],
])('the oracle finds "%s" in the incident "%s"', async (kind, name, ...misprints) => {
  const misprinting: OpenProgram = async (...settings) => {
    const program = await modelProgram(...settings)
    return {
      ...program,
      ending: async () => misprints.reduce((ending, change) => change(ending), await program.ending()),
    }
  }
  const { failures, story } = await runRobot(INCIDENTS[name], misprinting)
  expect(
    failures.map((failure) => failure.kind),
    story,
  ).toContain(kind)
})

test.each(['replayed', 'notSaved'] as const)('the command line ends the incident "%s" correctly', async (name) => {
  const incident = INCIDENTS[name]
  const { failures, story } = await runRobot(incident, cliProgram, new World(incident.scenario, epochTimers))
  expect(failures, story).toEqual([])
})
