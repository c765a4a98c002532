import { stat } from 'node:fs/promises'
import { readInputFile } from '../../lib/files/input-file.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { LIMITS } from '../../lib/limits.js'
import { count } from '../../lib/text/wording.js'
import { parseScenario, type Scenario } from '../../simulator/scenario.js'
import { listNamedScenarios, loadNamedScenario } from '../../simulator/scenarios/named.js'

/** Reads and checks a scenario file. @throws InputFileError with one line that names the place of the mistake */
async function readScenarioFile(file: string): Promise<Scenario> {
  const scenario = parseScenario(await readInputFile(file), file)
  refuseTooLarge(scenario, file)
  return scenario
}

/** A scenario of a few lines can describe a cluster that takes minutes and all memory to generate. */
function refuseTooLarge({ brokers, topics }: Scenario, file: string): void {
  let partitions = 0
  let replicas = 0
  for (const topic of topics) {
    partitions += topic.partitionCount ?? topic.partitions?.length ?? 0
    replicas += (topic.partitionCount ?? 0) * (topic.replicationFactor ?? 1)
  }
  const totals = [
    ['brokers', brokers.length, LIMITS.scenarioBrokers],
    ['partitions', partitions, LIMITS.partitions],
    ['replicas', replicas, LIMITS.scenarioReplicas],
  ] as const
  for (const [what, total, limit] of totals) {
    if (total <= limit) continue
    throw new InputFileError(
      `${file}: has ${count(total)} ${what}, and the limit is ${count(limit)}: make the scenario smaller`,
    )
  }
}

/** Loads a built-in scenario (`demo --list`), or else a file. The error for an unknown name lists the built-in ones. */
export async function scenarioNamed(given: string): Promise<Scenario> {
  if (listNamedScenarios().some(({ name }) => name === given)) return loadNamedScenario(given)
  const isThere = await stat(given).then(
    () => true,
    () => false,
  )
  return isThere || given.includes('/') || given.endsWith('.json') ? readScenarioFile(given) : loadNamedScenario(given)
}
