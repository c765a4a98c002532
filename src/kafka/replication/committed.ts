import { NONE } from '../../lib/shared-lists.js'
import type { PartitionEvidence, ReplicaLog } from '../cluster/replica-log.js'
import { hasRole, type PartitionState } from '../cluster/snapshot.js'
import { allRangesOf, byEpoch, distinctOffsets, type Loss, lackedElsewhere, rangesOf } from './loss.js'
import { commonRanges, type OffsetRange } from './ranges.js'

/**
 * A lower bound of the committed offsets: those below the high watermark of any log. A checkpointed high watermark
 * lags by seconds, so if several logs have a role (ISR, ELR or last known ELR), the offsets that they all hold count
 * too. Example: with logs 0-14 and 0-12 in the ELR, 0-12 are committed even if both checkpoints say 10.
 */
export function committedIn(state: PartitionState, logs: readonly ReplicaLog[]): readonly OffsetRange[] {
  const below = logs.flatMap((log) =>
    log.highWatermark === null ? [] : byEpoch(log, log.logStartOffset, log.highWatermark),
  )
  const [first, ...others] = logs.filter(({ broker }) => hasRole(broker, state)).map(rangesOf)
  return first === undefined || others.length === 0 ? below : below.concat(others.reduce(commonRanges, first))
}

/**
 * The offsets that have to be treated as committed. Beside those of `committedIn`, they are all offsets of a log whose
 * high watermark is unknown, as after the loss of its checkpoint.
 */
export function presumedCommittedIn(state: PartitionState, logs: readonly ReplicaLog[]): readonly OffsetRange[] {
  return committedIn(state, logs).concat(logs.flatMap((log) => (log.highWatermark === null ? allRangesOf(log) : [])))
}

/** A lower bound of the committed offsets that `leader` would truncate. `logs` are those that `loss` compares. */
export function committedLossAtLeast(
  leader: ReplicaLog,
  loss: Loss,
  logs: readonly ReplicaLog[],
  evidence: PartitionEvidence,
): number {
  if (loss.atLeast === 0) return 0
  const truncated = loss.perReplica.flatMap(({ ranges }) => ranges).concat(lackedElsewhere(leader, evidence))
  const committed = committedIn(evidence.state, logs).concat(evidence.committedEarlier ?? NONE)
  return distinctOffsets(commonRanges(truncated, committed))
}
