import { type ReplicaLog, showsDeletion } from '../../kafka/cluster/replica-log.js'
import type { PartitionState, TopicConfig } from '../../kafka/cluster/snapshot.js'
import { hasRecordsBeforeEpoch, isTrimmed } from '../detectors/held-logs.js'
import { MIN_EPOCH_OF_EMPTIED_LEADER } from '../detectors/led-to-read.js'

/**
 * Whether the log may have begun again at offset 0 on a new disk, in `leaderEpoch` or later. The default is the
 * earliest epoch in which that is possible.
 */
export function mayHaveBegunAgain(
  log: ReplicaLog,
  config: TopicConfig | undefined,
  leaderEpoch = MIN_EPOCH_OF_EMPTIED_LEADER,
): boolean {
  return !isTrimmed(log, config) && !hasRecordsBeforeEpoch(leaderEpoch, log)
}

/**
 * Whether the broker leads a replicated partition as the only ISR member, with a log that looks emptied: it begins at
 * offset 0, in epoch `MIN_EPOCH_OF_EMPTIED_LEADER` or later. A partition first written that late looks the same.
 */
export function isSoleIsrLeaderWithSuspectLog(
  log: ReplicaLog,
  state: PartitionState,
  config: TopicConfig | undefined,
): boolean {
  if (state.leader !== log.broker || state.isr.length > 1 || state.replicas.length === 1) return false
  return log.epochs.length > 0 && mayHaveBegunAgain(log, config)
}

/**
 * Whether a log seems to have been emptied and written again: its first epoch is later than the last epoch of another
 * log, and began at offset 0 or among that log's committed records. It no longer counts once its high watermark has
 * reached the end of that other log.
 *
 * A log start of 0 alone proves nothing, because retention and DeleteRecords shorten the epoch history on disk before
 * the new log start is checkpointed. Example: broker 2 was killed then, and returns with offsets 0-399, epoch 3 from
 * 300, and an old high watermark. It is still ahead of broker 1 with offsets 0-199 from epoch 2.
 */
export function beganAgain(log: ReplicaLog, logs: readonly ReplicaLog[]): boolean {
  const [first] = log.epochs
  if (showsDeletion(log) || first === undefined) return false
  // A follower of a compacted log notes an epoch late, so another log may show where the epoch really began.
  const epochStart = Math.min(
    ...logs.map(({ epochs }) => epochs.find(({ epoch }) => epoch === first.epoch)?.startOffset ?? first.startOffset),
  )
  return logs.some(({ epochs, highWatermark, logEndOffset }) => {
    const isOlder = (epochs.at(-1)?.epoch ?? first.epoch) < first.epoch
    const isReplaced = epochStart === 0 || epochStart < (highWatermark ?? logEndOffset)
    return isOlder && isReplaced && logEndOffset > (log.highWatermark ?? log.logEndOffset)
  })
}
