import { MalformedMessageError } from '../protocol/schema/bytes.js'
import type { RecordBatch } from '../records/batch.js'
import { internalRecord, loggedTransaction } from '../records/internal-record.js'
import { recordsOf } from '../records/read-records.js'
import type { Cluster } from './cluster.js'
import { type CoordinatedTransaction, type LoggedCommit, OFFSETS_TOPIC } from './consumers.js'
import type { LedPartitions } from './coordinators.js'
import { type BatchesCluster, fetchableLogsOf, searchBatches } from './leader-batches.js'
import { knownLeader, type PartitionState } from './snapshot.js'

export type CoordinatorLogsCluster = BatchesCluster & Pick<Cluster, 'readPartitions'>

const TOPIC = '__transaction_state'

/**
 * Reads the latest state of each transactional id from the partitions of __transaction_state that one broker leads.
 * ListTransactions can omit ids, and brokers before Kafka 3.0 lack it. The logs miss no open transaction, because a
 * coordinator logs a transaction's partition before the producer may write to it. Returns null unless every log was
 * read to its end, and every record was understood.
 */
export async function readLoggedTransactions(
  cluster: CoordinatorLogsCluster,
  { leader, indexes }: LedPartitions,
  durationMs: number,
): Promise<CoordinatedTransaction[] | null> {
  const deadline = performance.now() + durationMs
  const lastValues = new Map<string, Buffer | null>()
  let isUnderstood = true
  const accept = (batch: RecordBatch): void => {
    for (const { key, value } of recordsOf(batch)) {
      const record = internalRecord(TOPIC, key, null)
      if (record?.kind === 'transaction') lastValues.set(record.transactionalId, value && Buffer.from(value))
      else isUnderstood = false
    }
  }
  const { found } = await cluster.readPartitions(indexes.map((partition) => ({ topic: TOPIC, partition })))
  const led = found.filter((state) => state.leader === leader)
  if (led.length < indexes.length) return null
  for (const { state, log } of await fetchableLogsOf(cluster, leader, led, durationMs)) {
    if (log === null) return null
    const search = {
      from: log.logStartOffset,
      end: () => log.logEndOffset,
      accept,
      maxFetches: Number.POSITIVE_INFINITY,
    }
    if (!(await searchBatches(cluster, leader, state, search, deadline)) || !isUnderstood) return null
  }
  try {
    return [...lastValues].flatMap(([transactionalId, value]) =>
      value === null ? [] : { transactionalId, ...loggedTransaction(value) },
    )
  } catch (error) {
    if (error instanceof MalformedMessageError) return null
    throw error
  }
}

export type CommitLogCluster = BatchesCluster & Pick<Cluster, 'leaderStarts'>

/**
 * Passes a group's commits from `since` on to `accept`, in their order, until that returns false. `state` is the group's
 * partition of __consumer_offsets. Returns false if that could not be read so far.
 */
export async function readLoggedCommits(
  cluster: CommitLogCluster,
  state: PartitionState,
  { group, since, durationMs }: { readonly group: string; readonly since: Date; readonly durationMs: number },
  accept: (commit: LoggedCommit) => boolean,
): Promise<boolean> {
  const deadline = performance.now() + durationMs
  const leader = knownLeader(state.leader)
  const log = leader === null ? null : (await fetchableLogsOf(cluster, leader, [state], durationMs))[0]?.log
  const from = (await cluster.leaderStarts([state], durationMs, since)).get(state)?.offset
  if (log == null || from === undefined) return false
  let end = log.logEndOffset
  const acceptBatch = (batch: RecordBatch): void => {
    // Most batches are of other groups, and need no decoding.
    if (batch.isControl || (batch.compression === 'none' && !batch.bytes.includes(group))) return
    for (const { key, value, timestamp } of recordsOf(batch)) {
      const record = internalRecord(OFFSETS_TOPIC, key, value)
      if (record?.kind !== 'offsetCommit' || record.group !== group) continue
      const { topic, partition, committed } = record
      if (committed === null || timestamp === null) continue
      if (!accept({ topic, partition, offset: committed.offset, timestamp })) end = from
    }
  }
  const search = { from, end: () => end, accept: acceptBatch, maxFetches: Number.POSITIVE_INFINITY }
  return searchBatches(cluster, log.broker, state, search, deadline)
}
