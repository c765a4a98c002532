import { ErrorCode } from '../protocol/error-codes.js'
import { TransportError } from '../protocol/transport/transport-error.js'
import { MalformedBatchError } from '../records/malformed-batch-error.js'
import { batchesIn, isIntact } from '../records/read-batches.js'
import type { Cluster } from './cluster.js'
import { readReadingDanger } from './failed-directories.js'
import type { PartitionState } from './snapshot.js'

export type BatchCluster = Pick<Cluster, 'records' | 'directories'>

const LIMITS = { maxBytes: 1024 * 1024, timeoutMs: 10_000 }

/** Where a log is searched for damage. Each fetch reads one MiB. */
export interface BatchSearch {
  readonly state: PartitionState
  readonly offset: number
  readonly fetches: number
  /** The offset at which the search ends, since a log that is written has no last fetch. */
  readonly until?: number
}

/**
 * Fetches a replica's batches from `offset` on, and verifies their checksums. Returns where the intact ones end, and
 * whether a damaged batch follows them. A log that could not be read does not count as damaged, so only `end` shows how
 * far it was checked. A broker with a failed log directory is not read, since a read error may take another offline.
 */
export async function intactPart(
  cluster: BatchCluster,
  broker: number,
  { state: { topic, partition }, offset, fetches, until = Number.POSITIVE_INFINITY }: BatchSearch,
): Promise<{ end: number; isDamaged: boolean; firstEpoch?: number | undefined }> {
  let end = offset
  let firstEpoch: number | undefined
  if ((await readReadingDanger(cluster, broker)) !== null) return { end, isDamaged: false }
  try {
    for (let [done, from] = [0, -1]; done < fetches && from < end && end < until; done += 1) {
      from = end
      const [answer] = await cluster.records.fetch(broker, [{ topic, partition, offset: from }], LIMITS)
      if (answer?.kind !== 'records')
        return { end, isDamaged: answer?.kind === 'error' && answer.code === ErrorCode.CORRUPT_MESSAGE }
      for (const batch of batchesIn(answer.bytes)) {
        if (!isIntact(batch)) return { end, isDamaged: true }
        firstEpoch ??= batch.leaderEpoch
        end = batch.lastOffset + 1
      }
    }
  } catch (error) {
    if (error instanceof MalformedBatchError) return { end, isDamaged: error.kind === 'broken' }
    if (!(error instanceof TransportError)) throw error
  }
  return { end, isDamaged: false, firstEpoch }
}
