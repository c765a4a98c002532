import { DescribeLogDirs } from '../../../src/kafka/protocol/rpc/describe-log-dirs.js'
import { FetchRecords } from '../../../src/kafka/protocol/rpc/fetch.js'
import { ListOffsets } from '../../../src/kafka/protocol/rpc/list-offsets.js'
import { Metadata } from '../../../src/kafka/protocol/rpc/metadata.js'
import type { AnyRpc, RequestInput, ResponseOf } from '../../../src/kafka/protocol/schema/rpc.js'
import { commonVersion } from '../../../src/kafka/protocol/transport/versions.js'
import { WireClient } from '../harness/wire.js'
import { batchAt } from './batches.js'

const EARLIEST = -2n
const ANSWER_MS = 5_000

/** What a consumer gets that reads a partition from its log start, uncommitted records too. */
export interface Consumed {
  /** Whether broker 1 leads it, and tells its log start. */
  readonly isOnline: boolean
  readonly names: readonly string[]
  /** It also counts records that the workload did not write. */
  readonly count: number
  /** Why it did not reach the end. Null: it did. */
  readonly problem: string | null
}

/** What a running broker shows to clients. */
export interface View {
  readonly alive: readonly number[]
  readonly offlineDirs: readonly string[]
  /** By the name of the partition's folder. */
  readonly partitions: Readonly<Record<string, Consumed>>
}

async function ask<R extends AnyRpc>(client: WireClient, rpc: R, body: RequestInput<R>): Promise<ResponseOf<R>> {
  return client.send(rpc, commonVersion(await client.versions(), rpc)!, body, ANSWER_MS)
}

async function connected<Result>(port: number, work: (client: WireClient) => Promise<Result>): Promise<Result> {
  const client = await WireClient.connect(port)
  return work(client).finally(() => client.close())
}

export function metadataAt(port: number): Promise<ResponseOf<typeof Metadata>> {
  return connected(port, (client) => ask(client, Metadata, { topics: null, allowAutoTopicCreation: false }))
}

/** Reads all of broker 1. */
export async function viewAt(port: number): Promise<View> {
  const { brokers, topics } = await metadataAt(port)
  return connected(port, async (client) => {
    const partitions: Record<string, Consumed> = {}
    for (const { name, partitions: [first] = [] } of topics.toSorted((a, b) => a.name!.localeCompare(b.name!))) {
      if (!first?.replicaNodes.includes(1)) continue
      partitions[`${name}-0`] = first.leaderId === 1 ? await consume(client, name!) : offline('no leader')
    }
    const { results } = await ask(client, DescribeLogDirs, { topics: null })
    const offlineDirs = results.filter(({ errorCode }) => errorCode !== 0).map(({ logDir }) => logDir)
    return { alive: brokers.map(({ nodeId }) => nodeId).sort(), offlineDirs, partitions }
  })
}

function offline(problem: string): Consumed {
  return { isOnline: false, names: [], count: 0, problem }
}

async function consume(client: WireClient, topic: string): Promise<Consumed> {
  const earliest = [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: EARLIEST }] }]
  const start = (await ask(client, ListOffsets, { replicaId: -1, topics: earliest })).topics[0]!.partitions[0]!
  if (start.errorCode !== 0) return offline(`error ${start.errorCode}`)
  const found: (string | null)[] = []
  const ending = (problem: string | null): Consumed => {
    return { isOnline: true, names: found.filter((name) => name !== null), count: found.length, problem }
  }
  for (let offset = Number(start.offset); ;) {
    const topics = [{ topic, partitions: [{ partition: 0, fetchOffset: BigInt(offset), partitionMaxBytes: 1 << 20 }] }]
    const { responses } = await ask(client, FetchRecords, { maxWaitMs: 0, minBytes: 0, topics })
    const { errorCode, highWatermark, records } = responses[0]!.partitions[0]!
    if (errorCode !== 0) return ending(`error ${errorCode} at offset ${offset}`)
    if (offset >= highWatermark) return ending(null)
    const [bytes, from] = [Buffer.from(records ?? []), offset]
    for (let batch = batchAt(bytes, 0); batch !== null; batch = batchAt(bytes, batch.end)) {
      found.push(...batch.records.filter((record) => record.offset >= offset).map(({ name }) => name))
      offset = Math.max(offset, batch.nextOffset)
    }
    if (offset === from) return ending(`${bytes.length === 0 ? 'nothing' : 'a corrupt batch'} at offset ${offset}`)
  }
}
