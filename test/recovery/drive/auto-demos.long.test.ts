import { expect, test } from 'vitest'
import type { ConfirmationRequest } from '../../../src/recovery/drive/ports/operator.js'
import { listNamedScenarios, loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { type Played, played } from '../../cli/played.js'

async function started(name: string): Promise<Played> {
  const scenario = loadNamedScenario(name)
  const night = await played(scenario, '--request-timeout-ms', '2000')
  for (const { failLogDir } of scenario.events ?? []) if (failLogDir) await night.simulator.apply({ failLogDir })
  return night
}

async function totalsOf(night: Played) {
  const { cut, saved, produced, unknown } = JSON.parse((await night.run('incident', 'show', '--json')).stdout).totals
  return { cut, saved, produced, unknown }
}

const NAMES = listNamedScenarios().map(({ name }) => name)

test.each(NAMES)('%s costs the same by Auto as by single steps, and its dry run holds', async (name) => {
  const single = await started(name)
  await single.walk()
  const expected = await totalsOf(single)

  const night = await started(name)
  const asked: ConfirmationRequest[] = []
  const confirm = async (request: ConfirmationRequest) => (asked.push(request) ? 'yes' : 'no')
  expect((await night.auto({ takesTimeToAnswer: true, confirm })).turn).toBe('next')
  expect(await totalsOf(night)).toEqual(expected)
  const afterQuorum = name === 'blackout' ? [expect.stringContaining('once the controllers have a quorum')] : []
  expect(asked.flatMap((request) => (request.kind === 'dryRun' ? [request.beyond] : []))).toEqual([
    null,
    ...afterQuorum,
  ])
})
