import { expect, test } from 'vitest'
import type { Step } from '../../../../src/assessment/steps/step.js'
import { loadNamedScenario } from '../../../../src/simulator/scenarios/named.js'
import { played } from '../../../cli/played.js'

test('with named controllers, a blackout still starts every voter, and changes no setting', async () => {
  const { walk, run } = await played({ ...loadNamedScenario('blackout'), bootstrapController: true })
  const steps: Step[] = []
  await walk(async (step) => steps.push(step) > 0)
  const kinds = steps.map(({ kind }) => kind)
  expect(kinds.filter((kind) => kind === 'restoreQuorum')).toHaveLength(3)
  expect(kinds).not.toContain('disableUnclean')
  expect(steps.flatMap(({ accept }) => accept)).not.toContain('endQuorum')
  expect((await run('status')).stdout).toContain('all is well')
})

test('the hosts show the default that the controllers of combined nodes do not report', async () => {
  const refuse = [{ resource: 'CLUSTER', operation: 'DESCRIBE_CONFIGS' }]
  const { walk } = await played({ ...loadNamedScenario('blackout'), bootstrapController: true, refuse })
  const kinds: string[] = []
  await walk(async ({ kind }) => kinds.push(kind) > 0 && !['start', 'disableUnclean'].includes(kind))
  expect(kinds.at(-1)).toBe('start')
})
