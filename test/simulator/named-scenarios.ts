import { listNamedScenarios, loadNamedScenario } from '../../src/simulator/scenarios/named.js'

/** The named scenarios that can be reached with --bootstrap-server. */
export function scenariosWithBrokers(): ReturnType<typeof listNamedScenarios> {
  return listNamedScenarios().filter(({ name }) =>
    loadNamedScenario(name).brokers.some(({ state }) => state !== 'down'),
  )
}
