import { expect, it } from 'vitest'
import { unendedTransactions } from '../../../src/assessment/consumers/hanging-transactions.js'
import type { OpenInLog, TransactionsRead } from '../../../src/kafka/cluster/consumers.js'

const ORDERS = { topic: 'orders', partition: 0 }
const open = (producerId: number, startOffset: number): OpenInLog => ({
  ...ORDERS,
  broker: 2,
  producerId,
  producerEpoch: 4,
  startOffset,
})

/** Answers each read in turn; the last one from then on. */
async function hangingIn(reads: readonly (Partial<TransactionsRead> & Pick<TransactionsRead, 'openInLogs'>)[]) {
  let read = 0
  const { hanging: found } = await unendedTransactions(
    {
      readPartitions: async () => ({ found: [{ ...ORDERS, leader: 2 }], missing: [] }) as never,
      transactions: async (replicas) => {
        expect(replicas).toEqual([{ ...ORDERS, broker: 2 }])
        const answer = reads[Math.min(read, reads.length - 1)]
        read += 1
        return {
          partitions: 50,
          offline: [],
          notRead: [],
          coordinated: [],
          openInLogs: [],
          producersInLogs: [],
          unreadLogs: [],
          ...answer,
        }
      },
    },
    [ORDERS],
  )
  return found.map(({ producerId, ends }) => [producerId, ends])
}

it('finds what stays open and no coordinator reports', async () => {
  expect(await hangingIn([{ openInLogs: [open(9, 5)] }])).toEqual([[9, 'no']])
  const isHidden = { openInLogs: [open(9, 5)], notRead: ['transactions may be hidden'] }
  expect(await hangingIn([isHidden])).toEqual([[9, 'unknown']])
  const [shown, unread] = [{ openInLogs: [open(9, 5)] }, { ...isHidden, notRead: ['timed out'] }]
  expect(await hangingIn([shown, unread, shown])).toEqual([[9, 'unknown']])
})

it('takes no transaction of a running producer for one', async () => {
  const coordinated = [
    { transactionalId: 'a', producerId: 9, producerEpoch: 4, state: 'Ongoing', partitions: [ORDERS] },
  ]
  // It began behind the back of the first coordinator that was asked.
  expect(await hangingIn([{ openInLogs: [open(9, 5)] }, { openInLogs: [open(9, 5)], coordinated }])).toEqual([])
  // One after the other.
  expect(await hangingIn([5, 7, 9].map((start) => ({ openInLogs: [open(9, start)] })))).toEqual([])
})

it.each([
  [3, [[9, 'no']]],
  [4, []],
  [5, []],
])(
  'counts on a coordinator with producer epoch %i only if the leader accepts its marker',
  async (producerEpoch, hanging) => {
    const coordinated = [
      { transactionalId: 'a', producerId: 9, producerEpoch, state: 'PrepareAbort', partitions: [ORDERS] },
    ]
    expect(await hangingIn([{ openInLogs: [open(9, 5)], coordinated }])).toEqual(hanging)
  },
)

it.each([
  [[3, 3, 3], ['a']],
  [[3, 4], []],
  [[5], []],
])('a coordinator with the producer epochs %j beside a log in epoch 4 blocks %j', async (epochs, stuck) => {
  const transactions = async () => ({
    coordinated: [{ transactionalId: 'a', producerId: 9, producerEpoch: epochs.shift(), partitions: [ORDERS] }],
    offline: [],
    notRead: [],
    openInLogs: [],
    producersInLogs: [open(9, 5), open(8, 5)],
    unreadLogs: [],
  })
  const { stuck: found } = await unendedTransactions(
    { readPartitions: async () => ({ found: [], missing: [] }), transactions } as never,
    [ORDERS],
  )
  expect(found.map(({ transactionalId }) => transactionalId)).toEqual(stuck)
})
