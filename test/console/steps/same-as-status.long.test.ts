import { writeFile } from 'node:fs/promises'
import { expect, test } from 'vitest'
import type { Step } from '../../../src/assessment/steps/step.js'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { documentOf, ownFolder, recovery, simulators } from '../../cli/harness.js'
import { scenariosWithBrokers } from '../../simulator/named-scenarios.js'
import { DrawnConsole, dataOf } from '../screens/shown-scenario.js'

const folder = ownFolder()
const simulated = simulators()

const told = (steps: readonly Step[]) =>
  steps.map(({ id, state, title, reason, accept }) => ({ id, state, title, reason, accept }))

test.each(scenariosWithBrokers().map(({ name }) => name))('on %s the console has the steps of status', async (name) => {
  const { events: _, ...scenario } = loadNamedScenario(name)
  const { server } = await simulated(scenario)
  const config = folder.path('client.properties')
  await writeFile(config, 'unstable.getReplicaLogInfoApiKey=93\n')
  const [status, data] = await Promise.all([
    recovery('status', '--json', '--command-config', config, '--request-timeout-ms', '5000', ...server),
    dataOf(scenario),
  ])
  const steps: Step[] = documentOf(status).steps
  expect(told(data.steps.assessment!.steps)).toEqual(told(steps))
  const shown = new DrawnConsole(data, { columns: 160, rows: 40 }, 'recovery')
    .frame()
    .body.join(' ')
    .replace(/ +/g, ' ')
  if (steps[0] === undefined) expect(shown).not.toContain('enter do step')
  else expect(shown).toContain(`> 1 ${steps[0].title.slice(0, -1)} `)
})
