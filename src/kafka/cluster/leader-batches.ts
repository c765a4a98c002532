import { TransportError } from '../protocol/transport/transport-error.js'
import type { RecordBatch } from '../records/batch.js'
import { MalformedBatchError } from '../records/malformed-batch-error.js'
import { batchesIn } from '../records/read-batches.js'
import type { Cluster } from './cluster.js'
import { readReadingDanger } from './failed-directories.js'
import type { ReplicaLog } from './replica-log.js'
import type { PartitionState, TopicPartition } from './snapshot.js'

export type BatchesCluster = Pick<Cluster, 'readReplicaLogs' | 'directories' | 'records'>

const BYTES_PER_FETCH = 1024 * 1024
const FETCHES_PER_SEARCH = 32

/**
 * The logs of the partitions that this broker leads. A log is null if it was not read, or if the broker has a failed
 * log directory and must not be made to read its segments.
 */
export async function fetchableLogsOf(
  cluster: BatchesCluster,
  broker: number,
  states: readonly PartitionState[],
  durationMs: number,
): Promise<{ readonly state: PartitionState; readonly log: ReplicaLog | null }[]> {
  if ((await readReadingDanger(cluster, broker)) !== null) return states.map((state) => ({ state, log: null }))
  const ofLeader = states.map((state) => ({ ...state, replicas: [broker] }))
  const evidences = await cluster.readReplicaLogs(ofLeader, { durationMs, history: true, placements: false })
  return evidences.map(({ state, replicas: [log] }) => ({ state, log: log?.kind === 'read' ? log : null }))
}

export interface BatchSearch {
  readonly from: number
  /** The offset at which the search ends. It can move while batches are accepted. */
  end(): number
  accept(batch: RecordBatch): void
  /** The search gives up after this many fetches of 1 MiB. It defaults to `FETCHES_PER_SEARCH`. */
  readonly maxFetches?: number
}

/** Passes a broker's batches to the search, in order. Returns false if they could not be read up to its end. */
export async function searchBatches(
  { records }: BatchesCluster,
  broker: number,
  { topic, partition }: TopicPartition,
  search: BatchSearch,
  deadline: number,
): Promise<boolean> {
  try {
    for (let [offset, fetches] = [search.from, 0]; offset < search.end(); fetches += 1) {
      const timeoutMs = Math.ceil(deadline - performance.now())
      if (fetches === (search.maxFetches ?? FETCHES_PER_SEARCH) || timeoutMs <= 0) return false
      const limits = { maxBytes: BYTES_PER_FETCH, timeoutMs }
      const [answer] = await records.fetch(broker, [{ topic, partition, offset }], limits)
      if (answer?.kind !== 'records') return false
      for (const batch of batchesIn(answer.bytes)) {
        search.accept(batch)
        offset = batch.lastOffset + 1
      }
    }
    return true
  } catch (error) {
    if (error instanceof TransportError || error instanceof MalformedBatchError) return false
    throw error
  }
}
