import { expect } from 'vitest'
import { encodeBatch } from '../../src/kafka/records/encode-batch.js'
import { connectTo } from '../election/apply/simulated.js'
import type { Played } from './played.js'

/** Appends records to partition 0 of an internal topic, because the simulated coordinators log nothing themselves. */
export async function logAsCoordinator(
  { simulator }: Played,
  topic: string,
  records: readonly { readonly key: Buffer; readonly value: Buffer }[],
  timestamp = Date.now(),
): Promise<void> {
  const batch = encodeBatch({ records: records.map((one, offset) => ({ ...one, offset, timestamp, headers: [] })) })
  const cluster = await connectTo(simulator.bootstrapServers)
  const leader = simulator.inspect().partition(topic, 0)!.leader
  const answer = await cluster.records
    .produce(leader, { topic, partition: 0 }, batch, 10_000)
    .finally(() => cluster.close())
  expect(answer).toMatchObject({ kind: 'stored' })
}
