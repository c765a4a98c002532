import { expect, test } from 'vitest'
import { epochTimers } from '../../src/lib/clock.js'
import { cliProgram } from './cli-program.js'
import { ALL_HAZARDS, incidentOf } from './incident.js'
import { runRobot } from './robot.js'
import { checkIncidents, selectedSeeds } from './survey.js'
import { World } from './world.js'

// A supervisor needs a clock that the robot moves, and only the model has hosts.
const hazards = ALL_HAZARDS.filter((hazard) => hazard !== 'supervisors' && hazard !== 'hostAccess')

test('the first ready step of the command line recovers each incident', { timeout: 3_600_000 }, async () => {
  const survey = await checkIncidents(selectedSeeds(20), async (seed) => {
    const incident = await incidentOf(seed, { hazards })
    return runRobot(incident, cliProgram, new World(incident.scenario, epochTimers))
  })
  expect(survey.failed, survey.text()).toBe(0)
})
