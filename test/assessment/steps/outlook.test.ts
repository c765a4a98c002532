import { expect, test } from 'vitest'
import { costFromHarms, type HarmKind } from '../../../src/assessment/steps/cost.js'
import { electOrWaitCostsOf } from '../../../src/assessment/steps/outlook.js'
import { partitionWith } from '../../../src/assessment/steps/partition.js'
import { partitionClassOf, worldOf } from '../../../src/assessment/steps/world.js'
import { kill, start, stop, write } from '../../robot/written-incident.js'
import { assessed } from './assessed.js'

test('where the best running replica is suspect, each partition has the cost of electing another one', async () => {
  // Broker 2 has 3 records more than broker 3 in one partition, and 7 more in the other. The last leader is unread.
  const { reading, incident } = await assessed({
    partitions: [
      [1, 2, 3],
      [1, 2, 3],
    ],
    history: [write(10), write(10, 1), stop(3), write(3), write(7, 1), stop(2), kill(1), start(2), start(3)],
  })
  const world = worldOf(reading, incident)
  const elections = world.partitions.map((partition) => {
    const replicas = partition.replicas.map((replica) => ({ ...replica, isSuspect: replica.broker === 2 }))
    const peers = partitionClassOf(world, { ...partition, replicas })
    const { broker, cost } = electOrWaitCostsOf(world, partitionWith(partition, { replicas, peers })).election!
    const amountOf = (harm: HarmKind) => cost[costFromHarms({ [harm]: 1 }).indexOf(1)]!
    return { broker, moved: amountOf('moved') + amountOf('tailMoved') }
  })
  expect(elections).toEqual([
    { broker: 3, moved: 3 },
    { broker: 3, moved: 7 },
  ])
})
