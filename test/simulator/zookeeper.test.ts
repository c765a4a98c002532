import { expect, it } from 'vitest'
import { ZOOKEEPER } from '../recovery/capture/zookeeper.js'
import { start } from './client.js'
import { elect, UNCLEAN } from './requests.js'

// ZooKeeper mode as test/real-brokers/twin/zookeeper.test.ts measures it on real brokers.

it('the controller alone takes writes; another one raises epochs; an emptied last leader leads at once', async () => {
  const running = await start(ZOOKEEPER)
  const found = () => running.inspect().partition('orders', 0)
  expect(await elect(running, 2, UNCLEAN, 'orders', [0])).toEqual([41])
  const before = found()?.leaderEpoch ?? 0
  await running.apply({ brokerDown: 4 })
  expect(found()).toMatchObject({ leader: -1, leaderEpoch: before + 1 })
  await running.apply({ replaceLogDir: { broker: 1, path: '/d' } })
  await running.apply({ brokerUp: 1 })
  expect(found()).toMatchObject({ leader: 1, leaderEpoch: before + 2 })
  expect([...(found()?.logs.values() ?? [])].map(({ logEndOffset }) => logEndOffset)).toEqual([0, 0, 0])
})
