import { expect, test } from 'vitest'
import { type BrokerView, newestView } from '../../../src/kafka/cluster/broker-views.js'

function view(broker: number, controller: number | null, alive: number[], epoch = 0): BrokerView {
  return { broker, controller, alive, leaderEpochs: new Map([['t-0', epoch]]) }
}

test.each([
  ['the controller among equals', [view(1, 2, [1, 2]), view(2, 2, [1, 2])]],
  ['the successor of a controller that has lost ZooKeeper', [view(1, 1, [1, 2]), view(2, 2, [2])]],
  ['one against a stale majority', [view(1, 1, [1, 2, 3]), view(3, 1, [1, 2, 3]), view(2, 2, [2])]],
  ['the follower of a new controller that does not answer', [view(1, 1, [1, 2, 3]), view(2, 3, [2, 3])]],
  ['the higher epoch, if neither knows the other', [view(1, 1, [1]), view(2, 2, [2], 1)]],
  ['any other than a broker that has just started', [view(1, null, []), view(2, 3, [1, 2, 3])]],
])('the newest view is that of %s', (_, views) => {
  expect([views, views.toReversed()].map((some) => newestView(some, 1)?.broker)).toEqual([2, 2])
})
