import { expect, test } from 'vitest'
import { loadNamedScenario } from '../../../src/simulator/scenarios/named.js'
import { played } from '../played.js'

test('reading a broker with a failed directory can be declined, and the account shows the loss', async () => {
  const night = await played(loadNamedScenario('night-shift'))
  const next = async () =>
    JSON.parse((await night.run('status', '--json')).stdout).steps.find(
      ({ state }: { state: string }) => state === 'ready',
    )
  await night.walk(async ({ accept }) => !accept.includes('readFailingBroker'))
  const declined = await next()
  expect(declined).toMatchObject({ kind: 'save', accept: ['readFailingBroker'], optional: true })
  expect((await night.run('recover', '--step', declined.id, '--skip')).exit).toBe(0)
  expect((await next())?.kind).toBe('declare')
  await night.walk()
  expect(await next()).toBeUndefined()
  const { totals } = JSON.parse((await night.run('incident', 'show', '--json')).stdout)
  expect(totals.cut).toBeGreaterThan(totals.saved)
  expect(totals.saved).toBeGreaterThan(0)
})
