import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { COMPARE_SCREEN } from '../../../src/console/screens/compare/open-compare.js'
import { checkScenario } from '../../../src/simulator/scenario.js'
import { listNamedScenarios, loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { caseFile } from '../../cli/harness.js'
import { withoutSilent } from '../../runs.js'
import { DrawnConsole, dataOf } from './shown-scenario.js'

// Proves: a log without records is never compared as one under which nothing is lost, in any scenario.

const scenarios = [
  ...listNamedScenarios().map(({ name }) => [name, () => loadNamedScenario(name)] as const),
  [
    'all-empty',
    () => checkScenario(JSON.parse(readFileSync(caseFile('reports/all-empty.json'), 'utf8')), 'all-empty'),
  ] as const,
]

test.each(withoutSilent(scenarios, 'slow-and-silent'))('%s', async (name, load) => {
  const data = await dataOf(load())
  let empties = 0
  for (const { evidence } of data.outage?.partitions ?? []) {
    if (evidence == null) continue
    const { topic, partition } = evidence.state
    const empty = evidence.replicas.flatMap((log) =>
      log.kind === 'read' && log.logEndOffset === log.logStartOffset ? [log.broker] : [],
    )
    if (empty.length === 0) continue
    const { body } = new DrawnConsole(data, { columns: 160, rows: 60 }).show(COMPARE_SCREEN, {
      partition: `${topic}-${partition}`,
    })
    for (const broker of empty) {
      for (const line of body.filter((one) => new RegExp(`^ . ${broker} +\\((rank|by hand|CHOSEN)\\)`).test(one))) {
        empties += 1
        expect(line).not.toMatch(/\) +nothing +\d/)
      }
    }
  }
  if (name === 'all-empty') expect(empties).toBeGreaterThan(100)
})
