import { InputFileError } from '../../lib/input-file-error.js'
import type { Scenario } from '../scenario/scenario-schema.js'
import { checkScenario } from '../scenario.js'
import { allBrokersDown } from './all-brokers-down.js'
import { blackout } from './blackout.js'
import { failingDirectory } from './failing-directory.js'
import { keepOffsets } from './keep-offsets.js'
import {
  designated,
  emptiedLeader,
  failedDirectory,
  longestIsNotBest,
  nobodyCanServe,
  saveFirst,
  slowAndSilent,
  waitForTheReturn,
} from './lessons.js'
import { lostQuorum } from './lost-quorum.js'
import { nightShift } from './night-shift.js'
import type { NamedScenario } from './parts.js'
import { willNotStart } from './will-not-start.js'

/** The first is the demo's default. A scenario's name is its cluster id without SIMULATED-. */
const NAMED: readonly NamedScenario[] = [
  nightShift,
  longestIsNotBest,
  saveFirst,
  keepOffsets,
  allBrokersDown,
  willNotStart,
  blackout,
  lostQuorum,
  waitForTheReturn,
  emptiedLeader,
  failingDirectory,
  failedDirectory,
  nobodyCanServe,
  slowAndSilent,
  designated,
]

export interface ScenarioListing {
  readonly name: string
  readonly teaches: string
}

function nameOf({ clusterId }: NamedScenario): string {
  return clusterId.replace(/^SIMULATED-/, '')
}

export const DEFAULT_SCENARIO_NAME = nameOf(nightShift)

export function listNamedScenarios(): readonly ScenarioListing[] {
  return NAMED.map((scenario) => ({ name: nameOf(scenario), teaches: scenario.teaches }))
}

/** @throws InputFileError that lists the known names */
export function loadNamedScenario(name: string): Scenario {
  const found = NAMED.find((scenario) => nameOf(scenario) === name)
  if (found === undefined) {
    throw new InputFileError(
      `there is no scenario named ${JSON.stringify(name)}; there are ${NAMED.map(nameOf).join(', ')}`,
    )
  }
  return checkScenario(found, name)
}
