import { findPartition } from '../../kafka/cluster/partition-map.js'
import type { EpochStretch } from '../../kafka/cluster/record-epoch-search.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import {
  type ClusterSnapshot,
  type PartitionState,
  partitionName,
  sameTopic,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { rangesBelowHistories, rangesOf } from '../../kafka/replication/loss.js'
import { commonRanges } from '../../kafka/replication/ranges.js'
import { epochsKnownFrom } from '../../kafka/replication/truncation.js'
import { NONE } from '../../lib/shared-lists.js'
import { changed } from '../state/change-watched.js'
import type {
  ReplicaCheck,
  ReplicaDifference,
  ReplicaRepair,
  ServedAgain,
  TransactionFinding,
} from '../state/findings.js'
import type { Progress, WatchedPartition } from '../state/progress.js'
import { mayReplicasDiffer } from '../state/progress.js'

// Kafka calls a replica in sync by its end offset alone. After an unclean election, such a replica can still hold
// records that the leader never had. These functions choose the batches to compare, judge them, and track the repairs.

/** Maximum partitions that are compared although their epochs leave no doubt. */
const SAMPLED_PARTITIONS = 100
/** Maximum offsets at which the replicas of one partition are compared. */
const COMPARED_OFFSETS = 16
/** Offsets that are spread evenly over records without known epochs. */
const SPREAD_OFFSETS = 8

export interface PartitionToCheck {
  readonly watched: WatchedPartition
  readonly state: PartitionState
}

/** The truncated partitions whose in-sync replicas are not yet known to agree. */
export function partitionsToCompare({ partitions }: Progress, snapshot: ClusterSnapshot): PartitionToCheck[] {
  const sample = partitions.filter((one) => one.cut.length > 0 && !mayReplicasDiffer(one)).slice(0, SAMPLED_PARTITIONS)
  return [...partitions.filter(mayReplicasDiffer), ...sample].flatMap((watched) => {
    const state = findPartition(snapshot.partitions, watched)
    if (state === undefined || state.leader === null) return []
    const brokers = watched.mayDiffer ? state.replicas.filter((id) => !state.offlineReplicas.includes(id)) : state.isr
    if (brokers.length < 2) return []
    const { check } = watched
    if (check?.differences.some(({ broker, isDamaged }) => isDamaged && state.replicas.includes(broker))) return []
    const agree =
      check?.leaderEpoch === state.leaderEpoch &&
      check.differences.length === 0 &&
      brokers.every((broker) => check.compared.includes(broker))
    return agree || !sameTopic(watched.state ?? state, state.topicId) ? [] : { watched, state }
  })
}

/**
 * The logs to compare: those of the in-sync replicas, and any that still has truncated records from below the leader's
 * epoch history. Kafka never removes such records, and if that log ends inside one of the leader's batches, it never
 * joins the ISR either.
 */
export function logsToCompare({ watched, state }: PartitionToCheck, logs: readonly ReplicaLog[]): ReplicaLog[] {
  const kept = rangesBelowHistories(
    watched.cut,
    logs.filter(({ broker }) => broker === state.leader),
  )
  return logs.filter((log) => state.isr.includes(log.broker) || commonRanges(kept, rangesOf(log)).length > 0)
}

/**
 * Chooses where to compare the logs: at the offsets where a replica would most likely have kept truncated records, and
 * at the last one. Every log has the chosen offsets.
 */
export function offsetsToCompare({ cut, check }: WatchedPartition, logs: readonly ReplicaLog[]): number[] {
  const start = Math.max(...logs.map(({ logStartOffset }) => logStartOffset))
  const end = Math.min(...logs.map(({ logEndOffset }) => logEndOffset))
  const truncated = [...(check?.differences ?? NONE), ...cut]
    .filter(({ from, to }) => from < end && to >= start)
    .flatMap(({ from, to }) => [Math.max(from, start), Math.min(to, end - 1)])
  const disputed = logs
    .flatMap(({ epochs }) => epochs.slice(1))
    .filter((entry) => !logs.every(({ epochs }) => epochs.some((other) => other.startOffset === entry.startOffset)))
    .flatMap(({ startOffset }) => [startOffset - 1, startOffset])
  const withoutEpochs = Math.min(end, Math.max(...logs.map(epochsKnownFrom))) - start
  const spread = Array.from(
    { length: withoutEpochs > 0 ? SPREAD_OFFSETS : 0 },
    (_, index) => start + Math.floor((index * withoutEpochs) / SPREAD_OFFSETS),
  )
  return [...new Set([...truncated, ...disputed, ...spread, end - 1])]
    .filter((offset) => offset >= start && offset < end)
    .slice(0, COMPARED_OFFSETS)
}

/**
 * Compares the batches of these brokers. Returns null if they settle nothing: an earlier difference remains until that
 * same replica is seen to agree. `withoutRecords` are the brokers that will not return with their logs.
 */
export function replicaCheckOf(
  { watched, state }: PartitionToCheck,
  batches: ReadonlyMap<number, readonly EpochStretch[]>,
  withoutRecords: ReadonlySet<number>,
): ReplicaCheck | null {
  const pending = state.replicas.filter((broker) => !batches.has(broker) && !withoutRecords.has(broker))
  if (batches.size < 2 || watched.check?.differences.some(({ broker }) => pending.includes(broker))) return null
  const compared = state.replicas.filter((broker) => batches.has(broker))
  return { leaderEpoch: state.leaderEpoch, compared, pending, differences: differencesAmong(watched, batches) }
}

/**
 * Finds the replicas that have records of another branch, from some batches of each broker.
 *
 * Each replica compacts its own log, so a missing batch proves nothing. But epochs only grow along one branch. Example:
 * broker 2 has epoch 2 at offset 300, and broker 1 has epoch 0 at offset 499. They differ from 300 to 499, whatever was
 * compacted in between. The wrong replica is the one with truncated records, or else the one with the older epoch.
 */
export function differencesAmong(
  { cut }: Pick<WatchedPartition, 'cut'>,
  batches: ReadonlyMap<number, readonly EpochStretch[]>,
): ReplicaDifference[] {
  const spans = [...batches].flatMap(([broker, own]) => spansOfEpochs(own).map((span) => ({ broker, ...span })))
  const found = new Map<number, ReplicaDifference>()
  for (const newer of spans) {
    for (const older of spans) {
      if (newer.epoch <= older.epoch || newer.from > older.to) continue
      const [from, to] = [newer.from, older.to]
      const { broker } = commonRanges([{ from, to, epoch: newer.epoch }], cut).length > 0 ? newer : older
      const known = found.get(broker) ?? { from, to }
      found.set(broker, { broker, from: Math.min(known.from, from), to: Math.max(known.to, to) })
    }
  }
  return [...found.values()].sort((a, b) => a.broker - b.broker)
}

function spansOfEpochs(batches: readonly EpochStretch[]): EpochStretch[] {
  const spans = new Map<number, EpochStretch>()
  for (const batch of batches) {
    const { epoch, from, to } = spans.get(batch.epoch) ?? batch
    spans.set(epoch, { epoch, from: Math.min(from, batch.from), to: Math.max(to, batch.to) })
  }
  return [...spans.values()]
}

/** The partitions in which a replica was seen to differ, with the comparison that has shown it. */
export function differingPartitionsOf({
  partitions,
}: Progress): (ReplicaCheck & TopicPartition & Pick<PartitionState, 'topicId'>)[] {
  return partitions.flatMap(({ topic, partition, state, check }) =>
    check?.differences.length ? { topic, partition, topicId: state?.topicId ?? null, ...check } : NONE,
  )
}

export function hasDifferingReplica({ check }: WatchedPartition): boolean {
  return check !== undefined && check.differences.length > 0
}

/** Whether a replica was seen to differ, or its repair is unfinished. */
export function awaitsRepair(progress: Progress): boolean {
  return progress.repairs !== undefined || progress.partitions.some(hasDifferingReplica)
}

/** Whether replicas that may differ are in sync, and so can lead, although their batches could not be compared. */
export function hasUncomparedReplicas({ partitions }: Progress): boolean {
  return partitions.filter(isInDoubt).some(({ state, check }) => {
    const { isr = NONE } = state ?? {}
    return isr.length > 1 && isr.some((broker) => check?.compared.includes(broker) !== true)
  })
}

/** Replaces the unfinished repairs of these partitions with `added`. */
export function withRepairs(
  { repairs: before = NONE, ...progress }: Progress,
  partitions: readonly TopicPartition[],
  added: readonly ReplicaRepair[],
): Progress {
  const names = new Set(partitions.map(partitionName))
  const repairs = [...before.filter((repair) => !names.has(partitionName(repair))), ...added]
  return repairs.length === 0 ? progress : { ...progress, repairs }
}

/** A repair proves nothing by itself, so its partition is in doubt until the replicas have been compared again. */
export function withRepairsEnded(progress: Progress, ended: readonly TopicPartition[]): Progress {
  const partitions = changed(progress, ended, ({ check: _, ...watched }) => ({ ...watched, mayDiffer: true }))
  return withRepairs({ ...progress, partitions }, ended, NONE)
}

/** What the replicas serve after a recovery. A key is absent if it would be empty. */
export interface ReplicaFindings {
  /** The number of truncated partitions whose in-sync replicas were compared, and agree. */
  readonly agreeing?: number
  /** Running replicas that have kept records which the others have truncated. */
  readonly differing?: readonly (TopicPartition & ReplicaDifference)[]
  /** Partitions whose replicas may keep different records below an epoch history, and could not all be compared. */
  readonly mayDiffer?: readonly TopicPartition[]
  /** Partitions whose leaders serve deleted records again. */
  readonly servedAgain?: readonly (TopicPartition & ServedAgain)[]
  /** Transactions that have lost their end marker, and partitions that could not be checked for those. */
  readonly transactions?: readonly TransactionFinding[]
}

export function replicaFindingsOf({ partitions, transactions: checked }: Progress): ReplicaFindings {
  const transactions = checked?.findings.filter(({ kind }) => kind !== 'ending') ?? NONE
  const agreeing = partitions.filter((one) => one.check?.differences.length === 0 && !isInDoubt(one)).length
  const differing = partitions.flatMap(
    ({ topic, partition, check }) => check?.differences.map((one) => ({ topic, partition, ...one })) ?? [],
  )
  const mayDiffer = partitions.filter(isInDoubt).map(({ topic, partition }) => ({ topic, partition }))
  const servedAgain = partitions.flatMap(({ topic, partition, servedAgain: offsets }) =>
    offsets ? { topic, partition, ...offsets } : NONE,
  )
  return {
    ...(agreeing > 0 && { agreeing }),
    ...(differing.length > 0 && { differing }),
    ...(mayDiffer.length > 0 && { mayDiffer }),
    ...(transactions.length > 0 && { transactions }),
    ...(servedAgain.length > 0 && { servedAgain }),
  }
}

function isInDoubt({ mayDiffer, check }: WatchedPartition): boolean {
  return mayDiffer === true && (check === undefined || (check.pending.length > 0 && check.differences.length === 0))
}

/** The findings that pass to the next incident, because they describe the replicas until someone repairs those. */
export function openFindingsOf(
  watched: WatchedPartition,
): Pick<WatchedPartition, 'mayDiffer' | 'check' | 'servedAgain'> {
  const { check, servedAgain } = watched
  const isOpen = isInDoubt(watched) || hasDifferingReplica(watched)
  return { ...(isOpen && { mayDiffer: true, ...(check && { check }) }), ...(servedAgain && { servedAgain }) }
}

export function withoutFindings({
  mayDiffer: _,
  check: __,
  servedAgain: ___,
  ...watched
}: WatchedPartition): WatchedPartition {
  return watched
}
