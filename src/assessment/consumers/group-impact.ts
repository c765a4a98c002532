import type { CommittedOffset } from '../../kafka/cluster/consumers.js'
import type { ReplicaLog } from '../../kafka/cluster/replica-log.js'
import { endOfEpoch } from '../../kafka/replication/truncation.js'

/** Where a group goes on reading once this log leads. */
export type Resumption =
  /** A client that checks leader epochs (KIP-320; Kafka's own does) goes back to this offset. */
  | { readonly kind: 'offset'; readonly offset: number }
  /** auto.offset.reset decides, which is a setting of the consumer: to the start or the end of the log, or an error. Offsets; end exclusive. */
  | { readonly kind: 'reset'; readonly logStartOffset: number; readonly logEndOffset: number }

export interface GroupImpact extends CommittedOffset {
  readonly resumes: Resumption
}

/**
 * Where a group goes on that committed this offset; null: where it was. As Kafka's consumer does it (OffsetsForLeaderEpochUtils and
 * SubscriptionState.maybeCompleteValidation, 4.4.0): it asks the new leader where the epoch of its last record ends, and goes back to there. Without
 * an epoch it notices only that its offset is out of range.
 */
export function resumption(
  { offset, leaderEpoch }: Pick<CommittedOffset, 'offset' | 'leaderEpoch'>,
  { logStartOffset, logEndOffset, epochs }: Pick<ReplicaLog, 'logStartOffset' | 'logEndOffset' | 'epochs'>,
): Resumption | null {
  const end = leaderEpoch === null ? offset : endOfEpoch(epochs, epochs.length, logEndOffset, leaderEpoch).endOffset
  const next = Math.min(offset, end)
  if (next < logStartOffset || next > logEndOffset) return { kind: 'reset', logStartOffset, logEndOffset }
  return next === offset ? null : { kind: 'offset', offset: next }
}
