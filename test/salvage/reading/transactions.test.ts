import { expect, it } from 'vitest'
import { batchesIn } from '../../../src/kafka/records/read-batches.js'
import { Transactions } from '../../../src/salvage/reading/transactions.js'
import { batch, marker } from '../made-salvage.js'

const of = (id: bigint) => ({ isTransactional: true, producer: { id, epoch: 0, baseSequence: 0 } })

it('ends the transactions of each producer by its own next marker', () => {
  const log = [
    batch([0], of(1n)),
    batch([1], of(2n)),
    marker(2, 1n, false),
    batch([3], of(1n)),
    batch([4]),
    marker(5, 2n, true),
    marker(6, 1n, true),
    batch([7], of(2n)),
  ]
  const batches = [...batchesIn(Buffer.concat(log))]
  const transactions = new Transactions()
  // Files may be read in any order.
  for (const one of batches.toReversed()) transactions.add(one)
  expect(batches.map((one) => transactions.outcomeOf(one))).toEqual([
    'aborted',
    'committed',
    null,
    'committed',
    null,
    null,
    null,
    'open',
  ])
})

it('ends nothing with the marker of another transaction, which another leader has', () => {
  const sent = (offset: number, epoch: number, leaderEpoch: number) =>
    batch([offset], { leaderEpoch, isTransactional: true, producer: { id: 1n, epoch, baseSequence: 0 } })
  const outcomes = (log: readonly Buffer[]) => {
    const batches = [...batchesIn(Buffer.concat(log))]
    const transactions = new Transactions()
    for (const one of batches) transactions.add(one)
    return batches.filter(({ isControl }) => !isControl).map((one) => transactions.outcomeOf(one))
  }
  // Aborted while the partition had no leader: Kafka drops that marker. Each end raises the epoch (KIP-890, as real brokers wrote it).
  const raising = [sent(1, 0, 4), sent(1, 1, 6), marker(2, 1n, true, { epoch: 2, leaderEpoch: 6 })]
  expect(outcomes(raising)).toEqual(['open', 'committed'])
  // Before KIP-890 a commit has the epoch of what it commits; its producer came back with a higher one.
  const keeping = [sent(1, 0, 4), sent(1, 1, 6), marker(2, 1n, true, { epoch: 1, leaderEpoch: 6 })]
  expect(outcomes(keeping)).toEqual(['open', 'committed'])
  // Its transaction went on with the next leader, which has the marker.
  const continued = [sent(1, 0, 4), sent(1, 0, 6), marker(2, 1n, true, { epoch: 1, leaderEpoch: 6 })]
  expect(outcomes(continued)).toEqual(['committed', 'committed'])
})
