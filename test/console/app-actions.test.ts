import { expect, it } from 'vitest'
import { appActions } from '../../src/console/app-actions.js'
import { createScreens } from '../../src/console/screens/all.js'
import { everywhereActions } from '../../src/console/screens/everywhere.js'

it('a key that works everywhere, as the header suggests it, means nothing else on any screen', () => {
  const services = {} as never
  const everywhere = [...everywhereActions(services), ...appActions(services, {} as never)]
    .filter(({ scope }) => scope === 'global')
    .flatMap(({ keys }) => keys)
  expect(everywhere).toEqual(expect.arrayContaining(['!', 'R']))
  const elsewhere = createScreens(services).flatMap(({ actions = [] }) => actions)
  expect(elsewhere.length).toBeGreaterThan(50)
  const shared = elsewhere.flatMap(({ id, keys, hint }) =>
    keys.filter((key) => everywhere.includes(key)).map((key) => [id, key, hint]),
  )
  // `d` means a dry run on every screen. On Plan, it shows that plan with its requests.
  expect(shared).toEqual([['plan.whole', 'd', 'whole plan']])
})
