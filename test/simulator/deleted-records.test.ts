import { describe, expect, test } from 'vitest'
import { log, scenarioOf, start } from './client.js'
import { elect, endOfEpoch, listOffset, reassign, UNCLEAN } from './requests.js'

/** DeleteRecords and kill -9 before the log start is checkpointed: held against test/real-brokers/log-start.test.ts (measured on 4.4.0). */

const EARLIEST = -2n

async function cluster() {
  return start(
    scenarioOf({
      brokers: [1, 2, 3].map((id) => ({ id, logDirs: ['/data/a'], ...(id === 3 ? { state: 'down' } : {}) })),
      topics: [
        {
          name: 'orders',
          partitions: [
            {
              partition: 0,
              assignment: [3, 2, 1],
              leader: 2,
              leaderEpoch: 1,
              isr: [2, 1],
              logs: {
                1: log(
                  0,
                  15,
                  [
                    [0, 0],
                    [1, 7],
                  ],
                  { highWatermark: 15 },
                ),
                2: log(
                  0,
                  15,
                  [
                    [0, 0],
                    [1, 7],
                  ],
                  { highWatermark: 15 },
                ),
                3: log(0, 9, [[0, 0]]),
              },
            },
          ],
        },
      ],
    }),
  )
}

const deleteTo12 = { deleteRecords: { topic: 'orders', partition: 0, offset: 12 } }

describe('records deleted', () => {
  test('the log starts there, and so does its history', async () => {
    const running = await cluster()
    await running.apply(deleteTo12)
    for (const id of [1, 2]) {
      expect(running.inspect().partition('orders', 0)!.logs.get(id)).toMatchObject({
        logStartOffset: 12,
        epochs: [[1, 12]],
      })
    }
  })

  test.each([
    ['after a kill the records are back, and the history is not', true, 0, -1],
    ['after a clean stop all is as before it', false, 12, 1],
  ])('%s', async (_, kill, logStartOffset, leaderEpoch) => {
    const running = await cluster()
    await running.apply(deleteTo12)
    // Under another leader it would follow that one's log start.
    await running.apply({ brokerDown: 1 })
    await running.apply({ brokerDown: { broker: 2, kill } })
    await running.apply({ brokerUp: 2 })
    expect(running.inspect().partition('orders', 0)!.logs.get(2)).toMatchObject({
      logStartOffset,
      epochs: [
        [1, 12],
        [3, 15],
      ],
    })
    expect(await listOffset(running, 2, 'orders', 0, EARLIEST)).toMatchObject({
      offset: logStartOffset,
      leaderEpoch,
    })
    expect(await endOfEpoch(running, 2, 'orders', 0, 0)).toMatchObject({ epoch: 0, endOffset: 12 })
  })

  test('elected, it cuts nothing of a follower of another epoch, and what is copied carries its own', async () => {
    const running = await cluster()
    await running.apply(deleteTo12)
    await running.apply({ brokerDown: { broker: 2, kill: true } })
    await running.apply({ brokerDown: { broker: 1, kill: true } })
    await running.apply({ brokerUp: 3 })
    await running.apply({ brokerUp: 2 })
    expect(await reassign(running, 2, 'orders', 0, [2, 3, 1])).toBe(0)
    expect(await elect(running, 2, UNCLEAN, 'orders', [0])).toEqual([0])
    const partition = running.inspect().partition('orders', 0)!
    expect(partition.leader).toBe(2)
    expect(partition.logs.get(3)).toMatchObject({
      logStartOffset: 0,
      logEndOffset: 15,
      epochs: [
        [0, 0],
        [1, 9],
      ],
    })
  })
})
