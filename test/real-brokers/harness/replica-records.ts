import { type ConnectedCluster, connectCluster } from '../../../src/kafka/cluster/connect.js'
import type { RecordBatch } from '../../../src/kafka/records/batch.js'
import { batchesIn, isIntact } from '../../../src/kafka/records/read-batches.js'
import { recordsOf } from '../../../src/kafka/records/read-records.js'
import type { TestCluster } from './cluster.js'

/** This program's own connection to the brokers that run, once it knows them. Close it. */
export async function connectTo(kafka: TestCluster, clientId = 'test'): Promise<ConnectedCluster> {
  const cluster = await connectCluster({
    bootstrapServers: kafka.brokers
      .filter(({ isRunning }) => isRunning)
      .map(({ port }) => ({ host: '127.0.0.1', port })),
    endpoints: new Map(),
    transport: { clientId, tls: null, sasl: null, readOnly: false },
    requestTimeoutMs: 30_000,
    replicaLogInfoApiKey: null,
  })
  await cluster.snapshot({ logDirs: false, elr: false, configs: false, quorum: false })
  return cluster
}

/** All batches that one broker's replica holds from `offset` on, in as many fetches as it takes. */
export async function replicaBatches(
  { records }: ConnectedCluster,
  broker: number,
  topic: string,
  partition = 0,
  offset = 0,
): Promise<RecordBatch[]> {
  const found: RecordBatch[] = []
  for (let next = offset; ; next = (found.at(-1)?.lastOffset ?? 0) + 1) {
    const limits = { maxBytes: 1_000_000, timeoutMs: 30_000 }
    const [answer] = await records.fetch(broker, [{ topic, partition, offset: next }], limits)
    if (answer?.kind !== 'records') throw new Error(`${topic}-${partition} at ${next}: ${answer?.kind ?? 'no answer'}`)
    const batches = [...batchesIn(answer.bytes)]
    if (!batches.every(isIntact)) throw new Error(`${topic}-${partition} at ${next}: a wrong checksum`)
    if (batches.length === 0) return found
    found.push(...batches)
  }
}

/** The values of these batches, control records left out. */
export function valuesOf(batches: readonly RecordBatch[]): string[] {
  return batches
    .filter(({ isControl }) => !isControl)
    .flatMap((batch) => [...recordsOf(batch)].map(({ value }) => String(value)))
}
