import type { Assessment } from '../../assessment/assessment.js'
import { lastKeptToRead } from '../../incident/outcome/record-windows.js'
import { totalsOf } from '../../incident/outcome/totals.js'
import type { IncidentEvent } from '../../incident/state/event.js'
import type { LastKept } from '../../incident/state/truncation.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import { fetchStretches, stretchLimits } from '../../kafka/cluster/fetch-stretches.js'
import type { BatchesCluster } from '../../kafka/cluster/leader-batches.js'
import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { FetchedRecords, WantedRecords } from '../../kafka/cluster/records.js'
import { knownLeader } from '../../kafka/cluster/snapshot.js'
import { nullIfUnanswered } from '../../kafka/protocol/transport/transport-error.js'
import { MalformedBatchError } from '../../kafka/records/malformed-batch-error.js'
import { batchesIn } from '../../kafka/records/read-batches.js'

/**
 * Fetches the timestamp of the last record before each truncation, which bounds the time span of the lost records. A
 * fetch that times out is retried when the cluster is next read.
 */
export async function findLastKeptRecords(
  cluster: BatchesCluster,
  { reading: { snapshot, missingFolders }, incident: { progress } }: Assessment,
  durationMs: number,
): Promise<IncidentEvent[]> {
  const wanted = lastKeptToRead(progress, totalsOf(progress, missingFolders))
  const byLeader = Map.groupBy(wanted, (one) => knownLeader(findPartition(snapshot.partitions, one)?.leader ?? null))
  const deadline = performance.now() + durationMs
  const partitions: LastKept[] = []
  const readOn = async (leader: number, truncations: readonly WantedRecords[]): Promise<void> => {
    // Skip a leader that may have a failing disk, because a read error takes a whole log directory offline.
    if ((await readReadingDanger(cluster, leader)) !== null) return
    const left = new Set(truncations.map((one) => ({ ...one, offset: one.offset - 1 })))
    const fetch = async (some: readonly WantedRecords[]): Promise<FetchedRecords[]> =>
      performance.now() < deadline ? cluster.records.fetch(leader, some, stretchLimits(durationMs)) : []
    while (left.size > 0 && performance.now() < deadline) {
      for await (const { asked, answer } of fetchStretches([...left], fetch)) {
        left.delete(asked)
        if (answer.kind === 'throttled' || (answer.kind === 'error' && answer.retriable)) continue
        const { topic, partition, offset } = asked
        partitions.push({ topic, partition, offset: offset + 1, timestamp: timestampAt(offset, answer) })
      }
    }
  }
  await Promise.all(
    [...byLeader].map(([leader, some]) => leader !== null && readOn(leader, some).catch(nullIfUnanswered)),
  )
  return partitions.length === 0 ? [] : [{ type: 'lastKeptRead', partitions, at: snapshot.readAt }]
}

/**
 * The newest timestamp in the batch that ends at this offset. Null if there is none, as after retention or compaction.
 */
function timestampAt(offset: number, answer: FetchedRecords): number | null {
  try {
    const [batch] = answer.kind === 'records' ? batchesIn(answer.bytes) : []
    return batch?.lastOffset === offset ? batch.maxTimestamp : null
  } catch (error) {
    if (error instanceof MalformedBatchError) return null
    throw error
  }
}
