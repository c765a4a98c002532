import { stat } from 'node:fs/promises'
import { readInputFile } from '../../lib/files/input-file.js'
import { InputFileError } from '../../lib/input-file-error.js'
import { LIMITS } from '../../lib/limits.js'
import { count } from '../../lib/text/wording.js'
import { parseScenario, type Scenario } from '../../simulator/scenario.js'
import { listNamedScenarios, loadNamedScenario } from '../../simulator/scenarios/named.js'

/** A scenario file, checked before anything starts. Throws InputFileError: one line with the place. */
async function readScenarioFile(file: string): Promise<Scenario> {
  const scenario = parseScenario(await readInputFile(file), file)
  refuseTooLarge(scenario, file)
  return scenario
}

/** A few lines can ask for a cluster that takes minutes to generate, and all memory. */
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

/** A name that comes with the program (`demo --list`); else a file. Throws as readScenarioFile, or names the scenarios there are. */
export async function scenarioNamed(given: string): Promise<Scenario> {
  if (listNamedScenarios().some(({ name }) => name === given)) return loadNamedScenario(given)
  const isThere = await stat(given).then(
    () => true,
    () => false,
  )
  return isThere || given.includes('/') || given.endsWith('.json') ? readScenarioFile(given) : loadNamedScenario(given)
}
