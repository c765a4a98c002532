import { expect, test } from 'vitest'
import { lostRack, topicOn } from './perform/lost-rack.js'

test('a start by hand is recorded, also if it was asked for out of turn', async () => {
  const rack = await lostRack([topicOn('a', [3, 4, 5], 1)])
  for (const broker of [4, 5]) await rack.simulator.apply({ brokerDown: { broker, kill: false } })
  await rack.run('recover', '--disks', '4=intact,5=intact', '--step', 'start-5')
  await rack.simulator.apply({ brokerUp: 5 })
  const { steps } = JSON.parse((await rack.run('status', '--json')).stdout)
  expect(steps).toContainEqual(expect.objectContaining({ id: 'start-5', state: 'done' }))
})
