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

/** What looking asks of a cluster. Nothing of it writes. */
export type ClusterToCompare = Pick<Cluster, 'directories'> & { readonly records: Pick<ClusterRecords, 'fetch'> }

export interface CompareRecordsOptions {
  /** At most so many of the first records, and of the last ones. */
  readonly records: number
  readonly clock: Clock
  /** Of each request, ms. */
  readonly timeoutMs: number
}

/** The records of one replica from where the logs part. */
export type SeenReplica = { readonly broker: number } & (
  | {
      readonly kind: 'seen'
      readonly first: readonly ShownEntry[]
      /** Behind `first`; empty where that has all. */
      readonly last: readonly ShownEntry[]
      /** Offsets between them that were not read. */
      readonly between: number
    }
  | { readonly kind: 'notRead' /** One line. */; readonly reason: string }
)

export interface SeenPartition extends TopicPartition {
  /** The first offset at which some log differs, or where all end; null: no log could be compared. */
  readonly from: number | null
  /** Whether some log that was compared goes on there; else they are the same, and end at `from`. */
  readonly parts: boolean
  /** In the order of the assignment. */
  readonly replicas: readonly SeenReplica[]
}

/** Of one answer: some screens of records. Bytes. */
const MAX_BYTES = 256 * 1024
/** Partitions that are looked at together. */
const AT_ONCE = 8

/**
 * Reads the first and the last records beyond the point where the logs of each partition part. The brokers read their disks for it: one with a failed
 * log directory, or that does not report its directories, is left out. Never fails as a whole.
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
    Array.from({ length: AT_ONCE }, async () => {
      for (const [index, evidence] of waiting) seen[index] = await lookAt(cluster, evidence, dangerOf, options)
    }),
  )
  return seen
}

async function lookAt(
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

/** The offset behind an entry. */
function endOf(entry: ShownEntry | undefined): number | null {
  if (entry === undefined) return null
  return (entry.kind === 'unreadable' ? entry.lastOffset : entry.offset) + 1
}
