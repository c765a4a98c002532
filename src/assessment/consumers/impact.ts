import type {
  CommittedOffset,
  CoordinatedTransaction,
  CoordinatorsRead,
  GroupOffsetsRead,
  OpenInLog,
  ProducerInLog,
  ShareOffset,
  TransactionsRead,
} from '../../kafka/cluster/consumers.js'
import { PartitionMap } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { byTopicPartition, partitionName } from '../../kafka/cluster/snapshot.js'
import { connectingWords, type ToolConnection } from '../../kafka/cluster/tool-connection.js'
import { endOfEpoch } from '../../kafka/replication/truncation.js'
import { commandText } from '../../lib/text/command-text.js'
import { count, counted } from '../../lib/text/wording.js'
import type { PlannedPartition } from '../plan/plan.js'

/** How the elections of a plan affect the consumers of its partitions. */
export interface ConsumerImpact {
  /** The number of consumer groups that have committed offsets for these partitions. */
  readonly readers: number
  /** The groups that do not resume at their committed offset, with one entry for each group and partition. */
  readonly groups: readonly GroupImpact[]
  /** The number of share groups that read these partitions. */
  readonly shareReaders: number
  /**
   * The share groups that skip new records, or whose offset is unknown, with one entry for each group and partition.
   */
  readonly shareGroups: readonly ShareGroupImpact[]
  readonly transactions: readonly TransactionImpact[]
  /** What could not be read, and is therefore unknown; one line each. */
  readonly notRead: readonly string[]
}

export function consumerImpact(
  planned: readonly PlannedPartition[],
  groups: GroupOffsetsRead,
  transactions: TransactionsRead,
): ConsumerImpact {
  const logs = new PartitionMap<ReplicaLog>()
  for (const one of planned) {
    const log = one.evidence.replicas.find(({ broker }) => broker === one.designatedLeader)
    if (log?.kind === 'read') logs.set(one, log)
  }
  const affected = groups.offsets.flatMap(({ metadata: _, ...committed }): GroupImpact[] => {
    const log = logs.get(committed)
    const resumes = log === undefined ? null : resumption(committed, log)
    return resumes === null ? [] : [{ ...committed, resumes }]
  })
  return {
    readers: new Set(groups.offsets.map(({ group }) => group)).size,
    groups: affected,
    shareReaders: new Set(groups.shareOffsets.map(({ group }) => group)).size,
    shareGroups: groups.shareOffsets.flatMap((position) => {
      const log = logs.get(position)
      return log === undefined ? [] : (shareGroupImpact(position, log.logEndOffset) ?? [])
    }),
    transactions: transactionImpact(transactions),
    notRead: [
      ...unreadGroupLines(groups),
      ...offlineLine(transactions, '__transaction_state', 'transactions'),
      ...transactions.notRead,
    ],
  }
}

/** Why some groups are unknown, one line for each cause. */
export function unreadGroupLines(groups: CoordinatorsRead): string[] {
  return [...offlineLine(groups, '__consumer_offsets', 'consumer groups'), ...groups.notRead]
}

function offlineLine({ offline, partitions }: CoordinatorsRead, topic: string, what: string): string[] {
  if (offline.length === 0 || partitions === null) return []
  const shown = offline.slice(0, 10).join(', ')
  const names = offline.length > 10 ? `${shown}, ...` : shown
  const has = offline.length === 1 ? 'has' : 'have'
  return [
    `${count(offline.length)} of ${counted(partitions, 'partition')} of ${topic} ${has} no leader (${names}): their ${what} cannot be read now, and stand still until then`,
  ]
}

/** Where a consumer group resumes once the elected replica leads. */
type Resumption =
  /** A client that checks leader epochs (KIP-320; Kafka's own does) goes back to this offset. */
  | { readonly kind: 'offset'; readonly offset: number }
  /** The offset is out of range, so the consumer's auto.offset.reset picks the log start, the log end or an error. */
  | { readonly kind: 'reset'; readonly logStartOffset: number; readonly logEndOffset: number }

export interface GroupImpact extends Omit<CommittedOffset, 'metadata'> {
  readonly resumes: Resumption
}

/**
 * Predicts where a group resumes in the elected log. Returns null if it resumes at its committed offset.
 *
 * This follows Kafka's consumer (OffsetsForLeaderEpochUtils and SubscriptionState.maybeCompleteValidation, 4.4.0),
 * which asks the new leader where the epoch of its last record ends. Example: the group has committed offset 120 in
 * epoch 4, which ends at 100 in the elected log. The group goes back to 100. If the commit has no epoch, the consumer
 * notices only an offset that is out of range.
 */
function resumption(
  { offset, leaderEpoch }: Pick<CommittedOffset, 'offset' | 'leaderEpoch'>,
  { logStartOffset, logEndOffset, epochs }: Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset' | 'epochs'>,
): Resumption | null {
  const end = leaderEpoch === null ? offset : endOfEpoch(epochs, epochs.length, logEndOffset, leaderEpoch).endOffset
  const next = Math.min(offset, end)
  if (next < logStartOffset || next > logEndOffset) return { kind: 'reset', logStartOffset, logEndOffset }
  return next === offset ? null : { kind: 'offset', offset: next }
}

/** A share group that is, or may be, past the end of the elected log. Unlike a consumer group, it never goes back. */
export interface ShareGroupImpact extends ShareOffset {
  /** End of the elected log, where new records begin. */
  readonly logEndOffset: number
  /**
   * The offset to reset the group to. It is never above `startOffset`, because records from there on may be
   * unacknowledged. Null if the start offset is unknown.
   */
  readonly resetTo: number | null
  /** The number of new offsets that the group skips unless it is reset. Null if its offset is unknown. */
  readonly skips: number | null
}

/** Null if the group is known not to be past the end of the elected log. */
function shareGroupImpact(position: ShareOffset, logEndOffset: number): ShareGroupImpact | null {
  const { offset, startOffset } = position
  const skips = offset === null ? null : offset - logEndOffset
  const resetTo = startOffset === null ? null : Math.min(startOffset, logEndOffset)
  return skips !== null && skips <= 0 ? null : { ...position, logEndOffset, resetTo, skips }
}

/**
 * Merges two reads. An offset from before the election wins, because consumers may have moved on in the new log since.
 */
export function earliestKnownOffsets(before: readonly ShareOffset[], after: readonly ShareOffset[]): ShareOffset[] {
  const positions = new Map<string, ShareOffset>()
  for (const position of [...before, ...after]) {
    const key = `${partitionName(position)} ${position.group}`
    if (positions.get(key)?.offset == null) positions.set(key, position)
  }
  return [...positions.values()]
}

/**
 * The command that resets a share group. An unknown target stays a placeholder, since a guess could skip unread
 * records.
 */
export function resetCommand({ group, topic, partition, resetTo }: ShareGroupImpact, tools: ToolConnection): string {
  const target = ['--topic', `${topic}:${partition}`, '--to-offset', String(resetTo ?? 'OFFSET')]
  return shareGroupsCommand(group, ['--reset-offsets', ...target, '--execute'], tools)
}

export function describeCommand({ group }: ShareGroupImpact, tools: ToolConnection): string {
  return shareGroupsCommand(group, ['--describe'], tools)
}

function shareGroupsCommand(group: string, action: readonly string[], tools: ToolConnection): string {
  return commandText(['kafka-share-groups.sh', ...connectingWords(tools), '--group', group, ...action])
}

/**
 * A transaction that is open in the designated leader's log. Until it ends, consumers with
 * isolation.level=read_committed stop at its first record.
 */
export interface TransactionImpact extends Omit<OpenInLog, 'producerEpoch' | 'coordinatorEpoch'> {
  /** The transaction as its coordinator reports it. Null if no coordinator does. */
  readonly coordinated: Pick<CoordinatedTransaction, 'transactionalId' | 'state'> | null
  /**
   * Whether the transaction will end by itself. With `yes`, its coordinator ends it once the partition has a leader.
   * With `no`, the coordinator has ended it already, but the elected log lacks the marker. With `unknown`, a
   * coordinator could not be read, or may hide it.
   */
  readonly ends: 'yes' | 'no' | 'unknown'
}

export function isWholeRead({ partitions, offline, notRead }: CoordinatorsRead): boolean {
  return partitions !== null && offline.length === 0 && notRead.length === 0
}

export function transactionImpact(
  read: CoordinatorsRead & Pick<TransactionsRead, 'openInLogs' | 'coordinated'>,
): TransactionImpact[] {
  const { openInLogs, coordinated } = read
  return openInLogs.map((inLog) => {
    const { producerEpoch: _, coordinatorEpoch: __, ...open } = inLog
    const found = coordinated.find((transaction) => markerFor(inLog, transaction) === 'accepted')
    if (found === undefined) return { ...open, coordinated: null, ends: isWholeRead(read) ? 'no' : 'unknown' }
    return { ...open, coordinated: { transactionalId: found.transactionalId, state: found.state }, ends: 'yes' }
  })
}

/**
 * What a log does with the end marker of a transaction. Null if that is not this producer's transaction in this log.
 *
 * A coordinator whose own log was truncated returns to an older transaction. Example: it has the producer in epoch 40,
 * and the partition in epoch 47. The leader rejects the marker, so neither that transaction nor the newest one ever ends.
 */
export function markerFor(
  inLog: ProducerInLog,
  { producerId, producerEpoch, partitions }: CoordinatedTransaction,
): 'accepted' | 'rejected' | null {
  if (producerId !== inLog.producerId || !partitions.some((one) => byTopicPartition(one, inLog) === 0)) return null
  return producerEpoch >= inLog.producerEpoch ? 'accepted' : 'rejected'
}
