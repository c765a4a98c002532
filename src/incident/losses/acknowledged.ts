import {
  byTopicPartition,
  hasRole,
  type PartitionState,
  partitionName,
  partitionNamed,
  type TopicPartition,
} from '../../kafka/cluster/snapshot.js'
import { offsetsIn } from '../../kafka/replication/ranges.js'
import { hasAllCommitted } from '../../kafka/replication/role-trust.js'
import { hasUnknownEpochs } from '../../kafka/replication/truncation.js'
import { ledgerOf, preservedIn } from '../ledger/ledger.js'
import type { Knowledge } from '../origin/disk-knowledge.js'
import { hasLostItsLog } from '../origin/log-origin.js'
import { isAheadOfMetadata, isWholeLog, type Progress, type SeenLog, type WatchedPartition } from '../state/record.js'

/**
 * Whether every record of an offline partition that was acknowledged with acks=all is in a log that has been read.
 *
 * 1. Kafka acknowledges such a record only once it is below the high watermark.
 * 2. Each member of the ISR has all records below it. So has each member of the ELR, because the high watermark stands
 *    still while the ISR is smaller than min.insync.replicas (KIP-966).
 * 3. Such a replica still has them if its broker has flushed its logs, and the log is on its original disk and undamaged.
 *    A killed broker proves nothing, since a power loss can have taken the end of its log without a trace.
 * 4. An earlier unclean election can have left acknowledged records on a replica that has not been in sync since. So
 *    every replica outside the ISR, the ELR and the last known ELR must have been read too.
 *
 * Example: the leader, broker 1, burns. Broker 2 of the ELR had stopped cleanly, and its disk has offsets 0-99. Broker 1
 * may have had more, but it cannot have acknowledged those with acks=all.
 */
function wereAcknowledgedRecordsRead(
  watched: WatchedPartition,
  state: PartitionState,
  { disks, origins }: Knowledge,
): boolean {
  const { logs, unknownLosses, truncations, isUnwritten } = watched
  const isWhole = (seen: SeenLog): boolean =>
    isWholeLog(seen, state.leaderEpoch) &&
    !hasUnknownEpochs(seen.log) &&
    !hasLostItsLog(origins.of(seen.log.broker, seen.log, state, watched))
  const provesIt = (seen: SeenLog): boolean =>
    seen.source === 'disk' &&
    hasAllCommitted({ broker: seen.log.broker, isSuspect: !isWhole(seen) }, state, disks(seen.log.broker).isFlushed) &&
    (seen.log.logEndOffset > 0 || isUnwritten === true)
  return (
    unknownLosses.length === 0 &&
    truncations === undefined &&
    !logs.some((seen) => isAheadOfMetadata(seen, state)) &&
    logs.some(provesIt) &&
    state.replicas.every((id) => hasRole(id, state) || logs.some((seen) => seen.log.broker === id && isWhole(seen)))
  )
}

/**
 * Whether that proof still holds under a leader. It ends if leaders may have come and gone unseen, which takes more
 * than the two epochs of a takeover and a handover, or if a later reading raises a new doubt.
 */
function doesProofLast(before: WatchedPartition, after: WatchedPartition, state: PartitionState): boolean {
  if (before.wasAcknowledgedRead !== true) return false
  if (before.state?.leader === null) return state.leaderEpoch <= before.state.leaderEpoch + 2
  return after.unknownLosses.every(({ broker }) => before.unknownLosses.some((known) => known.broker === broker))
}

/** Makes that proof during an outage, and keeps it afterwards. */
export function withAcknowledgedProof(
  before: WatchedPartition,
  after: WatchedPartition,
  state: PartitionState,
  knowledge: Knowledge,
): WatchedPartition {
  const wasRead = before.wasAcknowledgedRead === true
  const isRead =
    state.leader === null ? wereAcknowledgedRecordsRead(after, state, knowledge) : doesProofLast(before, after, state)
  const holds = isRead && after.ofUnknownBranch === undefined
  if (holds === wasRead) return after
  const { wasAcknowledgedRead: _, ...rest } = after
  return holds ? { ...rest, wasAcknowledgedRead: true } : rest
}

/** `keptIn` are proven to have kept what was acknowledged. `recovered` counts all that were offline and have a leader again. */
export interface AcknowledgedRecords {
  readonly keptIn: readonly TopicPartition[]
  readonly recovered: number
}

/** Whether every acknowledged record was read, and the leader or a salvage has all that was read. */
function hasKeptAcknowledgedRecords(watched: WatchedPartition, missingFolders: ReadonlySet<string>): boolean {
  if (watched.wasAcknowledgedRead !== true || watched.lost !== undefined || watched.state?.leader === null) return false
  return offsetsIn(preservedIn(ledgerOf(watched, missingFolders))) === offsetsIn(watched.cut)
}

/** Undefined if it is proven for no partition. `costly` are the partitions that have lost records, or may have. */
export function acknowledgedRecordsOf(
  { ledAgain = [] }: Progress,
  costly: readonly WatchedPartition[],
  missingFolders: ReadonlySet<string>,
): AcknowledgedRecords | undefined {
  const read = ledAgain.flatMap(({ partitions, wasAcknowledgedRead }) => (wasAcknowledgedRead ? partitions : []))
  if (read.length === 0) return undefined
  const open = new Set(costly.filter((one) => !hasKeptAcknowledgedRecords(one, missingFolders)).map(partitionName))
  const keptIn = read
    .filter((name) => !open.has(name))
    .map(partitionNamed)
    .sort(byTopicPartition)
  const recovered = ledAgain.reduce((sum, { partitions }) => sum + partitions.length, 0)
  return keptIn.length === 0 ? undefined : { keptIn, recovered }
}
