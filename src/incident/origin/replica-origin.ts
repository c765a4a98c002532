import type { PartitionEvidence, ReplicaLog, UnknownLossCause } from '../../kafka/cluster/replica-log.js'
import { knownLeader, lastLeader, type PartitionState } from '../../kafka/cluster/snapshot.js'
import type { ReplicaDataFate } from '../disks/disks.js'
import type { WatchedPartition } from '../state/progress.js'
import { causeOn } from '../state/unknown-loss-list.js'
import type { LogOrigins } from './log-origin.js'

/**
 * Whether a replica's log is still the one that it had before the outage, in the form that the steps need. The forecast
 * of the steps updates it from one to the next, because there is no reading of a future state.
 */
export interface ReplicaOrigin {
  /**
   * Whether the log was emptied and began again at offset 0, or may do so when its broker starts. Example: broker 1 had
   * offsets 0-14, returned with a new disk, and now has 0-3 with other records. See `Origin`.
   */
  readonly isRefilled: boolean
  /**
   * Whether the log is refilled or has shrunk, so that a role (ISR, ELR or last known ELR) no longer proves that it has
   * the committed records. Example: broker 1 had offsets 0-14, has 0-9 after a kill, and is still the last leader.
   */
  readonly isSuspect: boolean
  /** Why it is unknown what the replica held before the outage, even if its log is read. Null if that log shows it. */
  readonly doubt: UnknownLossCause | null
  /**
   * Whether what is known of the replica may be another log than the one that it had before the outage. If it led
   * last, the loss of every election is unknown: the other log may have held the only copy of the newest records.
   */
  readonly mayBeAnotherLog: boolean
}

/** The origin of a log that is whole, or is a copy of its leader's. */
export const WHOLE_LOG: ReplicaOrigin = {
  isRefilled: false,
  isSuspect: false,
  doubt: null,
  mayBeAnotherLog: false,
}

/**
 * A replica as a reading shows it. Its `fate` says whether its records return with the broker ('kept'), are 'lost', are
 * only 'readable' on an old disk, or may or may not return ('unsure').
 */
interface ReadReplica {
  readonly broker: number
  readonly fate: ReplicaDataFate
  /** The log that it would serve. Null if that is unknown. */
  readonly log: ReplicaLog | null
  /** Whether its records can be read from its mounted disk. */
  readonly isOnDisk: boolean
}

/**
 * A replica's origin before the first forecast step. It is `WHOLE_LOG` unless one of these holds:
 * - Its records are not certain to return with its broker, or its log was emptied or has shrunk.
 * - It is the leader or last leader, and may have held more records than it has now.
 *
 * If the incident state tracks the partition (`watched`), its recorded unknown losses decide the second case. The dry
 * run then agrees with the incident summary.
 */
export function replicaOriginOf(
  { broker, fate, log, isOnDisk }: ReadReplica,
  state: PartitionState,
  evidence: PartitionEvidence | undefined,
  watched: WatchedPartition | undefined,
  origins: LogOrigins,
): ReplicaOrigin {
  const isRefilled = fate !== 'kept' || origins.of(broker, log, state, watched) === 'emptied'
  const isSuspect = isRefilled || watched?.logs.find((seen) => seen.log.broker === broker)?.hasShrunk === true
  const recorded = watched && causeOn(watched, broker)
  const isDoubted =
    broker === (knownLeader(state.leader) ?? lastLeader(state)) &&
    (watched === undefined ? origins.doubtedLeaderOf(undefined, state, evidence) !== null : recorded !== undefined)
  if (!isSuspect && !isDoubted) return WHOLE_LOG
  const cause = recorded ?? (isRefilled || isDoubted ? 'maybeEmptied' : 'maybeShortened')
  const doubt = origins.causeOf({ broker, cause }, watched, state, evidence)
  return {
    isRefilled,
    isSuspect,
    doubt,
    mayBeAnotherLog: isDoubted || doubt === 'diskLost' || (isSuspect && !isOnDisk),
  }
}

/** A copy makes the log whole. It cannot show what a last leader held before, so that doubt stays. */
export function originAfterCopy(
  { broker, doubt, mayBeAnotherLog }: ReplicaOrigin & { readonly broker: number },
  state: PartitionState,
): ReplicaOrigin {
  return broker === lastLeader(state) ? { ...WHOLE_LOG, doubt, mayBeAnotherLog } : WHOLE_LOG
}

/**
 * The origin that a replica is expected to have once its broker has started. An `unsure` one is assumed to return
 * intact, since the reading after the real start shows whether it is empty.
 */
export function originAfterStart(replica: ReplicaOrigin & { readonly fate: ReplicaDataFate }): ReplicaOrigin {
  const { fate, isRefilled, isSuspect, doubt, mayBeAnotherLog } = replica
  if (fate === 'unsure') return WHOLE_LOG
  return {
    isRefilled,
    isSuspect,
    doubt: fate === 'kept' ? doubt : 'diskLost',
    mayBeAnotherLog: mayBeAnotherLog || isSuspect,
  }
}
