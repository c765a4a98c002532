import { memoize } from 'es-toolkit/function'
import { partingOf } from '../../assessment/comparison/ruler.js'
import type { Cluster } from '../../kafka/cluster/cluster.js'
import { readReadingDanger } from '../../kafka/cluster/failed-directories.js'
import type { ClusterRecords } from '../../kafka/cluster/records.js'
import type { PartitionEvidence, ReplicaLog } from '../../kafka/cluster/replica-log.js'
import type { TopicPartition } from '../../kafka/cluster/snapshot.js'
import type { Clock } from '../../lib/clock.js'
import { errorText } from '../../lib/text/error-text.js'
import { replicaBatches } from '../reading/replica-batches.js'
import { type ShownEntry, shownIn } from '../show/shown-record.js'

/** The cluster operations that a comparison needs. None of them writes. */
export type ClusterToCompare = Pick<Cluster, 'directories'> & { readonly records: Pick<ClusterRecords, 'fetch'> }

export interface CompareRecordsOptions {
  /** Maximum records to read at each end of a replica's diverging part. */
  readonly records: number
  readonly clock: Clock
  /** The timeout of each request. */
  readonly timeoutMs: number
}

/** The records of one replica after the point where the logs diverge. */
export type SeenReplica = { readonly broker: number } & (
  | {
      readonly kind: 'seen'
      readonly first: readonly ShownEntry[]
      /** The last records. Empty if `first` already holds them all. */
      readonly last: readonly ShownEntry[]
      /** The number of unread offsets between `first` and `last`. */
      readonly between: number
    }
  | { readonly kind: 'notRead'; readonly reason: string }
)

export interface SeenPartition extends TopicPartition {
  /** The first offset at which the logs differ, or their common end. Null if no log could be compared. */
  readonly from: number | null
  /** Whether any compared log continues at `from`. If none does, the logs are identical. */
  readonly parts: boolean
  /** In the order of the assignment. */
  readonly replicas: readonly SeenReplica[]
}

/** Maximum size of a response, which is enough for a few screens of records. */
const MAX_BYTES = 256 * 1024
/** Maximum partitions that are compared concurrently. */
const CONCURRENCY = 8

/**
 * Reads each replica's first and last records after the point where the logs diverge. This makes the brokers read their
 * disks, so a broker is skipped if it has a failed log directory or does not report its directories. It never rejects:
 * failures are reported for each replica.
 */
export async function compareRecords(
  cluster: ClusterToCompare,
  evidences: readonly PartitionEvidence[],
  options: CompareRecordsOptions,
): Promise<SeenPartition[]> {
  const dangerOf = memoize((broker: number) => readReadingDanger(cluster, broker))
  const seen: SeenPartition[] = []
  const waiting = evidences.entries()
  await Promise.all(
    Array.from({ length: CONCURRENCY }, async () => {
      for (const [index, evidence] of waiting)
        seen[index] = await comparePartition(cluster, evidence, dangerOf, options)
    }),
  )
  return seen
}

async function comparePartition(
  cluster: ClusterToCompare,
  { state, replicas }: PartitionEvidence,
  dangerOf: (broker: number) => Promise<string | null>,
  options: CompareRecordsOptions,
): Promise<SeenPartition> {
  const { topic, partition } = state
  const from = partingOf(replicas.filter((replica) => replica.kind === 'read'))?.at ?? null
  const seen = replicas.map(async (replica): Promise<SeenReplica> => {
    const { broker } = replica
    if (replica.kind !== 'read') return { broker, kind: 'notRead', reason: replica.reason }
    if (from === null || replica.logEndOffset <= from) return { broker, kind: 'seen', first: [], last: [], between: 0 }
    const danger = await dangerOf(broker)
    if (danger !== null) return { broker, kind: 'notRead', reason: danger }
    return readEnds(cluster, { topic, partition }, replica, from, options).catch((error: unknown) => ({
      broker,
      kind: 'notRead',
      reason: errorText(error),
    }))
  })
  const parts = from !== null && replicas.some((replica) => replica.kind === 'read' && replica.logEndOffset > from)
  return { topic, partition, from, parts, replicas: await Promise.all(seen) }
}

async function readEnds(
  { records }: ClusterToCompare,
  partition: TopicPartition,
  { broker, logStartOffset, logEndOffset }: ReplicaLog,
  from: number,
  options: CompareRecordsOptions,
): Promise<SeenReplica> {
  const end = logEndOffset - 1
  const read = async (start: number, most: number) => {
    const entries: ShownEntry[] = []
    const range = [{ from: start, to: end }]
    for await (const batches of replicaBatches(records, broker, partition, start, {
      ...options,
      maxBytes: MAX_BYTES,
    })) {
      for (const batch of batches) {
        for (const entry of shownIn(partition.topic, batch, range, batch.isTransactional ? 'unknown' : null)) {
          entries.push(entry)
          if (entries.length === most) return entries
        }
      }
      if ((batches.at(-1)?.lastOffset ?? end) >= end) break
    }
    return entries
  }
  const first = await read(Math.max(from, logStartOffset), options.records)
  const next = endOf(first.at(-1)) ?? logEndOffset
  if (first.length < options.records || next > end) return { broker, kind: 'seen', first, last: [], between: 0 }
  const lastFrom = Math.max(next, logEndOffset - options.records)
  return { broker, kind: 'seen', first, last: await read(lastFrom, options.records), between: lastFrom - next }
}

/** The offset after an entry. */
function endOf(entry: ShownEntry | undefined): number | null {
  if (entry === undefined) return null
  return (entry.kind === 'unreadable' ? entry.lastOffset : entry.offset) + 1
}
