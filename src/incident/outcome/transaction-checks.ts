import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  byTopicPartition,
  type ClusterSnapshot,
  INTERNAL_TOPICS,
  mayHideTopics,
  type PartitionState,
  partitionName,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import type { RecordBatch } from '../../kafka/records/batch.js'
import { mayLackRecords } from '../ledger/ledger.js'
import type { TransactionFinding } from '../state/findings.js'
import type { Progress } from '../state/progress.js'

const STATE_TOPIC = '__transaction_state'
/** Batches that could not be read are tried again only after this time, since each attempt can fetch megabytes. */
const RETRY_MS = 60_000

/**
 * The partitions in which a transaction may have lost its end marker. The first check after the last step covers all
 * that were offline or truncated, or every partition if __transaction_state may have lost records. Later checks cover
 * only those with an open finding.
 */
export function partitionsToCheckForMarkers(progress: Progress, snapshot: ClusterSnapshot): PartitionState[] {
  const { partitions, readAt } = snapshot
  const { finishedAt, transactions, ledAgain = [] } = progress
  if (finishedAt === null) return []
  const isFirst = (transactions === undefined || transactions.checkedAt < finishedAt) && mayUseTransactions(snapshot)
  const truncated = isFirst ? progress.partitions.filter(mayLackRecords) : []
  const pending = transactions?.findings.filter((one) => !isFinal(one) && one.kind !== 'unsupported') ?? []
  const isDue =
    isFirst ||
    pending.some(({ kind }) => kind !== 'unsearched') ||
    readAt.getTime() - (transactions?.checkedAt.getTime() ?? 0) >= RETRY_MS
  const unsettled = isDue ? pending : []
  const names = new Set(
    [...truncated, ...unsettled].map(partitionName).concat(isFirst ? ledAgain.flatMap((led) => led.partitions) : []),
  )
  if (names.size === 0) return []
  const isAll = isFirst && mayCoordinatorsLackRecords(progress)
  return partitions.filter((state) => !INTERNAL_TOPICS.has(state.topic) && (isAll || names.has(partitionName(state))))
}

/** Kafka creates __transaction_state for the first transaction, but Metadata omits it if the user may not describe it. */
function mayUseTransactions(snapshot: ClusterSnapshot): boolean {
  return (
    mayHideTopics(snapshot) || findPartition(snapshot.partitions, { topic: STATE_TOPIC, partition: 0 }) !== undefined
  )
}

/** Whether the transaction coordinators may have forgotten transactions that their producers are still using. */
export function mayCoordinatorsLackRecords({ partitions }: Progress): boolean {
  return partitions.some((one) => one.topic === STATE_TOPIC && mayLackRecords(one))
}

/** The partitions with a finding whose topic has been deleted. */
export function deletedSinceCheck({ transactions }: Progress, snapshot: ClusterSnapshot): TopicPartition[] {
  if (transactions === undefined || mayHideTopics(snapshot)) return []
  return transactions.findings.filter((one) => !isFinal(one) && findPartition(snapshot.partitions, one) === undefined)
}

/**
 * Whether a finding stays listed for good. Nothing repairs a transaction that has merged with the next one, or may
 * have.
 */
function isFinal({ kind }: TransactionFinding): boolean {
  return kind === 'merged' || kind === 'maybeMerged'
}

/** Replaces the findings of the checked partitions with the new ones. Final findings are kept. */
export function withTransactionFindings(
  progress: Progress,
  checked: readonly TopicPartition[],
  found: readonly TransactionFinding[],
  at: Date,
): Progress {
  const names = new Set(checked.map(partitionName))
  const kept = (progress.transactions?.findings ?? []).filter((one) => isFinal(one) || !names.has(partitionName(one)))
  return { ...progress, transactions: { checkedAt: at, findings: distinctFindings([...kept, ...found]) } }
}

type TransactionCheck = NonNullable<Progress['transactions']>

/** Unites the findings of two operators. The next reading drops those that no longer hold. */
export function mergeTransactionChecks(a: TransactionCheck, b: TransactionCheck): TransactionCheck {
  const checkedAt = new Date(Math.max(a.checkedAt.getTime(), b.checkedAt.getTime()))
  return { checkedAt, findings: distinctFindings([...a.findings, ...b.findings]) }
}

function distinctFindings(findings: readonly TransactionFinding[]): TransactionFinding[] {
  const byKey = new Map(
    findings.map((one) => [`${partitionName(one)} ${one.kind} ${one.offset} ${one.transactionalId}`, one]),
  )
  return [...byKey.values()].sort(byTopicPartition)
}

/** The offsets at which a log may have been offline, ascending. An outage takes a leader epoch that has no records. */
export function outageOffsetsOf({ epochs, logEndOffset }: ReplicaLog, leaderEpoch: number): number[] {
  return epochs.flatMap(({ epoch }, index) => {
    const next = epochs[index + 1] ?? { epoch: leaderEpoch, startOffset: logEndOffset }
    return next.epoch > epoch + 1 ? next.startOffset : []
  })
}

/**
 * Follows the transactions that began before an outage, through the batches of a log in their order.
 *
 * A producer gets a new epoch only when its transaction has ended, so a marker belongs between two epochs. A truncation
 * can remove it, and a coordinator of Kafka 4.4.0 never sends it to a partition without a leader. Example: producer 7
 * writes offset 10 in its epoch 0, and aborts during the outage. It then writes offset 11 in epoch 1, and commits. The
 * log has one transaction from 10 on, so consumers get the aborted record.
 *
 * Before Kafka 4.0, and with older clients, a producer keeps its epoch from one transaction to the next, and its markers
 * have that epoch too. Records on both sides of an outage then look the same with and without a lost marker.
 */
export class MarkerSearch {
  /** The first offset that was read of each transaction that has merged with its producer's next one. */
  readonly merged: number[] = []
  /** The first offsets of old-protocol transactions that have records on both sides of the outage. */
  readonly maybeMerged: number[] = []
  readonly #open = new Map<bigint, { readonly epoch: number; readonly offset: number; goesOn?: boolean }>()

  constructor(readonly outageOffset: number) {}

  /** Whether one of those transactions has shown neither its marker nor its successor yet. */
  get isAnyOpen(): boolean {
    return this.#open.size > 0
  }

  accept({
    producer,
    isTransactional,
    isControl,
    baseOffset,
    records,
  }: Pick<RecordBatch, 'producer' | 'isTransactional' | 'isControl' | 'baseOffset' | 'records'>): void {
    if (producer === null || !isTransactional) return
    const open = this.#open.get(producer.id)
    if (!isControl && open?.epoch === producer.epoch) {
      open.goesOn ||= baseOffset >= this.outageOffset
      return
    }
    this.#open.delete(producer.id)
    if (open?.goesOn && open.epoch === producer.epoch) this.maybeMerged.push(open.offset)
    if (isControl) return
    if (open !== undefined) this.merged.push(open.offset)
    // The cleaner can keep a batch without its records, and remove its marker.
    if (baseOffset < this.outageOffset && records > 0)
      this.#open.set(producer.id, { epoch: producer.epoch, offset: baseOffset })
  }
}
