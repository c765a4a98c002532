import { afterEach, beforeAll, expect, it } from 'vitest'
import type { TestCluster } from '../harness/cluster.js'
import { reusedCluster } from '../harness/reused-cluster.js'
import { Twins } from './twins.js'

// DeleteRecords and kill -9 before the log start is checkpointed, on the simulator and on real brokers: the same logs, the same unknown loss, and after the
// election the same follower that was not cut.

let kafka: TestCluster
let twins: Twins | null = null
beforeAll(async () => {
  kafka = await reusedCluster()
})
afterEach(async () => {
  await twins?.dispose()
  twins = null
})

it('a log that starts below its epochs is read and elected the same on both', async () => {
  const both = await Twins.open(kafka, [{ name: 'deleted', assignment: [[3, 2, 1]] }])
  twins = both
  const write = (records: number) =>
    both.both(async (twin) => {
      // One batch each: a follower that keeps a part of a batch cannot append the rest.
      for (let n = 0; n < records; n++) await twin.write('deleted', 0, 1)
    })
  await write(7)
  await both.same()
  await both.kill(2)
  await both.kill(1)
  await write(2)
  await both.kill(3)
  await both.start(1, 2)
  await both.same()
  expect(await both.elect('unclean', 'deleted', 0)).toBe(0)
  await both.same()
  await write(8)
  await both.same()
  await both.both((twin) => twin.deleteRecords('deleted', 0, 12))
  await both.same()
  await both.kill(2)
  await write(1)
  await both.kill(1)
  await both.start(3)
  await both.start(2)
  const before = await both.sameOf('deleted')
  expect(before).toMatchObject({ leader: null, decision: { designatedLeader: 2 } })
  expect(await both.recover()).toMatchObject([{ result: 'elected', leader: 2 }])
  const after = await both.sameOf('deleted')
  expect(after).toMatchObject({ leader: 2, isr: [2, 3] })
})
